package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"trial/checks/history"
	"trial/clock"
	"trial/sim/cluster/run"
	"trial/sim/cluster/world"
)

// mostPlanSteps is the size of a plan up to which a story has all its faults and changes. Shrinking leaves only those that the failure
// needs, and rarely more than this. In a longer plan, most have nothing to do with it.
const mostPlanSteps = 6

// withPlan adds the faults and changes of a short plan that the steps don't mention yet.
func (t *teller) withPlan(steps []Step) []Step {
	planned := slices.Concat(t.faultSteps(), t.changeSteps())
	if len(planned) > mostPlanSteps || len(t.r.Plan.Faults) > mostPlanSteps {
		return steps
	}
	for _, x := range planned {
		isTold := func(s Step) bool { return s.fault && s.At == x.At && (x.Node == "" || s.Node == x.Node) }
		if x.At <= t.at && !(x.fault && slices.ContainsFunc(steps, isTold)) {
			steps = append(steps, x)
		}
	}
	slices.SortStableFunc(steps, func(a, b Step) int { return cmp.Compare(a.At, b.At) })
	return steps
}

// planWeight keeps these steps when a story is shortened.
const planWeight = 99

// faultText describes an injected fault in the words of the plan, with the nodes that its roles stood for.
func faultText(f run.Struck) string {
	text := f.Text()
	if slices.ContainsFunc(f.Nodes, func(n string) bool { return !strings.Contains(text, n) }) {
		text += " (" + enumerate(f.Nodes) + ")"
	}
	return "Fault: " + text + "."
}

func (t *teller) faultSteps() (steps []Step) {
	for _, f := range t.r.Faults {
		x := Step{At: f.At, Text: faultText(f), weight: planWeight, fault: true}
		if len(f.Nodes) == 1 {
			x.Node = f.Nodes[0]
		}
		if f.Skipped == "" && !f.Ended && !slices.Contains(steps, x) {
			steps = append(steps, x)
		}
	}
	return steps
}

// changeSteps returns the config changes, scripted actions and late client starts. It omits the initial setup of the cluster.
func (t *teller) changeSteps() (steps []Step) {
	add := func(at clock.Instant, format string, args ...any) {
		steps = append(steps, Step{At: at, Text: fmt.Sprintf(format, args...), weight: planWeight})
	}
	p := &t.r.Plan
	begins := p.FirstChange()
	for i := range t.r.History { // an update may be requested later than planned, or never
		e := &t.r.History[i]
		if e.Kind == history.AdminInvoked && len(p.Updates) > 0 && e.Client == int32(world.SetupID) && e.At >= begins &&
			!slices.ContainsFunc(steps, func(s Step) bool { return s.Text == requested(e.Why) }) {
			add(e.At, "%s", requested(e.Why))
		}
	}
	for _, a := range p.Actions {
		if _, isInFaults := a.Fault(); !isInFaults && (a.Disturbs() || a.At >= begins || a.Verb == "config") {
			steps = append(steps, Step{At: a.At, Text: "Action: " + a.Text() + ".", weight: planWeight, fault: a.Disturbs()})
		}
	}
	for _, c := range p.Clients {
		if at := clock.Instant(clock.Ms(int64(c.StartMs))); at > 0 && at >= begins {
			add(at, "%s, a %v, started.", c.Name, c.Role)
		}
	}
	return steps
}

func requested(what string) string { return "An administrator asked to " + what + "." }
