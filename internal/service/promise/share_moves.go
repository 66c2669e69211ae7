package promise

import (
	"cmp"
	"slices"
	"time"

	"trial/checks/history"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/internal/wiretap"
	"trial/internal/xslices"
)

// shareMove is a change of the state of records in a share group.
type shareMove struct {
	view.ShareRecordsChanged
	at   time.Duration
	node string // the leader; "" if it is not known
}

// shareLoad says that a leader has read the state of a share group.
type shareLoad struct {
	view.ShareLoaded
	at   time.Duration
	node string
}

// sharing is what the brokers have reported of share groups.
type sharing struct {
	moves []shareMove
	loads []shareLoad
	known []view.ShareLoaded // each share partition once, without its start
}

func (s *sharing) fact(at time.Duration, node string, fact engine.Fact) {
	switch f := fact.(type) {
	case view.ShareRecordsChanged:
		s.moves = append(s.moves, shareMove{f, at, node})
	case view.ShareLoaded:
		s.loads = append(s.loads, shareLoad{f, at, node})
		s.known = xslices.AppendNew(s.known, view.ShareLoaded{Group: f.Group, Partition: f.Partition})
	}
}

func isOf(tp view.TP, r Record) bool { return tp.Topic == r.Topic && int(tp.Partition) == r.Partition }

// UsesShareGroups reports whether a guest has been a member of a share group.
func (w *Witness) UsesShareGroups() bool { return len(w.Tap.Shares.Groups()) > 0 }

// sharesDrained reports whether no share group has a record left. Until then a lock may expire, or a dead member may keep a partition.
func (w *Witness) sharesDrained() bool {
	if w.engine != nil || len(w.shares.known) == 0 {
		return !w.UsesShareGroups()
	}
	return !slices.ContainsFunc(w.shares.known, func(k view.ShareLoaded) bool {
		topic, index := k.Partition.Topic, k.Partition.Partition
		leader, _ := w.stage.Leader(topic, index)
		hw, _, _ := w.stage.Ends(leader, topic, index)
		window, loaded := w.stage.ShareWindow(k.Group, topic, index)
		return !loaded || len(window.Records) > 0 || window.Start < hw
	})
}

// shareTimeout is the longest time until the partitions of a dead member of a share group have another one.
func (w *Witness) shareTimeout() time.Duration {
	if !w.UsesShareGroups() {
		return 0
	}
	p := w.stage.Plan()
	return time.Duration(p.SettingOr("group.share.max.session.timeout.ms", 60_000)+p.SettingOr("group.share.max.heartbeat.interval.ms", 15_000)) * time.Millisecond
}

// shareEvents returns the assignments and deliveries of share groups that f selects, in the form of those of consumer groups.
func (w *Witness) shareEvents(f func(history.Kind, wiretap.Partition) bool) (list []*ClientEvent) {
	deliveries := 0
	for _, e := range w.Tap.Shares.Events() {
		like := ClientEvent{in: w.Tap.PartitionOf(&e), At: time.Duration(e.Done), Machine: w.Tap.MachineOf(&e), Group: e.Group, shared: true}
		switch {
		case e.Kind == history.ShareAssigned && f(history.Assigned, like.in):
			like.Kind, list = history.Assigned, append(list, &like)
		case e.Kind == history.ShareAcquired && f(history.Delivered, like.in):
			for i, r := range e.Records {
				got := like
				got.index = deliveries + i
				got.Kind, got.Offset, got.Label, got.deliveries = history.Delivered, r.Offset, r.Label, e.Deliveries
				list = append(list, &got)
			}
		}
		deliveries += len(e.Records)
	}
	return list
}

// attempt is one delivery of a record in a share group.
type attempt struct {
	machine    string
	at, ended  time.Duration // ended is 0 if the leader has not ended it
	deliveries int16
	arrived    bool          // the machine has received the record
	lock       time.Duration // 0 if it has not
	end        shareMove
	node       string
	ack        *history.ShareEvent // the last acknowledgement of the machine that is no renewal, or nil
}

// shareLife is what has happened to records in share groups.
type shareLife struct {
	w        *Witness
	events   []history.ShareEvent
	machines map[string]string // by member id
}

func (w *Witness) shareLife() *shareLife {
	l := &shareLife{w: w, events: w.Tap.Shares.Events(), machines: map[string]string{}}
	for i := range l.events {
		l.machines[l.events[i].Member] = w.Tap.MachineOf(&l.events[i])
	}
	return l
}

// attempts returns the deliveries of a record in a group, in order.
func (l *shareLife) attempts(group string, r Record) (all []attempt) {
	own := xslices.Filter(l.events, func(e history.ShareEvent) bool {
		return (e.Kind == history.ShareAcquired || e.Kind == history.ShareAcked) && e.Group == group && e.First <= r.Offset && r.Offset <= e.Last &&
			l.w.Tap.PartitionOf(&e) == wiretap.Partition{Topic: r.Topic, Number: r.Partition}
	})
	moves := xslices.Filter(l.w.shares.moves, func(m shareMove) bool {
		return m.Group == group && isOf(m.Partition, r) && m.First <= r.Offset && r.Offset <= m.Last
	})
	if l.w.engine != nil {
		moves = movesInFrames(own)
	}
	var members []string
	for _, m := range moves {
		if m.Cause == view.ShareFetched {
			all, members = append(all, attempt{machine: cmp.Or(l.machines[m.Member], "another member"), at: m.at, deliveries: m.Deliveries, node: m.node}), append(members, m.Member)
			continue
		}
		for i := len(all) - 1; i >= 0; i-- { // a former leader may end its delivery after the next one has begun
			if all[i].node == m.node && all[i].ended == 0 && all[i].deliveries == m.Deliveries {
				all[i].ended, all[i].end = m.at, m
				break
			}
		}
	}
	for i := range own {
		for k, e := len(all)-1, &own[i]; k >= 0; k-- {
			a := &all[k]
			if e.Kind == history.ShareAcquired && members[k] == e.Member && a.at <= time.Duration(e.Done) && a.deliveries == e.Deliveries {
				a.arrived, a.lock = true, time.Duration(e.Lock)
				break
			} else if e.Kind == history.ShareAcked && members[k] == e.Member && a.arrived && a.at <= time.Duration(e.At) && e.Ack != history.AckRenew {
				a.ack = e
				break
			}
		}
	}
	return all
}

// defaultDeliveries is Kafka's share.delivery.count.limit.
const defaultDeliveries = 5

// movesInFrames returns the changes of a record on another engine, as far as the frames of clients show them.
func movesInFrames(events []history.ShareEvent) (moves []shareMove) {
	causes := map[history.ShareAck]view.ShareCause{history.AckAccept: view.ShareAccepted, history.AckRelease: view.ShareReleased, history.AckReject: view.ShareRejected}
	var held *history.ShareEvent
	end := func(at time.Duration, cause view.ShareCause) {
		m := shareMove{at: at}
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
			m := shareMove{at: time.Duration(e.Done)}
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
