package liveness

import (
	"slices"
	"strconv"
	"strings"

	"trial/checks"
	"trial/checks/history"
	"trial/clock"
)

// freshReads requires that consumers and groups reach records that were written during an outage.
type freshReads struct {
	durable, readers []int32
	patience         clock.Duration           // how long a consumer that is behind may get no record
	sends            map[int64]checks.Part    // the open operations of durable writers
	goals            map[checks.Part]position // after the first record that a durable writer got acknowledged
	positions        map[reader]position      // after the latest record that a consumer got
}

type reader struct {
	client int32
	part   checks.Part
}

// position is an offset, and when it was reached.
type position struct {
	next int64
	at   clock.Instant
}

// newFreshReads gives consumers the time for a recovery, for leaving a stale follower, and for an open transaction that hides
// later records. The fault doesn't affect their own links, so they need none for unanswered requests.
func newFreshReads(c *Checker, o Outage) freshReads {
	return freshReads{
		durable: o.Durable, readers: o.Readers, patience: max(c.due.V4, c.due.V5).Sub(c.heal) + o.FollowerAge + c.t.Transaction + markerRetry,
		sends: map[int64]checks.Part{}, goals: map[checks.Part]position{}, positions: map[reader]position{},
	}
}

func (f *freshReads) onEvent(e *history.Event) {
	part := checks.Part{Topic: e.Topic, Partition: e.Partition}
	switch {
	case e.Kind == history.SendInvoked && slices.Contains(f.durable, e.Client):
		f.sends[e.Op] = part
	case e.Kind == history.SendDone:
		if to, ok := f.sends[e.Op]; ok && e.Outcome == history.OK && f.goals[to].next == 0 {
			f.goals[to] = position{e.Offset + 1, e.At}
		}
		delete(f.sends, e.Op)
	case e.Kind == history.Delivered:
		f.positions[reader{e.Client, part}] = position{e.Offset + 1, e.At}
	case e.Kind == history.Positioned && e.Why == history.WhyReset: // retention may delete the goal while it waits at a stale follower
		if r := (reader{e.Client, part}); e.Offset > f.positions[r].next {
			f.positions[r] = position{e.Offset, e.At}
		}
	case e.Kind == history.DeliveredAgain:
		f.positions[reader{e.Client, part}] = position{e.Offset + e.Query, e.At}
	}
}

func partOf(p *Partition) checks.Part {
	index, _ := strconv.Atoi(p.Name[strings.LastIndexByte(p.Name, '-')+1:])
	return checks.Part{Topic: p.Topic, Partition: int32(index)}
}

// raiseBacklog makes the groups read up to the goals, even if they had reached the earlier high watermark.
func (f *freshReads) raiseBacklog(c *Checker, v *View) {
	for i := range v.Partitions {
		p := &v.Partitions[i]
		if goal := f.goals[partOf(p)].next; goal > c.backlog[p.Name].end {
			c.backlog[p.Name] = backlog{p.Topic, goal}
			for _, g := range v.Groups {
				delete(c.read, g.Name+" "+p.Name)
			}
		}
	}
}

// behind finds a consumer that has not reached the goal of a partition. It prefers one that is stuck, and not only slow.
func (f *freshReads) behind(v *View) (found stall, stuck bool) {
	for i := range v.Partitions {
		p := &v.Partitions[i]
		part := partOf(p)
		goal := f.goals[part]
		for _, id := range p.Consumers {
			got := f.positions[reader{id, part}]
			if got.next >= goal.next || !slices.Contains(f.readers, id) || p.MayBeOffline || p.AfterLoss || p.Withheld != "" { // V5 counts that excuse
				continue
			}
			found = stallOf("stale-read", checks.Subject{Partition: p.Name, Client: id}, "%v has not received offset %d of %s, which was acknowledged at %v", checks.Client(id), goal.next-1, p.Name, goal.at)
			if v.At >= max(got.at, goal.at).Add(f.patience) {
				return found, true
			}
		}
	}
	return found, false
}
