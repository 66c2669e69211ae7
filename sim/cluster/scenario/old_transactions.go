package scenario

import (
	"slices"
	"strings"

	"trial/client"
	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/sim/cluster/plan"
)

// drawOldTransactions makes most clients with transactions use version 1. Java's producer before 4.0 and librdkafka have
// only this version. These clients renew their producer epoch when a delayed request could count for their next
// transaction. Scenario kip-890 shows what happens otherwise.
func drawOldTransactions(p *plan.Plan, s *engine.Stream) {
	if p.Txn != 2 || p.Recreates() {
		return
	}
	// Producers that share a transactional id use the same transaction version. Otherwise a coordinator could treat the abort
	// of a fenced producer as a retry, and respond with the current producer epoch (TransactionCoordinator.endTransaction).
	old := map[int]bool{}
	for i := range p.Clients {
		c := &p.Clients[i]
		oldest := c.OldestRelease()
		if oldest == 0 || !c.Transacts() {
			continue
		}
		if _, chosen := old[c.TxnID]; !chosen {
			old[c.TxnID] = s.Chance(3, 4)
		}
		if old[c.TxnID] {
			c.Release, c.Renewal = max(oldest, workload.Releases[s.Pick(len(workload.Releases))]), int(client.RenewAfterSilence)
		}
	}
	fitRenewals(p)
}

// fitRenewals makes clients that renew their producer epoch do so after each transaction, if a transaction marker can
// arrive after its retry.
func fitRenewals(p *plan.Plan) {
	late := clock.Ms(p.SettingOr("request.timeout.ms", 30_000)) < p.For || slices.ContainsFunc(p.Faults, func(f faults.Fault) bool {
		// Trial's brokers send AddPartitionsToTxn and WriteTxnMarkers on one connection, so a delay affects both.
		behind := p.Engine == nil && f.Class == "add-to-txn" && f.After.Kind == faults.Retried
		return behind || strings.HasPrefix(f.Class, "markers")
	})
	for i := range p.Clients {
		if c := &p.Clients[i]; late && c.Renewal == int(client.RenewAfterSilence) {
			c.Renewal = int(client.RenewAlways)
		}
	}
}
