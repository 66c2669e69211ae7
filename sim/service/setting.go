package service

import (
	"slices"

	"trial/clock"
	"trial/faults"
	"trial/faults/catalog"
	"trial/sim/cluster/plan"
)

// The kinds of faults that users of services select by name.
const (
	Deployments = string(catalog.Deployments) // clean stops of services
	Crashes     = string(catalog.Crashes)     // kills, power failures and pauses of services
	Network     = string(catalog.Network)     // between services and their peers
	Brokers     = "brokers"                   // only brokers fail
	AllFaults   = string(catalog.OnlyAll)
)

// FaultKinds lists the kinds of faults.
var FaultKinds = []string{Deployments, Crashes, Network, Brokers, AllFaults}

// Setting has what generated faults may hit.
type Setting struct {
	Machines     []string // of the services on trial
	Dependencies []string // the machines of services that others depend on
	Endpoint     string   // the node whose calls are effects, or ""
	Topics       []Topic
	Brokers      int
	ReplicaLag   clock.Duration // replica.lag.time.max.ms
	Controller   bool           // faults can find the controller
	Kinds        []string       // of faults; see FaultKinds
	// Executor says how the services run. It decides which situations are possible and likely, but changes none of them.
	Executor catalog.Place
	Spared   []string // machines that no generated fault may hit
	Deployed []Deployment
	// Clusters are the services that get faults between their instances. WithoutKafka rules out faults of brokers. See For.
	Clusters     []Service
	WithoutKafka bool
	// OpenPartitions says that the user has not fixed the partitions, and OpenReplicas has the services whose replicas are not fixed.
	OpenPartitions bool
	OpenReplicas   []string
	// MayAddBrokers and MayAddPartitions say in which ways the wide cluster may differ; see Search.Wide.
	MayAddBrokers, MayAddPartitions bool
	// Compares says that results are compared with runs without faults. Each shape needs its own ones, which is too
	// costly for the short list if nothing else is checked, as OnlyCompares says.
	Compares, OnlyCompares bool
	// BurstWork is what a second of a burst costs, in records. It is 0 if that is not known.
	BurstWork int
	// MindsRepeats says that a duplicate may fail a check.
	MindsRepeats bool
	// Possible, unless it is nil, reports whether the brokers and the test allow a fault that the executor has.
	Possible func(faults.Fault) bool
	// Suspends, unless it is nil, reports whether no promise is checked in a round with a fault.
	Suspends func(faults.Fault) bool
}

// Topic is a topic that exists from the start.
type Topic struct {
	Name               string
	Partitions         int
	Unclean            bool // a replica outside the ISR may become its leader
	Loaded             bool // a load sends to it
	Expires, Compacted bool // its configs let brokers remove records in these ways
}

// SettingOf returns the part of a setting that describes the cluster of a plan.
func SettingOf(p *plan.Plan) *Setting {
	s := &Setting{Brokers: len(p.BrokerNames()), Controller: true, ReplicaLag: clock.Ms(p.SettingOr("replica.lag.time.max.ms", 30_000))}
	for i, t := range p.Topics {
		c := p.CheckerTopic(&p.Topics[i])
		s.Topics = append(s.Topics, Topic{Name: t.Name, Partitions: int(max(t.Partitions, 1)), Unclean: c.Unclean && t.Replicas > 1,
			Expires: c.Retention.ByTime || c.Retention.BySize, Compacted: c.Compacted})
	}
	return s
}

// Has reports whether faults of a kind are selected.
func (s *Setting) Has(kind string) bool {
	return slices.Contains(s.Kinds, kind) || slices.Contains(s.Kinds, AllFaults)
}

func (s *Setting) suspends(round Round) bool {
	return s.Suspends != nil && slices.ContainsFunc(round, s.Suspends)
}
