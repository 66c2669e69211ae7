package invariant

import (
	"fmt"
	"slices"

	"trial/checks"
	"trial/checks/bytes"
)

// Logs returns the states of the committed logs, as far as the facts show them.
func (c *Checker) Logs() checks.LogStates { return c.logs }

// ReplicaLogs returns the worst state among the replicas of a partition, such as "t-0". It can be worse than that of the
// committed log: a replica that has missed a tombstone keeps a deleted record.
func (c *Checker) ReplicaLogs(name string) (worst checks.LogState) {
	for _, p := range c.byName[name] {
		worst = max(worst, p.replicaLogs())
	}
	return worst
}

// MissedTombstones returns the compacted partitions in which a replica may keep a record that the others have deleted.
func (c *Checker) MissedTombstones() (names []string) {
	for _, p := range c.parts {
		if p.cleaned != nil && p.cleaned.replicas == checks.Untrusted {
			names = append(names, p.name)
		}
	}
	return names
}

func (l *logModel) replicaLogs() checks.LogState {
	if l.cleaned == nil {
		return l.state
	}
	return max(l.state, l.cleaned.replicas)
}

// isComplete is the condition of the checks that need every record that was ever committed: those about the content of
// the log, such as transactions and groups, and about the records that may be missing from it.
func (l *logModel) isComplete() bool { return l.state == checks.Complete }

// txnsComplete is isComplete for all partitions of __transaction_state.
func (c *Checker) txnsComplete() bool { return c.logs[checks.TxnLog] == checks.Complete }

// lower makes the state of a partition's log worse, and ends the rules that need a better one.
func (c *Checker) lower(l *logModel, to checks.LogState) {
	if l.state >= to {
		return
	}
	kind := checks.KindOfLog(l.name)
	if kind == checks.TxnLog && c.txnsComplete() {
		c.registerAllOmitted()
	}
	l.state = to
	c.logs.Lower(kind, to)
	c.f.Suspend(c.logs)
}

// shorten ends an era of a partition.
func (c *Checker) shorten(p *partition, to int64, epoch int32) {
	p.endEra(to, epoch)
	if p.cleaned != nil && 0 < to && to < p.cleaned.reached { // the lost records had replaced some of the rest
		p.cleaned.replicas = checks.Untrusted
	}
	if epoch > 0 { // nothing was committed before the first leader
		c.lower(&p.logModel, checks.Shortened)
	}
}

// distrustMetadata is called when voters have lost their disks, and the quorum has violated Raft's guarantees because of
// that. All rules of facts depend on the quorum.
func (c *Checker) distrustMetadata(format string, args ...any) {
	if c.logs[checks.MetadataLog] != checks.Untrusted {
		c.whyUntrusted = fmt.Sprintf("at %v ", c.now) + fmt.Sprintf(format, args...)
		c.logs.Lower(checks.MetadataLog, checks.Untrusted)
		c.Mute()
	}
}

// WhyUntrusted returns why the metadata log is untrusted; "" if it is not.
func (c *Checker) WhyUntrusted() string { return c.whyUntrusted }

// noteCorruptLoad handles a coordinator that has loaded its log up to end. Kafka verifies no checksum on this path
// (CoordinatorLoaderImpl, TransactionStateManager.loadTransactionMetadata). So if a fault has corrupted one of these
// batches, the coordinator may have any state, and later writes it to the log with a valid checksum. That ends an era
// (case F), and makes the log untrusted.
func (c *Checker) noteCorruptLoad(n int, p *partition, epoch int32, end int64) {
	r := p.rep(n)
	damage := c.storedDamage(n, &p.logModel)
	i := slices.IndexFunc(damage, func(d bytes.Damage) bool { return d.Offsets.To > r.start && d.Offsets.From < end })
	if i < 0 || p.state == checks.Untrusted {
		return
	}
	c.lower(&p.logModel, checks.Untrusted)
	c.corruptLoads = append(c.corruptLoads, checks.EraEnd{Part: p.part(), Epoch: epoch, Offset: damage[i].Offsets.From, FromSeq: r.corruptedBy.seq, Case: checks.CaseCorruption})
}
