package simtest

import (
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/cluster/scripted"
	"trial/sim/service/goprogram"
	"trial/sim/service/promise"
	"trial/sim/service/rounds"
	"trial/sim/service/sequence"
)

// commitLine implements sequence.Run.CommitLine. The real client of a LiveCluster.Service commits on a goroutine of its own, so
// that has no line.
func (c *Cluster) commitLine(machine string, by time.Duration) string {
	for _, s := range xslices.Filter(c.hosted(), func(s hosted) bool { return slices.Contains(s.Machines(), machine) }) {
		switch s := s.(type) {
		case goprogram.Holder:
			return goprogram.LastCommit(s, machine, by)
		case *simulatedService:
			for _, x := range slices.Backward(s.commits) {
				if x.machine == machine && x.at <= by {
					frame, _ := runtime.CallersFrames(x.caller[:]).Next()
					return fmt.Sprint(filepath.Base(frame.File), ":", frame.Line)
				}
			}
		}
	}
	return ""
}

// commitCall is a call with which a service of Run commits offsets, or adds them to a transaction.
type commitCall struct {
	machine string
	at      time.Duration
	caller  [1]uintptr // of the client's method
}

func (c *Cluster) noteCommit() {
	if c.thread != nil {
		x := commitCall{machine: c.thread.replica.name, at: c.Now()}
		runtime.Callers(3, x.caller[:])
		s := c.thread.replica.service
		s.commits = append(s.commits, x)
	}
}

// checkResumed follows a check that needs no effects, and fails if the services have stopped working since the faults. A failure that
// the baseline accepts for another check may be that same stall.
func (c *live) checkResumed(e *Effects, p promise.Kind, of promise.Records) {
	if sequence.NeedsEffects(p) || c.Failed() || len(c.hosted()) == 0 {
		return
	}
	stall := func() *promise.Failure {
		defer c.own()()
		g, met := e.guarantee(p, of), &c.seen.Met
		if records, stalled := g.Lapse(); len(records) >= sequence.LeastTries && !g.Run.Changed && len(met.Accepted)+len(met.Surveyed) == 0 {
			return stalled.Compare().Failure()
		}
		return nil
	}
	if stall() == nil {
		return
	}
	c.judge(e.await(of, promise.AtLeastOnce, 0, 0))
	if f := stall(); f != nil {
		defer c.own()()
		c.reportViolation(rounds.ReplicasWork, f)
	}
}

// awaitCommits follows a check of some records, and waits if a partition looks stuck.
func (e *Effects) awaitCommits(p promise.Kind, of promise.Records) {
	c := e.c
	if c.Failed() || len(c.hosted()) == 0 || c.Now() > 2*promise.LongestPace { // several waits must not exceed the limit of a run
		return
	}
	finished := func(topic string, partition int, offset int64) bool {
		return slices.ContainsFunc(of, func(r promise.Record) bool {
			return r.Topic == topic && r.Partition == partition && r.Offset == offset && (sequence.NeedsEffects(p) || e.Count(r.ID()) > 0)
		})
	}
	c.asHost(func(h sequence.Host) {
		c.warn(h.AwaitCommits(promise.CommitWait{Finished: finished, NeedsCommits: c.needsCommits}))
	})
}

// needsCommits reports whether the members of a group show that they don't keep their offsets elsewhere.
func (c *stepper) needsCommits(group string) bool {
	members := xslices.Filter(c.stage.Members(), func(g *scripted.GroupConsumer) bool { return g.Group() == group })
	if slices.ContainsFunc(members, scripted.MayResumeElsewhere) {
		return false
	}
	// A service may also compare each record with an offset in the database, and seek only if it is behind.
	last := map[TopicPartition]int64{}
	for _, g := range members {
		for _, r := range g.Records() {
			p := TopicPartition{Topic: r.Topic, Partition: r.Partition}
			last[p] = max(last[p], r.Offset)
		}
	}
	stored := c.db.Numbers()
	for _, offset := range last { // unordered: the result is the same
		if !stored[offset] && !stored[offset+1] {
			return true
		}
	}
	return false
}
