package try

import (
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/trytest"
	"trial/tests/internal/trials"
)

func TestAReplacedSettingMakesAPassIncomplete(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Parallel()
	code, output := trials.Service(t, "--out,invoices,--faults,none,--replicas,3,--replicas,1", "")
	trytest.Expect(t, code, output, cli.ExitPass, "INCOMPLETE", "--replicas has got 2 values")
}

func TestAnAcceptedShortfallPassesStrictAndHidesNoOther(t *testing.T) {
	trytest.NeedVirtualTime(t)
	t.Chdir(t.TempDir())
	const flags = "--out,invoices,--strict,--artifacts,files,--faults,none,--replicas,3,--replicas,1"
	code, output := trials.Service(t, flags, "")
	trytest.Expect(t, code, output, cli.ExitFail, "--strict: INCOMPLETE", "accept: .* accept files.mistakes")
	code, stdout, stderr := trials.Simrun(t, "accept", "files", "our script adds it")
	trytest.Expect(t, code, stdout+stderr, cli.ExitPass, "incomplete values of --replicas")
	code, output = trials.Service(t, flags, "")
	trytest.Expect(t, code, output, cli.ExitPass, "accepted: .*our script adds it", "result: +PASS;")
	code, output = trials.Service(t, flags+",--seed,1,--seed,2", "")
	trytest.Expect(t, code, output, cli.ExitFail, "--strict: INCOMPLETE: --seed")
}
