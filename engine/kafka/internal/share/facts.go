package share

import (
	"trial/engine/kafka/internal/share/state"
	"trial/engine/kafka/view"
)

var stateNames = [...]view.ShareState{
	state.Available: view.ShareAvailable, state.Acquired: view.ShareAcquired, state.Acknowledged: view.ShareAcknowledged,
	state.Archiving: view.ShareArchiving, state.Archived: view.ShareArchived,
}

func viewOf(b state.Batch, member string) view.ShareRecords {
	return view.ShareRecords{First: b.First, Last: b.Last, State: stateNames[b.Status], Deliveries: b.Deliveries, Member: member}
}

func (p *partition) reportLoad(start int64, reset bool) {
	if p.env.Observed() {
		p.env.Emit(view.ShareLoaded{Group: p.group.id, Partition: p.replica.TP(), Start: start, Reset: reset})
	}
}

func (p *partition) report(b state.Batch, member string, cause view.ShareCause) {
	if p.env.Observed() {
		p.env.Emit(view.ShareRecordsChanged{
			Group: p.group.id, Partition: p.replica.TP(), ShareRecords: viewOf(b, member), Cause: cause, AtLimit: b.Deliveries >= p.group.settings().DeliveryLimit,
		})
	}
}

// reportChanges reports the ends of deliveries. released is the cause of those that were neither accepted nor rejected.
func (p *partition) reportChanges(changes []change, member string, released view.ShareCause) {
	for _, c := range changes {
		switch {
		case c.Status == state.Acknowledged:
			p.report(c.Batch, member, view.ShareAccepted)
		case c.rejected:
			p.report(c.Batch, member, view.ShareRejected)
		default:
			p.report(c.Batch, member, released)
		}
	}
}

// Window returns the records of a group that are in flight, if this broker has loaded the share partition.
func (m *Manager) Window(group string, tp TP) (w view.ShareWindow, found bool) {
	g := m.groups[group]
	if g == nil || g.partitions[tp] == nil || !g.partitions[tp].loaded {
		return w, false
	}
	own := &g.partitions[tp].window
	w.Start = own.start
	for i := range own.spans {
		s := &own.spans[i]
		r := viewOf(s.Batch, "")
		if s.Status == state.Acquired {
			r.Member, r.Expires = s.member, int64(s.expires)
		}
		w.Records = append(w.Records, r)
	}
	return w, true
}
