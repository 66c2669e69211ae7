package reports

import (
	"maps"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

func on[M any](edit func(M)) func(any) {
	return func(message any) {
		if m, ok := message.(M); ok {
			edit(m)
		}
	}
}

func withConfig(key, value string) func(any) {
	return on(func(c *kafka.Config) {
		c.Settings = maps.Clone(c.Settings)
		c.Settings[key] = value
	})
}

func TestAFeatureIsBrokenOnlyIfItIsAnnouncedAndKeepsFailing(t *testing.T) {
	const fails = -1 // UNKNOWN_SERVER_ERROR
	inits, ends := 0, 0
	for name, x := range map[string]struct {
		edit            func(any)
		broken, leftOut string
	}{
		"no coordinator": {withConfig("offsets.topic.replication.factor", "3"), "groups", plan.Groups},
		"neither protocol": {func(m any) {
			on(func(m *kmsg.HeartbeatResponse) { m.ErrorCode = fails })(m)
			on(func(m *kmsg.ConsumerGroupHeartbeatResponse) { m.ErrorCode = fails })(m)
		}, "groups consumer-protocol", plan.Groups},
		"no aborts": {on(func(m *kmsg.EndTxnRequest) {
			if !m.Commit {
				m.TransactionalID = "unknown"
			}
		}), "transactions", plan.Transactions},
		"no commits":            {picky, "transactions", plan.Transactions},
		"outdated offsets":      {on(func(m *kmsg.OffsetCommitRequest) { m.Generation = 99 }), "groups", plan.Groups},
		"outdated transactions": {on(func(m *kmsg.TxnOffsetCommitRequest) { m.Generation = 99 }), "exactly-once", plan.ExactlyOnce},
		"no heartbeats":         {on(func(m *kmsg.HeartbeatResponse) { m.ErrorCode = fails }), "groups", plan.Groups},
		"no KIP-848":            {on(func(m *kmsg.ConsumerGroupHeartbeatResponse) { m.ErrorCode = fails }), "consumer-protocol", plan.ConsumerProtocol},
		"no creation":           {on(func(m *kmsg.CreateTopicsRequest) { m.Topics[0].NumPartitions = 0 }), "topic-creation", plan.TopicDeletion},
		"a wrong version":       {on(func(m *kmsg.ListOffsetsResponse) { m.Version = min(m.Version, 5) }), "ListOffsets-above-v5", "ListOffsets above v5"},

		"not announced":       {edit: minimal, leftOut: plan.Transactions},
		"long sessions":       {edit: withConfig("group.min.session.timeout.ms", "60000"), leftOut: plan.Groups},
		"short transactions":  {edit: withConfig("transaction.max.timeout.ms", "5000"), leftOut: plan.Transactions},
		"turned off":          {edit: withConfig("group.coordinator.rebalance.protocols", "classic"), leftOut: plan.ConsumerProtocol},
		"only members commit": {edit: on(func(m *kmsg.TxnOffsetCommitRequest) { m.Generation = max(m.Generation, 0) })},
		"a slow start": {edit: on(func(m *kmsg.InitProducerIDResponse) {
			inits++
			if inits < 40 { // about 40 s
				m.ErrorCode = fails
			}
		})},
		"no short sessions": {edit: on(func(m *kmsg.JoinGroupRequest) {
			if m.SessionTimeoutMillis < 10_000 {
				m.Group = ""
			}
		})},
		"each commit needs a retry": {edit: on(func(m *kmsg.EndTxnResponse) {
			ends++
			if ends%2 == 1 {
				m.ErrorCode = kerr.ConcurrentTransactions.Code
			}
		})},
	} {
		e := asked(t, engineWith(1, plan.InISR, x.edit))
		broken := strings.Join(xslices.Map(e.Offer.Broken, func(b plan.BrokenFeature) string { return b.Code }), " ")
		if broken != x.broken || x.leftOut == "" && e.Offer.Lacking != nil || x.leftOut != "" && e.Lacks(x.leftOut) == "" {
			t.Errorf("%s: broken %v, left out %v", name, e.Offer.Broken, e.Offer.Lacking)
		}
	}
}
