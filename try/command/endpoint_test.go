package command

import (
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/tier"
)

func TestTheEndpointGivesTheUsersResponses(t *testing.T) {
	tier.Need(t, tier.Long, "it runs processes for seconds")
	needVirtualTime(t)
	const stock = "--out,invoices,--response,/stock=200 true,--faults,"
	for _, x := range []struct {
		name, flags, service string
		code                 int
		want                 []string
	}{
		{"the default does not fit", "--out,invoices,--faults,none", "asks-stock", cli.ExitFail, []string{`--response\s+'/stock=200\s+BODY'`}},
		{"a body", stock + "none", "asks-stock", cli.ExitPass, nil},
		{"a fault replaces it", stock + "brief: 1s refuse call at endpoint with 503 for 1s", "asks-stock", cli.ExitFail, []string{"not in invoices", "replay:.* --response '/stock=200 true'"}},
		{"only 2xx is an effect", "--calls,/charge,--response,/charge=201,--response,/charge/rec-7=402,--faults,none", "call", cli.ExitFail, []string{"rec-7", "refused the call with status 402"}},
	} {
		t.Run(x.name, func(t *testing.T) {
			t.Parallel()
			code, output := tryService(t, "--replicas,1,--shrink-runs,0,"+x.flags, x.service)
			expect(t, code, output, x.code, x.want...)
		})
	}
}
