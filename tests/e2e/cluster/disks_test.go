package cluster_test

import (
	"strings"
	"testing"

	"trial/clock"
	"trial/faults"
	"trial/sim/cluster"
	"trial/sim/testkit/sweep"
)

// runFaults runs seed 1 of the scenario calm with the given faults.
func runFaults(t *testing.T, o cluster.Options, schedule string, change func(p *cluster.Plan)) (cluster.Result, string) {
	t.Helper()
	o.Scenario, o.For = "calm", 9*clock.Second
	p, err := cluster.Draw(1, o)
	if err != nil {
		t.Fatal(err)
	}
	if p.Faults, err = faults.Parse(schedule); err != nil {
		t.Fatal(err)
	}
	if change != nil {
		change(&p)
	}
	var trace strings.Builder
	r := cluster.Run(p, cluster.RunOptions{Trace: &trace})
	return r, trace.String()
}

// Every disk fault has its described effect, and the cluster recovers from those that corrupt
// nothing.
func TestFaultsOfDisksStrike(t *testing.T) {
	t.Parallel()
	two := func(p *cluster.Plan) { p.Nodes = []cluster.Node{{ID: 2, Volumes: 2}} }
	for _, c := range []struct {
		schedule string
		change   func(p *cluster.Plan)
		want     []string // in the trace, in this order
		not      string
	}{
		{"5s shortread n2 for 3s", nil, []string{"fault: shortread n2"}, "broker 2 ends"},
		{"5s failread n2 for 1s\n5.001s kill n2 for 0.1s", nil, []string{"fault: failread n2", "offline: input/output error", "broker 2 ends", "n2 fault start"}, ""},
		{"5s fulldisk n2 for 2s", nil, []string{"fault: fulldisk n2", "broker 2 ends", "n2 fault vacate-disk", "n2 fault start"}, ""},
		{"5s losedisk n2 for 2s", nil, []string{"fault: losedisk n2", "broker 2 ends", "n2 comes back with empty volumes [0]", "n2 fault start"}, ""},
		{"5s losedisk volume 1 of n2 for 2s", two,
			[]string{"fault: losedisk volume 1 of n2", " is offline: ", "n2 fault kill", "n2 comes back with empty volumes [1]", "n2 fault start"}, "broker 2 ends"},
		{"5s fulldisk volume 1 of n2 for 2s", two, []string{"fault: fulldisk volume 1 of n2", " is offline: ", "n2 fault kill", "n2 fault start"}, "broker 2 ends"},
	} {
		t.Run(strings.Fields(c.schedule)[1], func(t *testing.T) {
			r, trace := runFaults(t, cluster.Options{}, c.schedule, c.change)
			if r.Failed() || r.Skipped > 0 {
				t.Errorf("%s; %d faults were skipped", r.Sentence(), r.Skipped)
			}
			rest := trace
			for _, w := range c.want {
				_, after, found := strings.Cut(rest, w)
				if !found {
					t.Fatalf("%q does not come, or not in its place", w)
				}
				rest = after
			}
			if c.not != "" && strings.Contains(trace, c.not) {
				t.Errorf("the trace has %q", c.not)
			}
		})
	}
}

func TestPlansNameOnlyVolumesThatAreThere(t *testing.T) {
	p, err := cluster.Draw(1, cluster.Options{})
	if err != nil {
		t.Fatal(err)
	}
	p.Nodes = []cluster.Node{{ID: 2, Volumes: 2}}
	for text, want := range map[string]string{
		"5s rot volume 1 of n2": "", "5s rot volume 2 of n2": "n2 has 2 volumes", "5s rot volume 1 of n1": "n1 has 1 volumes", "5s rot volume 7 of controller": "",
	} {
		if p.Faults, err = faults.Parse(text); err != nil {
			t.Fatal(err)
		}
		if err := p.Validate(); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: error %v, want %q", text, err, want)
		}
	}
}

// The budget allows corruption only if other replicas have intact copies.
func TestDamageNeedsCopiesElsewhere(t *testing.T) {
	t.Parallel()
	flush := cluster.Setting{Key: "log.flush.interval.messages", Value: "1"} // so that synced data exist
	for _, c := range []struct {
		name, schedule string
		brokers        int32
		mode           cluster.Mode
		strikes        bool
		why            string // why the fault was skipped
	}{
		{"three copies", "8s rot n2", 3, cluster.Budget, true, ""},
		{"one copy", "8s rot n1", 1, cluster.Budget, false, "it is the last in-sync or eligible replica"},
		{"one copy, unbounded", "8s rot n1", 1, cluster.Unbounded, true, ""},
		{"others not in sync", "8s kill n3 for 3s\n8.1s rot n2", 3, cluster.Budget, false, "n3 is down or paused"},
		{"damage elsewhere", "8s rot n2\n8.5s rot n3", 3, cluster.Budget, false, "n2 has corrupt data"},
		{"the only disk", "8s losedisk n1 for 1s", 1, cluster.Budget, false, "it is the last in-sync or eligible replica"},
		{"a write", "8s misdirect n2 for 3s", 3, cluster.Budget, true, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, trace := runFaults(t, cluster.Options{Mode: c.mode, Brokers: c.brokers, Set: []cluster.Setting{flush}}, c.schedule, nil)
			skipped := ""
			for _, line := range strings.Split(trace, "\n") {
				if strings.Contains(line, "fault skipped") {
					skipped += line
				}
			}
			harmed := strings.Contains(trace, " rots: byte") || strings.Contains(trace, " misdirects a write: ")
			if c.strikes && (!harmed || skipped != "") || !c.strikes && !strings.Contains(skipped, c.why) {
				t.Errorf("damage %v, skipped %q; want it to strike %v, or to be skipped since %q", harmed, skipped, c.strikes, c.why)
			}
		})
	}
}

// The seed determines which bytes are corrupted and which writes are misdirected.
func TestDamageIsTheSameEachTime(t *testing.T) {
	t.Parallel()
	for _, seed := range sweep.Seeds(t, 1, 2) {
		p, err := cluster.Draw(seed, cluster.Options{Scenario: "disks", Mode: cluster.Unbounded, For: 10 * clock.Second})
		if err != nil {
			t.Fatal(err)
		}
		if a, b := cluster.Run(p, cluster.RunOptions{}), cluster.Run(p, cluster.RunOptions{}); a.Hash != b.Hash || a.Sentence() != b.Sentence() {
			t.Errorf("seed %d: hashes %x and %x, %s and %s", seed, a.Hash, b.Hash, a.Sentence(), b.Sentence())
		}
	}
}
