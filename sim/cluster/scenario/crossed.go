package scenario

import (
	"slices"

	"trial/engine"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// dimension is a list of alternatives. A plan has at most one of each dimension.
type dimension struct {
	name    string // of its random streams
	none    int64  // share of the plans without any of the choices
	choices []choice
}

// choice is a part of a scenario, see the fields there.
type choice struct {
	share      int64
	possible   func(*Options) bool // nil: with all options
	odds       odds
	shape      func(*plan.Plan, *engine.Stream)
	faultMix   func(*faults.Climate, *engine.Stream)
	moreFaults func(*plan.Plan, *engine.Stream)
	calm       bool
}

// dimensions are drawn independently of each other. They change the plan in this order.
var dimensions = []dimension{
	{"timeouts", 1, []choice{{share: 1, shape: quick}}},
	{"fetches", 1, []choice{{share: 3, shape: longFetches}}},
	{"logs", 6, []choice{{share: 1, shape: manySegments, possible: freeTopics}, {share: 1, shape: syncBeforeAck}}},
	{"workload", 0, []choice{
		{share: 4, odds: odds{withHugeRecords: 5}},
		{share: 1, shape: addTransactors},
		{share: 2, shape: transactions, odds: odds{withOffsetExpiry: 10}, possible: freeTopics},
		{share: 2, shape: memberships, odds: odds{withOffsetExpiry: 5}, moreFaults: memberFaults, possible: freeTopics},
		{share: 1, shape: pipelines, possible: freeTopics},
	}},
	{"compaction", 2, []choice{{share: 1, shape: compactAnyWorkload, possible: freeTopics}}},
	{"quorum", 5, []choice{
		{share: 3, shape: voterChanges, possible: freeNodes},
		{share: 2, shape: replaced, possible: freeNodes},
		{share: 2, shape: separateControllers, possible: freeNodes},
	}},
	{"brokers", 4, []choice{{share: 1, shape: replaceBroker, possible: freeNodes}}},
	{"racks", 3, []choice{{share: 1, shape: drawRacks}}},
	{"directories", 2, []choice{{share: 1, shape: jbod, moreFaults: failDirsUnderMessages, possible: severalVolumes}}},
	{"churn", 3, []choice{{share: 1, shape: drawChurn}}},
	{"security", 4, []choice{{share: 1, shape: probedUsers, odds: odds{withAccess: always}, possible: ownClientsAndEngine}}},
	{"requests", 3, []choice{{share: 1, shape: addRequester}}},
	{"shares", 2, []choice{{share: 1, shape: addShareGroups, moreFaults: sharerFaults, possible: hasShareGroups}}},
	{"inspection", 0, []choice{{share: 1, shape: func(p *plan.Plan, _ *engine.Stream) { p.Inspect = true }, possible: ownClientsAndEngine}}},
	{"rest", 1, []choice{{share: 1, shape: rest, possible: ownClientsAndEngine}}},
	{"faults", 9, []choice{
		{share: 1, calm: true},
		{share: 2, faultMix: electionFaults},
		{share: 1, faultMix: powerFaults},
		{share: 3, faultMix: diskFaults},
		{share: 2, faultMix: directoryFaults},
		{share: 1, faultMix: lostDisks},
		{share: 2, faultMix: restarts},
		{share: 1, faultMix: shortPowerFailures},
		{share: 1, faultMix: groupFaults},
		{share: 1, faultMix: networkFaults},
	}},
	repairs,
}

// crossedOdds are the features of the scenario all that have no alternatives. Most are administrators.
var crossedOdds = administered.and(odds{
	withChurn: never, withDeletions: never, // a workload could replace their clients, so they come after it
	withBatching: always, withLateDeletions: 4, withUpkeep: 4, withGroupChanges: 3, withReassignments: 3, withConfigChanges: 3,
	withPartialOutage: always,
	withRecreation:    3, withRolls: 4, withLightLoad: always, withTableConfigs: always, withRedeployments: 3,
})

func rest(p *plan.Plan, _ *engine.Stream) { p.Rest = true }

func freeTopics(o *Options) bool { return len(o.Topics) == 0 }

func freeNodes(o *Options) bool {
	return o.Brokers == 0 && (o.Engine == nil || o.Engine.Metadata != plan.FromRequests)
}

func severalVolumes(o *Options) bool {
	e := o.Engine
	return e == nil || e.Metadata == plan.FromZooKeeper || e.Metadata == plan.FromKRaft && e.Since(3, 7)
}

func ownClientsAndEngine(o *Options) bool { return o.Engine == nil && !o.NoClients }

// choose returns the choice of a seed. It is empty if the options do not allow it.
func (d *dimension) choose(seed uint64, o *Options) choice {
	total := d.none
	for _, c := range d.choices {
		total += c.share
	}
	pick := engine.NewStream(seed, "plan/all/"+d.name).N(total)
	i := slices.IndexFunc(d.choices, func(c choice) bool {
		pick -= c.share
		return pick < 0
	})
	if i < 0 || d.choices[i].possible != nil && !d.choices[i].possible(o) {
		return choice{}
	}
	return d.choices[i]
}

// cross returns the scenario with the choices of a seed from its dimensions. They apply after its own functions.
func (sc Scenario) cross(seed uint64, o *Options) *Scenario {
	chosen := xslices.Map(sc.dimensions, func(d dimension) choice { return d.choose(seed, o) })
	for _, c := range chosen {
		sc.odds, sc.calm = sc.odds.and(c.odds), sc.calm || c.calm
		if c.faultMix != nil {
			sc.faultMix = c.faultMix
		}
	}
	shape, moreFaults := sc.shape, sc.moreFaults
	sc.shape = func(p *plan.Plan, s *engine.Stream) {
		if shape != nil {
			shape(p, s)
		}
		for i, c := range chosen {
			if c.shape != nil {
				c.shape(p, engine.NewStream(seed, "plan/scenario/"+sc.dimensions[i].name))
			}
		}
	}
	sc.moreFaults = func(p *plan.Plan, s *engine.Stream) {
		if moreFaults != nil {
			moreFaults(p, s)
		}
		for i, c := range chosen {
			if c.moreFaults != nil {
				c.moreFaults(p, engine.NewStream(seed, "plan/also/"+sc.dimensions[i].name))
			}
		}
	}
	return &sc
}
