package seeds_test

import (
	"hash/crc32"
	"slices"
	"strings"
	"testing"

	"trial/checks"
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
