package trials_test

import (
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
)

func TestAServiceMayEndAfterANumberOfRecords(t *testing.T) {
	detect.Resume(t)
	trytest.NeedVirtualTime(t)
	t.Parallel()
	code, output := trials.Service(t, "--strict,--out,invoices,--shrink-runs,0,--situations,app: a backlog after downtime", "habit recycles")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "exits: [{service: app, error: exit status 0}], remarks: [{code: exits}]")
}
