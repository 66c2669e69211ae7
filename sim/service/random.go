package service

import (
	"fmt"
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/where"
)

// random draws faults from the table of forms, for programs and for the services of simtest.Live.
type random struct {
	*engine.Stream
	*Setting
	brokerNames []string
}

// forms returns the forms that the setting can have, in a random order.
func (r random) forms(selects func(form) bool) []form {
	list := xslices.Filter(slices.Concat(forms, machineForms), func(x form) bool {
		hasTarget := len(r.targets(x)) > 0 || x.kind == Brokers
		return x.machines > 0 && r.Has(x.kind) && hasTarget && selects(x)
	})
	r.Shuffle(len(list), func(i, k int) { list[i], list[k] = list[k], list[i] })
	return list
}

// targets returns the nodes outside the cluster that a form can hit.
func (r random) targets(x form) []string {
	switch {
	case x.action == faults.Refuse:
		return xslices.Filter([]string{r.Endpoint}, func(name string) bool { return name != "" })
	case x.class == ofDependency:
		return r.Dependencies
	}
	return r.Machines
}

func (r random) oneOf(names []string) faults.Target { return target(names[r.Pick(len(names))]) }

// broker returns the leader of a partition, the controller, or any broker.
func (r random) broker() faults.Target {
	switch k := r.Pick(2*len(r.Topics) + 2); {
	case k < 2*len(r.Topics):
		t := r.Topics[k/2]
		return faults.Target{Node: faults.Leader, Of: plan.PartitionName(t.Name, int32(r.Pick(t.Partitions)))}
	case k == 2*len(r.Topics) && r.Controller:
		return faults.Target{Node: faults.Controller}
	}
	return r.oneOf(r.brokerNames)
}

// peer returns the other side of a network fault. A fault that waits for a request hits all links, because the request may go
// to any broker.
func (r random) peer(x form) faults.Target {
	switch k := r.Pick(4); {
	case k == 0 || x.moment != anyTime:
		return faults.Target{Node: faults.Rest}
	case k == 1 && len(r.Dependencies) > 0:
		return r.oneOf(r.Dependencies)
	case k == 1 && r.Endpoint != "":
		return target(r.Endpoint)
	}
	return r.broker()
}

func (r random) fault(x form, at clock.Duration) faults.Fault {
	f := faults.Fault{At: clock.Instant(at), Action: x.action, Request: x.moment, For: tenths(r.Between(x.least, x.most))}
	if x.kind == Brokers {
		f.Left = []faults.Target{r.broker()}
		return f
	}
	f.Left = []faults.Target{r.oneOf(r.targets(x))}
	if x.kind == Network {
		f.Right = []faults.Target{r.peer(x)}
	}
	switch {
	case x.action == faults.Slow:
		f.By = clock.Ms(10 * r.Between(5, 50))
	case x.action == faults.Refuse:
		f.Class, f.Error = EachCall, []string{"429", "500", "503"}[r.Pick(3)]
	case x.action == faults.Stall && where.Of(r.Executor, x.action).Need != catalog.Nothing:
		f.Action = faults.Pause
	case r.Executor != catalog.VirtualTime: // minutes would be real ones, or would outlast the load of a Go test
		f.For = min(f.For, clock.Ms(pastSession))
	}
	return f
}

func (x form) hitsMachine() bool { return x.kind == Crashes || x.kind == Deployments }

// isLikely reports whether the first rounds have the form. Kills at a moment find most mistakes, and only refused calls
// test the handling of errors.
func (x form) isLikely() bool {
	return x.action == faults.Kill && x.moment != anyTime || x.action == faults.Refuse
}

// Draw generates rounds. A shorter schedule is the beginning of a longer one. A round has one fault of a machine, because
// after a kill the group waits for its dead member. Two of three rounds also have a fault of the network, a broker or the
// endpoint. The forms take turns, so that a short schedule has many different faults.
func (s *Setting) Draw(seed uint64, rounds int) (schedule Schedule) {
	r := random{engine.NewStream(seed, "try/faults"), s, s.brokers()}
	ordered := func(hitsMachine bool) []form {
		list := r.forms(func(x form) bool { return x.hitsMachine() == hitsMachine })
		likely := xslices.Filter(list, form.isLikely)
		return append(likely, slices.DeleteFunc(list, form.isLikely)...)
	}
	own, around := ordered(true), ordered(false)
	for i := range rounds {
		var round faults.Schedule
		if len(around) > 0 && (len(own) == 0 || i%3 > 0) {
			round = append(round, r.fault(around[0], clock.Ms(r.Between(500, 3000))))
			around = append(around[1:], around[0])
		}
		if len(own) > 0 {
			round = append(round, r.fault(own[i%len(own)], clock.Ms(r.Between(2000, 7000))))
		}
		schedule = append(schedule, Round(round.Sorted()))
	}
	return s.withClusterRounds(seed, schedule)
}

// History generates the rounds of the long run that follows the situations. It skips the first rounds, whose kills the
// situations have already tried.
func (s *Setting) History(seed uint64, rounds int) Schedule {
	tried := xslices.Count(forms, func(x form) bool { return x.machines > 0 && x.isLikely() })
	return s.Draw(seed, tried+rounds)[tried:]
}

// mostNumber is the largest K of a generated "service K". It is a multiple of 1, 2 and 3, so that each of so many replicas has
// the same number of faults.
const mostNumber = 6

// DrawInto adds faults of a kind for services to a plan. A Go test has no rounds, so the faults follow each other closely
// during the fault phase. None of them allows Kafka to lose a committed record.
func DrawInto(p *plan.Plan, kind string) {
	r := random{engine.NewStream(p.Seed, "plan/services"), SettingOf(p), p.BrokerNames()}
	r.Kinds, r.Executor = []string{kind}, catalog.Live
	for k := range mostNumber {
		r.Machines = append(r.Machines, fmt.Sprint(faults.Service, " ", k+1))
	}
	list := weighted(r.forms(func(x form) bool { return x.kind != Brokers }), func(x form) int { return x.machines })
	gap := r.Between(500, 3000)
	// After the first kill a group seldom works again before the faults end. So the first fault is delayed, to give
	// the service time to begin its work.
	first := min(plan.FaultsFrom, p.For/4) + clock.Ms(r.Between(0, p.For.Ms()/4))
	if p.Seed%4 == 0 { // some mistakes appear only in a rebalance without faults
		first += p.For / 2
	}
	for at := first; at < p.For; at += clock.Ms(r.Between(gap/4, 7*gap/4)) {
		p.Faults = append(p.Faults, r.fault(list[r.Pick(len(list))], at))
	}
	p.Faults = append(p.Faults, r.jointFaults(p.For)...).Sorted()
}

// jointFaults returns a fault that hits two machines at once, and one that hits a machine and a broker. They come in the last
// quarter of the fault phase, because they stop the most work.
func (r random) jointFaults(phase clock.Duration) (list faults.Schedule) {
	plain := r.forms(func(x form) bool { return x.hitsMachine() && x.moment == anyTime })
	if len(plain) == 0 {
		return nil
	}
	partners := []faults.Target{r.oneOf(r.Machines)}
	if r.Has(Brokers) {
		partners = append(partners, r.broker())
	}
	for i, partner := range partners {
		f := r.fault(plain[i%len(plain)], clock.Ms(phase.Ms()*r.Between(75, 99)/100))
		f.Left = slices.Compact(append(f.Left, partner))
		list = append(list, f)
	}
	return list
}
