package simtest

import (
	"slices"

	"trial/internal/verdict"
	"trial/internal/xslices"
	"trial/sim/cluster/run"
)

// SendTombstone is Send for a record with a null value; Send with the value "" sends an empty one. In a topic with
// cleanup.policy=compact, compaction removes the key's earlier records, and after delete.retention.ms the tombstone too.
// As in Kafka it skips the active segment, so set a small segment.ms and send a later record.
//
// A tombstone has no value to serve as its id, so the checks of [Effects] leave it out and the pass is INCOMPLETE.
// Select another id with [Records.By], or remove the tombstones from the list with [Record.IsTombstone]. The pass is
// also INCOMPLETE if a tombstone shares its id with another record, as it does with the record that it deletes under [Key].
// It then counts as lost only if no effect with that id follows it.
func (p *Producer) SendTombstone(topic, key string) *Sent {
	return p.SendRecord(ProducerRecord{Topic: topic, Key: key, Tombstone: true})
}

// SendTombstone sends a tombstone in the open transaction; see [Producer.SendTombstone].
func (t *TransactionalProducer) SendTombstone(topic, key string) *Sent {
	return t.SendRecord(ProducerRecord{Topic: topic, Key: key, Tombstone: true})
}

// withoutNamelessTombstones leaves out the tombstones whose id is empty, and reports that gap. They would count as one
// record, so a lost one would go unnoticed and two processed ones would look like a duplicate.
func (e *Effects) withoutNamelessTombstones(of Records) Records {
	rest := slices.DeleteFunc(slices.Clone(of), func(r Record) bool { return r.IsTombstone() && r.ID() == "" })
	defer e.c.own()()
	if len(rest) < len(of) && !e.c.sentOdd() { // a service may pass on the tombstone that a scenario injected
		e.noteTombstoneGap(len(rest) == 0)
	}
	return rest
}

// sentOdd reports whether a fault scenario has sent an unusual record, such as a tombstone.
func (c *Cluster) sentOdd() bool { return c.situation != nil && c.situation.odd }

// noteTombstoneGap reports tombstones that a check can't cover. The caller owns the simulation.
func (e *Effects) noteTombstoneGap(nothingLeft bool) {
	c := e.c
	text := "the tombstones have no unique id, so " + e.name + " can't check them; select an id that no other record has with Acked(...).By(...), " +
		"or take the id from the value and remove them with Record.IsTombstone"
	if nothingLeft {
		c.misuse("%s", text)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.seen.Gaps = xslices.AppendNew(c.seen.Gaps, verdict.Shortfall{Subject: "tombstones of " + e.name, Text: text})
}

// received has the records that consumers have got, for HasAllOf.
type received map[receipt]bool

// receipt identifies a record by its value. A tombstone has none, so its key and its offset identify it.
type receipt struct {
	topic, value, key string
	partition         int32
	offset            int64
}

func (seen received) add(r *run.Record) {
	seen[receiptOf(r.Topic, r.Partition, r.Offset, r.Key, r.Value)] = true
	seen[receiptOf(r.Topic, r.Partition, -1, r.Key, r.Value)] = true // with acks=0 the producer knows no offset
}

func (seen received) has(s *run.Sent) bool {
	return seen[receiptOf(s.Topic, s.Partition, s.Offset, s.Key, s.Value)]
}

func receiptOf(topic string, partition int32, offset int64, key, value []byte) receipt {
	if key != nil && value == nil {
		return receipt{topic: topic, partition: partition, key: string(key), offset: offset}
	}
	return receipt{topic: topic, partition: partition, value: string(value)}
}
