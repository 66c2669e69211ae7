package simtest

import (
	"cmp"
	"slices"
	"time"

	"trial/checks/wiretap"
	"trial/internal/data/xslices"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
)

// Acked returns the records that brokers have acknowledged so far in the given topics, or in all topics if none is
// given. It observes the simulated network, so it works with any client. A record counts once its acknowledgement
// reaches the producer; a transactional record counts once the commit is acknowledged. Record.At is the time of the
// acknowledgement.
func (c *Cluster) Acked(topics ...string) Records { return recordsOf(c.acked(topics...)) }

func (c *Cluster) acked(topics ...string) promise.Records {
	defer c.own()()
	wanted := func(topic string) bool { return len(topics) == 0 || slices.Contains(topics, topic) }
	batches := xslices.Filter(c.saw.Tap.AckedBatches(), func(b *wiretap.Batch) bool { return wanted(b.Topic) })
	out := slices.Concat(xslices.Map(batches, ledger.OfBatch)...)
	for _, p := range c.untapped() {
		for _, s := range p.sent {
			if at, ok := p.ackedAt(s); ok && wanted(s.Topic) {
				r := simulated(s)
				r.At = time.Duration(at)
				out = append(out, r)
			}
		}
	}
	for _, t := range topics {
		if c.Partitions(t) == 0 && !slices.ContainsFunc(out, func(r promise.Record) bool { return r.Topic == t }) {
			c.misuse("Acked: there is no topic %s", t)
		}
	}
	slices.SortStableFunc(out, func(a, b promise.Record) int { return cmp.Compare(a.At, b.At) })
	return out
}

// everySent returns all records that any client has tried to send, with each attempt.
func (c *Cluster) everySent() promise.Records { return append(c.saw.Sent(), sentBy(c.untapped())...) }

func sentBy(producers []*Producer) (out promise.Records) {
	for _, p := range producers {
		for _, s := range p.sent {
			out = append(out, simulated(s))
		}
	}
	return out
}

func simulated(s *Sent) promise.Record {
	p := s.by
	return ledger.OfProducer(p.p.Name(), p.required, s.at, s.s, s.txn.state())
}
