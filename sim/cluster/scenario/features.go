package scenario

import (
	"slices"

	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/sim/cluster/plan"
)

// feature is an optional part of a plan whose frequency depends on the scenario. Its value names its random stream.
type feature string

const (
	withRacks          feature = "racks"
	withBatching       feature = "batching"
	withCompaction     feature = "compaction"
	withHugeRecords    feature = "huge"
	withChurn          feature = "churn"
	withDeletions      feature = "deletions"
	withLateDeletions  feature = "removals" // for workloads that replace the clients
	withNewCopies      feature = "copies"
	withUpkeep         feature = "upkeep"
	withGroupChanges   feature = "group-changes"
	withReassignments  feature = "moves"
	withMoreBrokers    feature = "more-brokers" // only with reassignments
	withConfigChanges  feature = "configs"
	withRecreation     feature = "recreation"
	withSecondOperator feature = "second-operator"
	withOffsetExpiry   feature = "offset-retention"
	withRolls          feature = "rolling"
	withAdminChanges   feature = "admin-changes"
	withLightLoad      feature = "light-load"
	withTableConfigs   feature = "table-configs"
	withZombie         feature = "zombie"
	withAccess         feature = "access"
	withRest           feature = "rest"
	withMinority       feature = "minority"
	withPartialOutage  feature = "partial-outage"
	withLateMessages   feature = "late"
	withRetries        feature = "retries"
	withOverlap        feature = "overlap"
	withLongTimeouts   feature = "long-timeouts"

	withSlowMembers     feature = "slow-members"
	withResubscriptions feature = "resubscriptions"
	withInterruptions   feature = "interruptions"
	withImpatience      feature = "impatience"
	withImpatientTxns   feature = "txn-impatience"
	withShortTxns       feature = "txn-timeouts"
	withSplitTxns       feature = "split-transactions"
	withTxnExpiry       feature = "txn-expiration"
	withProducerExpiry  feature = "producer-expiration"
	withOldTxns         feature = "old-transactions"
	withRedeployments   feature = "redeployments"
)

// requirement says that a feature needs a value of its own for a config, so no plan has it if the user has pinned that.
type requirement struct {
	feature
	key, what string
}

var requirements = []requirement{
	{withHugeRecords, "max.message.bytes", "oversized records"},
	{withSplitTxns, "max.message.bytes", "batches that are split within transactions"},
	{withOffsetExpiry, configs.InternalOffsetsRetention, "early expiry of offsets"},
	{withTxnExpiry, "transactional.id.expiration.ms", "early expiry of transactional ids"},
	{withProducerExpiry, producerExpiration, "early expiry of producer ids"},
}

// LeftOut describes what the user's settings remove from generated plans, apart from other values for the same configs.
func LeftOut(p *plan.Plan) (list []string) {
	for _, r := range requirements {
		if p.Pins(r.key) {
			list = append(list, r.what)
		}
	}
	if p.Pins(plan.SegmentBytes) {
		list = append(list, "random segment sizes")
	}
	if p.Pins("flush.messages") && p.SyncsEachBatch() {
		list = append(list, "operators that change configs")
	}
	if !allowsBothProtocols(&plan.Plan{Settings: p.Drawn.Others(p.Settings)}) {
		list = append(list, "the consumer protocol")
	}
	return list
}

// odds say that one plan in so many has a feature.
type odds map[feature]int64

const (
	never  = 0
	always = 1
)

var (
	// usualOdds apply to the features that a scenario does not name.
	usualOdds = odds{
		withChurn: 6, withDeletions: 6, withGroupChanges: 5, withSecondOperator: 3, withMoreBrokers: 2, withLateMessages: always, withRetries: always,
		withSlowMembers: 5, withResubscriptions: 4, withInterruptions: 3, withImpatience: 8,
		withImpatientTxns: 5, withShortTxns: 4, withSplitTxns: 6, withTxnExpiry: 6, withOldTxns: 3, withProducerExpiry: always,
	}
	// administered are the odds of scenarios that combine their workload with the work of administrators.
	administered = odds{withReassignments: 5, withConfigChanges: 5, withRecreation: 6, withNewCopies: always, withAdminChanges: always}
)

// and returns the odds of both. Those of more have priority.
func (o odds) and(more odds) odds {
	both := odds{}
	for _, part := range []odds{o, more} {
		for f, in := range part { // unordered: copies a map
			both[f] = in
		}
	}
	return both
}

// maybe adds a feature to the plan, with the odds that the scenario has for it.
func (sc *Scenario) maybe(f feature, p *plan.Plan, add func(*plan.Plan, *engine.Stream)) {
	in, named := sc.odds[f]
	if !named {
		in = usualOdds[f]
	}
	isAsked := in == always && p.Scenario != plan.Core && p.Scenario != plan.All // the scenario is about it
	if p.Mode == plan.Lossless && slices.Contains(notLossless, f) && !isAsked {
		return
	}
	if slices.ContainsFunc(requirements, func(r requirement) bool { return r.feature == f && p.Pins(r.key) }) {
		return
	}
	if s := engine.NewStream(p.Seed, "plan/"+string(f)); in == always || in != never && s.Chance(1, in) {
		add(p, s)
	}
}
