package service

import (
	"fmt"
	"slices"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
)

// uncommittedWork kills an instance when the most finished work is uncommitted. The other kills redeliver only a few records, which
// the smallest deduplication cache covers.
func (l *lister) uncommittedWork() {
	if !l.readsLoad(*l.of) || !l.of.mayWait() {
		return
	}
	commits := l.of.has(faults.CommitRequest)
	if commits {
		// The held fetches make one large batch, which overflows a cache of 1,000 ids. A commit by timer could split it, so commits are held too.
		kill := "1.8s hold offset-commit from {A} for 14s; 15s reset {A} | rest; 15s kill {A} for 1s"
		if l.of.Transactional || !slices.Contains(l.of.Requests, "offset-commit") {
			kill = "1.8s kill {A} before commit for 1s"
		}
		l.require(rankIf(l.MindsRepeats).at(afterHead), Load, "a kill before the commit of a backlog", "0s hold fetch from {all} for 1.8s; 0.6s burst for 1.2s; %s", kill)
	}
	if (!commits || l.of.LeavesUncommitted) && !l.forQuick { // it joins the quick list without displacing another scenario
		wait := LongestPace + clock.Minute
		x := Situation{Family: Load, Name: "a kill long after uncommitted work", rank: likely, quick: true}
		burst := ""
		if slices.Contains(l.Events, Burst) { // a service may save its position only after many records
			burst = "0s burst for 0.3s; "
		}
		l.addAs(x, burst+"0.3s silence for "+wait.String()+"; "+wait.String()+" kill {A} for 1s")
	}
}

// slowRecord is how long a record takes in slowBacklog. The 500 records of one poll still fit into the default max.poll.interval.ms.
const slowRecord = 450 * clock.Millisecond

// busiestLink returns the node whose link slows the service down most, and its round trips for each record.
func (l *lister) busiestLink() (side string, trips int) {
	peers := l.peers()
	if len(peers) == 0 {
		return faults.Rest, 2
	}
	busiest := slices.MaxFunc(peers, func(a, b Peer) int { return a.Calls - b.Calls })
	return busiest.Name, max(busiest.Calls, 1)
}

// slowBacklog lets one instance work on a backlog that outlasts the rebalance timeout, and then starts a rebalance. A member that
// drains its buffers first is evicted.
func (l *lister) slowBacklog() {
	timeout := clock.Ms(l.of.PollMs)
	if !l.readsLoad(*l.of) || !l.of.has(faults.JoinRequest) || timeout == 0 || timeout > longestTimeout/2 {
		return
	}
	side, trips := l.busiestLink()
	rank := rankIf(side != faults.Rest) // most producers don't wait for each record
	partitions := slices.Max(xslices.Map(l.Topics, func(t Topic) int { return t.Partitions }))
	workers := 1
	if timeout <= clock.Minute { // the default of the Go clients, whose users often give each partition a goroutine
		workers = min(partitions, 8)
	}
	lasts := timeout + 40*clock.Second // beyond the eviction
	backlog := clock.Ms(int64(workers) * int64(lasts/slowRecord) * 1000 / BurstRate)
	// The wide cluster has too many partitions for a deep backlog.
	l.vary(rank.at(afterHead), Load, "a rebalance during a slow backlog", "0s stop {B} for 14s",
		fmt.Sprintf("6s slow {A} | %s by %v for %v", side, clock.Ms(slowRecord.Ms()/int64(2*trips)), lasts),
		fmt.Sprintf("6s hold fetch from {A} for %v", backlog+600*clock.Millisecond), fmt.Sprintf("6.6s burst for %v", backlog))
}
