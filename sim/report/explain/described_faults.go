package explain

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"trial/checks"
	"trial/client/workload"
	"trial/clock"
	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/world"
	"trial/sim/report/recording"
)

// The numbers of faults in the brief story of a plan that is not shrunk, and in a whole story.
const briefFaults, mostFaults = 6, 30

// ending is a way in which Trial ends a process.
type ending struct {
	action faults.Action // the fault that says so itself
	words  string
}

var endings = map[checks.FaultKind]ending{
	checks.Kill: {faults.Kill, "was killed"}, checks.PowerFail: {faults.Power, "lost power"}, checks.Stop: {faults.Stop, "was stopped"},
	checks.Wipe: {faults.LoseDisk, "lost its disk"},
}

// brokerEnds returns the ends of brokers in [from, until].
func brokerEnds(r *recording.Recording, from, until clock.Instant) []checks.FaultEvent {
	return xslices.Filter(r.Changes, func(c checks.FaultEvent) bool {
		endsAStop := c.Kind == checks.Kill && slices.ContainsFunc(r.Exits, func(x recording.Exit) bool {
			return int32(x.Node) == c.Node && x.At == c.At && errors.As(x.Err, new(world.UncleanStop))
		})
		return endings[c.Kind].words != "" && !endsAStop && c.Node <= r.Plan.Brokers && from <= c.At && c.At <= until
	})
}

// isExit reports whether a process has ended by itself, which the log of faults calls a kill.
func isExit(r *recording.Recording, c checks.FaultEvent) bool {
	return c.Kind == checks.Kill && slices.ContainsFunc(r.Exits, func(x recording.Exit) bool { return int32(x.Node) == c.Node && x.At == c.At })
}

// endWords tells a result of brokerEnds.
func endWords(r *recording.Recording, c checks.FaultEvent) string {
	return r.Name(c.Node) + " " + chosen(isExit(r, c), "ended by itself", endings[c.Kind].words)
}

// faultsNear returns the faults before the end of a story. The brief story has those that may matter and are closest to an instant.
// They include the next crash of a broker, because only a recovery may show what a request has left on the disk.
func (t *teller) faultsNear(e *Evidence, at, end clock.Instant) []Step {
	steps := t.unlistedEnds(end)
	for _, f := range t.r.Faults {
		if f.Skipped != "" || f.Ended || f.At > end {
			continue
		}
		// A stop is reported for each of its nodes.
		steps = xslices.AppendNew(steps, Step{At: f.At, Text: faultText(f), weight: 60, fault: true, detail: e.onlyBystanders(f)})
	}
	crashes := brokerEnds(t.r, at, end)
	distance := func(s Step) clock.Duration {
		if len(crashes) > 0 && s.At == crashes[0].At {
			return 0
		}
		return max(s.At.Sub(at), at.Sub(s.At))
	}
	slices.SortStableFunc(steps, func(a, b Step) int { return cmp.Compare(distance(a), distance(b)) })
	told := 0
	for i := range steps {
		s := &steps[i]
		s.detail = s.detail || told == briefFaults || e.done != 0 && s.At > e.done
		if !s.detail {
			told++
		}
	}
	return steps[:min(len(steps), mostFaults)]
}

// unlistedEnds returns the ends of brokers that no fault of the plan names. For example, a broker that has survived an error of its
// disk is killed afterwards.
func (t *teller) unlistedEnds(end clock.Instant) (steps []Step) {
	for _, c := range brokerEnds(t.r, 0, end) {
		text, listed := endWords(t.r, c), false
		for _, f := range t.r.Faults {
			if f.Skipped != "" || f.Ended || f.At > c.At || !f.Fault.Action.Downs() || !slices.Contains(f.Nodes, t.node(c.Node)) {
				continue
			}
			listed = listed || f.At == c.At && f.Fault.Action == endings[c.Kind].action
			endsAtOnce := catalog.Of(f.Fault.Action).EndsProcess()
			if f.At == c.At || c.Kind != checks.Stop && !endsAtOnce {
				text = fmt.Sprintf("%s, as a part of %s", endWords(t.r, c), f.Fault.Action)
			}
		}
		if !listed && !isExit(t.r, c) {
			steps = append(steps, Step{At: c.At, Node: t.node(c.Node), Text: "Fault: " + text + ".", weight: 60, fault: true})
		}
	}
	return steps
}

// onlyBystanders reports whether a fault hits only consumers that are not in the story, or their links. They write nothing.
func (e *Evidence) onlyBystanders(f run.Struck) bool {
	bystander := func(name string) bool {
		reads := slices.ContainsFunc(e.r.Plan.Clients, func(c plan.Client) bool { return c.Name == name && c.Role == workload.Consumer })
		return reads && name != e.r.Name(e.v.Client) && !slices.ContainsFunc(e.Shown, func(q *recording.Request) bool { return e.r.Name(q.From) == name })
	}
	only := func(side []faults.Target) bool {
		return len(side) > 0 && !slices.ContainsFunc(side, func(t faults.Target) bool { return !bystander(t.Node) })
	}
	return only(f.Fault.Left) || only(f.Fault.Right)
}
