package where

import "trial/faults"

// row has no field names in the table, so the compiler demands a decision for each place.
type row struct {
	name                                                     string
	virtualTime, realTime, live, simulated, brokers, engines Need
	words                                                    []any
}

const yes = Nothing

var table = []row{
	// Faults. A cell says whether the fault can hit a node of that place.
	{"crashes", yes, yes, yes, yes, yes, yes, words(faults.Kill, faults.Stop, faults.Pause, faults.Replace)},
	{"power failures", yes, LostData, LostData, yes, yes, yes, words(faults.Power, faults.Lose)},
	{"frozen replicas", yes, yes, OwnMemory, yes, yes, yes, words(LongPause)},
	{"thread stalls", yes, VirtualThreads, Threads, Threads, Threads, yes, words(faults.Stall)},
	{"rolling updates", Broker, Broker, yes, yes, yes, yes, words(faults.Roll)},
	{"faults of links", yes, yes, yes, yes, yes, yes, words(faults.Cut, faults.Clog, faults.Slow, faults.Reset, faults.Flip, faults.Hold,
		faults.Late)},
	{"refused requests", yes, yes, yes, yes, yes, Refusals, words(faults.Refuse)},
	{"refused requests", Broker, Broker, Broker, Broker, yes, Refusals, words(RefusedAtNode)},
	{"refused calls", yes, yes, Program, Program, Program, yes, words(RefusedCalls)},
	{"lost permissions", yes, yes, yes, yes, Service, Refusals, words(faults.Deny)},
	{"clock changes", yes, VirtualClocks, Program, Program, yes, Clocks, words(faults.ClockAhead, faults.ClockBack)},
	{"late timers", Broker, Broker, Broker, yes, yes, Timers, words(faults.LateTimer)},
	{"late timers", Broker, Broker, Broker, yes, yes, Timers, words(AtTimer)},
	{"faults of volumes", yes, VirtualFiles, Program, Program, yes, yes, words(faults.VolumeActions()...)},
	{"faults of disks", Broker, Broker, Broker, Broker, yes, yes, words(faults.SlowDisk, faults.FailRead, faults.ShortRead, faults.LoseDisk)},
	{"faults of disks", Broker, Broker, Broker, Broker, yes, Logs, words(AtFile)},
	{"corrupt logs", Broker, Broker, Broker, Broker, yes, Repair, words(faults.Rot, faults.Misdirect)},

	// The events of package service, which imports this one.
	{"faults of links", yes, yes, yes, RealClient, yes, yes, events("short-tcp-timeouts")},
	{"bursts", yes, yes, yes, RealClient, yes, yes, events("burst")},
	{"silences", yes, yes, yes, RealClient, yes, yes, events("silence")},
	{"single records", yes, yes, yes, RealClient, yes, yes, events("single-records")},
	{"new topics", yes, yes, yes, RealClient, yes, yes, events("add-topics")},
	{"other sizes of the cluster", yes, yes, yes, RealClient, yes, yes, events("start-with")},
	{"odd records", yes, yes, yes, RealClient, yes, yes, events("repeated-record", "tombstone", "malformed-record", "oversized-record",
		"varied-record")},
	{"other loads", yes, yes, OwnLoad, OwnLoad, yes, yes, events("large-records", "hot-key", "end-load", "end-half-load", "concurrent-copies",
		"reversed-parts", "transactions", "aborted-record")},
	{"retention", yes, yes, OwnLoad, OwnLoad, yes, Removals, events("delete-records", "compaction")},
	{"other numbers of replicas or partitions", yes, yes, OwnLoad, OwnLoad, yes, yes, events("add-replica", "add-partitions", "start-alone")},
	{"clock changes", yes, VirtualClocks, Program, Program, yes, Jumps, events("fast-forward", "month-end")},
	{"rollouts", yes, yes, Program, Program, yes, yes, events("roll-forward", "roll-halfway", "roll-back")},
	{"probes", yes, yes, Program, Program, yes, yes, events("watch-liveness")},

	// The moments of a service.
	{"faults at steps", yes, yes, yes, yes, yes, yes, words(faults.SendRequest, faults.CommitRequest, faults.FetchRequest, faults.JoinRequest,
		faults.CallRequest)},
	{"faults of volumes", yes, VirtualFiles, Program, Program, yes, yes, words(faults.SyncRequest)},
	{"long faults", yes, yes, yes, RealClient, yes, yes, words(faults.GaveUp)},
	{"faults at lines of code", yes, VirtualLines, Program, Program, yes, yes, words(faults.LineReached)},
	{"faults at reactions", yes, yes, Program, Program, yes, yes, words(faults.NamedRequest, faults.StatementSent, faults.LinePrinted,
		faults.TimedOut, faults.Exited)},

	// Triggers, and the changes that a late message waits for. They happen in the cluster, so no executor lacks them.
	{"triggers", yes, yes, yes, yes, yes, yes, words(faults.Ack, faults.AckOne, faults.AckAll, faults.HWMove, faults.ISRShrink,
		faults.ISRExpansion, faults.Leadership, faults.Registration, faults.Fencing, faults.Unfencing, faults.End, faults.Restart, faults.Message,
		faults.Send, faults.ConfirmedSend, faults.Delivery, faults.Leads, faults.ISRIs, faults.HWReaches, faults.NoLeader)},
	{"triggers", yes, yes, yes, yes, yes, Timers, words(faults.TimerFiring)},
	{"triggers", yes, yes, yes, yes, yes, Recovery, words(faults.RecoveryStart)},
	{"triggers", yes, yes, yes, yes, yes, Logs, words(faults.RecoveryEnd, faults.Append, faults.LeaderAppend, faults.FollowerAppend,
		faults.Truncation)},
	{"triggers", yes, yes, yes, yes, yes, KRaft, words(faults.Vote)},
	{"triggers", yes, yes, yes, yes, yes, Proposals, words(faults.ISRProposal)},
	{"triggers", yes, yes, yes, yes, yes, Controller, words(faults.ControllerElection, faults.IsController, faults.FollowerHWMove)},
	{"late messages", yes, yes, yes, yes, yes, yes, words(faults.Killed, faults.PoweredOff, faults.Restarted, faults.Broken, faults.DirLost,
		faults.Retried, faults.PartitionsAdded, faults.TopicCreated)},
	{"late messages", yes, yes, yes, yes, yes, KRaft, words(faults.Resigned, faults.Fenced)},
	{"late messages", yes, yes, yes, yes, yes, Admin, words(faults.Deposed, faults.Reelected, faults.Reassigned, faults.ConfigAltered)},
}

func words[W Word](list ...W) (keys []any) {
	for _, w := range list {
		keys = append(keys, w)
	}
	return keys
}

func events(list ...faults.Action) []any { return words(list...) }

var rowOf = func() map[any]row {
	index := map[any]row{}
	for _, r := range table {
		for _, w := range r.words {
			index[w] = r
		}
	}
	return index
}()
