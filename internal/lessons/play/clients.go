package play

import (
	"cmp"
	"math"
	"slices"

	"trial/client/workload"
	"trial/clock"
	"trial/internal/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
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
			x.Producers = append(x.Producers, x.producer(Producer{Name: c.Name, Configs: configs, Rate: float64(c.Rate)}))
		}
	}
	for _, m := range x.w.stage.Producers() {
		l := m.Load()
		out := Producer{Name: m.Name(), Topic: l.Topic}
		if l.Every > 0 {
			out.Rate = math.Round(1000*float64(clock.Second)/float64(l.Every)) / 1000
		}
		list, start := configs(&p, m.Name())
		if out.Configs = list; start != nil {
			out.Txn = start.Value("transactional.id", "")
		}
		x.Producers = append(x.Producers, x.producer(out))
	}
}

// producer adds the counts of a producer.
func (x *snapshot) producer(out Producer) Producer {
	out.State, out.To = x.w.condition(out.Name), []Sends{}
	s := x.w.sends.of[out.Name]
	if s == nil {
		return out
	}
	out.Error = s.err
	for i := range x.Partitions {
		p := s.parts[x.Partitions[i].Name]
		if p == nil {
			continue
		}
		for len(p.recent) > 0 && p.recent[0] <= x.now.Add(-clock.Second) {
			p.recent = p.recent[1:]
		}
		to := p.Sends
		if to.Rate, to.Waiting = float64(len(p.recent)), int64(len(p.open)); to.Waiting > 0 {
			to.Since = us(p.open[0])
		}
		out.Sent, out.Acked, out.Waiting, out.Failed = out.Sent+to.Sent, out.Acked+to.Acked, out.Waiting+to.Waiting, out.Failed+to.Failed
		out.To = append(out.To, to)
	}
	return out
}

func (x *snapshot) addGroups() {
	x.Groups = []Group{}
	p := x.w.stage.Plan()
	for _, m := range x.w.stage.MemberStates() {
		fresh := Group{Name: m.Group, Protocol: m.Protocol.String(), Members: []Member{}, Positions: []Position{}}
		x.addMember(xslices.FindOrAdd(&x.Groups, fresh, func(g *Group) bool { return g.Name == m.Group }), &m, &p)
	}
	for i := range x.Groups {
		x.settle(&x.Groups[i])
	}
	x.addShareGroups(&p)
}

func (x *snapshot) addMember(g *Group, m *run.MemberState, p *plan.Plan) {
	r := entry(x.w.reads, m.Name)
	out := Member{
		Name: m.Name, State: x.w.condition(m.Name), Generation: m.Generation, Partitions: []string{}, Received: r.received, Again: r.again, Working: int64(m.Working),
	}
	out.Configs, _ = configs(p, m.Name)
	if m.Err != nil {
		out.Error = m.Err.Error()
	}
	for _, t := range m.Topics { // all members of a group may read other topics
		for i := range x.Partitions {
			name := x.Partitions[i].Name
			if x.Partitions[i].Topic == t && !slices.ContainsFunc(g.Positions, func(p Position) bool { return p.Partition == name }) {
				g.Positions = append(g.Positions, Position{Partition: name, Offset: -1, Committed: -1})
			}
		}
	}
	for _, o := range m.Owns {
		name := plan.PartitionName(o.Topic, o.Partition)
		out.Partitions = append(out.Partitions, name)
		if i := slices.IndexFunc(g.Positions, func(p Position) bool { return p.Partition == name }); i >= 0 {
			g.Positions[i].Owner, g.Positions[i].Offset = m.Name, o.Offset
		}
	}
	g.Members = append(g.Members, out)
}

// settle computes the state of a group, and how far it has read.
func (x *snapshot) settle(g *Group) {
	slices.SortFunc(g.Positions, func(a, b Position) int {
		return cmp.Compare(x.index(a.Partition), x.index(b.Partition))
	})
	owned := !slices.ContainsFunc(g.Positions, func(p Position) bool { return p.Owner == "" })
	g.State = "empty"
	for _, m := range g.Members {
		if m.State == "closed" || m.State == "down" {
			continue
		}
		if g.State == "empty" {
			g.State, g.Generation = "stable", m.Generation
		}
		if m.Generation != g.Generation || m.Generation == 0 || !owned {
			g.State = "rebalancing"
		}
		g.Generation = max(g.Generation, m.Generation)
	}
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

func (x *snapshot) index(partition string) int {
	return slices.IndexFunc(x.Partitions, func(p Partition) bool { return p.Name == partition })
}
