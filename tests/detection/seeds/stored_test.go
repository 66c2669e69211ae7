package seeds

import (
	"testing"

	"trial/internal/data/xslices"
	"trial/internal/machine/lessgc"
	"trial/sim/cluster/run"
	"trial/tests/internal/detect"
	"trial/tools/storedplans"
)

func init() { lessgc.Set() }

func TestEachStoredPlanRepeats(t *testing.T) {
	plans := storedplans.WithoutMutants(t)
	detect.Rows(t, xslices.Map(plans, storedplans.Plan.Name), func(t *testing.T, i int) struct{} {
		plans[i].Check(t, run.Verify)
		return struct{}{}
	})
}
