package promise

import (
	"fmt"
	"slices"
	"time"

	"trial/checks/history"
	"trial/internal/service/ledger"
	"trial/internal/wiretap"
	"trial/internal/xslices"
)

// Audit checks the offset commits of a run that has kept its guarantees. It finds damage that loses no record:
//
//   - offsets that stay behind finished records ([Audit.AwaitCommits])
//   - a commit that moves back a partition of another member ([Audit.StaleCommits])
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
	stale     []Suspicion
}

// partitionReader is a machine that consumes a partition.
type partitionReader struct {
	worker
	// uncommitted are its deliveries since its latest assignment, after its latest commit.
	uncommitted ledger.ClientEvents
}

// advance is a confirmed commit that covered new records.
type advance struct {
	*ledger.ClientEvent
	records int
	oldest  time.Duration // when the first of them was delivered
	input   time.Duration // when the machine last got any record
}

// groups reads the commits and assignments of each group, and its events of some more kinds.
func (a Audit) groups(more ...history.Kind) []*groupCommits {
	all := a.Witness.EventsOf(append(more, history.CommitInvoked, history.Assigned, history.Revoked, history.Lost)...)
	events := all.Where(func(e *ledger.ClientEvent) bool { return !e.Shared })
	var names []string
	members := map[[2]string]bool{}
	for _, e := range events {
		if e.Kind != history.Delivered && slices.Contains(a.Machines, e.Machine) {
			names, members[[2]string{e.Group, e.Machine}] = xslices.AppendNew(names, e.Group), true
		}
	}
	return xslices.Map(names, func(name string) *groupCommits {
		return readCommits(name, events.Where(func(e *ledger.ClientEvent) bool {
			return e.Group == name || e.Kind == history.Delivered && members[[2]string{name, e.Machine}] // a fetch names no group
		}))
	})
}

func readCommits(group string, events []*ledger.ClientEvent) *groupCommits {
	g := &groupCommits{name: group, committed: map[wiretap.Partition]*ledger.ClientEvent{}, asked: map[wiretap.Partition]int64{}, owners: map[wiretap.Partition]*ledger.ClientEvent{}}
	readers, input, moved := map[worker]*partitionReader{}, map[string]time.Duration{}, map[string]time.Duration{}
	for _, e := range events {
		k := worker{e.Machine, e.In}
		if readers[k] == nil {
			readers[k] = &partitionReader{worker: k}
			g.readers = append(g.readers, readers[k])
		}
		r := readers[k]
		below := r.uncommitted.CountBelow(e.Offset)
		switch e.Kind {
		case history.Delivered:
			r.uncommitted, input[e.Machine] = append(r.uncommitted[:below], e), e.At
		case history.CommitInvoked:
			if g.asked[e.In] = e.Offset; e.Done == 0 {
				continue
			}
			if below > 0 && (moved[e.Machine] == 0 || e.At > moved[e.Machine]+onRebalance) {
				g.advances = append(g.advances, advance{e, below, r.uncommitted[0].At, input[e.Machine]})
			}
			g.checkOwner(e)
			r.uncommitted, g.committed[e.In] = r.uncommitted[below:], e
		default:
			g.move(e)
			r.uncommitted, moved[e.Machine] = nil, e.At
		}
	}
	return g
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

// checkOwner notes a confirmed commit that sets back what another member has committed. An owner may rewind its own partition, and
// consumers that assign partitions themselves have no owner.
func (g *groupCommits) checkOwner(e *ledger.ClientEvent) {
	owner, before := g.owners[e.In], g.committed[e.In]
	isSender := func(x *ledger.ClientEvent) bool { return x.Machine == e.Machine && (x.Why == e.Why || e.Why == "") } // Why is the member id
	if owner == nil || before == nil || isSender(owner) || isSender(before) || before.Done > e.At || e.Offset >= before.Offset {
		return
	}
	partition := fmt.Sprintf("%s-%d", e.In.Topic, e.In.Number)
	g.stale = append(g.stale, Suspicion{Service: ServiceOf(e.Machine), Subject: string(staleCommit), At: e.At, Committer: e.Machine,
		Headline: fmt.Sprintf("%s committed %s, which it doesn't own, and moved the offset of group %s back from %d to %d", e.Machine, partition, g.name, before.Offset, e.Offset),
		Details: []string{
			fmt.Sprintf("%s  %s was assigned %s", When(owner.At), owner.Machine, partition),
			fmt.Sprintf("%s  %s committed offset %d", When(before.At), before.Machine, before.Offset),
			fmt.Sprintf("%s  %s committed offset %d", When(e.At), e.Machine, e.Offset),
			"Kafka accepts such a commit, so the next rebalance can repeat these records. Forget a partition's offsets when it is revoked or lost.",
		}})
}

// StaleCommits returns the first commit of each group by which a member moved back a partition that it didn't own.
func (a Audit) StaleCommits() (list []Suspicion) {
	for _, g := range a.groups() {
		if x := xslices.Find(g.stale, func(x *Suspicion) bool { return slices.Contains(a.Machines, x.Committer) }); x != nil {
			list = append(list, *x)
		}
	}
	return list
}
