package scenario

import (
	"cmp"
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// coordinatorLogs returns an internal partition that stores a group of the plan, and one that stores a transactional id.
func coordinatorLogs(p *plan.Plan, s *engine.Stream) (ofGroup, ofTxn string) {
	groups, ids := namedParts(p, "g"), namedParts(p, "x")
	pick := func(topic, count string, keys []string) string {
		partitions := int32(p.SettingOr(count, 1))
		if partitions == 1 || len(keys) == 0 {
			return plan.PartitionName(topic, 0)
		}
		key := keys[s.Pick(len(keys))]
		return plan.PartitionName(topic, plan.CoordinatorPartition(cmp.Or(plan.ConfigValue(p.Names, key), key), partitions))
	}
	return pick("__consumer_offsets", "offsets.topic.num.partitions", groups), pick("__transaction_state", "transaction.state.log.num.partitions", ids)
}

// briefFaults keeps the random kinds of faults, but ends each soon after the timeouts of quick. A cluster that is down
// decides nothing.
func briefFaults(c *faults.Climate, s *engine.Stream) {
	c.Gap, c.Long = clock.Ms(s.Between(1000, 3000)), clock.Ms(s.Between(2000, 6000))
}

// rareFaults leaves coordinators the time for whole rebalances and transactions.
func rareFaults(c *faults.Climate, s *engine.Stream) {
	briefFaults(c, s)
	c.Gap *= 2
}

// aim are the nodes of an episode: the leader of a partition, a follower in its ISR, and any broker.
type aim struct{ leader, follower, broker faults.Target }

// episode is a few faults that belong together, with times from its own start.
type episode func(*engine.Stream, aim) faults.Schedule

func hold(class string, from faults.Target, atMs, forMs int64) faults.Fault {
	return faults.Fault{At: clock.Instant(clock.Ms(atMs)), Action: faults.Hold, Class: class, Left: []faults.Target{from}, For: clock.Ms(forMs)}
}

// slowWrites keeps appends uncommitted. Other requests overtake them, their timeouts pass, and the ISR may shrink.
func slowWrites(s *engine.Stream, on aim) faults.Schedule {
	return faults.Schedule{hold(plan.ReplicationClass+"-answer", on.leader, 0, s.Between(300, 3000))}
}

// failover ends a leadership with uncommitted records.
func failover(s *engine.Stream, on aim) faults.Schedule {
	at := s.Between(50, 800)
	end := faults.Fault{At: clock.Instant(clock.Ms(at)), Action: faults.Stop, Left: []faults.Target{on.leader}, For: clock.Ms(s.Between(100, 1000))}
	switch s.Pick(4) {
	case 0:
		end.Action = faults.Kill
	case 1: // it is fenced, and keeps its state
		end, at = hold(plan.HeartbeatClass, on.leader, 0, s.Between(2500, 3500)), at+1500
	}
	return faults.Schedule{hold(plan.ReplicationClass+"-answer", on.leader, max(0, at-800), s.Between(400, 1200)), end}
}

// pendingISR makes followers fall behind, return, and fall behind again. From some point on the ISR changes of their
// leader get no result, because the controller does not get them, or the leader hears nothing of it.
func pendingISR(s *engine.Stream, on aim) faults.Schedule {
	away := s.Between(2300, 3000) // longer than one and a half times the lag of quick
	list := faults.Schedule{hold(plan.ReplicationClass, on.follower, 0, away)}
	if s.Chance(1, 2) {
		list[0] = hold(plan.ReplicationClass+"-answer", on.leader, 0, away)
	}
	list = append(list, hold(plan.ReplicationClass, on.broker, away+s.Between(50, 800), s.Between(1000, 3000)))
	from, lasts := away-s.Between(0, s.Between(1, 1500)), s.Between(1500, 4000)
	if s.Chance(1, 2) {
		return append(list, hold("alter-partition", on.leader, from, lasts))
	}
	return append(list, hold(plan.QuorumFetchClass, on.leader, from-500, lasts), hold("alter-partition-answer", faults.Target{Node: faults.Controller}, from, s.Between(1, lasts)))
}

// lastReplica ends a leader that has lost its followers. Only eligible replicas can take over (KIP-966).
func lastReplica(s *engine.Stream, on aim) faults.Schedule {
	alone := s.Between(2500, 3500)
	end := faults.Fault{At: clock.Instant(clock.Ms(alone)), Action: [...]faults.Action{faults.Kill, faults.Stop}[s.Pick(2)], Left: []faults.Target{on.leader}, For: clock.Ms(s.Between(100, 4000))}
	return faults.Schedule{hold(plan.ReplicationClass+"-answer", on.leader, 0, alone+100), end}
}

// powerFailure has an episode of its own, because the fault budget rejects it during any other fault.
func powerFailure(s *engine.Stream, on aim) faults.Schedule {
	return faults.Schedule{{Action: faults.Power, Left: []faults.Target{on.broker}, For: clock.Ms(s.Between(100, 2000))}}
}

// slowFailover makes the next coordinator load its state for so long that requests arrive meanwhile.
func slowFailover(s *engine.Stream, on aim) faults.Schedule {
	slow := faults.Fault{Action: faults.SlowDisk, Left: []faults.Target{on.follower}, By: clock.Ms(s.Between(10, 80)), For: clock.Ms(s.Between(2000, 4000))}
	return append(failover(s, on), slow)
}

// isolation lasts until the others have gone on without the node, and may have deleted what it lacks.
func isolation(s *engine.Stream, on aim) faults.Schedule {
	return faults.Schedule{{Action: faults.Cut, Left: []faults.Target{on.broker}, Right: []faults.Target{{Node: faults.Rest}}, For: clock.Ms(s.Between(3000, 8000))}}
}

func corruptFetches(s *engine.Stream, on aim) faults.Schedule {
	return faults.Schedule{{Action: faults.Flip, Left: []faults.Target{on.leader}, Right: []faults.Target{on.follower}, For: clock.Ms(s.Between(500, 2000))}}
}

func clockStep(s *engine.Stream, on aim) faults.Schedule {
	action := [...]faults.Action{faults.ClockBack, faults.ClockAhead}[s.Pick(2)]
	return faults.Schedule{{Action: action, Left: []faults.Target{on.leader}, By: clock.Ms(s.Between(500, 3000)), For: clock.Ms(s.Between(1000, 3000))}}
}

// some returns about half of a list, and at least one. One kind of fault can repair what another has broken.
func some[T any](s *engine.Stream, list []T) []T {
	first := list[s.Pick(len(list))]
	return append(xslices.Filter(list, func(T) bool { return s.Chance(1, 3) }), first)
}

// addEpisodes fills the fault phase with some kinds of episodes, one after the other.
func addEpisodes(p *plan.Plan, s *engine.Stream, partitions []string, longestPauseMs int64, kinds ...episode) {
	scope, kinds := faultScope(p), some(s, kinds)
	for at := scope.From; at < scope.Until; {
		start, of := at.Add(clock.Ms(s.N(longestPauseMs))), partitions[s.Pick(len(partitions))]
		on := aim{faults.Target{Node: faults.Leader, Of: of}, faults.Target{Node: faults.Follower, Of: of}, faults.Target{Node: scope.Brokers[s.Pick(len(scope.Brokers))]}}
		for _, f := range kinds[s.Pick(len(kinds))](s, on) {
			f.At += start
			at = max(at, f.At.Add(f.For))
			if f.At < scope.Until {
				f.For = min(f.For, scope.Until.Sub(f.At))
				p.Faults = append(p.Faults, f)
			}
		}
	}
	p.Faults = p.Faults.Sorted()
}

// disturbRequests makes requests of some classes fail, arrive after their retries, or arrive after an election. Unlike
// drawLate, it repeats few classes often, so that they meet many states.
func disturbRequests(p *plan.Plan, s *engine.Stream, longestPauseMs int64, names ...string) {
	names = some(s, names)
	classes := xslices.Filter(messageClasses(p), func(c faults.MessageClass) bool { return slices.Contains(names, c.Name) })
	brokers := faults.Target{Node: faults.Rest}
	for at := s.Between(3000, 6000); at < p.For.Ms() && len(classes) > 0; at += s.Between(200, longestPauseMs) {
		class := classes[s.Pick(len(classes))]
		f := faults.Fault{
			At: clock.Instant(clock.Ms(at)), Action: faults.Late, Class: class.Name, Left: []faults.Target{brokers},
			After: faults.Change{Kind: faults.Retried}, By: clock.Ms(s.Between(1, 1500)), For: clock.Ms(s.Between(2000, 4000)),
		}
		if !class.Brokers {
			f.Left[0].Node = faults.Everyone
		}
		switch kind := s.Pick(4); {
		case kind == 0 && len(plan.RetriableErrors(class.Name)) > 0:
			f = faults.Fault{At: f.At, Action: faults.Refuse, Class: class.Name, Error: faults.AnyError, Left: []faults.Target{brokers}, For: f.By}
		case kind == 1:
			f.After = faults.Change{Kind: [...]faults.ChangeKind{faults.Deposed, faults.Reelected}[s.Pick(2)], Of: faults.Target{Node: faults.Receiver}}
			if s.Chance(1, 2) {
				f.Class, f.Left[0], f.After.Of.Node = f.Class+"-answer", brokers, faults.Sender
			}
		}
		p.Faults = append(p.Faults, f)
	}
	p.Faults = p.Faults.Sorted()
}

func leaderFaults(p *plan.Plan, s *engine.Stream) {
	addEpisodes(p, s, faultScope(p).Partitions, 2000, pendingISR, pendingISR, failover, failover, lastReplica, powerFailure, slowWrites, isolation, corruptFetches)
	if s.Chance(1, 2) { // a fault that waits for a message excludes power failures
		disturbRequests(p, s, 6000, "produce", "alter-partition", plan.ReplicationClass)
	}
}

func quorumFaults(p *plan.Plan, s *engine.Stream) {
	addEpisodes(p, s, faultScope(p).Partitions, 3000, isolation)
}

func rebalanceFaults(p *plan.Plan, s *engine.Stream) {
	stallHeartbeats(p, s)
	holdRequests(p, s, func(c plan.Client) bool { return c.GroupSessionMs > 0 }, "join-group", "sync-group", "sync-group", "offset-commit", "offset-fetch")
	groupLog, _ := coordinatorLogs(p, s)
	addEpisodes(p, s, []string{groupLog}, 9000, slowWrites, failover, slowFailover)
	disturbRequests(p, s, 8000, "join-group", "sync-group", "offset-commit", "offset-fetch", "find-coordinator", plan.ConsumerHeartbeatClass)
}

func transactionFaults(p *plan.Plan, s *engine.Stream) {
	stallHeartbeats(p, s)
	groupLog, txnLog := coordinatorLogs(p, s)
	addEpisodes(p, s, []string{txnLog, txnLog, groupLog, faultScope(p).Partitions[0]}, 6000, slowWrites, slowWrites, failover, slowFailover, clockStep)
	if p.Txn != 1 { // see drawRetries
		holdRequests(p, s, func(c plan.Client) bool { return c.TxnID > 0 }, "produce", "end-txn", "txn-offsets")
		disturbRequests(p, s, 4000, "produce", "add-to-txn", "end-txn", "markers", "markers", "txn-offsets", "init-producer-id")
	}
}

// holdRequests keeps single clients in one step of their protocol, for about as long as a coordinator waits. Some
// are killed there, so that their successors meet the unfinished work.
func holdRequests(p *plan.Plan, s *engine.Stream, of func(plan.Client) bool, classes ...string) {
	clients := xslices.Filter(p.Clients, of)
	for at := s.Between(2000, 6000); at < p.For.Ms() && len(clients) > 0; at += s.Between(1000, 7000) {
		from := faults.Target{Node: clients[s.Pick(len(clients))].Name}
		f := hold(classes[s.Pick(len(classes))], from, at, min(s.Between(1000, 8000), p.For.Ms()-at))
		p.Faults = append(p.Faults, f)
		if s.Chance(1, 3) {
			p.Faults = append(p.Faults, faults.Fault{At: f.At.Add(clock.Ms(s.N(f.For.Ms()))), Action: faults.Kill, Left: []faults.Target{from}, For: clock.Ms(s.Between(20, 500))})
		}
	}
	p.Faults = p.Faults.Sorted()
}
