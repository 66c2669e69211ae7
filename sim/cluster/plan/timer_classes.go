package plan

import (
	"slices"

	"trial/client/workload"
	"trial/engine/timers"
	"trial/faults"
)

// TimerClassNames returns the names of the classes of timers that a fault can delay.
func TimerClassNames() []string {
	var names []string
	for _, c := range timers.Classes {
		if c.On != 0 {
			names = append(names, c.Name)
		}
	}
	return names
}

// TimerClasses returns the classes of timers that fire in runs of the plan, for generated faults.
func (p *Plan) TimerClasses() []faults.TimerClass {
	var out []faults.TimerClass
	for _, c := range timers.Classes {
		x := faults.TimerClass{Name: c.Name, Brokers: c.On&timers.Brokers != 0 && p.usesTimers(c.ID), OfController: slices.Contains(controllerTimers, c.ID)}
		if c.On&timers.Clients != 0 {
			x.Clients = p.clientsWith(c.ID)
		}
		if x.Brokers || x.Clients != nil {
			out = append(out, x)
		}
	}
	return out
}

// controllerTimers only fire on the active controller.
var controllerTimers = []timers.ID{timers.CheckQuorum, timers.BeginQuorumEpoch, timers.BrokerSession, timers.NoOpRecord, timers.LeaderBalance, timers.UncleanElection}

// intervals are the configs whose defaults are longer than a run.
var intervals = map[timers.ID]string{
	timers.LeaderBalance: "leader.imbalance.check.interval.seconds", timers.LogRetention: "log.retention.check.interval.ms",
	timers.RecoveryPointCheckpoint: "log.flush.offset.checkpoint.interval.ms", timers.LogStartOffsetCheckpoint: "log.flush.start.offset.checkpoint.interval.ms",
	timers.FileDeletion: "log.retention.check.interval.ms", timers.MetadataCleaning: "metadata.max.retention.bytes", timers.LogFlush: "log.flush.interval.ms",
	timers.IdleConnections: "connections.max.idle.ms", timers.ConnectionRate: "max.connection.creation.rate", timers.TxnIDExpiration: "transactional.id.expiration.ms",
}

// usesTimers reports whether brokers use the timers of a class.
func (p *Plan) usesTimers(c timers.ID) bool {
	if config := intervals[c]; config != "" {
		return p.Setting(config) != ""
	}
	switch c {
	case timers.ThrottledConnection:
		return false // clients of plans have no quotas
	case timers.ShareLock, timers.ShareRetry, timers.ShareStatePruning:
		return p.Shares()
	case timers.CoordinatorWrite, timers.GroupSession:
		return p.Transacts() || p.Shares()
	case timers.TxnVerification, timers.ProducerIDExpiration, timers.GroupRebalance, timers.OffsetExpiration, timers.TxnTimeout, timers.CoordinatorRetry:
		return p.Transacts()
	case timers.LogDirFailure:
		return slices.ContainsFunc(p.Nodes, func(n Node) bool { return n.NumVolumes() > 1 })
	case timers.LogDirMove:
		return p.hasRole(workload.Mover)
	case timers.DeleteRecordsPurgatory:
		return p.hasRole(workload.Deleter)
	}
	return true
}

func (p *Plan) hasRole(roles ...workload.Role) bool {
	return slices.ContainsFunc(p.Clients, func(c Client) bool { return slices.Contains(roles, c.Role) })
}

// clientsWith returns the clients that have timers of a class.
func (p *Plan) clientsWith(c timers.ID) []string {
	var names []string
	for i := range p.Clients {
		x := &p.Clients[i]
		has := true
		switch c {
		case timers.GroupHeartbeat:
			has = x.Role == workload.Worker || x.Role == workload.Sharer
		case timers.OffsetCommit, timers.OffsetFetch:
			has = x.Role == workload.Worker
		case timers.TxnRequest:
			has = x.Role == workload.Worker || x.Role == workload.Transactor
		case timers.Sender:
			has = x.Role == workload.Producer || x.Role == workload.Worker || x.Role == workload.Transactor || x.Role == workload.Compacter
		case timers.ConsumerFetcher:
			has = x.Role == workload.Consumer || x.Role == workload.Worker || x.Role == workload.Sharer
		case timers.AdminRetry:
			has = !slices.Contains([]workload.Role{workload.Producer, workload.Consumer, workload.Worker, workload.Transactor, workload.Sharer}, x.Role)
		}
		if has {
			names = append(names, x.Name)
		}
	}
	return names
}
