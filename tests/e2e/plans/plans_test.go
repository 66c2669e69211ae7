// Package plans shows that stored plans have their expected results on Trial's engine, and that a plan runs on Apache Kafka.
package plans

import (
	"regexp"
	"strings"
	"testing"

	"trial/internal/machine/lessgc"
	"trial/internal/machine/testcache"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/tests/internal/planrun"
	"trial/tools/storedplans"
)

func init() { lessgc.Set() }

// showsMore matches a plan that must do more than pass.
var showsMore = regexp.MustCompile(`(?m)^# (reaches|loses|expect [A-Z])`)

// The detection suite runs all plans twice, also those with mutants and those whose fix has a unit test.
func TestCorpus(t *testing.T) {
	t.Parallel()
	testcache.Avoid() // go test does not see changes of files outside this module
	requests := apis{seen: map[int16]plan.Senders{}}
	t.Cleanup(func() { requests.check(t) })
	for _, stored := range storedplans.WithoutMutants(t) {
		if strings.Contains(stored.Text, "\n# test ") && !showsMore.MatchString(stored.Text) {
			continue
		}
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
