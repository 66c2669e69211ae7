package promise

import (
	"fmt"
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
)

// A partition looks stuck if a finished record has waited longer for its commit than is usual without faults. That is cheap to
// check after each run, but proves nothing. So the run then goes on until the commit comes, for at most LongestPace.

// commitPattern is how a group commits while nothing disturbs it.
type commitPattern struct {
	interval time.Duration // the median wait of a commit's oldest record; a rebalance can make single waits much longer
	batch    int           // the most records of a partition in one commit
	// needsInput says that it may commit only after further records, such as every 100th.
	needsInput bool
}

// pattern returns that of the group, and false if it has had no regular commit.
func (g *groupCommits) pattern(d Disturbances) (p commitPattern, known bool) {
	advances := xslices.Filter(g.advances, func(a advance) bool { return !d.Any(a.oldest, a.At, false) })
	if len(advances) == 0 {
		advances = g.advances
	}
	if len(advances) == 0 {
		return p, false
	}
	var waits []time.Duration
	for _, a := range advances {
		waits, p.batch = append(waits, a.At-a.oldest), max(p.batch, a.records)
		p.needsInput = p.needsInput || a.oldest < a.input
	}
	p.needsInput = p.needsInput && !slices.ContainsFunc(advances, func(a advance) bool { return a.At > a.input+settles }) // a timer
	slices.Sort(waits)
	p.interval = waits[len(waits)/2]
	return p, true
}

// behind is a partition whose committed offset is overdue.
type behind struct {
	*groupCommits
	commitPattern
	worker
	records []delivery // the uncommitted deliveries; the first one is finished
}

// firstBehind returns the first overdue partition, or nil. A group that may commit by count must be behind by more than some batches.
func (a Audit) firstBehind(w CommitWait, since time.Duration, batches int) *behind {
	d, now := a.Disturbances(), w.Now()
	for _, g := range a.groups(true) {
		p, known := g.pattern(d)
		needsCommits := w.NeedsCommits != nil && w.NeedsCommits(g.name)
		if !known && !needsCommits { // it may keep its offsets elsewhere
			p.interval = LongestPace
		}
		topics := map[string]bool{}
		for in := range g.committed { // unordered: the result is a set
			topics[in.Topic] = true // a service may read another topic without ever committing it, as for a lookup table
		}
		for _, r := range g.readers {
			open := r.uncommitted
			if c := g.committed[r.in]; c != nil {
				open = open[xslices.CountBelow(open, c.Offset, func(d delivery) int64 { return d.offset }):]
			}
			if len(open) == 0 || !topics[r.in.Topic] && !(needsCommits && g.owners[r.in] != nil) || p.needsInput && len(open) <= batches*p.batch {
				continue
			}
			first := open[0]
			isOverdue := first.at <= since && now-first.at > p.interval+p.interval/4+2*settles && w.Finished(r.in.Topic, r.in.Number, first.offset)
			hasTried := g.asked[r.in] > first.offset // failing commits have their own check
			if isOverdue && !hasTried && !d.Hinder(r.machine, since, now) && d.Stopped(r.machine, since, now) == 0 {
				return &behind{g, p, r.worker, open}
			}
		}
	}
	return nil
}

// CommitWait lets [Audit.AwaitCommits] continue a run.
type CommitWait struct {
	// Finished reports whether the services are done with a record.
	Finished func(topic string, partition int, offset int64) bool
	Now      func() time.Duration
	// Sleep reports whether the run goes on. So does Send, which sends records meanwhile. Send is nil in a Go test.
	Sleep, Send func(time.Duration) bool
	// NeedsCommits, if set, reports whether a group can resume only at its committed offsets, so that it is behind without any
	// commit too.
	NeedsCommits func(group string) bool
}

// AwaitCommits waits while the committed offset of a partition is overdue, and returns a warning if it stays so. The result is
// nil otherwise.
func (a Audit) AwaitCommits(w CommitWait) *Suspicion {
	// A commit of every tenth record can miss a partition by chance, so a warning needs more than one batch.
	const sureBatches, longestPause, idleFirst = 2, 2 * time.Minute, time.Minute
	since, batches := w.Now(), 1
	if w.Send == nil {
		batches = sureBatches
	}
	for pause := time.Second; w.Now() < since+LongestPace; pause = min(2*pause, longestPause) {
		x, wait := a.firstBehind(w, since, batches), w.Sleep
		if x != nil && w.Send != nil && (x.needsInput || w.Now() > since+idleFirst) { // records cost far more than idle time
			wait = w.Send
		}
		if x == nil || !wait(pause) {
			return nil
		}
	}
	if x := a.firstBehind(w, since, sureBatches); x != nil {
		return x.suspicion()
	}
	return nil
}

func (x *behind) suspicion() *Suspicion {
	first := x.records[0]
	partition := fmt.Sprintf("%s-%d", x.in.Topic, x.in.Number)
	s := &Suspicion{Service: ServiceOf(x.machine), Subject: x.in.Topic, At: first.at, Committer: x.machine,
		Headline: fmt.Sprintf("%s left %s of %s uncommitted for %d minutes, from offset %d on", x.machine,
			phrase.Count(len(x.records), "consumed record"), partition, LongestPace/time.Minute, first.offset)}
	if c := x.committed[x.in]; c != nil {
		s.Details = append(s.Details, fmt.Sprintf("%s  %s sent the last commit of %s, with offset %d", When(c.At), c.Machine, partition, c.Offset))
	}
	s.Details = append(s.Details, fmt.Sprintf("%s  %s fetched %s@%d", When(first.at), x.machine, partition, first.offset),
		"The next rebalance repeats these records. Commit each finished record, also after an error or a gap between offsets. A commit by count needs a timer too.")
	return s
}
