package seeds

import (
	"testing"

	"trial/internal/lessgc"
	"trial/internal/xslices"
	"trial/sim/cluster"
	"trial/tests/internal/detect"
	"trial/tools/evidence"
	"trial/tools/storedplans"
)

func init() { lessgc.Set() }

func TestEachStoredPlanRepeats(t *testing.T) {
	plans := storedplans.WithoutMutants(t)
	_, whole := detect.Rows(t, xslices.Map(plans, storedplans.Plan.Name), func(t *testing.T, i int) struct{} {
		plans[i].Check(t, cluster.Verify)
		return struct{}{}
	})
	if whole {
		detect.Publish(t, storedFailures(t))
	}
}

// storedFailures counts the plans of corrected failures. The folder of a plan is its cause.
func storedFailures(t *testing.T) evidence.Table {
	table := evidence.Table{Name: "stored-failures"}
	table.Add("cause", "folder", "stored failures")
	all := 0
	for _, c := range []struct{ folder, cause string }{
		{"checkers", "false alarm"},
		{"engine", "engine bug"},
		{"simulator", "simulator bug"},
		{"clients", "simulated client bug"},
	} {
		n := len(storedplans.WithPrefix(t, c.folder+"/"))
		table.Add(c.cause, "`seeds/"+c.folder+"`", n)
		all += n
	}
	table.Add("all", "", all)
	return table
}
