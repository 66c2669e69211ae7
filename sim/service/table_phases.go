package service

import (
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
)

// The other scenarios hit a service that has committed every partition and has its state in memory. These rows aim at the two
// phases before that.

// firstCommits hits the first records of a run. A partition has no committed offset then, so a service that rewinds, restarts
// or rebalances falls back on its own default, or on auto.offset.reset.
func (l *lister) firstCommits() {
	if len(l.of.Reads) == 0 || !l.of.mayWait() {
		return
	}
	add := func(r rank, family Family, name string, round ...string) {
		l.require(r, family, name+" before the first commit", "0s %s %s; %s", StartWith, noRecords, strings.Join(round, "; "))
	}
	var stalls []string
	if len(l.of.Writes) > 0 {
		add(likely, Refusals, "writes are denied", "0s deny write to {all} for 5s")
		stalls = append(stalls, "0s hold produce from {all} for 5s")
	}
	if l.of.Transactions > 0 {
		add(likely, PeerFails, "transactions fail", "0s reset {all} | rest")
	}
	const likelyPeers = 2
	for i, p := range l.peers() {
		add(rankIf(i < likelyPeers), PeerFails, p.Name+" fails", l.failureOf(p))
		stalls = append(stalls, "0s clog "+p.Name+" > {all} for 5s")
	}
	kills := []string{"0s kill {A} after fetch for 1s"}
	if len(l.of.Machines) > 1 && l.of.has(faults.CommitRequest) {
		kills = append(kills, "0s kill {B} before commit for 1s")
	}
	add(likely, Ends, "a kill", kills...)
	if l.of.has(faults.JoinRequest) {
		add(likely, Sequences, "a rebalance", append(stalls, "0.5s stop {A} for 1s")...)
	}
}

// failureOf returns faults that give every instance errors from a peer, for longer than a few quick retries.
func (l *lister) failureOf(p Peer) string {
	switch r := xslices.Find(l.requests(), func(r *Request) bool { return r.Peer == p.Name }); {
	case p.Refuses:
		return "0s refuse call at " + p.Name + " with 503 for 8s"
	case r != nil:
		return "0s " + l.refusal(*r, r.Errors[0], false) + " for 8s"
	}
	return fmt.Sprintf("0s cut {all} | %[1]s for 35s; 1s reset {all} | %[1]s", p.Name)
}

// IsChangelog reports whether a topic backs a state store of Kafka Streams, Faust or Quix Streams. It is read only to restore the
// store, so it passes no record on.
func IsChangelog(topic string) bool {
	return strings.HasSuffix(topic, "-changelog") || strings.HasPrefix(topic, "changelog__")
}

// stateTopics returns the topics from which the service may restore its state: changelogs, topics that it reads back, and
// compacted topics that it reads beside other input.
func (l *lister) stateTopics() []string {
	return xslices.Filter(xslices.Union(l.of.Reads, l.of.Writes), func(name string) bool {
		reads, writes := slices.Contains(l.of.Reads, name), slices.Contains(l.of.Writes, name)
		isCompacted := slices.ContainsFunc(l.Topics, func(t Topic) bool { return t.Name == name && t.Compacted })
		readsBack := reads && writes && !strings.HasSuffix(name, "-repartition")
		return writes && strings.Contains(name, "changelog") || readsBack || isCompacted && reads && len(l.of.Reads) > 1
	})
}

// restores hits a service that loads its state after a start or an assignment, while input is waiting.
func (l *lister) restores() {
	for _, name := range l.of.StartPeers {
		if !slices.Contains(l.Spared, name) {
			l.require(likely, Sequences, "a restore while "+name+" is away", "0s stop {A} for 1s; 0s cut {all} | %s for 40s", name)
		}
	}
	topics := l.stateTopics()
	if len(topics) == 0 && len(l.of.Reads) < 2 && len(l.of.Volumes) == 0 {
		return
	}
	const slowly = "0s burst for 1s; 5s slow {all} | rest by 0.4s for 40s; "
	readsBack := slices.ContainsFunc(topics, func(name string) bool { return slices.Contains(l.of.Writes, name) })
	l.require(rankIf(readsBack), Load, "a slow restore of much state", slowly+"5s stop {A} for 8s") // the partitions return meanwhile
	// The instance has applied one response, and waits for those of other brokers. Only a volume keeps such a partial state; a commit
	// during the restore opens a crash window, which gets its own kill.
	l.require(rankIf(len(topics) > 0 && len(l.of.Volumes) > 0), Load, "a kill during a slow restore of much state",
		"0s burst for 0.2s; 5s slow {A} | rest by 0.1s for 15s; 5s stop {A} for 1s; 6s kill {A} after fetch 2 within 65s for 1s")
	// Only the input arrives, so a service that takes an empty poll for the end of its restore goes on without its state. The other
	// instances take over first, which takes a session if {A} doesn't leave its group, as in Kafka Streams. Its return is a rebalance.
	away := l.of.beyondSession()
	refusals := xslices.Map(topics, func(name string) string {
		return fmt.Sprintf("2s refuse fetch of %s from {all} with NOT_LEADER_OR_FOLLOWER for %v", name, away+20*clock.Second)
	})
	l.refusalRow(likely, true, "its state cannot be fetched after a restart", refusals, "2s stop {A} for "+away.String())
}
