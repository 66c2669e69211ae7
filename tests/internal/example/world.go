package example

import (
	"os/exec"
	"strings"
	"testing"
	"time"

	"trial/clock"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/linux"
	"trial/sim/linux/supervisor"
	"trial/sim/service/known"
	"trial/sim/service/rounds"
	"trial/tests/internal/suite"
)

// OpenWorld returns a world without machines, and its cluster, which has the topics orders and invoices. b may be nil.
func OpenWorld(b *supervisor.Branch) (*linux.World, *run.Live) {
	c := rounds.Cluster{Production: true, Options: scenario.Options{Scenario: "calm", Mode: plan.Unbounded, Brokers: 3}}
	c.Topics = []plan.Topic{{Name: "orders", Partitions: 1, Replicas: 3}, {Name: "invoices", Partitions: 1, Replicas: 3}}
	c.Complete = func(*plan.Plan) error { return nil }
	p, _, err := c.Build(1)
	Must(0, err)
	live := Must(run.OpenLive(p, run.RunOptions{}, 1e12))
	Must(0, live.Advance(clock.Instant(time.Second)))
	return Must(linux.Open(live, linux.Config{Epoch: time.Unix(1e9, 0), Patience: time.Minute, Branch: b, StopsAtFirstLoad: known.StopsAtFirstLoad})), live
}

// Python returns the path of the interpreter. python3 may be a slow script that chooses a version.
func Python(t testing.TB) string {
	return strings.TrimSpace(string(Must(exec.Command(suite.Tool(t, "python3"), "-c", "import sys; print(sys.executable)").Output())))
}
