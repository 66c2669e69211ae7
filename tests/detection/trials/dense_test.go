package trials_test

import (
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
)

func TestTheRestOfABatchMustNotBeDropped(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const oddRecords = "--shard=1/1000" // the first shard has all of them
	for service, c := range map[string]struct{ selection, family string }{
		"breaks":    {oddRecords, "odd-input"}, // it fails although these scenarios are advisory
		"overflows": {"--situations=dense", "dense"},
	} {
		t.Run(service, func(t *testing.T) {
			detect.Resume(t)
			t.Parallel()
			code, output := trials.JSON(t, "try", "-v", "--jobs=1", "--in=orders", "--out=invoices", "--replicas=1", "--artifacts=", c.selection, "--", trials.App(t), testapp.Batching, service)
			trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: lost, code: commit-without-output}", "situations: [{family: "+c.family+", result: failed}]")
		})
	}
}
