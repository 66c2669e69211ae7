package simtest

import (
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"trial/internal/service/goprogram"
	"trial/internal/service/promise"
	"trial/internal/service/rounds"
	"trial/internal/xslices"
	"trial/sim/cluster/run"
)

// audit returns the audit of the services' commits. The caller owns the simulation.
func (c *Cluster) audit() rounds.Audit {
	disturbances := func() promise.Disturbances { return c.disturbances() }
	return rounds.Audit{Audit: promise.Audit{Witness: c.saw, Machines: machinesOf(c.hosted()), Disturbances: disturbances}, CommitLine: c.commitLine}
}

// commitLine implements rounds.Audit.CommitLine. The real client of a LiveCluster.Service commits on a goroutine of its own, so
// that has no line.
func (c *Cluster) commitLine(machine string, by time.Duration) string {
	for _, s := range c.hosted() {
		if p, ok := s.(goprogram.Holder); ok && slices.Contains(s.Machines(), machine) {
			return goprogram.LastCommit(p, machine, by)
		}
	}
	for _, x := range slices.Backward(c.commitCalls) {
		if x.machine == machine && x.at <= by {
			frame, _ := runtime.CallersFrames([]uintptr{x.caller}).Next()
			return fmt.Sprint(filepath.Base(frame.File), ":", frame.Line)
		}
	}
	return ""
}

// commitCall is a call by which a service of Run commits offsets.
type commitCall struct {
	machine string
	at      time.Duration
	caller  uintptr
}

// noteCommit records the caller of the method that calls it.
func (c *Cluster) noteCommit() {
	var caller [1]uintptr
	if c.thread != nil && runtime.Callers(3, caller[:]) > 0 {
		c.commitCalls = append(c.commitCalls, commitCall{c.thread.replica.name, c.Now(), caller[0]})
	}
}

// awaitCommits follows a check that has found the effects of some records, and waits if a partition looks stuck.
func (c *Cluster) awaitCommits(of promise.Records) {
	if c.Failed() || len(c.hosted()) == 0 || c.Now() > 2*promise.LongestPace { // several waits must not exceed the limit of a run
		return
	}
	now, leave := c.Now(), c.own()
	stuck := c.audit().StuckCommit(promise.CommitWait{
		Finished: func(topic string, partition int, offset int64) bool {
			return slices.ContainsFunc(of, func(r promise.Record) bool { return r.Topic == topic && r.Partition == partition && r.Offset == offset })
		},
		NeedsCommits: c.needsCommits,
		Now:          func() time.Duration { return now },
		Sleep: func(d time.Duration) bool {
			leave()
			c.judge(c.runFor(d))
			now, leave = c.Now(), c.own()
			return true
		},
	})
	leave()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.warn(stuck)
}

// needsCommits implements promise.CommitWait.NeedsCommits. Only simulated clients show that they don't keep their offsets elsewhere.
func (c *Cluster) needsCommits(group string) bool {
	members := xslices.Filter(c.stage.Members(), func(g *run.GroupConsumer) bool { return g.Group() == group })
	if c.live != nil || slices.ContainsFunc(members, run.MayResumeElsewhere) {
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
	stored := c.db.numbers()
	for _, offset := range last { // unordered: the result is the same
		if !stored[offset] && !stored[offset+1] {
			return true
		}
	}
	return false
}
