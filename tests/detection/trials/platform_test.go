package trials_test

import (
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
)

func TestTryComparesWhatBothReleasesWriteAlike(t *testing.T) {
	detect.Resume(t)
	code, output := trials.TryPod(t, fromRelease1+"strategy: RollingUpdate\n    readinessProbe: {httpGet: {port: 8080}, periodSeconds: 1}", "same-result",
		"--faults", "brief: 1s roll-halfway app; 10s roll-forward")
	trytest.Expect(t, code, output, 0, "PASS: same-result\n", "format", "only what both releases write alike")
}

func TestTryFindsAMigrationThatFails(t *testing.T) {
	detect.Resume(t)
	code, output := trials.TryPod(t, fromRelease1+"depends_on: {schema: {condition: service_completed_successfully}}\n  schema: {command: 'false', previous: {command: 'true'}}", trials.AllInvoices,
		"--faults", "brief: 1s roll-forward")
	trytest.Expect(t, code, output, cli.ExitFail, "FAIL: rollout: it has not advanced since .* the job schema has failed")
}

func TestTryFindsAReleaseThatNeverGetsReady(t *testing.T) {
	detect.Resume(t)
	code, output := trials.TryPod(t, fromRelease1+"readinessProbe: {httpGet: {path: /release-1, port: 8080}}", trials.AllInvoices, "--faults", "none")
	trytest.Expect(t, code, output, cli.ExitFail, "FAIL: rollout: ", "app-1 is not ready: it must pass its readiness probe; the last result: status 503")
}

func TestTryCountsStopsByAProbeAsCrashes(t *testing.T) {
	detect.Resume(t)
	code, output := trials.TryPod(t, "replicas: 1\n    livenessProbe: {httpGet: {path: /release-1, port: 8080}}", trials.AllInvoices, "--faults", "none")
	trytest.Expect(t, code, output, cli.ExitFail, "FAIL: no-crash-loop: app-1 has crashed 6 times", "app-1 ended: a stop, because its liveness probe has failed")
}

const fromRelease1 = "previous: {environment: {RELEASE: 1}}\n    "
