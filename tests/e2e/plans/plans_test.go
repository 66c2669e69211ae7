// Package plans shows that each stored plan has its expected result on Trial's engine, and that a plan runs on Apache Kafka.
package plans

import (
	"testing"

	"trial/internal/lessgc"
	"trial/internal/testcache"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/tests/internal/planrun"
	"trial/tools/storedplans"
)

func init() { lessgc.Set() }

// The detection suite runs each plan twice, and also those with mutants.
func TestCorpus(t *testing.T) {
	t.Parallel()
	testcache.Avoid() // go test does not see changes of files outside this module
	requests := apis{seen: map[int16]plan.Senders{}}
	t.Cleanup(func() { requests.check(t) })
	for _, stored := range storedplans.WithoutMutants(t) {
		t.Run(stored.Name(), func(t *testing.T) {
			t.Parallel()
			stored.Check(t, func(p plan.Plan, _ run.RunOptions) run.Result {
				return run.Run(p, requests.options(t, &p))
			})
		})
	}
}

// tests/platforms/kafka/plans runs the other plans.
func TestAPlanRunsOnApacheKafka(t *testing.T) {
	t.Parallel()
	planrun.OnKafka(t, storedplans.WithPrefix(t, "kafka/one-broker.plan"))
}
