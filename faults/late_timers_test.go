package faults_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"trial/clock"
	"trial/engine"
	"trial/faults"
)

// timerWorld is a fakeWorld whose test says when timers are due.
type timerWorld struct {
	fakeWorld
	watches []timerWatch
}

type timerWatch struct {
	node, class string
	due         func(late bool) clock.Duration
	fired       func()
}

func (w *timerWorld) Now() clock.Instant { return w.now }

func (w *timerWorld) OnTimer(node, class string, due func(late bool) clock.Duration, fired func()) (stop func()) {
	if class == "egg" {
		return nil
	}
	w.watches = append(w.watches, timerWatch{node, class, due, fired})
	return func() { w.note("stop %s %s", node, class) }
}

// timer lets a timer be due at the given time. A late timer is due again.
func (w *timerWorld) timer(at clock.Duration, node, class string) {
	var due func(late bool) func()
	due = func(late bool) func() {
		return func() {
			for _, x := range w.watches {
				if x.node != node || x.class != class {
					continue
				}
				if by := x.due(late); by > 0 && !late {
					w.note("%s late by %v", class, by)
					w.At(w.now.Add(by), due(true))
					return
				}
			}
			w.note("%s fires", class)
			for _, x := range w.watches {
				if x.node == node && x.class == class {
					x.fired()
				}
			}
		}
	}
	w.At(clock.Instant(at), due(false))
}

func TestAFaultBeginsWithATimer(t *testing.T) {
	s, err := faults.Parse(`
		1s latetimer session of n1 by 0.8s for 2s
		1s kill n2 before election timer for 1s
		1s power n3 after fetch timer of n1 for 1s
		1s latetimer egg of n1 by 1s for 1s
		1s latetimer session of n3 by 1s for 1s`)
	if err != nil {
		t.Fatal(err)
	}
	w := &timerWorld{fakeWorld: fakeWorld{down: map[string]bool{}, froze: map[string]bool{}}}
	var log []string
	in := faults.Apply(w, s, nil, func(f faults.Fault, _ []string, skipped string, ended bool) {
		if !ended {
			log = append(log, f.At.String()+" "+string(f.Action)+" "+skipped)
		}
	})
	w.timer(3*clock.Second, "n1", "session")
	w.timer(4900*clock.Millisecond, "n1", "session") // the fault ends before the full delay
	w.timer(6*clock.Second, "n1", "session")         // in time again
	w.timer(7*clock.Second, "n2", "election")
	w.timer(9*clock.Second, "n1", "fetch")
	w.run(clock.Instant(20 * clock.Second))
	in.Heal()
	wantLog := []string{
		"1s latetimer this simulation has no timers of class egg", "3s latetimer ", "7s kill ", "9s power ", "1s latetimer no such timer was due",
	}
	if d := cmp.Diff(wantLog, log); d != "" {
		t.Errorf("the log of faults (-want +got):\n%s", d)
	}
	want := []string{
		"3s session late by 0.8s", "3.8s session fires", "4.9s session late by 0.1s", "5s stop n1 session", "5s session fires", "6s session fires",
		"7s kill n2", "7s election fires", "8s stop n2 election", "8s start n2", "9s fetch fires", "9s power n3", "10s stop n1 fetch", "10s start n3", "10s stop n3 session",
	}
	slices.Sort(want)
	slices.Sort(w.calls)
	if d := cmp.Diff(want, w.calls); d != "" {
		t.Errorf("the calls of the world (-want +got):\n%s", d)
	}
}

func TestTimersInSchedulesReadBack(t *testing.T) {
	for _, line := range []string{
		"2s latetimer group-session of leader of t-0 by 0.8s for 5s",
		"2s kill n2 before election timer of controller for 1s",
		"2s power n2 after election timer for 1s",
		"after 3 election timers of n2, before the next fetch timer of c1: kill n1 for 1s",
		"after 1 election timer of n2: latetimer fetch of n2, n3 by 1s for 2s",
	} {
		f, err := faults.ParseFault(line)
		if err != nil {
			t.Error(err)
			continue
		}
		if got := f.When() + " " + f.String(); got != line {
			t.Errorf("%q prints as %q", line, got)
		}
		if err := faults.CheckTimers(faults.Schedule{f}, []string{"egg"}); err == nil || !strings.Contains(err.Error(), "known are egg") {
			t.Errorf("%q: error %v, want the known classes", line, err)
		}
	}
	if f, err := faults.ParseFault("2s kill n1 before election timer of n9 for 1s"); err != nil || faults.Check(faults.Schedule{f}, scope.Brokers, scope.Clients) == nil {
		t.Errorf("a fault waits for a timer of an unknown node: %v", err)
	}
	for line, want := range map[string]string{
		"2s latetimer n1 by 1s for 1s":                         "latetimer group-session of n1 by",
		"2s latetimer election of n1 for 1s":                   "needs a delay",
		"2s kill n1 between election timer for 1s":             "before or after a timer",
		"2s kill n1 before election timer of rest for 1s":      "name one",
		"2s late timers election of n1 by 1s for 2s":           "latetimer election of n1 by",
		"2s kill n1 before timer election for 1s":              "before election timer",
		"2s pause n1 before election timer for 1s":             "only kill and power",
		"after 3 timers of n1: kill n1 for 1s":                 "election timers",
		"after 3 election timers of t-0 on n1: kill n1 for 1s": "does not take \"on\"",
	} {
		if _, err := faults.ParseFault(line); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: error %v, want one that contains %q", line, err, want)
		}
	}
}

// The choice of these faults leaves all other faults of a schedule as they were. All classes and forms occur.
func TestFaultsOnTimersDoNotChangeTheOthers(t *testing.T) {
	some, seen := 0, map[string]bool{}
	for seed := uint64(0); seed < 100; seed++ {
		draw := func(sc faults.Scope) faults.Schedule {
			s := engine.NewStream(seed, "faults")
			sc.Files, sc.FileDraw = []faults.FileKind{{"log", faults.Operations()}}, engine.NewStream(seed, "files")
			return faults.Draw(s, faults.DrawClimate(s, sc), sc)
		}
		with := scope
		with.Timers = []faults.TimerClass{{Name: "a", Clients: scope.Clients}, {Name: "b", Brokers: true}, {Name: "c", Brokers: true, OfController: true}}
		with.TimerDraw = engine.NewStream(seed, "timers")
		all := draw(with)
		rest := slices.DeleteFunc(slices.Clone(all), func(f faults.Fault) bool {
			if f.Timer.Class != "" {
				seen[f.Timer.Class+" "+string(f.Action)+" "+string(f.Timer.When)] = true
			}
			return f.Timer.Class != ""
		})
		if d := cmp.Diff(draw(scope).Sorted(), rest.Sorted()); d != "" {
			t.Fatalf("seed %d (-without +with):\n%s", seed, d)
		}
		if len(rest) < len(all) {
			some++
		}
	}
	if some < 30 || some > 70 {
		t.Errorf("%d of 100 schedules contain faults on timers, want about half of them", some)
	}
	for _, want := range []string{"a latetimer ", "a kill before", "b latetimer ", "b power after", "c kill after"} {
		if !seen[want] {
			t.Errorf("no schedule contains %q", want)
		}
	}
}
