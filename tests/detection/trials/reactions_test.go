package trials_test

import (
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
)

func TestALongFaultLastsUntilTheServiceGivesUp(t *testing.T) {
	detect.Resume(t)
	trytest.NeedVirtualTime(t)
	t.Parallel()
	code, output := trials.TryReacting(t, "tires", "--situations", "peer-refuses")
	trytest.Expect(t, code, output, cli.ExitFail, `for 128s until give-up of app-1 within 1800s \(it ended at 2\d\d\.`, "found by: app: endpoint responds with 503 for minutes")
	code, output = trials.TryReacting(t, "", "--situations", "peer-refuses")
	trytest.Expect(t, code, output, cli.ExitPass, "waited: +app: endpoint responds with 503 for minutes: the service reacted to the fault, but did not skip .* within 30 minutes")
}
