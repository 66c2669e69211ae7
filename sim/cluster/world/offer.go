package world

import (
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/client"
	"trial/client/ask"
	"trial/clock"
	"trial/engine"
	"trial/internal/kafka/wire"
	"trial/sim/cluster/plan"
)

// fitClients tells the simulated clients what another engine offers.
func (w *Cluster) fitClients() {
	e, o := w.Plan.Engine, w.Plan.Engine.Offered()
	w.Workload.IDsFromNames, w.Workload.Ordinary, w.Workload.NoIdempotence = !e.HasTopicIDs(), e.OwnDesign(), e.Lacks(plan.Idempotence) != ""
	w.Workload.PastLatest = e.Described
	port, _ := plan.Ports(e)
	for _, id := range w.Plan.Hosts() { // a broker may advertise its IP address
		w.Net().Alias(fmt.Sprint(plan.NodeIP(id), ":", port), w.brokerAddr(id))
	}
	if e.OwnDesign() && e.Upgrade == "" {
		for _, key := range slices.Sorted(maps.Keys(o.Versions)) {
			w.Workload.MaxVersions = append(w.Workload.MaxVersions, client.VersionCap{Key: int16(key), Max: o.Versions[key]})
		}
	}
	if o.NoWait {
		w.Workload.NoFetchWait = true
		w.Net().Hold(repeatedFetches{}.match, FetchPause)
	}
}

// FetchPause is how long the network keeps a repeated fetch if fetches do not wait (plan.Offer.NoWait). Consumers would
// spin otherwise, and use most of the CPU time of a run.
const FetchPause = 400 * clock.Millisecond

// repeatedFetches has the sum of the offsets in the latest fetch from each client to each broker.
type repeatedFetches map[[2]engine.NodeID]int64

// match reports whether a frame is a fetch of a consumer whose previous one has brought nothing.
func (r repeatedFetches) match(from, to engine.NodeID, frame []byte) bool {
	if from < FirstClientID || to >= FirstClientID {
		return false
	}
	h, body, err := wire.ParseRequest(frame)
	if err != nil || h.Key != int16(kmsg.Fetch) {
		return false
	}
	req := kmsg.FetchRequest{Version: h.Version}
	err = req.ReadFrom(body)
	sum, link := int64(0), [2]engine.NodeID{from, to}
	for _, t := range req.Topics {
		for _, p := range t.Partitions {
			sum += p.FetchOffset + 1
		}
	}
	repeated := err == nil && r[link] == sum
	r[link] = sum
	return repeated
}

// create makes one attempt to create a topic.
func (s *Setup) create(t plan.Topic, done func(client.AdminReply)) {
	if s.w.Plan.Engine.Offered().ByMetadata {
		s.find(t, done)
		return
	}
	s.admin.CreateTopic(t.Spec(), func(r client.AdminReply) {
		if r.Code == kerr.TopicAlreadyExists.Code && s.w.Plan.Engine.OwnDesign() { // some brokers have this code for any failure
			s.find(t, done)
			return
		}
		if resp, ok := r.Resp.(*kmsg.CreateTopicsResponse); ok && r.Code != 0 && len(resp.Topics) == 1 && s.w.Other != nil {
			r.Err = ask.Refusal(r.Code, resp.Topics[0].ErrorMessage)
		}
		done(r)
	})
}

// find succeeds if the metadata has a topic with all its partitions. The request creates it if nothing else can.
func (s *Setup) find(t plan.Topic, done func(client.AdminReply)) {
	o, req := s.w.Plan.Engine.Offered(), kmsg.NewPtrMetadataRequest()
	req.AllowAutoTopicCreation = o.ByMetadata
	if o.ByMetadata || !o.Unasked {
		req.Topics = []kmsg.MetadataRequestTopic{{Topic: &t.Name}}
	}
	s.admin.Cluster().DoAny(req, func(r *client.Reply) {
		found := 0
		if m, ok := r.Resp.(*kmsg.MetadataResponse); ok {
			found = len(ask.TopicIn(m, t.Name).Partitions)
		}
		switch found {
		case int(t.Partitions):
			done(client.AdminReply{Outcome: history.OK})
		case 0:
			done(client.AdminReply{Outcome: history.Info, Err: client.ErrUnknownTopic})
		default:
			done(client.AdminReply{Outcome: history.Info, Code: kerr.InvalidPartitions.Code, Err: fmt.Errorf("it exists with partitions=%d", found)})
		}
	})
}
