package ledger

import (
	"cmp"
	"time"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/sim/report/recording"
)

// UsesShareGroups reports whether a guest has been a member of a share group.
func (h *History) UsesShareGroups() bool { return len(h.Tap.Shares.Groups()) > 0 }

// shareEvents returns the assignments and deliveries of share groups that f selects, in the form of those of consumer groups.
func (h *History) shareEvents(f func(history.Kind, wiretap.Partition) bool) (list []*ClientEvent) {
	deliveries := 0
	for _, e := range h.Tap.Shares.Events() {
		like := ClientEvent{In: h.Tap.PartitionOf(&e), At: time.Duration(e.Done), Machine: h.Tap.MachineOf(&e), Group: e.Group, Shared: true}
		switch {
		case e.Kind == history.ShareAssigned && f(history.Assigned, like.In):
			like.Kind, list = history.Assigned, append(list, &like)
		case e.Kind == history.ShareAcquired && f(history.Delivered, like.In):
			for i, r := range e.Records {
				got := like
				got.Index = deliveries + i
				got.Kind, got.Offset, got.Label, got.Deliveries = history.Delivered, r.Offset, r.Label, e.Deliveries
				list = append(list, &got)
			}
		}
		deliveries += len(e.Records)
	}
	return list
}

// ShareDelivery is one delivery of a record in a share group.
type ShareDelivery struct {
	Machine    string
	At, Ended  time.Duration // Ended is 0 if the leader has not ended it
	Deliveries int16
	Arrived    bool          // the machine has received the record
	Lock       time.Duration // 0 if it has not
	End        recording.ShareMove
	Node       string
	Ack        *history.ShareEvent // the last acknowledgement of the machine that is no renewal, or nil
}

// ShareLife is what has happened to records in share groups.
type ShareLife struct {
	h        *History
	events   []history.ShareEvent
	machines map[string]string // by member id
}

// ShareLife reads the events of all share groups.
func (h *History) ShareLife() *ShareLife {
	l := &ShareLife{h: h, events: h.Tap.Shares.Events(), machines: map[string]string{}}
	for i := range l.events {
		l.machines[l.events[i].Member] = h.Tap.MachineOf(&l.events[i])
	}
	return l
}

// Deliveries returns the deliveries of a record in a group, in order.
func (l *ShareLife) Deliveries(group string, r Record) (all []ShareDelivery) {
	own := xslices.Filter(l.events, func(e history.ShareEvent) bool {
		return (e.Kind == history.ShareAcquired || e.Kind == history.ShareAcked) && e.Group == group && e.First <= r.Offset && r.Offset <= e.Last &&
			l.h.Tap.PartitionOf(&e) == r.In()
	})
	moves := xslices.Filter(l.h.ShareMoves, func(m recording.ShareMove) bool {
		return m.Group == group && recording.PartitionOf(m.Partition) == r.In() && m.First <= r.Offset && r.Offset <= m.Last
	})
	if l.h.OtherEngine {
		moves = movesInFrames(own)
	}
	var members []string
	for _, m := range moves {
		if m.Cause == view.ShareFetched {
			all, members = append(all, ShareDelivery{Machine: cmp.Or(l.machines[m.Member], "another member"), At: m.At, Deliveries: m.Deliveries, Node: m.Node}), append(members, m.Member)
			continue
		}
		for i := len(all) - 1; i >= 0; i-- { // a former leader may end its delivery after the next one has begun
			if all[i].Node == m.Node && all[i].Ended == 0 && all[i].Deliveries == m.Deliveries {
				all[i].Ended, all[i].End = m.At, m
				break
			}
		}
	}
	for i := range own {
		for k, e := len(all)-1, &own[i]; k >= 0; k-- {
			a := &all[k]
			if e.Kind == history.ShareAcquired && members[k] == e.Member && a.At <= time.Duration(e.Done) && a.Deliveries == e.Deliveries {
				a.Arrived, a.Lock = true, time.Duration(e.Lock)
				break
			} else if e.Kind == history.ShareAcked && members[k] == e.Member && a.Arrived && a.At <= time.Duration(e.At) && e.Ack != history.AckRenew {
				a.Ack = e
				break
			}
		}
	}
	return all
}

// defaultDeliveries is Kafka's share.delivery.count.limit.
const defaultDeliveries = 5

// movesInFrames returns the changes of a record on another engine, as far as the frames of clients show them.
func movesInFrames(events []history.ShareEvent) (moves []recording.ShareMove) {
	causes := map[history.ShareAck]view.ShareCause{history.AckAccept: view.ShareAccepted, history.AckRelease: view.ShareReleased, history.AckReject: view.ShareRejected}
	var held *history.ShareEvent
	end := func(at time.Duration, cause view.ShareCause) {
		m := recording.ShareMove{At: at}
		m.Member, m.Deliveries, m.Cause, m.AtLimit, m.State = held.Member, held.Deliveries, cause, held.Deliveries >= defaultDeliveries, view.ShareAvailable
		if cause == view.ShareAccepted {
			m.State = view.ShareAcknowledged
		} else if cause == view.ShareRejected || m.AtLimit {
			m.State = view.ShareArchived
		}
		moves, held = append(moves, m), nil
	}
	for i := range events {
		switch e := &events[i]; {
		case e.Kind == history.ShareAcquired:
			m := recording.ShareMove{At: time.Duration(e.Done)}
			m.Member, m.Deliveries, m.Cause = e.Member, e.Deliveries, view.ShareFetched
			moves, held = append(moves, m), e
		case held != nil && held.Member == e.Member && e.Outcome != history.Fail && causes[e.Ack] != "":
			end(time.Duration(e.At), causes[e.Ack])
		}
	}
	if held != nil && held.Deliveries >= defaultDeliveries {
		end(time.Duration(held.Done.Add(held.Lock)), view.ShareExpired)
	}
	return moves
}

// Groups returns the share groups of the run.
func (l *ShareLife) Groups() []string {
	return xslices.Distinct(xslices.Map(l.events, func(e history.ShareEvent) string { return e.Group }))
}

// Acknowledged returns when the machine sent the acknowledgement that has ended the delivery.
func (a ShareDelivery) Acknowledged() time.Duration {
	if a.Ack != nil {
		return time.Duration(a.Ack.At)
	}
	return a.Ended
}

// IsArchived reports whether the group has given up on the record after this delivery.
func (a ShareDelivery) IsArchived() bool {
	return a.End.State == view.ShareArchived || a.End.State == view.ShareArchiving
}
