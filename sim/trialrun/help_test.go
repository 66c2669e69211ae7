package trialrun_test

import (
	"fmt"
	"testing"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/sim"
	"trial/sim/testkit/echo"
	"trial/sim/trialrun"
)

// watcher is a checker that consists of functions. It stores all calls.
type watcher struct {
	facts  []trialrun.Fact
	events []trialrun.FaultEvent
	ends   []trialrun.End
	fault  func(w *watcher, e trialrun.FaultEvent, out *trialrun.Findings)
	end    func(w *watcher, e trialrun.End, out *trialrun.Findings)
}

func (w *watcher) OnFact(f trialrun.Fact, _ *trialrun.Findings) { w.facts = append(w.facts, f) }

func (w *watcher) OnFault(e trialrun.FaultEvent, out *trialrun.Findings) {
	w.events = append(w.events, e)
	if w.fault != nil {
		w.fault(w, e, out)
	}
}

func (w *watcher) End(e trialrun.End, out *trialrun.Findings) {
	w.ends = append(w.ends, e)
	if w.end != nil {
		w.end(w, e, out)
		return
	}
	out.Hold("RULE", true, "")
}

func (w *watcher) did(a faults.Action, ends bool) []trialrun.FaultEvent {
	var out []trialrun.FaultEvent
	for _, e := range w.events {
		if e.Action == a && e.Ends == ends {
			out = append(out, e)
		}
	}
	return out
}

// pingPong is a system of echo servers, and clients that send to n1. *last is the checker of the
// latest run. tamper changes the cast.
func pingPong(last **watcher, tamper func(p *trialrun.Plan, c *trialrun.Cast, w *watcher)) *trialrun.System {
	addr := func(i int) string { return fmt.Sprintf("n%d:7000", i+1) }
	return &trialrun.System{
		Name: "echo", Servers: 3, Clients: 2, For: 10 * clock.Second, Liveness: 20 * clock.Second,
		Knobs: []trialrun.Knob{{Name: "size", Default: 64, Min: 8, Max: 4096}}, Mutants: []string{"first", "second"},
		Groups: []string{"all"}, Resolve: func(w *sim.World, p *trialrun.Plan, role, of string) (engine.NodeID, bool) {
			return trialrun.ServerID(p.Servers - 1), role == faults.Leader && of == "all" && w.Running(trialrun.ServerID(p.Servers-1))
		},
		Classes: []string{"ping"}, Class: func(_, to engine.NodeID, _ []byte) string {
			if to < trialrun.ClientID(0) {
				return "ping"
			}
			return ""
		},
		New: func(p *trialrun.Plan) *trialrun.Cast {
			c, w := &trialrun.Cast{}, &watcher{}
			for i := range p.Servers {
				c.Servers = append(c.Servers, trialrun.Node{
					New: func() engine.Program { return echo.New(echo.Config{Serve: true}) }, Listeners: []string{addr(i)}, Volumes: 1,
				})
			}
			for range p.Clients {
				c.Clients = append(c.Clients, trialrun.Node{New: func() engine.Program {
					return echo.New(echo.Config{Peers: []string{addr(0)}, Size: int(p.Knob("size")), Timeout: clock.Second})
				}})
			}
			c.Judges = []trialrun.Judge{w}
			if last != nil {
				*last = w
			}
			if tamper != nil {
				tamper(p, c, w)
			}
			return c
		},
	}
}

func draw(t *testing.T, s *trialrun.System, seed uint64, o trialrun.Options) trialrun.Plan {
	t.Helper()
	p, err := s.Draw(seed, o)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// calm returns a plan with the faults in the text.
func calm(t *testing.T, s *trialrun.System, text string) trialrun.Plan {
	t.Helper()
	p := draw(t, s, 1, trialrun.Options{Calm: true})
	var err error
	if p.Faults, err = faults.Parse(text); err != nil {
		t.Fatal(err)
	}
	if err := s.Validate(&p); err != nil {
		t.Fatal(err)
	}
	return p
}
