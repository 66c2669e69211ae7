package trialtest

import (
	"errors"
	"fmt"
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/sim/linear"
	"trial/sim/trialrun"
)

// The bugs of the system in these tests.
const (
	forgets = "forgets" // a restart of n1 loses the value
	hangs   = "hangs"   // the server serves nothing after a restart
	wedges  = "wedges"  // it serves only reads after a restart
	browses = "browses" // a client's first write after the faults is rejected, and it then only reads, which is correct
	leaks   = "leaks"   // runs share a counter
	idles   = "idles"   // the clients exit at once
	quits   = "quits"   // they exit after one operation, which is correct
	crashes = "crashes" // they exit with an error after one operation, and at once after a restart
	tires   = "tires"   // the search has too few steps
)

var leaked int64

// store is a register in memory that the programs of a run share, so that it needs no protocol.
type store struct {
	bug     string
	value   string
	hung    bool
	wedged  bool
	history *linear.Register
}

// node is a server, or a client that uses the store ten times a second.
type node struct {
	*store
	isClient bool
	gaveUp   bool
	h        engine.Host
	timer    engine.Timer
}

func (n *node) Accept(engine.ConnID, engine.ListenerID, string) engine.ConnHandler { return nil }
func (n *node) Stop()                                                              { n.h.Exit(nil) }

func (n *node) Boot(h engine.Host) {
	n.h, n.timer.Fire = h, n.act
	switch restarts := h.Incarnation() > 1; {
	case n.isClient:
		n.act()
	case restarts && n.bug == forgets:
		h.Logf(engine.Warn, "starting empty")
		n.value = ""
	case restarts && n.bug == hangs:
		n.hung = true
	case restarts && n.bug == wedges:
		n.wedged = true
	}
}

func (n *node) act() {
	if !n.hung && n.bug != idles && (n.bug != crashes || n.h.Incarnation() == 1) {
		n.history.Read(n.h).Return(n.value)
		n.write()
	}
	pause := 100 * clock.Millisecond
	switch n.bug {
	case idles, quits:
		n.h.Exit(nil)
		return
	case crashes:
		n.h.Exit(errors.New("giving up"))
		return
	case leaks:
		leaked++
		pause += clock.Duration(leaked)
	}
	n.h.SetTimer(&n.timer, n.h.Now().Add(pause))
}

func (n *node) write() {
	value := fmt.Sprint(n.h.Node(), "@", n.h.Now())
	switch {
	case n.gaveUp:
	case n.wedged, n.bug == browses && n.h.Now() >= clock.Instant(faultsLast):
		n.history.Write(n.h, value).Discard()
		n.gaveUp = n.bug == browses
	default:
		n.value = value
		n.history.Write(n.h, value).Return("")
	}
}

const faultsLast = 5 * clock.Second

func system(bug string) *trialrun.System {
	return &trialrun.System{
		Name: "memory", Servers: 1, Clients: 2, For: faultsLast, Liveness: clock.Second,
		Knobs:   []trialrun.Knob{{Name: "unused", Default: 1, Min: 1, Max: 1000}},
		Actions: []faults.Action{faults.Kill, faults.Pause}, Mutants: []string{"none"},
		New: func(p *trialrun.Plan) *trialrun.Cast {
			s := &store{bug: bug, history: linear.NewRegister()}
			if bug == tires {
				s.history.SetLimit(5)
			}
			return &trialrun.Cast{
				History: s.history,
				Servers: []trialrun.Node{{New: func() engine.Program { return &node{store: s} }}},
				Clients: slices.Repeat([]trialrun.Node{{New: func() engine.Program { return &node{store: s, isClient: true} }}}, p.Clients),
			}
		},
	}
}

// System lets the tests of package trialtest_test use it.
var System = system
