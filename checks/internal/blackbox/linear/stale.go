package linear

import (
	"slices"

	"trial/checks"
	"trial/checks/history"
)

// dropStale removes responses to offset queries that cannot be compared: responses from a deposed
// leader, with an unknown leader epoch, or from an ended era.
//
// A response with epoch e is from a deposed leader if a later epoch was observed before the query was
// sent: in an acknowledgement, a delivery or another response.
func (m *Partitions) dropStale() {
	if !slices.ContainsFunc(m.parts, func(p part) bool { return len(p.lists) > 0 }) {
		return
	}
	highest := slices.Repeat([]int32{-1}, len(m.parts))
	at := map[int64]int32{}         // event of the invocation -> highest epoch observed before it
	partitions := map[int64]int32{} // event of the invocation or of the response -> partition
	responses := map[int64]int32{}  // event of the response -> its epoch
	for i := range m.parts {
		for _, l := range m.parts[i].lists {
			at[l.inv], responses[l.comp] = -1, l.epoch
			partitions[l.inv], partitions[l.comp] = int32(i), int32(i)
		}
	}
	for e := range m.events.All() {
		m.observeEpochs(e, highest, at, partitions, responses)
	}
	for i := range m.parts {
		p := &m.parts[i]
		single := p.singleEpoch()
		p.lists = slices.DeleteFunc(p.lists, func(l list) bool {
			return l.epoch < 0 && !single || l.epoch >= 0 && l.epoch < at[l.inv] || p.endedBy(l)
		})
	}
}

func (m *Partitions) observeEpochs(e *history.Event, highest []int32, at, partitions, responses map[int64]int32) {
	switch e.Kind {
	case history.SendDone:
		if e.Op < 0 || e.Op >= m.opOf.Len() {
			return
		}
		if s := m.sends.At(*m.opOf.At(e.Op)); s.compByList == e.Seq {
			highest[s.part] = max(highest[s.part], m.parts[s.part].epochAt(s.pos))
		}
	case history.Delivered:
		// If the partition has no offset queries, it may be new here. It needs no entry then.
		if i := m.part(e.Topic, e.Partition); int(i) < len(highest) {
			highest[i] = max(highest[i], e.LeaderEpoch)
		}
	case history.ListInvoked:
		if i, known := partitions[e.Seq]; known {
			at[e.Seq] = highest[i]
		}
	case history.ListDone:
		if epoch, found := responses[e.Seq]; found {
			i := partitions[e.Seq]
			highest[i] = max(highest[i], epoch)
		}
	}
}

func (p *part) epochAt(o int64) int32 {
	if o < 0 || o >= p.committed.Len() {
		return -1
	}
	return p.committed.At(o).epoch
}

// singleEpoch reports whether all known records and responses of the partition have the same leader
// epoch. Then a response without epoch can be compared, too.
func (p *part) singleEpoch() bool {
	first := int32(-1)
	for _, x := range p.committed.All() {
		if x.epoch >= 0 && first >= 0 && x.epoch != first {
			return false
		}
		first = max(first, x.epoch)
	}
	for _, l := range p.lists {
		if l.epoch >= 0 && first >= 0 && l.epoch != first {
			return false
		}
		first = max(first, l.epoch)
	}
	return p.dumped
}

// epochsKnownBelow returns the offset from which no record and no response shows a leader epoch. Deleted records from there
// on may be from a leader that no client has seen.
func (p *part) epochsKnownBelow() (end int64) {
	for o, x := range p.committed.All() {
		if x.epoch >= 0 {
			end = o + 1
		}
	}
	for _, l := range p.lists {
		end = max(end, l.value)
	}
	return end
}

// endedBy reports whether a response belongs to an era that has ended, and may differ from the final log.
// After the first era end, an unclean election may restore an older log.
func (p *part) endedBy(l list) bool {
	return slices.ContainsFunc(p.ends, func(c checks.EraEnd) bool {
		return l.epoch < c.Epoch && (l.value > c.Offset || l.epoch >= p.ends[0].Epoch)
	})
}
