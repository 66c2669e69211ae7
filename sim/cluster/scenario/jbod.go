package scenario

import (
	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/sim/cluster/plan"
)

// severalDirectories gives every broker two or three log directories.
func severalDirectories(p *plan.Plan, s *engine.Stream) {
	volumes := int32(s.Between(2, 3))
	for id := int32(1); id <= p.Brokers; id++ {
		nodeOf(p, id).Volumes = volumes
	}
}

// jbod adds a client that moves replicas between several log directories during the fault phase.
func jbod(p *plan.Plan, s *engine.Stream) {
	severalDirectories(p, s)
	c := administrator(p, s, workload.Mover, 100, 2000)
	p.Clients = append(p.Clients, c)
}

// replicaStateClasses are the requests with which a broker and the controller exchange the state of replicas.
var replicaStateClasses = [...]string{"assign-replicas-to-dirs", "alter-partition", "heartbeat", plan.QuorumFetchClass}

// failDirsUnderMessages makes log directories fail while a message between their broker and the controller is in flight,
// in one of two plans. The broker then continues without the directory for a few seconds.
func failDirsUnderMessages(p *plan.Plan, s *engine.Stream) {
	scope := faultScope(p)
	if !s.Chance(1, 2) || scope.Until <= scope.From {
		return
	}
	for range s.Between(1, 4) {
		f := faults.Fault{
			At: clock.Instant(clock.Ms(s.Between(scope.From.Ms(), scope.Until.Ms()-1))), Action: faults.Late,
			Class: replicaStateClasses[s.Pick(len(replicaStateClasses))], Left: []faults.Target{{Node: faults.Rest}},
			After: faults.Change{Kind: faults.DirLost, Of: faults.Target{Node: faults.Sender}},
			By:    clock.Ms(s.Between(1, 1000)), For: clock.Ms(s.Between(2000, 8000)),
		}
		if s.Chance(1, 2) {
			f.Class, f.After.Of.Node = f.Class+"-answer", faults.Receiver
		}
		f.After.Of.Volumes = faults.Volume(int(s.Between(1, int64(p.Node(1).Volumes)-1))) // not that of the metadata log
		addFaults(p, faults.Schedule{f})
	}
}
