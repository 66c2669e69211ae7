package raftkv

import (
	"testing"

	"trial/sim/trialrun"
	"trial/sim/trialtest"
)

// probes sums up the probes that runs have reached.
type probes map[string]uint64

func (p probes) add(r *trialrun.Result) {
	for _, c := range r.Probes {
		p[c.Name] += c.Times
	}
}

// TestTheStoreSurvives runs the correct engine. Each seed runs twice, because the
// library might not be deterministic.
func TestTheStoreSurvives(t *testing.T) {
	t.Parallel()
	sys, runs, reached, evaluated := System(false), 0, probes{}, map[string]int64{}
	trialtest.Run(t, trialtest.Config{Seeds: 60, Each: func(r *trialrun.Result) {
		runs++
		reached.add(r)
		for _, e := range r.Evaluations {
			evaluated[e.Rule] += e.Evaluated
		}
		if sys.Run(r.Plan, trialrun.RunOptions{}).Hash != r.Hash {
			t.Errorf("two runs of seed %#x differ", r.Plan.Seed)
		}
	}}, sys)
	if runs < 20 {
		return
	}
	for _, rule := range []string{"LIN", "SAME", "TERM", trialrun.RuleLiveness, trialrun.RuleRest} {
		if evaluated[rule] == 0 {
			t.Errorf("rule %s was never evaluated: passing means nothing", rule)
		}
	}
	for _, name := range []string{"raftkv.cut", "raftkv.restored"} {
		if reached[name] == 0 {
			t.Errorf("probe %s was never reached: no follower has ever needed a snapshot", name)
		}
	}
}

// A test of the checkers. With random faults they must find each bug. The failure must
// shrink to a few lines, must be repeatable from the text of its plan, and must
// disappear without the bug.
func TestPlantedBugsAreFoundAndShrunk(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		bug      Bug
		rule     string
		blackBox bool // check only the results that clients saw
		seeds    int
		shrink   int // maximum number of runs for shrinking; 0 if it would take too long
	}{
		{SendBeforeSync, trialrun.RuleAssert, true, 100, 250}, // the library panics because entries of its log are missing
		{LocalReads, "LIN", true, 10, 100},
		{ForgetSessions, "SAME", false, 10, 100},
		{LoseSnapshots, trialrun.RuleRest, false, 200, 0},
	} {
		t.Run(string(c.bug), func(t *testing.T) {
			sys := System(c.blackBox)
			h, err := sys.Hunt(1, c.seeds, trialrun.HuntOptions{Options: trialrun.Options{Mutant: string(c.bug)}})
			if err != nil {
				t.Fatal(err)
			}
			if len(h.Failed) == 0 || h.Failed[0].First() != c.rule {
				t.Fatalf("%d seeds and rule %s has not spoken: %v", h.Seeds, c.rule, h.Failed)
			}
			found := h.Failed[0]
			small, r := found.Plan, found
			if c.shrink > 0 {
				runs := 0
				small, r, runs = sys.Shrink(found.Plan, c.shrink, nil)
				t.Logf("%d faults shrunk to %d in %d runs: %s\n%s", len(found.Plan.Faults), len(small.Faults), runs, r.Sentence(), small)
				if len(small.Faults) > 3 {
					t.Errorf("the shrunk plan has %d faults", len(small.Faults))
				}
			}
			t.Logf("found by seed %d: %s", h.Seeds, found.Sentence())
			again, err := sys.ParsePlan(small.String())
			if err != nil {
				t.Fatal(err)
			}
			if v := sys.Run(again, trialrun.RunOptions{}); v.Hash != r.Hash || v.First() != c.rule {
				t.Errorf("read back from its text the plan gives hash %#x and %s, not %#x and %s", v.Hash, v.First(), r.Hash, c.rule)
			}
			again.Mutant = ""
			if v := sys.Run(again, trialrun.RunOptions{}); v.Failed() {
				t.Errorf("the correct engine fails the same plan: %s", v.Sentence())
			}
		})
	}
}

// run runs a plan that must pass.
func run(t *testing.T, sys *trialrun.System, text string) trialrun.Result {
	t.Helper()
	p, err := sys.ParsePlan("plan 1\nsystem raftkv\n" + text)
	if err != nil {
		t.Fatal(err)
	}
	r := sys.Verify(p, trialrun.RunOptions{})
	if r.Failed() {
		t.Errorf("%s\n%s", r.Sentence(), p)
	}
	return r
}

// Faults can name the leader and the class of a message.
func TestFaultsAimAtTheLeader(t *testing.T) {
	r := run(t, System(false), "seed 7\nfor 12s\nfaults\n2s power leader of kv for 1s\n5s hold append from leader of kv for 1s\n8s power leader of kv for 1s\n")
	if r.Faults != 3 {
		t.Errorf("%d faults struck, want 3", r.Faults)
	}
}

// A paused server reads nothing while the leader keeps sending. The leader must limit
// its send queue, with Host.Queued.
func TestLittleWaitsForAFrozenServer(t *testing.T) {
	t.Parallel()
	sys, reached := System(false), probes{}
	for i := range sys.Knobs { // allow values that are large enough to fill the buffers of the network
		if k := &sys.Knobs[i]; k.Name == "padding" {
			k.Max = 40_000
		}
	}
	r := run(t, sys, "seed 3\nfor 4s\nknob padding=40000\nknob write.percent=90\nfaults\n2s pause follower of kv for 1.5s\n")
	reached.add(&r)
	if reached["raftkv.dropped"] == 0 {
		t.Errorf("nothing was dropped: %v", reached)
	}
}
