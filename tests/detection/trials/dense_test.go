package trials_test

import (
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/testapp"
	"trial/internal/testkit/trytest"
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
		"breaks":    {cli.ExitPass, []string{`warning: +odd input: together: a backlog \+ odd records: at-least-once`, "1 warning"}},
		"overflows": {cli.ExitFail, []string{`found by: together: .* odd records, but without these \(dense\)`}},
	} {
		t.Run(service, func(t *testing.T) {
			detect.Resume(t)
			t.Parallel()
			code, stdout, stderr := trials.Simrun(t, "try", "-v", "--jobs=1", "--in=orders", "--out=invoices", "--replicas=1", "--artifacts=", onlyOddRecords, "--", trials.App(t), testapp.Batching, service)
			trytest.Expect(t, code, stdout+stderr, c.code, c.want...)
		})
	}
}
