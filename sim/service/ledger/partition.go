package ledger

import (
	"cmp"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/report/recording"
	"trial/sim/service"
)

// Partition has what the consumers of one service did with a partition.
type Partition struct {
	*Ledger
	ClientEvents
	Group string // "" if they have none
	// Mixed has the groups for which one member reads the partition, if there are several. A fetch names no group, so its deliveries
	// may belong to either.
	Mixed []string
}

// Match selects events of clients.
type Match = func(*ClientEvent) bool

// Is matches the events of some kinds.
func Is(kinds ...history.Kind) Match {
	return func(e *ClientEvent) bool { return slices.Contains(kinds, e.Kind) }
}

// By is Is for one machine.
func By(machine string, kinds ...history.Kind) Match {
	return func(e *ClientEvent) bool { return e.Machine == machine && slices.Contains(kinds, e.Kind) }
}

// Delivers matches the deliveries of a record. After a loss, another record may have its offset.
func Delivers(r Record) Match {
	return func(e *ClientEvent) bool {
		return e.Kind == history.Delivered && e.Offset == r.Offset && (r.sent == nil || e.Label == r.sent.Sum)
	}
}

// Passes matches the commits after which a group may not read a record again.
func Passes(r Record) Match {
	return func(e *ClientEvent) bool {
		return e.Kind == history.CommitInvoked && e.Offset > r.Offset && e.Err == 0 && !e.Txn.Uncommitted() && (e.Txn == nil || e.Txn.Code == 0)
	}
}

// Beyond matches the events of some kinds whose offset is above that of a record.
func Beyond(r Record, kinds ...history.Kind) Match {
	return func(e *ClientEvent) bool { return e.Offset > r.Offset && slices.Contains(kinds, e.Kind) }
}

// Confirmed matches the commits that succeeded.
func Confirmed(e *ClientEvent) bool { return e.Kind == history.CommitInvoked && e.Done > 0 }

// inGroup matches the events that show that a machine reads the partition for a group.
func inGroup(e *ClientEvent) bool {
	return e.Kind == history.Assigned || e.Kind == history.CommitInvoked || e.Shared
}

// Effective returns when a commit took effect. In a transaction that is the end of the transaction.
func (e *ClientEvent) Effective() time.Duration {
	if e.Txn != nil {
		return max(e.Txn.Asked, e.Txn.Ended)
	}
	return e.At
}

// PartitionOf returns the partition of a record. It has only the consumers whose records lead to the effects, if the run shows which
// those are, and the members of their group.
func (l *Ledger) PartitionOf(r Record) *Partition {
	p := &Partition{Ledger: l, ClientEvents: l.selectEvents(func(_ history.Kind, in wiretap.Partition) bool { return in == r.In() })}
	if l.scope != nil {
		p.dropSecondConsumers()
	}
	readers, votes := p.leadingReaders(), map[string]int{}
	for _, e := range p.ClientEvents {
		if inGroup(e) && (len(readers) == 0 || readers[e.Machine]) {
			if votes[e.Group]++; votes[e.Group] > votes[p.Group] {
				p.Group = e.Group
			}
		}
	}
	if p.Group == "" && len(readers) == 0 {
		return p
	}
	members, groups := map[string]bool{}, map[string][]string{}
	for _, e := range p.ClientEvents {
		members[e.Machine] = members[e.Machine] || e.Group != "" && e.Group == p.Group
		if inGroup(e) {
			own := xslices.AppendNew(groups[e.Machine], e.Group)
			if groups[e.Machine] = own; len(own) > 1 && slices.Contains(own, p.Group) {
				p.Mixed = own
			}
		}
	}
	p.ClientEvents = slices.DeleteFunc(p.ClientEvents, func(e *ClientEvent) bool {
		if members[e.Machine] {
			return e.Group != "" && e.Group != p.Group
		}
		return !readers[e.Machine]
	})
	return p
}

// dropSecondConsumers removes the groupless consumers of the services that also read the partition in a group. Such a consumer can
// repeat an effect, but it can't lose a record for the group.
func (p *Partition) dropSecondConsumers() {
	isGroupless := func(e *ClientEvent) bool { return e.Consumer().Groupless }
	if p.Next(0, isGroupless) == nil {
		return
	}
	grouped := xslices.Keys(p.Where(inGroup), (*ClientEvent).service)
	fetching := xslices.Keys(slices.DeleteFunc(p.EventsOf(history.Positioned), isGroupless), (*ClientEvent).service)
	p.ClientEvents = slices.DeleteFunc(p.ClientEvents, func(e *ClientEvent) bool {
		onlyOwns := !fetching[e.service()] && len(p.Effects) > 0 // the group distributes the partitions, and the other consumer reads them
		return isGroupless(e) && grouped[e.service()] && !onlyOwns
	})
}

func (e *ClientEvent) service() string { return ServiceOf(e.Machine) }

// leadingReaders returns the machines that read the partition and have effects. Without any, it returns the readers from the services
// that lead to the effects, and prefers those in a group.
func (p *Partition) leadingReaders() map[string]bool {
	machine, working := func(e *ClientEvent) string { return e.Machine }, xslices.Keys(p.Effects, Effect.by)
	readers := p.Where(func(e *ClientEvent) bool { return working[e.Machine] })
	if len(readers) == 0 {
		leading := p.leadingServices()
		readers = p.Where(func(e *ClientEvent) bool { return slices.Contains(leading, e.service()) })
		if members := readers.Where(inGroup); len(members) > 0 {
			readers = members
		}
	}
	if len(readers) == 0 && len(p.Effects) == 0 && p.AllEffects != nil { // a service with other effects does other work
		busy := services(xslices.Map(p.AllEffects(), Effect.by))
		readers = p.Where(func(e *ClientEvent) bool {
			return len(busy) > 0 && inGroup(e) && !slices.Contains(busy, e.service())
		})
	}
	return xslices.Keys(readers, machine)
}

// leadingServices returns the services that have effects or have tried to send one, and all services upstream of them.
func (l *Ledger) leadingServices() []string {
	outputs := xslices.Filter(l.Sends, func(r Record) bool { return r.Topic == l.Output })
	leading := services(slices.Concat(xslices.Map(l.Effects, Effect.by), xslices.Map(outputs, Record.Producer)))
	for i := 0; i < len(leading); i++ {
		for _, reader := range xslices.Filter(l.Machines, func(m string) bool { return ServiceOf(m) == leading[i] }) {
			isRead := func(topic string) bool { return slices.Contains(l.Tap.UseOf(reader).Reads, topic) }
			for _, writer := range l.Machines {
				if slices.ContainsFunc(l.Tap.UseOf(writer).Writes, isRead) {
					leading = xslices.AppendNew(leading, ServiceOf(writer))
				}
			}
		}
	}
	return leading
}

// Owner returns the last assignment up to a time, or nil.
func (p *Partition) Owner(at time.Duration) *ClientEvent { return p.Last(at, Is(history.Assigned)) }

// TakenFrom returns the assignment by which another member had the partition of a former owner at a time, or nil.
func (p *Partition) TakenFrom(machine string, at time.Duration) *ClientEvent {
	if now := p.Owner(at); now != nil && now.Machine != machine && !now.Shared && p.Last(at, By(machine, history.Assigned)) != nil {
		return now
	}
	return nil
}

// IsShared reports whether the group is a share group.
func (p *Partition) IsShared() bool {
	return p.Next(0, func(e *ClientEvent) bool { return e.Shared && e.Group == p.Group }) != nil
}

// Membership returns an event that shows the group for which a machine reads the partition, or an empty one.
func (p *Partition) Membership(machine string) *ClientEvent {
	return cmp.Or(p.Next(0, func(e *ClientEvent) bool {
		return e.Machine == machine && e.Group != "" && (inGroup(e) || e.Group == p.Group)
	}), &ClientEvent{})
}

// Lookups returns what a machine had learned before it took a position: the offset of its group, and the end of the partition if that
// is the position. Each may be nil.
func (p *Partition) Lookups(began *ClientEvent) (committed, end *ClientEvent) {
	return p.Last(began.At, By(began.Machine, history.GroupOffset)), p.Last(began.At, func(e *ClientEvent) bool {
		return e.Machine == began.Machine && e.Kind == history.ListDone && e.Query == -1 && e.Offset == began.Offset
	})
}

// OutOfRange returns the series of OFFSET_OUT_OF_RANGE errors that a machine got shortly before another of its events, or nil.
func (h *History) OutOfRange(next *ClientEvent) *wiretap.ErrorSeries {
	return xslices.Find(h.Tap.Errors(), func(e *wiretap.ErrorSeries) bool {
		return e.Machine == next.Machine && e.Code == kerr.OffsetOutOfRange.Code && e.Within(next.At-Recently, next.At)
	})
}

// OffsetExpiry returns the first expiry of the group's offset for a partition since a time, or nil.
func (p *Partition) OffsetExpiry(in wiretap.Partition, since time.Duration) *recording.BrokerEvent {
	return xslices.Find(p.Brokers, func(e *recording.BrokerEvent) bool {
		return e.Kind == recording.Expired && e.At >= since && e.Group == p.Group && e.In == in
	})
}

// Revocation returns the event in which a machine gave up the partition between two times. It is nil if the machine kept the
// partition, or if the group took it away.
func (p *Partition) Revocation(machine string, from, to time.Duration) *ClientEvent {
	e := p.Next(from, By(machine, history.Revoked, history.Lost))
	if e == nil || e.Kind == history.Lost || e.At > to ||
		slices.ContainsFunc(p.Removals(p.Group), func(b recording.BrokerEvent) bool { return b.Member == e.Why && b.At < e.At }) { // Why is the member id
		return nil
	}
	return e
}

// couldCommit reports whether nothing kept a machine from a commit between two times: it did not crash, no broker refused requests,
// and no fault hit it or its coordinator. A graceful shutdown and a slow link leave it able to commit.
func (p *Partition) couldCommit(machine string, from, to time.Duration) bool {
	coordinator := p.Tap.Coordinator(p.Group, from)
	return len(p.CrashesOf(machine, from, to)) == 0 && !slices.ContainsFunc(p.Faults, func(f Fault) bool {
		switch {
		case f.Time() > to || !p.LastsUntil(f, from) || f.Action() == faults.Slow:
			return false
		case f.Action() == faults.Refuse:
			return !f.Implied && f.Spec.Class != service.EachCall && f.Spec.Class != service.CallAnswer
		}
		return coordinator != "" && f.Names(coordinator) || f.Names(machine) && f.Action() != faults.Stop
	})
}

// GroupCommits returns the commits of the group, for all partitions.
func (p *Partition) GroupCommits() ClientEvents {
	return p.EventsOf(history.CommitInvoked).Where(func(e *ClientEvent) bool { return e.Group == p.Group })
}

// CommitsOf is ClientEvents.FirstCommits for the commits of the group that have taken effect.
func (p *Partition) CommitsOf() func(Record) *ClientEvent {
	return p.GroupCommits().Where(Passes(Record{Offset: -1})).FirstCommits()
}

// ProcessEnd returns when the process that a machine ran at a time was killed, exited, or was told to shut down. The last can be earlier.
func (p *Partition) ProcessEnd(machine string, at time.Duration) time.Duration {
	if began := p.Last(at, By(machine, history.GroupOffset)); began != nil && p.isStop(p.FirstEnd(machine, began.At)) {
		at = began.At
	}
	return p.FirstEnd(machine, at)
}

// IsSameProcess reports whether a machine did not restart between two times.
func (p *Partition) IsSameProcess(machine string, from, to time.Duration) bool {
	ended := p.ProcessEnd(machine, from)
	return to <= ended || p.isStopping(machine, ended, to)
}

// isStopping reports whether a process whose graceful shutdown began at one time may still have run at another.
func (p *Partition) isStopping(machine string, since, at time.Duration) bool {
	started := p.Last(at, By(machine, history.GroupOffset, history.ListDone))
	return p.isStop(since) && (started == nil || started.At <= since)
}
