package seeds_test

import (
	"errors"
	"hash/crc32"
	"slices"
	"strings"
	"testing"

	"trial/checks"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/weakness"
	"trial/seeds"
	"trial/seeds/expect"
	"trial/sim/cluster/run"
	"trial/tools/storedplans"
)

// tests/e2e/plans runs all plans. The name decides which ones run here, so a new plan does not change the sample.
func TestASampleOfPlans(t *testing.T) {
	const oneIn = 180
	sample := slices.DeleteFunc(storedplans.WithoutMutants(t), func(p storedplans.Plan) bool {
		return crc32.ChecksumIEEE([]byte(p.Name()))%oneIn != 0
	})
	if len(sample) == 0 {
		t.Fatal("the sample is empty")
	}
	for _, p := range sample {
		t.Run(p.Name(), func(t *testing.T) {
			t.Parallel()
			p.Check(t, run.Run)
		})
	}
}

func TestPlansOfOtherEnginesAreValid(t *testing.T) {
	for _, folder := range storedplans.OtherEngines {
		for _, p := range storedplans.WithPrefix(t, folder+"/") {
			if p.Parse(t).Plan.Engine == nil {
				t.Errorf("%s names no engine", p.Path)
			}
		}
	}
}

func TestOurEngineHasTheLossesOfApacheKafka(t *testing.T) {
	for _, p := range storedplans.WithPrefix(t, "kafka/loss-") {
		f := p.Parse(t)
		f.Plan.Engine = nil
		r := run.Run(f.Plan, run.RunOptions{})
		err := errors.Join(expect.Result(&r, f.Expect, f.Loses, f.Reaches), expect.Waivers(&r, p.Text))
		if err != nil {
			t.Errorf("%v\nreplay: simrun replay seeds/%s --engine trial", err, p.Path)
		}
	}
}

func TestStoredDeletionsPreventAMissedDeletion(t *testing.T) {
	f := storedplans.WithPrefix(t, "kafka/loss-s-missed-deletion")[0].Parse(t)
	f.Plan.Engine = nil
	f.Plan.Set("trial.delete.records.stored", "true")
	if r := run.Run(f.Plan, run.RunOptions{}); r.Failed() || r.Shows("S") {
		t.Errorf("%s; allowed: %+v", r.Sentence(), r.Allowed)
	}
}

// Apache Kafka violates the expected rules of these plans.
func TestAnUnregisteredLeaderOverwritesRecordsUnlessRepaired(t *testing.T) {
	for _, name := range []string{"kafka/leader-before-registration", "kafka/unregistered-leader-never-fetches"} {
		f := storedplans.WithPrefix(t, name)[0].Parse(t)
		f.Plan.Engine = nil
		if r := run.Run(f.Plan, run.RunOptions{}); r.Failed() || r.Excused[weakness.UnregisteredLeader.Key()][f.Expect[0]] == 0 {
			t.Errorf("%s: %s; excused: %v", name, r.Sentence(), r.Excused)
		}
		f.Plan.Set(configs.WeaknessesRepaired, "true")
		if r := run.Run(f.Plan, run.RunOptions{}); r.Failed() || len(r.Weaknesses)+len(r.Excused) > 0 {
			t.Errorf("%s, repaired: %s; weaknesses: %v; excused: %v", name, r.Sentence(), r.Weaknesses, r.Excused)
		}
	}
}

func TestWeaknessesRaiseNoFalseAlarm(t *testing.T) {
	for _, p := range slices.Concat(storedplans.WithPrefix(t, "checkers/quick-restart-"), storedplans.WithPrefix(t, "checkers/missed-partition-")) {
		r := run.Run(p.Parse(t).Plan, run.RunOptions{})
		if err := errors.Join(expect.Result(&r, []string{"pass"}, nil, nil), expect.Waivers(&r, p.Text)); err != nil {
			t.Errorf("%s: %v", p.Path, err)
		}
	}
}

func TestRepairedReassignmentsKeepTheEligibleLeadersRight(t *testing.T) {
	for _, name := range []string{"kafka/loss-x", "kafka/loss-d-cancelled"} {
		f := storedplans.WithPrefix(t, name)[0].Parse(t)
		f.Plan.Engine = nil
		f.Plan.Set(configs.WeaknessesRepaired, "true")
		if r := run.Run(f.Plan, run.RunOptions{}); r.Failed() || r.Lost > 0 || len(r.Excused) > 0 {
			t.Errorf("%s: %s; %d lost; excused: %v", name, r.Sentence(), r.Lost, r.Excused)
		}
	}
}

func TestAPlanMustWaiveTheRulesThatItNames(t *testing.T) {
	r := run.Result{}
	r.Excused.Add(checks.Excused{"T": {"V7": 1}})
	for line, ok := range map[string]bool{"# waives T V7": true, "# waives T V7 G3": false, "# waives R V7": false} {
		if err := expect.Waivers(&r, "# A story.\n"+line+"\n"); (err == nil) != ok {
			t.Errorf("%s: %v", line, err)
		}
	}
}

// A coverage plan must exist for every loss case that the checkers only count.
func TestCanariesCoverTheLedger(t *testing.T) {
	seen := map[string]bool{}
	for _, p := range storedplans.WithoutMutants(t) {
		for _, c := range p.Parse(t).Loses {
			seen[c] = true
		}
	}
	for _, c := range []string{"B", "C1", "C2", "C3", "D", "E", "G", "H", "I"} {
		if !seen[c] {
			t.Errorf("no plan shows loss case %s: simrun shrink SEED --mode unbounded --loses %s -o FILE writes one", c, c)
		}
	}
}

// minimal is a plan without clients, so that its verdict is empty.
const minimal = "plan 1\nscenario mixed\nmode unbounded\nfor 1s\nbrokers 1\n" +
	"net latency=0.001s jitter=0s tail.one.in=0 tail=0s bytes.per.ms=100000 tcp.timeout=10s\n" +
	"disk latency=0.0001s jitter=0s sync=0.001s bytes.per.ms=100000\n" +
	"topic t partitions=1 replicas=1\n"

func TestTheRunnerSaysWhatIsWrong(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{"plan 1\n# expect pass\n", "line 1 is"},
		{"# expect pass\n" + minimal, "it must be a comment"},
		{"# A story.\n" + minimal, "the expected result is missing"},
		{"# A story.\n# expect\n" + minimal, "needs a value"},
		{"# A story.\n# expect pass\n# loses X9\n" + minimal, "there is no such loss case; the cases are A, B"},
		{"# A story.\n# expect W2\n# loses B\n" + minimal, "for plans that pass"},
		{"# A story.\n# expect pass\nplan 1\nbrokers many\n", "line 4"},
		{"# A story.\n# expect pass\n" + minimal, "first was empty, want pass"},
		{"# A story.\n# expect empty\n" + minimal, ""},
	} {
		f, err := seeds.Parse(c.text)
		if err == nil {
			err = f.Run()
		}
		if c.want == "" && err != nil || c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%q: %v, want %q", c.text, err, c.want)
		}
	}
	calm := "# A story.\n# expect pass\n# %s\n" + minimal + "client c1 lister partitions=1\nclient c2 producer partitions=1 rate=5\n"
	for directive, want := range map[string]string{
		"loses B": "loss case B did not occur; other cases: none", "reaches no.such": "probe no.such was not reached; other probes:",
	} {
		f, err := seeds.Parse(strings.Replace(calm, "%s", directive, 1))
		if err == nil {
			err = f.Run()
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", directive, err, want)
		}
	}
}
