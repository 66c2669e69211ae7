package trials_test

import (
	"fmt"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/testapp"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/trials"
)

// In a run without the shortcuts, another replica may own the only partition.
func TestALossAmongIdleReplicasRepeatsWithoutTheShortcuts(t *testing.T) {
	detect.Resume(t)
	trytest.NeedVirtualTime(t)
	t.Parallel()
	// Only the instance that is assigned the partition commits. Try a kill of each instance, because any may be that one.
	for replica := 1; replica <= 5; replica++ {
		flags := fmt.Sprintf("--within=15s,--rate=4,--out,invoices,--replicas,5,--partitions,1,--faults,brief: 1s kill app-%d after commit for 1s", replica)
		if code, output := trials.Service(t, flags, "commit-first"); code != cli.ExitPass {
			trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: lost, promise: within 15s from orders to invoices, caveats: []}, remarks: {not: [{code: timing-dependent}]}, text: {not: ~shortcuts}")
			return
		}
	}
	t.Error("no kill lost a record")
}

func TestAKillWaitsForTheCommitOfASlowSink(t *testing.T) {
	detect.Resume(t)
	trytest.NeedVirtualTime(t)
	t.Parallel()
	code, output := trials.JSON(t, "try", "--in=orders", "--out=invoices", "--partitions=1", "--artifacts=", "--shrink-runs=0", "--situations=app: kill after commit",
		"--", trials.App(t), testapp.Sink, "90s", "early")
	trytest.ExpectJSON(t, code, output, cli.ExitFail, "broken: {kind: lost, promise: at-least-once from orders to invoices}, replay: '~--replicas 1 .*after commit within'")
}
