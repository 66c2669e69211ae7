package try

import (
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestAnAcceptedShortfallPassesStrictAndHidesNoOther(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Chdir(t.TempDir())
	const flags = "--out,invoices,--strict,--artifacts,files,--faults,none,--replicas,3,--replicas,1"
	code, output := trials.Service(t, flags, "")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: strict}, mistakes: [{accept: '~ accept files.mistakes'}]",
		"remarks: [{level: gap, code: flag-repeated, subject: values of --replicas, text: '~ 2 '}]")
	code, stdout, stderr := trials.Simrun(t, "accept", "files", "our script adds it")
	trytest.Expect(t, code, stdout+stderr, cli.ExitPass, "incomplete values of --replicas")
	code, output = trials.Service(t, flags, "")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "accepted: [{reason: our script adds it, shortfall: values of --replicas}], shortfalls: []")
	code, output = trials.Service(t, flags+",--seed,1,--seed,2", "")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: strict}, shortfalls: '<2', remarks: [{level: gap, subject: values of --seed}]")
}
