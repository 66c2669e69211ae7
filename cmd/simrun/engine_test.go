package main

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/tier"
)

// The nodes of an engine get no variables, so the test binary is simrun if it has that name.
func init() {
	if os.Args[0] == "simrun" {
		main()
	}
}

const enginePlan = `plan 1
for 6s
brokers 3
elr true
txn 2
net latency=0.0005s bytes.per.ms=1000000 tcp.timeout=15s
disk latency=0.00005s sync=0.001s bytes.per.ms=1000000
set broker.heartbeat.interval.ms=250
set broker.session.timeout.ms=1000
set min.insync.replicas=2
topic t partitions=1 replicas=3
client c1 producer partitions=1 rate=10
client c2 consumer partitions=1
faults
  1s kill leader of t-0 for 1500ms
  after 4s, after 1 ack of t-0: power leader of t-0 for 1s
`

// withEngines continues a test in a new directory, which is on the PATH and has descriptions and plans.
func withEngines(t *testing.T) {
	needVirtualTime(t)
	tier.Need(t, tier.Long, "it runs brokers as processes")
	dir, serve := t.TempDir(), readText(t, "../../examples/engines/serve.yaml")
	polled := strings.NewReplacer("metadata: kraft", "metadata: requests", "logs: kafka", "logs: own").Replace(serve)
	for name, text := range map[string]string{
		"serve.yaml": serve, "polled.yaml": polled, "kfake.yaml": readText(t, "../../examples/engines/kfake.yaml"),
		"forgets.yaml": strings.Replace(polled, "start: ", "start: rm -f {{.Data}}/t-0/*; exec ", 1),
		"empty.yaml":   strings.Replace(polled, "start: ", "start: rm -rf {{.Data}}/*; exec ", 1),
		"ends.yaml":    "max_brokers: 1\nnode: {start: echo no license; exit 3}",
		"single.yaml":  "max_brokers: 1\n" + polled,
		"loses.yaml":   "max_brokers: 1\n" + strings.Replace(polled, "start: ", "start: rm -f {{.Data}}/t-*/*; exec ", 1),
		"three.plan":   enginePlan,
		"one.plan":     strings.NewReplacer("brokers 3", "brokers 1\nmode unbounded", "replicas=3", "replicas=1", "replicas=2", "replicas=1", "power", "pause").Replace(enginePlan),
		"trial.yaml": "kafka: {brokers: 1, engine: serve.yaml}\nservices: {app: {command: " + testApp() + " -service commit-first}}\n" +
			"load: [{topic: orders}]\nfaults: [2s kill app-1 after commit for 1s]\npromises: [at-least-once: {topic: invoices}]",
	} {
		fatal(0, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666))
	}
	fatal(0, os.Symlink(testBinary(), filepath.Join(dir, "simrun")))
	t.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH"))
	t.Chdir(dir)
}

// expectOf runs a command line, and returns its standard output.
func expectOf(t *testing.T, line string, wantCode int, patterns ...string) string {
	t.Helper()
	code, stdout, stderr := simrun(t, strings.Fields(line)...)
	expect(t, code, unbroken(stdout+stderr), wantCode, patterns...)
	return stdout
}

func TestEngineRunsRepeat(t *testing.T) {
	withEngines(t)
	var c comparison
	err := json.Unmarshal([]byte(expectOf(t, "compare three.plan --json --engine serve.yaml --engine serve.yaml --engine polled.yaml", cli.ExitPass)), &c)
	if err != nil || !c.Agree || c.Sides[0].Hash != c.Sides[1].Hash {
		t.Fatalf("%v: %s", err, fatal(json.Marshal(c)))
	}
	for _, s := range c.Sides {
		if s.Faults != 2 || s.Blackouts != 1 || s.Acked < 20 || s.NoWrites["t-0"].Ms < 500 || !strings.Contains(readText(t, s.Logs, "n1.log"), "serving") {
			t.Errorf("%s", fatal(json.Marshal(s)))
		}
	}
}

func TestEngineThatForgetsIsReported(t *testing.T) {
	withEngines(t)
	expectOf(t, "compare one.plan --engine forgets.yaml", cli.ExitFail, "verdict pass fail", "differ", `pass on trial, L\d+ on forgets.yaml`)
	if tier.Is(tier.Full) { // the run waits for a deadline
		expectOf(t, "replay one.plan --engine empty.yaml", cli.ExitFail, "rule V3", "t-0")
	}
	expectOf(t, "shrink one.plan --engine forgets.yaml --budget 4 -o small.plan", cli.ExitFail, "not checked", "2 faults shrunk to 1", "kill", "replay small.plan --engine forgets.yaml")
	expectOf(t, "explain small.plan --engine forgets.yaml", cli.ExitPass, "kill leader of t-0", "engine: forgets.yaml")
	expectOf(t, "replay small.plan --engine forgets.yaml --html run.html", cli.ExitFail, "timeline")
	if d := timelineData(t, "run.html"); d.Run.Title != "small.plan on forgets.yaml" || d.Story.Tone != "broken" {
		t.Errorf("%+v, %+v", d.Run, d.Story)
	}
}

func TestEngineWithoutFailoverIsReported(t *testing.T) {
	tier.Need(t, tier.Full, "the run waits for a deadline")
	withEngines(t)
	calm, _, _ := strings.Cut(enginePlan, "faults")
	waits := readText(t, "polled.yaml") + "      broker.session.timeout.ms=3600000\n"
	fatal(0, os.WriteFile("waits.yaml", []byte(waits), 0o666))
	fatal(0, os.WriteFile("minority.plan", []byte(calm+"minority pause leader of t-0\nfaults\n"), 0o666))
	expectOf(t, "replay minority.plan --engine polled.yaml", cli.ExitPass)
	expectOf(t, "replay minority.plan --engine waits.yaml", cli.ExitFail, "rule V17", "is paused", "no produce request")
}

func TestEngineRefusals(t *testing.T) {
	withEngines(t)
	for line, want := range map[string]string{
		"compare 1": "needs an engine",
		"compare three.plan --engine single.yaml":   "brokers 3: the engine has at most 1",
		"matrix --engine single.yaml":               "column restart: the engine",
		"why 1 --engine single.yaml":                "hundreds of runs",
		"explain 1 --group g1 --engine single.yaml": "do not show their state",
		"hunt --scenario situations --virtual 3s":   "needs at least 20s",
		"hunt --try trial.yaml --mode budget":       "no effect with --try",
		"try --real-time":                           "trial.yaml:1.* only in virtual time",
	} {
		expectOf(t, line, cli.ExitUsage, want)
	}
	for _, command := range []string{"run", "hunt", "try"} {
		expectOf(t, command+" --engine ends.yaml", cli.ExitUsage, "n1 does not start", "no license")
	}
	expectOf(t, "hunt --manifest --engine /in/the/image --rounds 3", cli.ExitPass, "amd64", "--engine=/in/the/image", "--rounds=3", "4096Mi")
}

func TestEngineHuntKeepsPlanAndLogs(t *testing.T) {
	withEngines(t)
	part := expectOf(t, "hunt --engine loses.yaml --virtual 6s --seeds 1 --scenario failover,access --corpus c --shard 0/1 --json", cli.ExitFail, "scenario .* is skipped")
	report := expectOf(t, "collect -o plans "+fileWith(t, part), cli.ExitFail, "of failure", "engine loses.yaml; rules", "W1", "replay plans/.* --engine loses.yaml")
	expect(t, 0, readText(t, regexp.MustCompile(`c/engine-\S+-logs`).FindString(report), "n1.log"), 0, "serving")
}

func TestEngineHuntDerivesSituationsInBranches(t *testing.T) {
	tier.Need(t, tier.Full, "it has three runs of four brokers as processes")
	withEngines(t)
	expectOf(t, "hunt --engine serve.yaml --rounds 1 --seeds 3 --jobs 1", cli.ExitPass,
		"No failure in 3 runs", `[1-9]\d* of \d+: a fault at a request of a client .*end-txn`, "2 runs started from a copy")
}

func TestEngineWithServices(t *testing.T) {
	withEngines(t)
	part := expectOf(t, "hunt --try trial.yaml --engine trial --seeds 2 --shard 1/2 --json", cli.ExitFail)
	expectOf(t, "collect "+fileWith(t, part), cli.ExitFail, "1 kind of failure in 2 runs", "not in invoices", "try --file trial.yaml --seed 0x100000001 --faults '2s kill", "no output of: 0/2")
	expectOf(t, "try", cli.ExitFail, "1 broker of .*serve.yaml", "not in invoices", "committed offset", "fault: kill app-1")
	expect(t, 0, readText(t, "simrun-try", "n1.log"), 0, "serving")
}

func TestAHuntOfServicesHidesSecrets(t *testing.T) {
	withEngines(t)
	const secret = "opensesame"
	t.Setenv("TENANT_TOKEN", secret)
	fatal(0, os.WriteFile(secret+".yaml", []byte("services: {app: {command: sh -c false}}\nload: {topic: a}\npromises: [at-least-once: {topic: b}]"), 0o666))
	const line = "hunt --try " + secret + ".yaml --seeds 5 --jobs 2"
	output := expectOf(t, line, cli.ExitFail, `try --file "\$TENANT_TOKEN".yaml --seed 0x1`, "1 kind of failure in 1 run")
	output += expectOf(t, line+" --json", cli.ExitFail, "hidden TENANT_TOKEN")
	if strings.Contains(output, secret) {
		t.Error(output)
	}
}

func TestEngineKfake(t *testing.T) {
	tier.Need(t, tier.Full, "it builds another module")
	source := fatal(filepath.Abs("../../examples/engines/kfake"))
	withEngines(t)
	if out, err := exec.Command("go", "build", "-C", source, "-o", fatal(filepath.Abs("kfake"))).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	expectOf(t, "compare one.plan --engine kfake.yaml", cli.ExitPass, "faults injected 2 2", "agree")
	expectOf(t, "try --in orders --out invoices --engine kfake.yaml --faults crashes --rounds 2 -- "+testApp()+" -service", cli.ExitPass, "1 broker of kfake.yaml", "2 rounds", "PASS")
}

func TestAQuorumMustSyncBeforeItAcknowledges(t *testing.T) {
	tier.Need(t, tier.Full, "it has several runs of three brokers as processes")
	withEngines(t)
	text := "durability: quorum\n" + readText(t, "polled.yaml")
	fatal(0, os.WriteFile("lazy.yaml", []byte(text), 0o666))
	fatal(0, os.WriteFile("syncs.yaml", []byte(text+"      log.flush.interval.messages=1\n"), 0o666))
	const line = " --scenario core --rounds 1 --engine "
	expectOf(t, "replay 3"+line+"syncs.yaml", cli.ExitPass, "power rest")
	for _, seed := range []string{"3", "6", "9", "12"} { // they begin with power failures, which may spare the data of the next leader
		_, stdout, _ := simrun(t, strings.Fields("replay "+seed+line+"lazy.yaml")...)
		if strings.Contains(stdout, "L3 record lost") {
			t.Log("seed", seed, "loses a record")
			return
		}
	}
	t.Error("no seed loses a record without syncs")
}

func TestEngineWithBrokenFeaturesFailsUntilEachIsAccepted(t *testing.T) {
	withEngines(t)
	text := "max_brokers: 1\n" + readText(t, "serve.yaml") + "      offsets.topic.replication.factor=3\n      transaction.state.log.replication.factor=3\n"
	fatal(0, os.WriteFile("broken.yaml", []byte(text), 0o666))
	const flags = " --engine broken.yaml --scenario calm --seeds 1"
	part := expectOf(t, "hunt --virtual 2s --json"+flags, cli.ExitFail)
	expectOf(t, "collect "+fileWith(t, part), cli.ExitFail, "2 kinds of failures", "does not work: consumer groups")
	accepts := regexp.MustCompile(`accept \S+\.yaml`).FindAllString(part, -1)
	if len(accepts) != 2 {
		t.Fatal(part)
	}
	expectOf(t, accepts[0]+" later", cli.ExitPass)
	part = expectOf(t, "run --for 2s --json"+flags, cli.ExitFail)
	expectOf(t, "collect "+fileWith(t, part), cli.ExitFail, "1 kind of failure", "does not work: transactions")
	expectOf(t, accepts[1]+" later", cli.ExitPass)
	expectOf(t, "run --for 2s"+flags, cli.ExitPass, "accepted: FEATURE .groups., left out")
}
