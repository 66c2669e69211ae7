package trials_test

import (
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
)

func TestALongFaultLastsUntilTheServiceGivesUp(t *testing.T) {
	detect.Resume(t)
	trytest.NeedVirtualTime(t)
	t.Parallel()
	const long = "name: 'app: endpoint responds with 503 for minutes'"
	code, output := trials.TryReacting(t, "tires", "--situations", "peer-refuses")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, `faults: ['~for 128s until give-up of app-1 within 1800s \D+2\d\d\.']`, "situations: [{"+long+", result: failed}]")
	code, output = trials.TryReacting(t, "", "--situations", "peer-refuses")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "situations: [{"+long+", result: occurred, outlasted: ~30 minutes}]")
}
