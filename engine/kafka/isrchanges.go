package kafka

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine"
	"trial/engine/kafka/control"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/internal/replica"
	"trial/engine/kafka/view"
)

// isrChanges sends the controller the ISR changes of all partitions that this broker
// leads. One request is in flight; changes that arrive meanwhile share the next one
// (AlterPartitionManager). So when a broker with thousands of partitions returns, the
// controller writes few large batches instead of thousands of small ones.
type isrChanges struct {
	b       *Broker
	channel *control.Channel
	waiting []isrChange              // in the order of arrival
	index   map[topicIDPartition]int // index in waiting
	busy    bool
}

func keyOf(tp *view.TP) topicIDPartition { return topicIDPartition{image.UUID(tp.ID), tp.Partition} }

type isrChange struct {
	request replica.AlterRequest
	done    func(replica.AlterResult)
}

// maxISRChanges is the maximum number of partitions in one request. The controller
// writes all of them in one batch.
const maxISRChanges = 1000

// AlterPartition implements replica.Env.
func (e env) AlterPartition(a replica.AlterRequest, done func(replica.AlterResult)) {
	c := &e.b.isrChanges
	if i, found := c.index[keyOf(&a.TP)]; found { // the partition replaces its earlier change
		c.waiting[i] = isrChange{a, done}
		return
	}
	if c.index == nil {
		c.index = map[topicIDPartition]int{}
	}
	c.index[keyOf(&a.TP)] = len(c.waiting)
	c.waiting = append(c.waiting, isrChange{a, done})
	c.send()
}

func (c *isrChanges) send() {
	if c.busy || len(c.waiting) == 0 {
		return
	}
	n := min(len(c.waiting), maxISRChanges)
	sent := c.waiting[:n:n]
	c.waiting = slices.Clone(c.waiting[n:])
	clear(c.index)
	for i := range c.waiting {
		c.index[keyOf(&c.waiting[i].request.TP)] = i
	}
	req := kmsg.NewPtrAlterPartitionRequest()
	req.Version = 3
	req.BrokerID, req.BrokerEpoch = c.b.cfg.NodeID, c.b.env().BrokerEpoch()
	for i := range sent {
		addISRChange(req, &sent[i].request)
	}
	c.busy = true
	c.channel.Send(req, c.b.settings.ms("request.timeout.ms"), func(resp kmsg.Response, err error) {
		c.busy = false
		answer := alterResults(resp, err)
		for i := range sent {
			sent[i].done(answer(keyOf(&sent[i].request.TP)))
		}
		c.send()
	})
}

func addISRChange(req *kmsg.AlterPartitionRequest, a *replica.AlterRequest) {
	p := kmsg.NewAlterPartitionRequestTopicPartition()
	p.Partition, p.LeaderEpoch, p.PartitionEpoch = a.TP.Partition, a.LeaderEpoch, a.PartitionEpoch
	for _, m := range a.ISR {
		member := kmsg.NewAlterPartitionRequestTopicPartitionNewEpochISR()
		member.BrokerID, member.BrokerEpoch = m.Broker, m.Epoch
		p.NewEpochISR = append(p.NewEpochISR, member)
	}
	i := slices.IndexFunc(req.Topics, func(t kmsg.AlterPartitionRequestTopic) bool { return t.TopicID == a.TP.ID })
	if i < 0 {
		i = len(req.Topics)
		t := kmsg.NewAlterPartitionRequestTopic()
		t.TopicID = a.TP.ID
		req.Topics = append(req.Topics, t)
	}
	req.Topics[i].Partitions = append(req.Topics[i].Partitions, p)
}

// alterResults returns a function that finds the result of a partition in a response.
func alterResults(resp kmsg.Response, err error) func(topicIDPartition) replica.AlterResult {
	all := replica.AlterResult{Err: engine.ErrIO} // for partitions that are missing in the response
	r, ok := resp.(*kmsg.AlterPartitionResponse)
	switch {
	case err != nil:
		all.Err = err
	case ok && r.ErrorCode != 0:
		all = replica.AlterResult{Code: r.ErrorCode}
	case ok:
		found := map[topicIDPartition]*kmsg.AlterPartitionResponseTopicPartition{}
		for i := range r.Topics {
			t := &r.Topics[i]
			for k := range t.Partitions {
				found[topicIDPartition{image.UUID(t.TopidID), t.Partitions[k].Partition}] = &t.Partitions[k]
			}
		}
		return func(key topicIDPartition) replica.AlterResult {
			p := found[key]
			if p == nil {
				return all
			}
			return replica.AlterResult{
				Code: p.ErrorCode, Leader: p.LeaderID, LeaderEpoch: p.LeaderEpoch, PartitionEpoch: p.PartitionEpoch,
				ISR: p.ISR,
			}
		}
	}
	return func(topicIDPartition) replica.AlterResult { return all }
}
