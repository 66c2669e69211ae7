package all

import (
	"path"

	"trial/checks"
	"trial/checks/internal/whitebox/allowedloss"
)

// Logs returns the states of the logs so far. A shortened metadata log shows only on the disks, so only Report.Logs has it.
func (p *Panel) Logs() checks.LogStates {
	logs := p.invariants.Logs()
	for kind, state := range p.corrupted {
		logs.Lower(checks.LogKind(kind), state)
	}
	if p.outside != nil {
		for _, l := range p.elections.Losses() {
			logs.Lower(checks.KindOfLog(l.Name), checks.Shortened)
		}
	}
	return logs
}

// ReplicaLogs returns the worst state among the replicas of a partition, such as "t-0".
func (p *Panel) ReplicaLogs(partition string) checks.LogState {
	return p.invariants.ReplicaLogs(partition)
}

// logsAfter adds to Logs what the disks show.
func (p *Panel) logsAfter(losses *allowedloss.Losses) checks.LogStates {
	logs := p.Logs()
	if losses.QuorumDataLoss != nil {
		logs.Lower(checks.MetadataLog, checks.Shortened)
	}
	return logs
}

// noteCorruption distrusts a corrupt log of groups, if no fact will show whether a coordinator loads the corrupt batch.
func (p *Panel) noteCorruption(e *checks.FaultEvent) {
	if !p.muted || e.Kind != checks.Corrupt {
		return
	}
	for _, f := range e.Lost {
		if checks.KindOfLog(path.Dir(f.Path)) == checks.GroupLog {
			p.corrupted.Lower(checks.GroupLog, checks.Untrusted)
		}
	}
}

// MissedTombstones returns the compacted partitions in which a replica may keep a record that the others have deleted.
func (p *Panel) MissedTombstones() []string { return p.invariants.MissedTombstones() }
