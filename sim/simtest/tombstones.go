package simtest

import "slices"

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
	c.noteGap("tombstones of "+e.name, text)
}
