package try

import (
	"errors"
	"slices"
	"strings"
	"time"

	"trial/checks"
	"trial/engine"
	"trial/sim/cluster"
	"trial/sim/program"
)

// injector has the faults of the current round.
type injector struct {
	waiting  int           // that have not begun
	armed    []*Fault      // that wait for their moment
	until    time.Duration // the end of those that have begun
	striking string        // the text of the fault that is being injected
}

// schedule lets the faults of a round begin at their times from now on.
func (r *run) schedule(round Round) {
	for _, f := range round {
		r.waiting++
		r.world.At(r.now()+time.Duration(f.At), func() {
			if f.Moment == "" {
				r.strike(f)
				return
			}
			r.armed = append(r.armed, &f)
			r.world.At(r.now()+time.Duration(momentWait), func() {
				if i := slices.Index(r.armed, &f); i >= 0 { // the program may never have such a moment
					r.armed, f.Moment = slices.Delete(r.armed, i, i+1), ""
					r.strike(f)
				}
			})
		})
	}
}

// reached injects the first fault that waits for this moment of a machine.
func (r *run) reached(n *program.Node, m program.Moment) {
	if i := slices.IndexFunc(r.armed, func(f *Fault) bool { return f.Moment == m && f.Left[0].Node == n.Name() }); i >= 0 {
		f := *r.armed[i]
		r.armed = slices.Delete(r.armed, i, i+1)
		r.strike(f)
	}
}

// mostStallCalls is the number of the next calls of a machine among which a stall chooses its thread.
const mostStallCalls = 200

func (r *run) strike(f Fault) {
	r.waiting--
	r.until = max(r.until, r.now()+time.Duration(f.For))
	if f.Stall {
		m := r.machine(f.Left[0].Node)
		calls := 1 + engine.NewStream(r.a.seed, "try/stall "+f.String()).Pick(mostStallCalls)
		m.Stall(calls, time.Duration(f.For), func(thread string) {
			r.until = max(r.until, r.now()+time.Duration(f.For))
			r.out.faults.Add(r.stage.Now(), 0, strings.Replace(f.what(), " for ", " (thread "+thread+") for ", 1), nil)
		})
		return
	}
	line := f.Fault.String()
	if f.Anchored() {
		line = f.When() + " " + line
	}
	r.striking = f.what()
	err := r.stage.Fault(line)
	if r.striking = ""; err != nil && !errors.As(err, new(*cluster.NoTargetError)) && !r.over() {
		r.out.err = r.spec.FaultsPlace.errorf("%v", err)
	}
}

// struck is called for each fault of the cluster.
func (r *run) struck(s cluster.Struck) {
	if s.Skipped != "" || s.Ended {
		return
	}
	text := r.striking
	if text == "" {
		text = s.Fault.String()
	}
	r.until = max(r.until, time.Duration(s.At.Add(s.Fault.For)))
	r.out.faults.Add(s.At, 0, text, s.Nodes)
}

// changed gives a power failure its effect on the files of a machine.
func (r *run) changed(e checks.FaultEvent) {
	if e.Kind == checks.PowerFail {
		if m := r.machine(r.stage.NodeName(engine.NodeID(e.Node))); m != nil {
			m.PowerFailed()
		}
	}
}

func (r *run) machine(name string) *program.Machine {
	if i := slices.IndexFunc(r.machines, func(m *program.Machine) bool { return m.Name() == name }); i >= 0 {
		return r.machines[i]
	}
	return nil
}
