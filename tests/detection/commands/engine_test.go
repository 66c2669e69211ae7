package commands

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/pagetest"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/detect"
	"trial/tests/internal/simruntest"
	"trial/tests/internal/suite"
	"trial/tools/mutants/catalog"
)

// The description says nothing of the design of the broker, so only what clients see can show a mutant.
func TestAnUnknownBrokerFailsOnlyWithMutants(t *testing.T) {
	detect.Resume(t)
	t.Parallel()
	f := simruntest.WithEngines(t, simrunWithMutants(t))
	f.Expect("run --engine polled.yaml --rounds 2 --seeds 1", cli.ExitPass, "1 pass", `[1-9]\d* faults injected`)
	for seed, rules := range map[string]map[string]string{
		"1": {"TXN-08": "T2", "TXN-09": "T2", "TXN-12": "G5", "TXN-07": "T2"},
		"2": {"IDM-01": "L[24]"}, // an idempotent producer must repeat a batch that the broker has stored
	} {
		line := "replay " + seed + " --scenario core --rounds 2 --engine "
		f.Expect(line+"single.yaml", cli.ExitPass)
		for id, rule := range rules {
			text := strings.Replace(f.Read("single.yaml"), "start: ", "start: SIM_MUTANT="+id+" exec ", 1)
			f.Expect(line+f.Write(id+".yaml", text), cli.ExitFail, "rule "+rule)
		}
	}
}

// simrunWithMutants builds a simrun whose brokers have the mutant that SIM_MUTANT names.
func simrunWithMutants(t *testing.T) string {
	overlay, err := catalog.Overlay()
	if err != nil {
		t.Fatal(err)
	}
	program := filepath.Join(t.TempDir(), "simrun")
	out, err := exec.Command("go", "build", "-C", suite.Path(), "-buildvcs=false", "-overlay", overlay, "-o", program, "./cmd/simrun").CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return program
}

// The run waits for a deadline.
func TestEngineThatStartsEmptyIsReported(t *testing.T) {
	detect.Resume(t)
	t.Parallel()
	f := simruntest.WithEngines(t, suite.Simrun(t))
	f.Expect("replay one.plan --engine empty.yaml", cli.ExitFail, "rule V3", "t-0")
}

func TestEngineWithoutFailoverIsReported(t *testing.T) {
	detect.Resume(t)
	t.Parallel()
	f := simruntest.WithEngines(t, suite.Simrun(t))
	calm, _, _ := strings.Cut(f.Read("three.plan"), "faults")
	waits := f.Read("polled.yaml") + "      broker.session.timeout.ms=3600000\n"
	f.Write("waits.yaml", waits)
	f.Write("minority.plan", calm+"minority pause leader of t-0\nfaults\n")
	f.Expect("replay minority.plan --engine polled.yaml", cli.ExitPass)
	f.Expect("replay minority.plan --engine waits.yaml", cli.ExitFail, "rule V17", "is paused", "no produce request")
}

func TestEngineHuntDerivesSituationsInBranches(t *testing.T) {
	detect.Resume(t)
	t.Parallel()
	f := simruntest.WithEngines(t, suite.Simrun(t))
	f.Expect("hunt --engine serve.yaml --rounds 1 --seeds 3 --jobs 1", cli.ExitPass,
		"No failure in 3 runs", `[1-9]\d* of \d+: a fault at a request of a client .*end-txn`, "2 runs started from a snapshot")
}

func TestAQuorumMustSyncBeforeItAcknowledges(t *testing.T) {
	detect.Resume(t)
	t.Parallel()
	f := simruntest.WithEngines(t, suite.Simrun(t))
	text := "durability: quorum\n" + f.Read("polled.yaml")
	f.Write("lazy.yaml", text)
	f.Write("syncs.yaml", text+"      log.flush.interval.messages=1\n")
	const line = " --scenario core --rounds 1 --engine "
	f.Expect("replay -v 3"+line+"syncs.yaml", cli.ExitPass, "power rest")
	for _, seed := range []string{"3", "6", "9", "12"} { // they begin with power failures, which may spare the data of the next leader
		_, stdout, _ := f.Shell("simrun replay " + seed + line + "lazy.yaml")
		if strings.Contains(stdout, "L3 record lost") {
			t.Log("seed", seed, "loses a record")
			return
		}
	}
	t.Error("no seed loses a record without syncs")
}

func TestEngineHuntKeepsPlanAndLogs(t *testing.T) {
	detect.Resume(t)
	t.Parallel()
	f := simruntest.WithEngines(t, suite.Simrun(t))
	part := f.Expect("hunt --engine loses.yaml --virtual 6s --seeds 1 --scenario failover,access --corpus c --shard 0/1 --json", cli.ExitFail, "scenario .* is skipped")
	report := f.Expect("collect -o plans "+f.Write("part.jsonl", part), cli.ExitFail, "of failure", "engine loses.yaml; rules", "W1", "replay plans/.* --engine loses.yaml")
	trytest.Expect(t, 0, f.Read(regexp.MustCompile(`c/engine-\S+-logs`).FindString(report)+"/n1.log"), 0, "serving")
}

func TestEngineWithServices(t *testing.T) {
	detect.Resume(t)
	t.Parallel()
	f := simruntest.WithEngines(t, suite.Simrun(t))
	f.AddService()
	part := f.Expect("hunt --try trial.yaml --engine trial --seeds 2 --shard 1/2 --json", cli.ExitFail)
	f.Expect("collect "+f.Write("part.jsonl", part), cli.ExitFail, "1 kind of failure in 2 runs", "not in invoices", "try --file trial.yaml --seed 0x100000001 --faults '2s kill", "no output from: 0/2")
	code, stdout, stderr := f.Shell("simrun try --json")
	trytest.ExpectJSON(t, code, stdout, cli.ExitFail, "engine: ~serve.yaml$, broken: {kind: lost, events: [{kind: committed}, {kind: fault, fault: ~^kill app-1}]}")
	trytest.Expect(t, 0, stderr, 0, "1 broker of .*serve.yaml")
	trytest.Expect(t, 0, f.Read("simrun-try/n1.log"), 0, "serving")
}

// page has a part of the data of a timeline.
type page struct {
	Run   struct{ Title string }
	Story struct{ Tone string }
}

func TestAFailureOfAnEngineIsShrunkAndExplained(t *testing.T) {
	detect.Resume(t)
	t.Parallel()
	f := simruntest.WithEngines(t, suite.Simrun(t))
	f.Expect("shrink one.plan --engine forgets.yaml --budget 4 -o small.plan", cli.ExitFail, "not checked", "2 faults shrunk to 1", "kill", "replay small.plan --engine forgets.yaml")
	f.Expect("explain small.plan --engine forgets.yaml", cli.ExitPass, "kill leader of t-0", "engine: forgets.yaml")
	f.Expect("replay small.plan --engine forgets.yaml --html run.html", cli.ExitFail, "timeline")
	if d := pagetest.Read[page](t, f.Path("run.html")); d.Run.Title != "small.plan on forgets.yaml" || d.Story.Tone != "broken" {
		t.Errorf("%+v, %+v", d.Run, d.Story)
	}
}
