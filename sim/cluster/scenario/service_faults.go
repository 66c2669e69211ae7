package scenario

import (
	"strconv"

	"trial/clock"
	"trial/engine"
	"trial/faults"
	"trial/sim/cluster/plan"
)

// The kinds of faults that users of services select by name.
const (
	Deployments = "deployments" // clean stops of services
	Crashes     = "crashes"     // kills and pauses of services
	Network     = "network"     // between services and brokers
	Brokers     = "brokers"     // only brokers fail
	AllFaults   = "all"
)

// FaultKinds lists the kinds of faults.
var FaultKinds = []string{Deployments, Crashes, Network, Brokers, AllFaults}

// DrawKind replaces the faults of a plan by those of one kind for services. It does nothing for Brokers and AllFaults.
func DrawKind(p *plan.Plan, kind string) {
	actions := map[string][]faults.Action{
		Deployments: {faults.Stop}, Crashes: {faults.Kill, faults.Kill, faults.Pause}, Network: {faults.Cut, faults.Cut, faults.Reset},
	}[kind]
	if actions != nil {
		p.Faults = nil
		drawServiceFaults(p, engine.NewStream(p.Seed, "plan/services"), actions...)
	}
}

// serviceFaultMix is the mix of the faults for services in one run. As for brokers, each run has only
// some kinds of faults.
type serviceFaultMix struct {
	actions []faults.Action // an action that occurs twice is chosen twice as often
	gap     clock.Duration  // mean time between two faults
	long    int64           // maximum duration in milliseconds, except of long pauses
	brokers []faults.Target // possible targets beside a service
	alone   bool            // no broker fails together with a service
}

// maxServiceNumber is the largest K of a generated "service K". It is a multiple of 1, 2 and 3, so that each
// of so many replicas has the same number of faults.
const maxServiceNumber = 6

// drawServiceFaults adds faults for the machines that run services of the user. They never affect Kafka's
// guarantees, so both modes have the same ones. Without actions, the seed chooses them.
func drawServiceFaults(p *plan.Plan, s *engine.Stream, actions ...faults.Action) {
	m := drawServiceFaultMix(p, s)
	if len(actions) > 0 {
		m.actions, m.alone = actions, true
	}
	at := min(plan.FaultsFrom, p.For/4) + clock.Ms(s.Between(0, m.gap.Ms()))
	for at < p.For {
		f := m.fault(s, clock.Instant(at))
		p.Faults = append(p.Faults, f)
		for f.Action == faults.Kill && s.Chance(1, 5) { // the same process is killed again soon after its restart
			f.At = f.At.Add(f.For + clock.Ms(s.Between(1, 3000)))
			f.For = clock.Ms(s.Between(50, 1000))
			if f.At < clock.Instant(p.For) {
				p.Faults = append(p.Faults, f)
			}
		}
		at = clock.Duration(f.At) + clock.Ms(s.Between(m.gap.Ms()/4, 7*m.gap.Ms()/4))
	}
	p.Faults = p.Faults.Sorted()
}

func drawServiceFaultMix(p *plan.Plan, s *engine.Stream) serviceFaultMix {
	m := serviceFaultMix{gap: clock.Ms(s.Between(500, 3000)), long: s.Between(500, 14_000)}
	for len(m.actions) == 0 {
		for _, a := range []faults.Action{faults.Kill, faults.Kill, faults.Stop, faults.Pause, faults.Cut, faults.Reset} {
			if s.Chance(2, 3) {
				m.actions = append(m.actions, a)
			}
		}
	}
	m.brokers = []faults.Target{{Node: faults.Controller}}
	for _, t := range p.Topics {
		m.brokers = append(m.brokers, faults.Target{Node: faults.Leader, Of: plan.PartitionName(t.Name, int32(s.N(int64(t.Partitions))))})
	}
	// The leader of this partition is the coordinator of some groups; with one partition, of all.
	n := max(p.SettingOr("offsets.topic.num.partitions", 50), 1)
	m.brokers = append(m.brokers, faults.Target{Node: faults.Leader, Of: plan.PartitionName("__consumer_offsets", int32(s.N(n)))})
	return m
}

func (m *serviceFaultMix) fault(s *engine.Stream, at clock.Instant) faults.Fault {
	first := s.Between(1, maxServiceNumber)
	f := faults.Fault{At: at, Action: m.actions[s.Pick(len(m.actions))], Left: []faults.Target{service(first)}}
	if s.Chance(1, 8) { // two services at once
		f.Left = append(f.Left, service(first%maxServiceNumber+1))
	}
	switch f.Action {
	case faults.Reset:
		f.Right = m.otherSide(s)
		return f
	case faults.Cut:
		f.Right, f.OneWay = m.otherSide(s), s.Chance(1, 4)
		if f.OneWay && s.Chance(1, 2) && f.Right[0].Node != faults.Rest { // "rest" must be on the right
			f.Left, f.Right = f.Right, f.Left
		}
	default:
		if len(f.Left) == 1 && !m.alone && s.Chance(1, 8) { // a service and a broker at once
			f.Left = append(f.Left, m.brokers[s.Pick(len(m.brokers))])
		}
	}
	f.For = m.duration(s, f.Action)
	return f
}

func service(k int64) faults.Target {
	return faults.Target{Node: faults.Service, Of: strconv.FormatInt(k, 10)}
}

// otherSide chooses from which brokers a service is separated: all or one.
func (m *serviceFaultMix) otherSide(s *engine.Stream) []faults.Target {
	if s.Chance(1, 2) {
		return []faults.Target{{Node: faults.Rest}}
	}
	return []faults.Target{m.brokers[s.Pick(len(m.brokers))]}
}

// duration chooses the duration of a fault. Some pauses are longer than the default session timeouts of
// Sarama (10 s) or of Java's consumer and franz-go (45 s).
func (m *serviceFaultMix) duration(s *engine.Stream, a faults.Action) clock.Duration {
	if a == faults.Pause && s.Chance(1, 3) {
		if s.Chance(1, 3) {
			return clock.Ms(s.Between(45_100, 50_000))
		}
		return clock.Ms(s.Between(10_100, 14_000))
	}
	if s.Chance(1, 4) {
		return clock.Ms(s.Between(50, 400))
	}
	return clock.Ms(s.Between(50, m.long))
}
