package kafka

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/coord"
	"trial/engine/kafka/internal/replica"
	"trial/engine/kafka/internal/share/state"
)

// shareStateEnv gives a share coordinator access to its broker.
type shareStateEnv struct {
	engine.Host
	b         *Broker
	partition int32 // of the coordinator
}

func (b *Broker) newShareCoordinator(w coord.Writer) coord.StateMachine {
	return state.New(shareStateEnv{b.h, b, w.Partition()}, w, state.Settings{
		UpdatesPerSnapshot: int(b.settings.long("share.coordinator.snapshot.update.records.per.snapshot")),
		PruneInterval:      b.settings.ms("share.coordinator.state.topic.prune.interval.ms"),
		ColdInterval:       b.settings.ms("share.coordinator.cold.partition.snapshot.interval.ms"),
	})
}

// Exists implements state.Env.
func (e shareStateEnv) Exists(k state.Key) bool {
	return e.b.image.TopicByID(k.Topic).Partition(k.Partition) != nil
}

// DeleteBelow implements state.Env. It does not wait for the followers, because the records do no harm if
// they reappear.
func (e shareStateEnv) DeleteBelow(offset int64) {
	if p, code := e.b.partitionOf(e.b.image.Topic(shareTopic), e.partition); code == 0 && offset > p.log.Start() {
		w := &replica.DeleteWaiter{Done: func(*replica.DeleteWaiter) {}}
		p.part.DeleteRecords(w, offset)
		p.part.ExpireDelete(w)
	}
}

// handleShareState answers the five APIs of the share coordinator, which only brokers use.
func handleShareState(r *request) {
	ops := state.Ops(r.body)
	results := make([]state.Result, len(ops))
	all := newPending(func() { r.Respond(state.Response(r.body, ops, results)) })
	for i := range ops {
		m, code := r.b.coordinatorOf(shareTopic, ops[i].Key.String())
		if code != 0 {
			results[i] = state.Failed(code)
			continue
		}
		all.add()
		m.(*state.Coordinator).Do(&ops[i], func(res state.Result) { results[i] = res; all.done() })
	}
	all.done()
}

// deleteShareState removes a deleted topic from the share coordinators of this broker.
func (b *Broker) deleteShareState(deleted *image.Topic) {
	t := b.image.Topic(shareTopic)
	if t == nil {
		return
	}
	for i := range t.Partitions {
		if p := b.parts.get(t.ID, int32(i)); p != nil && p.shard != nil {
			if m, code := p.shard.StateMachine(); code == 0 {
				m.(*state.Coordinator).OnTopicDeleted(deleted.ID)
			}
		}
	}
}

// shareNetwork connects a broker to the share coordinators. It has its own connections, so that a slow
// write does not delay transaction markers.
type shareNetwork struct {
	engine.Host
	b     *Broker
	links []brokerLink
}

// shareState returns the client of the share coordinators.
func (b *Broker) shareState() *state.Client {
	if b.shareClient == nil {
		b.shareClient = state.NewClient(&shareNetwork{Host: b.h, b: b})
	}
	return b.shareClient
}

// Coordinator implements state.Network. The first call creates the topic.
func (n *shareNetwork) Coordinator(k state.Key) int32 {
	t := n.b.image.Topic(shareTopic)
	if t == nil {
		n.b.autoCreate([]string{shareTopic}, nil)
		return -1
	}
	return t.Partitions[coordinatorPartition(t, k.String())].Leader
}

// SendToCoordinator implements state.Network.
func (n *shareNetwork) SendToCoordinator(broker int32, req kmsg.Request, done func(kmsg.Response, error)) {
	n.b.sendOver(n.b.linkTo(&n.links, broker, "share-state"), req, done)
}

// shareLag computes how many offsets of a share partition are not final (KIP-1226). The lag is -1 before
// the first write of a leader, and after an error. done may be called before shareLag returns.
func (b *Broker) shareLag(k state.Key, summary state.Result, done func(lag int64, code int16)) {
	t := b.image.TopicByID(k.Topic)
	p := t.Partition(k.Partition)
	switch {
	case summary.Code != 0 || summary.StartOffset == state.Unset || summary.DeliveryComplete == state.Unset:
		done(-1, 0)
		return
	case p == nil || p.Leader < 0:
		done(-1, kerr.LeaderNotAvailable.Code)
		return
	}
	req := kmsg.NewPtrListOffsetsRequest()
	req.Version, req.ReplicaID = 7, -1
	req.Topics = []kmsg.ListOffsetsRequestTopic{{Topic: t.Name, Partitions: []kmsg.ListOffsetsRequestTopicPartition{
		{Partition: k.Partition, CurrentLeaderEpoch: -1, Timestamp: replica.QueryLatest},
	}}}
	b.sendToBroker(p.Leader, req, func(resp kmsg.Response, _ error) {
		listed, ok := resp.(*kmsg.ListOffsetsResponse)
		if !ok || len(listed.Topics) != 1 || len(listed.Topics[0].Partitions) != 1 {
			done(-1, kerr.NetworkException.Code)
		} else if end := listed.Topics[0].Partitions[0]; end.ErrorCode != 0 {
			done(-1, end.ErrorCode)
		} else {
			done(end.Offset-summary.StartOffset-int64(summary.DeliveryComplete), 0)
		}
	})
}
