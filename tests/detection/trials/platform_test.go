package trials_test

import (
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
)

func TestTryComparesWhatBothReleasesWriteAlike(t *testing.T) {
	detect.Resume(t)
	t.Parallel()
	code, output := trials.TryPod(t, fromRelease1+"strategy: RollingUpdate\n    readinessProbe: {httpGet: {port: 8080}, periodSeconds: 1}", "same-result",
		"--faults", "brief: 1s roll-halfway app; 10s roll-forward")
	trytest.ExpectJSON(t, code, output, 0, complete, "promises: [same-result], leftOut: [~format], remarks: [{code: rollout-compared}]")
}

func TestTryFindsAMigrationThatFails(t *testing.T) {
	detect.Resume(t)
	t.Parallel()
	code, output := trials.TryPod(t, fromRelease1+"depends_on: {schema: {condition: service_completed_successfully}}\n  schema: {command: 'false', previous: {command: 'true'}}", trials.AllInvoices,
		"--faults", "brief: 1s roll-forward")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: stopped, promise: rollout, replica: schema, headline: '~job schema.*exit status 1'}")
}

func TestTryFindsAReleaseThatNeverGetsReady(t *testing.T) {
	detect.Resume(t)
	t.Parallel()
	code, output := trials.TryPod(t, fromRelease1+"readinessProbe: {httpGet: {path: /release-1, port: 8080}}", trials.AllInvoices, "--faults", "none")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: stopped, promise: rollout, replica: app-1, headline: '~readiness.*503'}")
}

func TestTryCountsStopsByAProbeAsCrashes(t *testing.T) {
	detect.Resume(t)
	t.Parallel()
	sixStops := strings.Repeat("{kind: exited, machine: app-1, error: ~liveness}, ", 6)
	code, output := trials.TryPod(t, "replicas: 1\n    livenessProbe: {httpGet: {path: /release-1, port: 8080}}", trials.AllInvoices, "--faults", "none")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {promise: no-crash-loop, replica: app-1, events: ["+sixStops+"]}", "broken: {events: '<7'}")
}

const fromRelease1 = "previous: {environment: {RELEASE: 1}}\n    "
