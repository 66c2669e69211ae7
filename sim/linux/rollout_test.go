package linux

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func (c *fakeComputer) install() {}

// fleet returns the releases of the running machines of a service, as in "1old 2new".
func fleet(s *Service) string {
	var words []string
	for _, m := range s.machines {
		if m.Running() {
			words = append(words, fmt.Sprint(m.Replica, map[bool]string{true: "old", false: "new"}[m.OnPrevious()]))
		}
	}
	return strings.Join(words, " ")
}

// follow returns the states of a service from one time to another.
func (w *fakeWorld) follow(s *Service, from, to float64) string {
	states := []string{fleet(s)}
	for at := from + 0.1; at < to; at += 0.2 {
		w.until(at)
		if now := fleet(s); now != states[len(states)-1] {
			states = append(states, now)
		}
	}
	return strings.Join(states, ", ")
}

func TestStrategies(t *testing.T) {
	for name, c := range map[string]struct { // unordered: separate cases
		Strategy
		volumes []string
		want    string
	}{
		"one by one":    {Strategy{}, nil, "1old 2old, 2old, 1new 2old, 1new, 1new 2new"},
		"a StatefulSet": {Strategy{LastFirst: true}, nil, "1old 2old, 1old, 1old 2new, 2new, 1new 2new"},
		"Recreate":      {Strategy{Recreate: true}, nil, "1old 2old, , 1new 2new"},
		"a surge":       {Strategy{MaxSurge: 1}, nil, "1old 2old, 1old 2old 3new, 2old 3new, 1new 2old 3new, 1new 3new, 1new 2new 3new, 1new 2new"},
		"both limits":   {Strategy{MaxSurge: 1, MaxUnavailable: 1}, nil, "1old 2old, 2old 3new, 1new 2old 3new, 1new 3new, 1new 2new 3new, 1new 2new"},
		"volumes":       {Strategy{MaxSurge: 1}, []string{"data"}, "1old 2old, 2old, 1new 2old, 1new, 1new 2new"},
	} {
		w := newFakeWorld(t)
		s := &Service{Names: []string{"app-1", "app-2"}, Previous: &Release{}, Strategy: c.Strategy, Volumes: c.volumes}
		w.pod(s)
		w.until(1)
		w.Roll(Rollout{Machines: s.Machines()})
		got := w.follow(s, 1, 40)
		if m, _ := w.Rolling(); got != c.want || m != nil || s.NextName() == "app-3" && c.MaxSurge > len(c.volumes) {
			t.Errorf("%s: %s; want %s", name, got, c.want)
		}
	}
}

func TestANewMachineStartsWhileTheOldOneTerminates(t *testing.T) {
	for _, c := range []struct {
		overlaps bool
		shutdown float64
		want     string
	}{
		{true, 20.2, "1old, 1old 2new, 2new, 1new"},
		{true, 0.2, "1old, , 1new"},
		{false, 20.2, "1old, , 1new"},
	} {
		w := newFakeWorld(t)
		s := &Service{Names: []string{"app-1"}, Previous: &Release{}, Grace: 30 * time.Second, Strategy: Strategy{MaxUnavailable: 1, Overlaps: c.overlaps}}
		_, computer := w.pod(s)
		w.until(1)
		old := computer.processes[0]
		old.onSignal = func() { old.exit(c.shutdown, 0) }
		w.Roll(Rollout{Machines: s.Machines()})
		got := w.follow(s, 1, 60)
		if m, _ := w.Rolling(); got != c.want || m != nil {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

func TestARolloutStallsAtAMachineThatIsNotReadyAndCanBeUndone(t *testing.T) {
	w := newFakeWorld(t)
	w.programs["ready"] = failsWhile(0, 1e6)
	s := &Service{Names: []string{"app-1", "app-2"}, Previous: &Release{}, Probes: Probes{Readiness: &Probe{Action: command("ready")}}}
	first, _ := w.pod(s)
	w.until(1)
	w.Roll(Rollout{Machines: s.Machines()})
	w.until(100)
	if m, _ := w.Rolling(); m != first || fleet(s) != "1new 2old" {
		t.Fatalf("the machines are %s", fleet(s))
	}
	w.Roll(Rollout{Machines: s.Machines(), Previous: true})
	if got := w.follow(s, 100, 120); got != "1new 2old, 2old, 1old 2old" {
		t.Error(got)
	}
}

func TestARolloutWaitsForItsJob(t *testing.T) {
	for code, want := range []string{"1new", "1old"} {
		w := newFakeWorld(t)
		w.programs["job"] = func(p *fakeProcess) { p.exit(5, p.n*code) }
		job, c := w.start(&Service{Name: "job", Restart: Never, Job: true, Previous: &Release{}})
		app, _ := w.pod(&Service{Previous: &Release{}})
		w.until(10)
		w.Roll(Rollout{Machines: []*Machine{job}}, Rollout{Machines: []*Machine{app}})
		w.until(15)
		early := fleet(app.Service)
		w.until(30)
		c.wantStarts("job", 0, 10.5)
		if early != "1old" || fleet(app.Service) != want || job.Failed() != (code == 1) {
			t.Errorf("with status %d of the job, the machine is %s and then %s", code, early, fleet(app.Service))
		}
	}
}
