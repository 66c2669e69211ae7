package trials_test

import (
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
)

func TestOddRecordsAmongOrdinaryOnes(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const onlyOddRecords = "--shard=1/1000"
	for service, c := range map[string]struct {
		code int
		want []string
	}{
		"breaks":    {cli.ExitPass, []string{`remarks: [{level: warning, code: lost, scenario: '~^together: a backlog \+ odd records$'}]`, "remarks: {not: [{group: 2}]}"}},
		"overflows": {cli.ExitFail, []string{"situations: [{family: dense, result: failed, name: '~^together: .* odd records, but without these$'}]"}},
	} {
		t.Run(service, func(t *testing.T) {
			detect.Resume(t)
			t.Parallel()
			code, output := trials.JSON(t, "try", "-v", "--jobs=1", "--in=orders", "--out=invoices", "--replicas=1", "--artifacts=", "--situations=all", onlyOddRecords, "--", trials.App(t), testapp.Batching, service)
			trytest.ExpectJSON(t, code, output, c.code, c.want...)
		})
	}
}
