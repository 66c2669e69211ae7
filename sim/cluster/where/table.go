package where

import (
	"trial/faults"
	"trial/faults/catalog"
)

// row has no field names in the table, so the compiler demands a decision for each place.
type row struct {
	name                                                     string
	virtualTime, realTime, live, simulated, brokers, engines catalog.Need
	words                                                    []any
}

const yes = catalog.Nothing

var table = []row{
	// The forms of faults. A cell says whether the fault can hit a node of that place.
	{"frozen replicas", yes, yes, catalog.OwnMemory, yes, yes, yes, words(LongPause)},
	{"refused requests", catalog.Broker, catalog.Broker, catalog.Broker, catalog.Broker, yes, catalog.Refusing, words(RefusedAtNode)},
	{"refused calls", yes, yes, catalog.Program, catalog.Program, catalog.Program, yes, words(RefusedCalls)},
	{"late timers", catalog.Broker, catalog.Broker, catalog.Broker, yes, yes, catalog.OwnTimers, words(AtTimer)},
	{"faults of disks", catalog.Broker, catalog.Broker, catalog.Broker, catalog.Broker, yes, catalog.Logs, words(AtFile)},

	// The events of package service, which imports this one.
	{"faults of links", yes, yes, yes, catalog.RealClient, yes, yes, events("short-tcp-timeouts")},
	{"bursts", yes, yes, yes, catalog.RealClient, yes, yes, events("burst")},
	{"silences", yes, yes, yes, catalog.RealClient, yes, yes, events("silence")},
	{"single records", yes, yes, yes, catalog.RealClient, yes, yes, events("single-records")},
	{"long observations", yes, yes, yes, catalog.RealClient, yes, yes, events("watch")},
	{"new topics", yes, yes, yes, catalog.RealClient, yes, yes, events("add-topics")},
	{"other sizes of the cluster", yes, yes, yes, catalog.RealClient, yes, yes, events("start-with")},
	{"odd records", yes, yes, yes, catalog.RealClient, yes, yes, events("repeated-record", "tombstone", "malformed-record", "oversized-record",
		"varied-record")},
	{"other loads", yes, yes, catalog.OwnLoad, catalog.OwnLoad, yes, yes, events("large-records", "hot-key", "end-load", "end-half-load", "concurrent-copies",
		"reversed-parts", "transactions", "aborted-record")},
	{"retention", yes, yes, catalog.OwnLoad, catalog.OwnLoad, yes, catalog.Removals, events("delete-records", "compaction")},
	{"other numbers of replicas or partitions", yes, yes, catalog.OwnLoad, catalog.OwnLoad, yes, yes, events("add-replica", "add-partitions", "start-alone")},
	{"clock changes", yes, catalog.VirtualClocks, catalog.Program, catalog.Program, yes, catalog.Jumps, events("fast-forward", "month-end")},
	{"rollouts", yes, yes, catalog.Program, catalog.Program, yes, yes, events("roll-forward", "roll-halfway", "roll-back")},
	{"probes", yes, yes, catalog.Program, catalog.Program, yes, yes, events("watch-liveness")},

	// The moments of a service.
	{"faults at steps", yes, yes, yes, yes, yes, yes, words(faults.SendRequest, faults.CommitRequest, faults.FetchRequest, faults.JoinRequest,
		faults.CallRequest)},
	{"faults of volumes", yes, catalog.VirtualFiles, catalog.Program, catalog.Program, yes, yes, words(faults.SyncRequest, faults.Renamed)},
	{"long faults", yes, yes, yes, catalog.RealClient, yes, yes, words(faults.GaveUp)},
	{"faults at lines of code", yes, catalog.VirtualLines, catalog.Program, catalog.Program, yes, yes, words(faults.LineReached)},
	{"faults at reactions", yes, yes, catalog.Program, catalog.Program, yes, yes, words(faults.NamedRequest, faults.StatementSent, faults.LinePrinted,
		faults.TimedOut, faults.Exited, faults.Acknowledged)},

	// Triggers, and the changes that a late message waits for. They happen in the cluster, so no executor lacks them.
	{"triggers", yes, yes, yes, yes, yes, yes, words(faults.Ack, faults.AckOne, faults.AckAll, faults.HWMove, faults.ISRShrink,
		faults.ISRExpansion, faults.Leadership, faults.Registration, faults.Fencing, faults.Unfencing, faults.End, faults.Restart, faults.Message,
		faults.Send, faults.ConfirmedSend, faults.Delivery, faults.Leads, faults.ISRIs, faults.HWReaches, faults.NoLeader)},
	{"triggers", yes, yes, yes, yes, yes, catalog.OwnTimers, words(faults.TimerFiring)},
	{"triggers", yes, yes, yes, yes, yes, catalog.Recovery, words(faults.RecoveryStart)},
	{"triggers", yes, yes, yes, yes, yes, catalog.Logs, words(faults.RecoveryEnd, faults.Append, faults.LeaderAppend, faults.FollowerAppend,
		faults.Truncation)},
	{"triggers", yes, yes, yes, yes, yes, catalog.KRaft, words(faults.Vote)},
	{"triggers", yes, yes, yes, yes, yes, catalog.Proposals, words(faults.ISRProposal)},
	{"triggers", yes, yes, yes, yes, yes, catalog.Controller, words(faults.ControllerElection, faults.IsController, faults.FollowerHWMove)},
	{"late messages", yes, yes, yes, yes, yes, yes, words(faults.Killed, faults.PoweredOff, faults.Restarted, faults.Broken, faults.DirLost,
		faults.Retried, faults.PartitionsAdded, faults.TopicCreated)},
	{"late messages", yes, yes, yes, yes, yes, catalog.KRaft, words(faults.Resigned, faults.Fenced)},
	{"late messages", yes, yes, yes, yes, yes, catalog.Admin, words(faults.Deposed, faults.Reelected, faults.Reassigned, faults.ConfigAltered)},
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
