package strimzi

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/internal/text/phrase"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

// Word is the one-word verdict for a scenario.
type Word string

// The verdicts, from best to worst.
const (
	Survives Word = "survives" // no acknowledged record was lost, and the cluster recovered by itself
	Blocks   Word = "blocks"   // clients could not write, read or commit until the node returned, or an update did not complete
	Loses    Word = "loses"    // acknowledged records or commits were lost
	Broken   Word = "broken"   // a rule was violated that no fault explains: a bug of the simulator or its engine
)

var words = []Word{Survives, Blocks, Loses, Broken}

// Answer is the verdict for one scenario, taken from the worst of its runs.
type Answer struct {
	Question Question
	Runs     int // one for each seed
	Aimed    int // extra runs with a targeted fault (see Cluster.Run); the caller sets it, not Judge
	Word     Word
	Lost     int64
	Acked    int64
	Write    run.Span  // the longest time in which a partition could not be written
	Read     run.Span  // the longest time in which a partition could not be read
	Reason   string    // "" if there is nothing to explain
	Plan     plan.Plan // plan of the worst run
	// LostZooKeeper means that ZooKeeper lost all its data. The counts and times are then unset.
	LostZooKeeper bool
	// Restricted lists the clients of users that were denied or throttled, in any of the runs.
	Restricted []Restriction
	// Assumptions are the statements on which the verdict depends.
	Assumptions []Assumption
}

// Judge returns the verdict for a scenario, based on the worst of its runs.
func (c *Cluster) Judge(q Question, runs []run.Result) Answer {
	worst := Answer{}
	var restricted []Restriction
	for i := range runs {
		restricted = MergeRestrictions(restricted, restrictions(&runs[i]))
		a := c.one(q, &runs[i])
		if i == 0 || a.worse(&worst) {
			worst = a
		}
	}
	worst.Runs, worst.Restricted, worst.Assumptions = len(runs), restricted, append(c.Assumptions(q), worst.Assumptions...)
	return worst
}

func (a *Answer) worse(b *Answer) bool {
	x, y := slices.Index(words, a.Word), slices.Index(words, b.Word)
	return cmp.Or(cmp.Compare(x, y), cmp.Compare(a.Lost, b.Lost), cmp.Compare(a.outage(), b.outage())) > 0
}

// outage returns the longest time in which a partition could not be written or read.
func (a *Answer) outage() clock.Duration { return max(a.Write.Length(), a.Read.Length()) }

// one returns the result of one run.
func (c *Cluster) one(q Question, r *run.Result) Answer {
	a := Answer{Question: q, Word: Survives, Lost: r.Lost, Acked: r.Acked, Plan: r.Plan}
	// Running brokers can hide this loss until they restart, and no rule holds after it.
	if gone := zooKeeperEmptied(q, r); len(gone) > 0 && len(gone) == len(r.Plan.Voters()) {
		a.Word, a.Lost, a.LostZooKeeper = Loses, 0, true
		a.Reason = "ZooKeeper lost the metadata of all topics: the ephemeral volumes of " + list(gone) + " were empty after the restart, and no other server had a copy"
		return a
	} else if 2*len(gone) > len(r.Plan.Voters()) {
		a.Assumptions = []Assumption{{ID: "zookeeper-majority", Text: "ZooKeeper keeps its data, although " + list(gone) + " return empty. They are a majority, and can elect a leader without it."}}
	}
	var stuck *run.Outage
	for i := range r.Outages {
		o := &r.Outages[i]
		if k := topicAt(r.Plan.Topics, o.Topic); k >= 0 && r.Plan.Topics[k].Until > 0 {
			continue // the plan deletes this topic
		}
		if max(o.Write.Length(), o.Read.Length()) > a.outage() {
			stuck = o
		}
		if o.Write.Length() > a.Write.Length() {
			a.Write = o.Write
		}
		if o.Read.Length() > a.Read.Length() {
			a.Read = o.Read
		}
	}
	lost := losses(r)
	switch {
	case r.Failed():
		a.Word, a.Reason = Broken, r.Sentence()
		return a
	case r.Lost > 0 || len(lost) > 0:
		a.Word, a.Reason = Loses, whyLost(r, lost)
	case a.outage() >= c.Failover():
		a.Word, a.Reason = Blocks, c.whyBlocked(q, r, stuck)
	case len(r.Stayed) > 0:
		a.Word, a.Reason = Blocks, list(r.Stayed)+" still had replicas that could not be moved: Strimzi removes only empty brokers"
	case len(r.Undone) > 0:
		a.Word, a.Reason = Blocks, "not completed in time: "+list(r.Undone)
	}
	also := func(reason string) {
		if reason != "" {
			a.Reason = strings.TrimPrefix(a.Reason+"; "+reason, "; ")
		}
	}
	also(c.whyNoCommits(q, r, a.Word != Survives))
	also(q.change.whyIncomplete(r))
	switch {
	case a.Word != Survives:
	case a.Reason != "":
		a.Word = Blocks
	case len(r.Emptied) == 1:
		also(r.Emptied[0] + " restarted with empty ephemeral volumes and copied its data from other replicas")
	case len(r.Emptied) > 1:
		also(list(r.Emptied) + " restarted with empty ephemeral volumes and copied their data from other replicas")
	}
	if r.Void != "" && r.Forgot == "" {
		also("controllers that had lost their disks violated Raft's guarantees " + r.Void)
	}
	return a
}

// list returns "a, b and c".
func list(names []string) string { return phrase.List(names, "and") }

// some lists the first of many names.
func some(names []string) string { return firstOf(names, 4) }

func firstOf(names []string, n int) string {
	if len(names) > n+1 {
		names = append(names[:n:n], fmt.Sprintf("%d more", len(names)-n))
	}
	return list(names)
}

// Seconds formats the length of a span in seconds.
func Seconds(s run.Span) string {
	if s.Length() == 0 {
		return "-"
	}
	text := fmt.Sprintf("%d.%ds", s.Length()/clock.Second, s.Length()%clock.Second/(100*clock.Millisecond))
	if s.Open {
		return text + ", to the end"
	}
	return text
}
