package simrun

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/sim/brokers"
	"trial/sim/cluster/plan"
	"trial/sim/lessons/stories"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/suite"
	"trial/tests/internal/trials"
)

func releaseWithZooKeeper(t *testing.T, name string) *plan.Engine {
	trytest.NeedVirtualTime(t)
	if !strings.Contains(name, ",zookeeper") {
		name += ",zookeeper"
	}
	e, err := brokers.Load(name, t.Output())
	if err != nil {
		t.Fatal(err)
	}
	return e
}

func TestZooKeeperStoriesHold(t *testing.T) {
	for _, s := range stories.OnZooKeeper() {
		t.Run(s.Name, func(t *testing.T) {
			s, err := s.On(releaseWithZooKeeper(t, s.Engine))
			if err != nil {
				t.Fatal(err)
			}
			a := s.Run(s.Plan()).Answer
			t.Log(a.Table, a.Sentences())
			for i, c := range a.Claims {
				if !c.Holds {
					t.Errorf("claim %d has no evidence: %s", i+1, c.Text)
				}
			}
		})
	}
}

func TestFilesWithZooKeeperRunOnApacheKafka(t *testing.T) {
	for _, c := range []struct{ file, engine, question, verdict string }{
		{"strimzi.yaml", "kafka:3.9.0", "node-restart-controller", "survives"}, {"docker-compose.yml", "kafka:2.1.1", "pod-restart-leader", "loses"},
	} {
		t.Run(c.verdict, func(t *testing.T) {
			e := releaseWithZooKeeper(t, c.engine)
			_, out, errs := trials.Simrun(t, "run", "--cluster", suite.Path("cmd/simrun/testdata/zookeeper", c.file), "--engine", c.engine, "--only", c.question, "--json", "-o", t.TempDir())
			var a struct {
				Verdict, Engine, Replay, Reason, Logs string
				Runs, Lost                            int
				Unchecked                             []string
			}
			err := json.Unmarshal([]byte(out), &a)
			_, noLog := os.Stat(filepath.Join(a.Logs, "n1.log"))
			if err != nil || a.Verdict != c.verdict || a.Runs != 1 || a.Engine != e.Name || a.Unchecked == nil || !strings.Contains(a.Replay, c.engine) || (noLog == nil) != (a.Lost > 0) ||
				strings.Contains(a.Reason, "ephemeral") != (a.Lost > 0) {
				t.Errorf("%v\n%s%s", err, out, errs)
			}
		})
	}
}
