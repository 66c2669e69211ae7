package observe

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/control/image"
	"trial/internal/wire"
	"trial/internal/xslices"
	"trial/sim/cluster/plan"
)

// PollEvery is the time between two requests of a Poll.
const PollEvery = 100 * clock.Millisecond

// Poll makes the requests to a node whose engine shows its metadata in no other way, and reads the responses.
type Poll struct {
	o       *Observer
	id      int32
	request kmsg.Request
}

// Poll returns that of one incarnation of a node.
func (o *Observer) Poll(id int32) *Poll { return &Poll{o, id, kmsg.NewPtrApiVersionsRequest()} }

// Request returns the next frame to send.
func (p *Poll) Request() []byte {
	return wire.AppendRequest(nil, p.request, 0, kmsg.StringPtr("trial"))
}

// Response handles the response to the latest request.
func (p *Poll) Response(frame []byte) {
	resp := p.request.ResponseKind()
	_, err := wire.ParseResponse(frame, resp)
	if err != nil {
		return
	}
	switch resp := resp.(type) {
	case *kmsg.MetadataResponse:
		p.o.polled(p.id, resp)
	case *kmsg.ApiVersionsResponse:
		for _, api := range resp.ApiKeys {
			if api.ApiKey == int16(kmsg.Metadata) {
				p.request = kmsg.NewPtrMetadataRequest()
				p.request.SetVersion(min(api.MaxVersion, p.request.MaxVersion()))
			}
		}
	}
}

// polled handles the response of a node to a Metadata request for all topics. The engine may number its brokers in its own
// way, so they are known by their host names.
func (o *Observer) polled(id int32, resp *kmsg.MetadataResponse) {
	n, names, nodes := o.nodes[id], o.plan.BrokerNames(), map[int32]int32{}
	for _, b := range resp.Brokers {
		if nodes[b.NodeID] = int32(slices.Index(names, b.Host) + 1); nodes[b.NodeID] == id {
			o.register(n)
		}
	}
	for number, node := range nodes { // unordered: it fills a map
		o.numbers[number] = node
	}
	nodeOf := func(number int32) int32 {
		if node := o.numbers[number]; node > 0 {
			return node
		}
		return image.NoLeader
	}
	var states []state
	listed := map[string]bool{}
	for _, t := range resp.Topics {
		if t.Topic == nil {
			continue
		}
		if listed[*t.Topic] = true; t.ErrorCode != 0 { // a topic without a leader is not deleted
			continue
		}
		for _, p := range t.Partitions {
			s := state{*t.Topic, image.PartitionRecord{
				PartitionID: p.Partition, Replicas: xslices.Map(p.Replicas, nodeOf), ISR: xslices.Map(p.ISR, nodeOf), Leader: nodeOf(p.Leader), LeaderEpoch: max(p.LeaderEpoch, 0),
			}}
			if o.plan.Engine.HasTopicIDs() {
				s.TopicID = t.TopicID
			}
			// Within a leader epoch only the leader is sure to have the newest ISR.
			known := o.image.Partition(s.topic, p.Partition)
			if !slices.Contains(s.Replicas, image.NoLeader) && (known == nil || s.LeaderEpoch > known.LeaderEpoch || s.Leader == id) {
				states = append(states, s)
			}
		}
	}
	o.sawStates(n, states)
	for _, t := range o.image.Topics() {
		switch {
		case listed[t.Name]:
		case o.mustStay(t.Name):
			o.forgot(n, t)
		case n.listed[t.Name]:
			o.removeTopic(n, t.Name)
		}
	}
	n.listed = listed
	o.learn(n)
}

// mustStay reports whether nothing in the run deletes a topic. Actions may, and so may the guests of a plan without clients.
func (o *Observer) mustStay(topic string) bool {
	p := o.plan
	return len(p.Actions) == 0 && len(p.Clients) > 0 && slices.ContainsFunc(p.Updated().Topics, func(t plan.Topic) bool { return t.Name == topic })
}

// forgot notes that a node does not lead the partitions of a topic that it does not know. Clients send nothing to such a topic,
// and the final read cannot begin, so only the rule about leaders reports its loss.
func (o *Observer) forgot(n *node, t *image.Topic) {
	var states []state
	for i, p := range t.Partitions {
		if p.Leader == n.id {
			states = append(states, state{t.Name, image.PartitionRecord{
				TopicID: t.ID, PartitionID: int32(i), Replicas: p.Replicas, ISR: p.ISR, Leader: image.NoLeader, LeaderEpoch: p.LeaderEpoch,
			}})
		}
	}
	o.sawStates(n, states)
}
