package promise

import (
	"fmt"
	"slices"
	"time"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/internal/data/xslices"
	"trial/sim/service/ledger"
)

// Audit checks the offset commits of a run that has kept its guarantees. It finds damage that loses no record:
//
//   - offsets that stay behind finished records ([Audit.AwaitCommits])
//   - a commit that moves a partition back, unless its owner has seeked there ([Audit.StaleCommits])
//   - duplicates that no fault forced on the service ([Audit.Duplicates])
type Audit struct {
	Witness *Witness
	// Machines are those of the services under test. A test's own clients may commit as they like.
	Machines []string
	// Disturbances returns the faults and exits so far.
	Disturbances func() Disturbances
}

// Disturbances tells a check what has happened to the services between two times.
type Disturbances interface {
	// Any reports whether a fault has lasted, or a process has ended. With ofLoad, a change of the workload also counts.
	Any(from, to time.Duration, ofLoad bool) bool
	// Hinder reports whether a fault may have kept a machine from reaching its group in time. A graceful shutdown doesn't.
	Hinder(machine string, from, to time.Duration) bool
	// Stopped returns when a graceful shutdown of a machine began, or 0 if none was in progress.
	Stopped(machine string, from, to time.Duration) time.Duration
	// HitOthers reports whether a fault has hit a node other than some services and brokers, such as a database.
	HitOthers(except []string, from, to time.Duration) bool
}

// groupCommits has the deliveries and commits of one consumer group.
type groupCommits struct {
	name      string
	committed map[wiretap.Partition]*ledger.ClientEvent // the latest confirmed commit
	asked     map[wiretap.Partition]int64               // the offset of the latest commit, even if it failed
	owners    map[wiretap.Partition]*ledger.ClientEvent // the latest assignment, until it ends
	readers   []*partitionReader
	advances  []advance
	stale     []staleSuspicion

	readerOf     map[worker]*partitionReader
	input, moved map[string]time.Duration // when each machine last got a record, and when its assignment last changed
}

// partitionReader is a machine that consumes a partition.
type partitionReader struct {
	worker
	// uncommitted are its deliveries since its latest assignment, after its latest commit.
	uncommitted []delivery
	// reached is where it began to read, or its highest commit, unless it has seeked back since.
	reached int64
	// starts says that it has not fetched since its assignment, and seeked that it has not committed since a seek.
	starts, seeked bool
}

// staleSuspicion is a commit that has moved a partition back.
type staleSuspicion struct {
	Suspicion
	from int64
	// open is the reader whose next fetch may still show that it has seeked, or nil. unproven says that it has not caught up yet.
	open     *partitionReader
	unproven bool
}

// delivery is a record that a partitionReader has got. A long run has too many to keep their events.
type delivery struct {
	offset int64
	at     time.Duration
}

// advance is a confirmed commit that covered new records.
type advance struct {
	*ledger.ClientEvent
	records int
	oldest  time.Duration // when the first of them was delivered
	input   time.Duration // when the machine last got any record
}

// groups reads the commits and assignments of each group, and if asked its deliveries.
func (a Audit) groups(withDeliveries bool) []*groupCommits {
	all := a.Witness.EventsOf(history.CommitInvoked, history.Assigned, history.Revoked, history.Lost, history.Positioned)
	events := all.Where(func(e *ledger.ClientEvent) bool { return !e.Shared })
	var names []string
	members := map[string][]string{}
	for _, e := range events {
		if e.Kind != history.Positioned && slices.Contains(a.Machines, e.Machine) {
			names, members[e.Group] = xslices.AppendNew(names, e.Group), xslices.AppendNew(members[e.Group], e.Machine)
		}
	}
	return xslices.Map(names, func(name string) *groupCommits {
		g, rest := newGroupCommits(name), events.Where(func(e *ledger.ClientEvent) bool {
			return e.Group == name || e.Kind == history.Positioned && slices.Contains(members[name], e.Machine) // a fetch names no group
		})
		if withDeliveries {
			rest = g.readDeliveries(a.Witness.Tap, members[name], rest)
		}
		for _, e := range rest {
			g.read(e)
		}
		return g
	})
}

func newGroupCommits(name string) *groupCommits {
	return &groupCommits{
		name: name, committed: map[wiretap.Partition]*ledger.ClientEvent{}, asked: map[wiretap.Partition]int64{}, owners: map[wiretap.Partition]*ledger.ClientEvent{},
		readerOf: map[worker]*partitionReader{}, input: map[string]time.Duration{}, moved: map[string]time.Duration{},
	}
}

// readDeliveries reads those to the members, because a fetch names no group. It also reads the events between them, and returns the
// later ones.
func (g *groupCommits) readDeliveries(tap *wiretap.Tap, members []string, events ledger.ClientEvents) ledger.ClientEvents {
	for e := range tap.History.Only(history.Delivered) {
		for ; len(events) > 0 && events[0].Seq < e.Seq; events = events[1:] {
			g.read(events[0])
		}
		if machine := tap.Machine(e); slices.Contains(members, machine) {
			r, at := g.reader(worker{machine, tap.Partition(e)}), time.Duration(e.At)
			r.uncommitted, g.input[machine] = append(r.uncommitted[:xslices.CountBelow(r.uncommitted, e.Offset, func(d delivery) int64 { return d.offset })], delivery{e.Offset, at}), at
		}
	}
	return events
}

func (g *groupCommits) reader(k worker) *partitionReader {
	r := g.readerOf[k]
	if r == nil {
		r = &partitionReader{worker: k}
		g.readerOf[k], g.readers = r, append(g.readers, r)
	}
	return r
}

// read applies a commit, a new position or a change of the assignment.
func (g *groupCommits) read(e *ledger.ClientEvent) {
	r := g.reader(worker{e.Machine, e.In})
	if e.Kind == history.Positioned {
		g.position(r, e.Offset)
		return
	} else if e.Kind != history.CommitInvoked {
		g.move(e)
		g.close(r, e)
		r.uncommitted, r.starts, g.moved[e.Machine] = nil, true, e.At
		return
	}
	if g.asked[e.In] = e.Offset; e.Done == 0 {
		return
	}
	below := xslices.CountBelow(r.uncommitted, e.Offset, func(d delivery) int64 { return d.offset })
	if moved := g.moved[e.Machine]; below > 0 && (moved == 0 || e.At > moved+onRebalance) {
		g.advances = append(g.advances, advance{e, below, r.uncommitted[0].at, g.input[e.Machine]})
	}
	g.checkCommit(r, e)
	r.uncommitted, g.committed[e.In] = r.uncommitted[below:], e
}

// A commit within onRebalance of a rebalance may come from a rebalance listener, so it doesn't show the usual commit interval.
const onRebalance = time.Second

func (g *groupCommits) move(e *ledger.ClientEvent) {
	if delete(g.owners, e.In); e.Kind == history.Assigned {
		g.owners[e.In] = e
	}
	for i := len(g.advances) - 1; i >= 0 && g.advances[i].At >= e.At-onRebalance; i-- {
		if g.advances[i].Machine == e.Machine {
			g.advances = slices.Delete(g.advances, i, i+1)
		}
	}
}

// position notes that a reader fetches from another offset. After a seek, it may commit what it reads again.
func (g *groupCommits) position(r *partitionReader, offset int64) {
	if r.starts {
		r.reached, r.starts = offset, false
		return
	}
	r.reached, r.seeked = min(r.reached, offset), true
	g.stale = slices.DeleteFunc(g.stale, func(x staleSuspicion) bool { return x.open == r && offset < x.from })
}

// close notes that no later seek explains a reader's commits: it has lost the partition, or has committed their offsets again.
func (g *groupCommits) close(r *partitionReader, e *ledger.ClientEvent) {
	for i := range g.stale {
		if x, commits := &g.stale[i], e.Kind == history.CommitInvoked; x.open == r && (!commits || x.from <= e.Offset) {
			x.open, x.unproven = nil, !commits
		}
	}
}

// checkCommit notes a confirmed commit that sets back what another member has committed, or where its sender has already been.
func (g *groupCommits) checkCommit(r *partitionReader, e *ledger.ClientEvent) {
	owner, before, reached := g.owners[e.In], g.committed[e.In], r.reached
	if !r.seeked { // the first commit after a seek may still be for the records before it
		r.reached = max(r.reached, e.Offset)
	}
	r.seeked = false
	g.close(r, e)
	if before == nil || before.Done > e.At || e.Offset >= before.Offset {
		return
	}
	isSender := func(x *ledger.ClientEvent) bool { return x.Machine == e.Machine && (x.Why == e.Why || e.Why == "") } // Why is the member id
	partition, moved := fmt.Sprintf("%s-%d", e.In.Topic, e.In.Number), fmt.Sprintf("moved the offset of group %s back from %d to %d", g.name, before.Offset, e.Offset)
	x := staleSuspicion{from: before.Offset, Service: ServiceOf(e.Machine), At: e.At, Committer: e.Machine}
	x.Details = xslices.Map([]*ledger.ClientEvent{before, e}, func(c *ledger.ClientEvent) string {
		return fmt.Sprintf("%s  %s committed offset %d", When(c.At), c.Machine, c.Offset)
	})
	const effect = "Kafka accepts such a commit, so the next rebalance can repeat these records. "
	switch {
	case owner != nil && !isSender(owner) && !isSender(before): // consumers that assign partitions themselves have no owner
		x.Subject, x.Headline = string(staleCommit), fmt.Sprintf("%s committed %s, which it doesn't own, and %s", e.Machine, partition, moved)
		x.Details = slices.Concat([]string{fmt.Sprintf("%s  %s was assigned %s", When(owner.At), owner.Machine, partition)}, x.Details,
			[]string{effect + "Forget a partition's offsets when it is revoked or lost."})
	case e.Offset < reached:
		x.Subject, x.Headline = string(backwardCommit), fmt.Sprintf("%s committed %s and %s, without a seek", e.Machine, partition, moved)
		x.open, x.unproven = r, true
		x.Details = append(x.Details, effect+"Never commit an offset below one that you have committed, also when you retry a commit.")
	default:
		return
	}
	g.stale = append(g.stale, x)
}

// StaleCommits returns the first commits of each group by which a member moved back a partition: one of another member, and its own.
func (a Audit) StaleCommits() (list []Suspicion) {
	const seekShows = 10 * time.Second // a fault in this time may hide the fetch that follows a seek
	for _, g := range a.groups(false) {
		for _, cause := range []Code{staleCommit, backwardCommit} {
			x := xslices.Find(g.stale, func(x *staleSuspicion) bool {
				return x.Subject == string(cause) && slices.Contains(a.Machines, x.Committer) && !(x.unproven && a.Disturbances().Hinder(x.Committer, x.At, x.At+seekShows))
			})
			if x != nil {
				list = append(list, x.Suspicion)
			}
		}
	}
	return list
}
