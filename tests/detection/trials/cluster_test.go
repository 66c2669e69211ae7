package trials_test

import (
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
)

func TestTryFindsTheBugsOfAReplicatedStore(t *testing.T) {
	t.Parallel()
	const usual, notLinearizable = trials.StoreWithClient, "broken: {kind: not-linearizable}"
	watched := strings.Replace(usual, "promises:", "  watcher: {command: STORE watcher, replicas: 2}\npromises:", 1)
	for bug, c := range map[string]struct {
		file, flag string
		want       string
	}{
		"stale-reads":       {trials.SeparateStores(3), "--faults=network", notLinearizable},
		"recovers-late":     {usual, "--situations=minutes of work after a restart", notLinearizable},
		"no-sync":           {usual, "--situations=sequences", "broken: {kind: not-linearizable, events: [{kind: fault, fault: '~^power'}]}"},
		"rewrites-in-place": {usual, "--situations=store: each instance loses power before an fsync, and store-1 last", notLinearizable},
		// An isolation outlasts timeouts, and includes the watchers.
		"demoted-late": {watched, "--situations=store: store-1 is isolated",
			"broken: {kind: not-linearizable, events: [{kind: fault, fault: '~store-3, watcher-1, watcher-2 for'}]}"},
	} {
		t.Run(bug, func(t *testing.T) {
			detect.Resume(t)
			t.Parallel()
			code, output := trials.TryStore(t, c.file, bug, c.flag)
			trytest.ExpectJSON(t, code, output, cli.ExitFail, c.want)
		})
	}
}

func TestACorrectClusterPassesWithoutBrokerFaultsOrGaps(t *testing.T) {
	detect.Resume(t)
	t.Parallel()
	code, output := trials.TryStore(t, trials.StoreWithClient, "exits-without-primary", "--strict", "--situations", "quick")
	trytest.ExpectJSON(t, code, output, cli.ExitPass, "shortfalls: [], exits: {not: null}", `situations: {not: [{faults: '~\bn\d|rest|client'}]}`,
		`situations: [{name: "store: all instances lose power after an acknowledgement", result: occurred}, {name: "store: store-3 is isolated", result: occurred}]`)
}
