package play

import (
	"cmp"
	"math"
	"slices"

	"trial/client/workload"
	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scripted"
)

// configs returns the settings with which an action has started a client, except those that a state has elsewhere.
func configs(p *plan.Plan, name string) (list []string, start *plan.Action) {
	for i := range p.Actions {
		a := &p.Actions[i]
		if !a.StartsClient() || a.Args[0] != name {
			continue
		}
		for _, s := range a.With {
			if !slices.Contains([]string{"topic", "topics", "rate", "group.id", "transactional.id"}, s.Key) {
				list = append(list, s.Key+"="+s.Value)
			}
		}
		return list, a
	}
	return nil, nil
}

func (x *snapshot) addProducers() {
	x.Producers = []Producer{}
	p := x.w.stage.Plan()
	for i := range p.Clients {
		if c := &p.Clients[i]; c.Role == workload.Producer || c.Role == workload.Transactor {
			configs := []string{"acks=" + map[int]string{-1: "all", 0: "0", 1: "1"}[c.Acks]}
			x.Producers = append(x.Producers, Producer{Name: c.Name, State: x.w.condition(c.Name), Configs: configs, Rate: float64(c.Rate), To: []Sends{}})
		}
	}
	for _, m := range x.w.stage.Producers() {
		l := m.Load()
		out := Producer{Name: m.Name(), State: x.w.condition(m.Name()), Topic: l.Topic, To: []Sends{}}
		if l.Every > 0 {
			out.Rate = math.Round(1000*float64(clock.Second)/float64(l.Every)) / 1000
		}
		list, start := configs(&p, m.Name())
		if out.Configs = list; start != nil {
			out.Txn = start.Value("transactional.id", "")
		}
		x.Producers = append(x.Producers, out)
	}
	x.countSends()
}

func (x *snapshot) addGroups() {
	x.Groups = []Group{}
	p, members := x.w.stage.Plan(), x.w.stage.MemberStates()
	for _, name := range xslices.Distinct(xslices.Map(members, func(m scripted.MemberState) string { return m.Group })) {
		x.Groups = append(x.Groups, x.group(name, xslices.Filter(members, func(m scripted.MemberState) bool { return m.Group == name }), &p))
	}
	x.addShareGroups(&p)
}

// group returns a group as its coordinator has it. A member that was removed may still believe that it owns its partitions, so the
// members are asked only while there is no coordinator.
func (x *snapshot) group(name string, members []scripted.MemberState, p *plan.Plan) Group {
	g := Group{Name: name, Protocol: members[0].Protocol.String(), State: "no coordinator", Positions: []Position{}}
	coordinator, found := run.GroupOf(x.w.stage, name)
	if found {
		g.State, g.Generation = cmp.Or(map[string]string{"Stable": "stable", "Empty": "empty"}[coordinator.State], "rebalancing"), coordinator.Generation
	}
	for _, part := range x.Partitions {
		if slices.ContainsFunc(members, func(m scripted.MemberState) bool { return slices.Contains(m.Topics, part.Topic) }) {
			g.Positions = append(g.Positions, Position{Partition: part.Name, Offset: -1, Committed: -1})
		}
	}
	for _, m := range slices.SortedStableFunc(slices.Values(members), func(a, b scripted.MemberState) int { return cmp.Compare(a.Generation, b.Generation) }) {
		for i := range g.Positions {
			at := &g.Positions[i]
			claim := xslices.Find(m.Owns, func(o *scripted.PartitionOffset) bool {
				return plan.PartitionName(o.Topic, o.Partition) == at.Partition
			})
			if slices.Contains(coordinator.Owns[m.Name], at.Partition) || !found && claim != nil {
				at.Owner, at.Offset = m.Name, cmp.Or(claim, &scripted.PartitionOffset{Offset: -1}).Offset
			}
		}
	}
	for _, m := range members {
		_, isMember := coordinator.Owns[m.Name]
		out := Member{Name: m.Name, State: x.w.condition(m.Name), Outside: found && !isMember, Partitions: []string{}, Working: int64(m.Working)}
		counts := x.w.index.Consumers[int32(x.w.stage.NodeID(m.Name))]
		out.Received, out.Again = counts.Received, counts.Again
		list, start := configs(p, m.Name)
		out.Configs, g.Fixed = list, g.Fixed || start == nil
		if m.Err != nil {
			out.Error = m.Err.Error()
		}
		for _, at := range g.Positions {
			if at.Owner == m.Name {
				out.Partitions = append(out.Partitions, at.Partition)
			}
		}
		g.Members = append(g.Members, out)
	}
	x.addLags(&g)
	x.addProgress(&g)
	return g
}

// addLags computes how far a group has read.
func (x *snapshot) addLags(g *Group) {
	for i := range g.Positions {
		p := &g.Positions[i]
		if o, ok := x.w.offsets[groupPartition{g.Name, p.Partition}]; ok {
			p.Committed = o
		}
		switch part := &x.Partitions[x.index(p.Partition)]; {
		case max(p.Offset, p.Committed) < 0:
			p.Lag = part.HW - part.Start
		case p.Owner == "" || p.Offset < 0:
			p.Lag = max(0, part.HW-p.Committed)
		default:
			p.Lag = max(0, part.HW-p.Offset)
		}
	}
}

// addProgress adds what a group has skipped and repeated.
func (x *snapshot) addProgress(g *Group) {
	for _, number := range x.w.index.Groups() {
		for _, p := range x.w.index.Progress(number) {
			at := xslices.Find(g.Positions, func(at *Position) bool { return at.Partition == p.Partition.Name })
			if at != nil && !p.Partition.Removed && x.w.stage.GroupName(number) == g.Name {
				at.Skipped, at.Lost, at.Repeated = len(p.Skipped), len(p.Lost()), p.Repeated
			}
		}
	}
}

func (x *snapshot) index(partition string) int {
	return slices.IndexFunc(x.Partitions, func(p Partition) bool { return p.Name == partition })
}
