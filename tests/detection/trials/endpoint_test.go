package trials_test

import (
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
)

func TestAResponseOfTheEndpointCausesALoss(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	for _, x := range []struct {
		name, flags, service string
		code                 int
		want                 []string
	}{
		{"the default does not fit", "--out,invoices,--faults,none", "asks-stock", cli.ExitFail, []string{`failure: "~--response '/stock=200 BODY'"`}},
		{"only 2xx is an effect", "--calls,/charge,--response,/charge=201,--response,/charge/rec-7=402,--faults,none", "call", cli.ExitFail, []string{"broken: {record: {key: rec-7}, events: [{kind: call, outcome: rejected, status: 402}]}"}},
	} {
		t.Run(x.name, func(t *testing.T) {
			detect.Resume(t)
			t.Parallel()
			code, output := trials.Service(t, "--replicas,1,--shrink-runs,0,"+x.flags, x.service)
			trytest.ExpectJSON(t, code, output, x.code, x.want...)
		})
	}
}
