package simtest

import (
	"errors"
	"regexp"
	"slices"
	"strconv"

	"trial/faults"
	"trial/internal/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
)

// Random faults are drawn before the test has started its services, so they target "service K", the K-th instance in name order.
// Another service shifts those numbers. Regression cases therefore name the instances, and SIM_SHRUNK and SIM_PLAN may, too.

// retarget returns a schedule with other targets.
func retarget(s faults.Schedule, change func(faults.Target) faults.Target) faults.Schedule {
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

func targetsOf(s ...faults.Fault) (all []faults.Target) {
	for _, f := range s {
		all = slices.Concat(all, f.Left, f.Right)
	}
	return all
}

// numberOf returns the K of "service K".
func numberOf(t faults.Target) (k int, ok bool) {
	k, err := strconv.Atoi(t.Of)
	return k, t.Node == faults.Service && err == nil
}

// noteInstances records which instances the numbers in a fault have meant.
func (c *Cluster) noteInstances(f run.Struck) {
	for i, t := range targetsOf(f.Fault) {
		if _, ok := numberOf(t); !ok || f.Ended {
			continue
		}
		nodes := f.Nodes // a service may have started while the fault waited for its injection point
		if i > 0 || len(f.Fault.Left) > 1 {
			nodes, _ = c.stage.Resolve(faults.Target{Node: t.Node, Of: t.Of}.String())
		}
		if len(nodes) > 0 {
			c.note(note{Kind: noteInstance, Text: t.Of, Nodes: nodes[:1]})
		}
	}
}

// byName returns the faults of a run with names for their numbers. A number that has meant several instances stays, so the run
// remains the same.
func (s *script) byName(list faults.Schedule) faults.Schedule {
	return retarget(list, func(t faults.Target) faults.Target {
		if names := s.instances[t.Of]; t.Node == faults.Service && len(names) == 1 && mayBeInstance(names[0]) {
			t.Of = names[0]
		}
		return t
	})
}

var plainName, brokerName = regexp.MustCompile(`^[\d_]*[a-zA-Z][\w.-]*$`), regexp.MustCompile(`^n\d+$`)

// mayBeInstance reports whether validate takes a word in a fault for an instance, and not for a broker or a role.
func mayBeInstance(name string) bool {
	targets, err := faults.ParseTargets(name)
	return err == nil && plainName.MatchString(name) && !brokerName.MatchString(name) && faults.Check(faults.Schedule{{Left: targets}}, nil, nil) != nil
}

// validate is Plan.Validate, after it has turned the nodes that the plan doesn't know into instances. Only a run shows whether the
// test has them; see absentInstance.
func validate(p *plan.Plan) error {
	for {
		err := p.Validate()
		unknown, ok := errors.AsType[*faults.UnknownNodeError](err)
		if !ok || !mayBeInstance(unknown.Node) || !slices.Contains(targetsOf(p.Faults...), faults.Target{Node: unknown.Node}) {
			return err
		}
		p.Faults = retarget(p.Faults, func(t faults.Target) faults.Target {
			if t == (faults.Target{Node: unknown.Node}) {
				return faults.Instance(t.Node)
			}
			return t
		})
	}
}

// absentInstance returns an instance that the faults of a complete run name, but the test hasn't started, or "".
func (run *ran) absentInstance() string {
	for _, t := range targetsOf(run.in.plan.Faults...) {
		if name, ok := t.InstanceName(); ok && !slices.Contains(run.Instances, name) && !slices.Contains(run.Clients, name) {
			return name
		}
	}
	return ""
}
