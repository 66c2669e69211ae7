package service

import (
	"slices"
	"strings"

	"trial/clock"
	"trial/faults"
)

// heldRecoveries holds each request that only a recovery sends, while a rebalance takes partitions from its sender. The response
// then belongs to an assignment that is gone. The replica {B} leaves first, and causes that rebalance when it comes back.
func (l *lister) heldRecoveries() {
	if !l.of.has(faults.JoinRequest) || len(l.plainBrokers()) == 0 {
		return
	}
	const restart = "; 5s stop {A} for 1s"
	leaderMoves := "; 6s stop " + l.plainBrokers()[0] + " for 3s"
	causes := map[string]string{ // the first rebalance causes the other requests
		"offset-for-leader-epoch": leaderMoves, "metadata": leaderMoves, "find-coordinator": "; 6s stop " + l.of.Coordinator + " for 3s",
		"list-offsets": restart, "init-producer-id": restart, "leave-group": restart,
	}
	for _, class := range l.recovering() {
		if class == "list-offsets" && !l.of.ListsOffsets { // it starts at its committed offsets
			continue
		}
		from := "0s"
		if causes[class] != "" {
			from = "5s"
		}
		l.require(rankIf(class == "offset-fetch" || class == "offset-for-leader-epoch"), Sequences, class+" is held during a rebalance",
			"0s stop {B} for 9s; %s hold %s from {A} for 15s%s", from, class, causes[class])
	}
}

// lonelyStops stops a replica while a peer is down for longer than the grace period. pairs has the stops while one peer is cut off.
func (l *lister) lonelyStops() {
	brokers := strings.Join(l.brokers(), ", ")
	if len(l.of.Requests) > 0 {
		l.require(rankIf(len(l.of.Leaders) == 0), Pairs, "all brokers are away, and then the replica is stopped", "0s cut {A} | rest for 45s; 3s stop {A} for 1s")
		l.advise(rare, PeerFails, "all brokers are down, and then the replica is stopped", "0s kill %s for 45s; 3s stop {A} for 1s", brokers)
	}
	if c := l.of.Coordinator; c != "" {
		l.require(rare, Pairs, "the coordinator is away, and then the replica is stopped", "0s cut {A} | %s for 45s; 3s stop {A} for 1s", c)
	}
	// Without records, only the library has something to wait for. The replicas stay down with the brokers, because their attempts
	// to connect cost much CPU time.
	other := ""
	if len(l.of.Machines) > 1 {
		other = "; 5s stop {B} for 54s"
	}
	for _, class := range l.classes(starting) {
		l.advise(rankIf(class == "init-producer-id" && l.of.InitsEarly), PeerFails, "all brokers are down during "+class+", and then the replica is stopped",
			"0s silence for 57s; 1s stop {A} for 1s; 1s refuse %s from {A} with COORDINATOR_LOAD_IN_PROGRESS for 20s; 12s kill %s for 45s; 20s stop {A} for 39s%s",
			class, brokers, other)
	}
	for _, p := range l.peers() {
		if slices.Contains(l.Dependencies, p.Name) {
			l.require(rare, Pairs, p.Name+" is down, and then the replica is stopped", "0s kill %s for 45s; 3s stop {A} for 1s", p.Name)
		}
	}
}

// idleAfter is a silence after which a replica has finished and committed its records.
const idleAfter = 10 * clock.Second

// WithoutReturn returns a round in which a peer stays away that is away when an idle machine is stopped. Such a stop has nothing to
// save, so it has no reason to wait for that peer. The result is nil for other rounds.
func (r Round) WithoutReturn(machine string) Round {
	hits := func(f faults.Fault) bool { return slices.Contains(f.Left, faults.Target{Node: machine}) }
	covers := func(f, stop faults.Fault) bool { return f.At <= stop.At && stop.At < f.At.Add(f.For) }
	for _, stop := range r {
		for i, away := range r {
			isAway := away.Action == faults.Cut || away.Action == faults.Kill && !hits(away)
			isIdle := slices.ContainsFunc(r, func(f faults.Fault) bool {
				return f.Action == Silence && f.At.Add(idleAfter) <= away.At && covers(f, stop)
			})
			if stop.Action == faults.Stop && hits(stop) && isAway && covers(away, stop) && isIdle {
				longer := slices.Clone(r)
				longer[i].For = ForGood
				return longer
			}
		}
	}
	return nil
}
