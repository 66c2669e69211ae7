package try

import (
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestTheEndpointGivesTheUsersResponses(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const stock = "--out,invoices,--response,/stock=200 true,--faults,"
	for _, x := range []struct {
		name, flags, service string
		code                 int
		want                 []string
	}{
		{"a body", stock + "none", "asks-stock", cli.ExitPass, nil},
		{"a fault replaces it", stock + "brief: 1s refuse call at endpoint with 503 for 1s", "asks-stock", cli.ExitFail, []string{lostOrder, `replay: "~ --response '/stock=200 true'"`}},
	} {
		t.Run(x.name, func(t *testing.T) {
			t.Parallel()
			code, output := trials.Service(t, "--replicas,1,--shrink-runs,0,"+x.flags, x.service)
			trytest.ExpectJSON(t, code, output, x.code, x.want...)
		})
	}
}
