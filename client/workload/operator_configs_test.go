package workload

import (
	"slices"
	"testing"
)

func TestTheOperatorsMinimumLagFitsEveryTopic(t *testing.T) {
	i := slices.IndexFunc(changedConfigs, func(c changedConfig) bool { return c.broker == "log.cleaner.min.compaction.lag.ms" })
	if got := changedConfigs[i].to; got > LeastMaxCompactionLagMs {
		t.Errorf("the operator sets up to %d ms, but a topic may have max.compaction.lag.ms=%d", got, LeastMaxCompactionLagMs)
	}
}
