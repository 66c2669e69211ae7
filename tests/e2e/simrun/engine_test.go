package simrun

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/simruntest"
	"trial/tests/internal/suite"
)

func TestEngineRunsRepeat(t *testing.T) {
	t.Parallel()
	f := simruntest.WithEngines(t, suite.Simrun(t))
	var c struct {
		Agree bool
		Sides []struct {
			Hash, Logs               string
			Faults, Blackouts, Acked int
			NoWrites                 map[string]struct{ Ms int }
		} `json:"runs"`
	}
	err := json.Unmarshal([]byte(f.Expect("compare three.plan --json --engine serve.yaml --engine serve.yaml --engine polled.yaml", cli.ExitPass)), &c)
	if err != nil || !c.Agree || c.Sides[0].Hash != c.Sides[1].Hash {
		t.Fatalf("%v: %s", err, trytest.Must(json.Marshal(c)))
	}
	for _, s := range c.Sides {
		if s.Faults != 2 || s.Blackouts != 1 || s.Acked < 20 || s.NoWrites["t-0"].Ms < 500 || !strings.Contains(f.Read(s.Logs+"/n1.log"), "serving") {
			t.Errorf("%s", trytest.Must(json.Marshal(s)))
		}
	}
}

func TestEngineThatForgetsIsReported(t *testing.T) {
	t.Parallel()
	f := simruntest.WithEngines(t, suite.Simrun(t))
	f.Expect("compare one.plan --engine forgets.yaml", cli.ExitFail, "verdict pass fail", "differ", `pass on trial, L\d+ on forgets.yaml`)
}

func TestEngineRefusals(t *testing.T) {
	t.Parallel()
	f := simruntest.WithEngines(t, suite.Simrun(t))
	f.AddService()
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
		f.Expect(line, cli.ExitUsage, want)
	}
	for _, command := range []string{"run", "hunt", "try"} {
		f.Expect(command+" --engine ends.yaml", cli.ExitUsage, "n1 does not start", "no license")
	}
	f.Expect("hunt --manifest --engine /in/the/image --rounds 3", cli.ExitPass, "amd64", "--engine=/in/the/image", "--rounds=3", "4096Mi")
}

func TestAHuntOfServicesHidesSecrets(t *testing.T) {
	t.Parallel()
	f := simruntest.WithEngines(t, suite.Simrun(t))
	const secret = "opensesame"
	f.Env = append(f.Env, "TENANT_TOKEN="+secret)
	f.Write(secret+".yaml", "services: {app: {command: sh -c false}}\nload: {topic: a}\npromises: [at-least-once: {topic: b}]")
	const line = "hunt --try " + secret + ".yaml --seeds 5 --jobs 2"
	output := f.Expect(line, cli.ExitFail, `try --file "\$TENANT_TOKEN".yaml --seed 0x1`, "1 kind of failure in 1 run")
	output += f.Expect(line+" --json", cli.ExitFail, "hidden TENANT_TOKEN")
	if strings.Contains(output, secret) {
		t.Error(output)
	}
}

func TestEngineWithBrokenFeaturesFailsUntilEachIsAccepted(t *testing.T) {
	t.Parallel()
	f := simruntest.WithEngines(t, suite.Simrun(t))
	text := "max_brokers: 1\n" + f.Read("serve.yaml") + "      offsets.topic.replication.factor=3\n      transaction.state.log.replication.factor=3\n"
	f.Write("broken.yaml", text)
	const flags = " --engine broken.yaml --scenario calm --seeds 1"
	part := f.Expect("hunt --virtual 2s --json"+flags, cli.ExitFail)
	f.Expect("collect "+f.Write("part.jsonl", part), cli.ExitFail, "2 kinds of failures", "does not work: consumer groups")
	accepts := regexp.MustCompile(`accept \S+\.yaml`).FindAllString(part, -1)
	if len(accepts) != 2 {
		t.Fatal(part)
	}
	f.Expect(accepts[0]+" later", cli.ExitPass)
	part = f.Expect("run --for 2s --json"+flags, cli.ExitFail)
	f.Expect("collect "+f.Write("part.jsonl", part), cli.ExitFail, "1 kind of failure", "does not work: transactions")
	f.Expect(accepts[1]+" later", cli.ExitPass)
	f.Expect("run --for 2s"+flags, cli.ExitPass, "accepted: FEATURE .groups., left out")
}
