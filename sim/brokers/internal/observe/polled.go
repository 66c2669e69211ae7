package observe

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/control/image"
	"trial/internal/data/xslices"
	"trial/internal/kafka/wire"
	"trial/sim/cluster/plan"
)

// Every returns the time between two requests.
func (p *Poll) Every() clock.Duration {
	return cmp.Or(p.o.plan.Engine.Offered().PollEvery, 100*clock.Millisecond)
}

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
				works := cmp.Or(p.o.plan.Engine.Offered().Versions[kmsg.Metadata], api.MaxVersion)
				p.request.SetVersion(min(api.MaxVersion, works, p.request.MaxVersion()))
			}
		}
	}
}

// polled handles the response of a node to a Metadata request for all topics. The engine may number its brokers in its own
// way, so they are known by their hosts.
func (o *Observer) polled(id int32, resp *kmsg.MetadataResponse) {
	n, nodes := o.nodes[id], map[int32]int32{}
	for _, b := range resp.Brokers {
		nodes[b.NodeID] = plan.BrokerAt(o.plan, b.Host)
		if nodes[b.NodeID] == id || o.plan.Engine.Offered().Unlisted {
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
			o.complete(&s)
			isNews := o.weigh(n, &s)
			if isNews {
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

// complete fills in what a broker without Kafka's replicas leaves empty, or fills with numbers that are no nodes.
func (o *Observer) complete(s *state) {
	unknown := func(id int32) bool { return id == image.NoLeader }
	s.Replicas, s.ISR = slices.DeleteFunc(s.Replicas, unknown), slices.DeleteFunc(s.ISR, unknown)
	if s.Leader != image.NoLeader {
		s.Replicas = xslices.AppendNew(s.Replicas, s.Leader)
	}
	if promise := o.plan.Engine.Promise(); promise == plan.InStore || promise.OnOneNode() || len(s.ISR) == 0 && s.Leader != image.NoLeader {
		s.ISR = s.Replicas
	}
}

// weigh reports whether the state that a node has sent replaces the known one. If the engine has no leader epochs, it counts one
// for each incarnation of a node that takes over.
func (o *Observer) weigh(n *node, s *state) bool {
	known, name := o.image.Partition(s.topic, s.PartitionID), plan.PartitionName(s.topic, s.PartitionID)
	claimed := n.claims[name]
	n.claims[name] = s.Leader == n.id
	switch {
	case known == nil:
		o.unclaimed[name] = s.Leader != n.id
		return len(s.Replicas) > 0
	case s.LeaderEpoch > 0 || o.plan.Engine.Offered().Epochs: // within a leader epoch only the leader is sure to have the newest ISR
		if s.LeaderEpoch > known.LeaderEpoch {
			return true
		}
		if s.LeaderEpoch == known.LeaderEpoch || o.plan.Engine.Offered().Epochs {
			return s.Leader == n.id
		}
	}
	contested := known.Leader != n.id && o.isNode(known.Leader) && o.nodes[known.Leader].claims[name]
	if s.Leader != n.id || claimed && contested { // the latest claim counts
		return false
	}
	s.LeaderEpoch = known.LeaderEpoch
	if known.Leader != n.id || !claimed && !o.unclaimed[name] {
		s.LeaderEpoch++
	}
	delete(o.unclaimed, name)
	return true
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
