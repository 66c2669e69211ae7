package testconfig

import (
	"errors"
	"regexp"
	"slices"
	"strconv"

	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/service"
)

// Retarget returns a schedule with other targets.
func Retarget(s faults.Schedule, change func(faults.Target) faults.Target) faults.Schedule {
	side := func(targets []faults.Target) []faults.Target {
		targets = slices.Clone(targets)
		for i, t := range targets {
			targets[i] = change(t)
		}
		return targets
	}
	return xslices.Map(s, func(f faults.Fault) faults.Fault {
		f.Left, f.Right = side(f.Left), side(f.Right)
		return f
	})
}

// TargetsOf returns both sides of some faults.
func TargetsOf(s ...faults.Fault) (all []faults.Target) {
	for _, f := range s {
		all = slices.Concat(all, f.Left, f.Right)
	}
	return all
}

// NumberOf returns the K of "service K".
func NumberOf(t faults.Target) (k int, ok bool) {
	k, err := strconv.Atoi(t.Of)
	return k, t.Node == faults.Service && err == nil
}

var plainName, brokerName = regexp.MustCompile(`^[\d_]*[a-zA-Z][\w.-]*$`), regexp.MustCompile(`^n\d+$`)

// MayBeInstance reports whether validate takes a word in a fault for an instance, and not for a broker or a role.
func MayBeInstance(name string) bool {
	targets, err := faults.ParseTargets(name)
	return err == nil && plainName.MatchString(name) && !brokerName.MatchString(name) && faults.Check(faults.Schedule{{Left: targets}}, nil, nil) != nil
}

// Validate is Plan.Validate, after it has turned the nodes that the plan doesn't know into instances. Only a run shows whether the
// test has them.
func Validate(p *plan.Plan) error {
	for {
		err := p.Validate()
		unknown, ok := errors.AsType[*faults.UnknownNodeError](err)
		if !ok || !MayBeInstance(unknown.Node) || !slices.Contains(TargetsOf(p.Faults...), faults.Target{Node: unknown.Node}) {
			return err
		}
		p.Faults = Retarget(p.Faults, func(t faults.Target) faults.Target {
			if t == (faults.Target{Node: unknown.Node}) {
				return faults.Instance(t.Node)
			}
			return t
		})
	}
}

// SplitFaults returns the plan for the simulation of Run, and the faults that wait for the first service.
func SplitFaults(p plan.Plan) (plan.Plan, faults.Schedule) {
	ofClient := func(f faults.Fault) bool { return service.HitsService(f) && !f.Anchored() }
	list := xslices.Filter(p.Faults, ofClient)
	p.Faults = slices.DeleteFunc(slices.Clone(p.Faults), ofClient)
	return p, list
}
