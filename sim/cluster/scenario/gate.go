package scenario

import (
	"fmt"
	"slices"
	"strconv"

	"trial/client/workload"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// Gate is what simrun run tests without flags: the scenario core, in budget mode, on Trial's engine. A plan lies within
// the gate if the plans of one subject have all its traits. These come from the generator, so no second list can differ
// from it.
type Gate struct {
	subjects []*choice
	traits   map[*choice]map[string]bool
}

// Trait is a property of a plan: its mode, its engine, a config, or a kind of node, client or fault.
type Trait struct {
	Name string
	// Remove, if not nil, changes a plan so that it lacks the trait.
	Remove func(*plan.Plan)

	key string // equal for traits that the gate does not tell apart
}

// gateSample is the number of plans of each subject from which a Gate learns its traits.
const gateSample = 200

// NewGate generates that sample.
func NewGate() *Gate {
	g := &Gate{traits: map[*choice]map[string]bool{}}
	for first, c := range subjects {
		if g.traits[c] != nil {
			continue
		}
		g.subjects, g.traits[c] = append(g.subjects, c), map[string]bool{}
		for i := range gateSample {
			addTraits(g.traits[c], uint64(first+i*len(subjects)))
		}
	}
	return g
}

func addTraits(to map[string]bool, seed uint64) {
	p, _ := draw(seed, Options{Scenario: plan.Core}) // only options can be wrong
	for _, t := range traitsOf(&p) {
		to[t.key] = true
	}
}

// Outside returns the traits of a plan that the nearest subject lacks. There are none if it lies within the gate.
func (g *Gate) Outside(p *plan.Plan) []Trait {
	all, own := traitsOf(p), map[string]bool{}
	addTraits(own, p.Seed) // it may have a trait that is too rare for the sample
	distance := func(list []Trait) int {
		return len(list) + len(all)*xslices.Count(list, func(t Trait) bool { return t.Remove == nil })
	}
	nearest := all
	for _, c := range g.subjects {
		isOwn := c == subjectOf(p.Seed, &Options{})
		lacking := xslices.Filter(all, func(t Trait) bool { return !g.traits[c][t.key] && !(isOwn && own[t.key]) })
		if distance(lacking) < distance(nearest) {
			nearest = lacking
		}
	}
	return nearest
}

type traits []Trait

func (list *traits) add(has bool, name string, remove func(*plan.Plan)) {
	if has && !slices.ContainsFunc(*list, func(t Trait) bool { return t.key == name }) {
		*list = append(*list, Trait{name, remove, name})
	}
}

func traitsOf(p *plan.Plan) (list traits) {
	if p.Engine != nil {
		list.add(true, "another engine", nil)
		return list
	}
	list.add(p.Mode == plan.Unbounded, "mode unbounded", func(p *plan.Plan) { p.Mode = plan.Budget })
	list.add(p.Mode == plan.Lossless, "mode lossless", func(p *plan.Plan) { p.Mode = plan.Budget })
	list.add(p.For > 2*plan.DefaultFor, "a long fault phase", nil) // triggers make that of a shrunk plan longer
	list.add(p.Rest, "rest true", func(p *plan.Plan) { p.Rest = false })
	list.add(p.Minority.Action != "", "a minority that stays down", func(p *plan.Plan) { p.Minority = plan.Minority{} })
	list.add(p.KRaft > 0, "kraft.version=1", func(p *plan.Plan) { p.KRaft = 0 })
	list.add(p.Transacts(), fmt.Sprintf("%s=%d", plan.TxnFeature, p.Txn), nil)
	list.add(p.Audited(), "users, ACLs or quotas", nil)
	list.add(len(p.Actions) > 0 || p.TopicsChange(), "planned changes", nil)
	for _, u := range p.Updates {
		list.add(true, "an update of "+u.Key, nil)
	}
	ownNodes := slices.ContainsFunc(p.Nodes, func(n plan.Node) bool {
		return n.Roles != plan.DefaultRoles || n.NumVolumes() > 1 || n.From+n.Until > 0 || len(n.Storage) > 0
	})
	list.add(ownNodes || p.Brokers != plan.DefaultBrokers, "other nodes or log directories", func(p *plan.Plan) { p.Brokers, p.Nodes = plan.DefaultBrokers, nil })
	for _, f := range p.Faults {
		list.add(true, "the fault "+string(f.Action), nil)
		list.add(f.After.Kind != "", "a message after "+string(f.After.Kind), nil)
	}
	for i := range p.Clients {
		list.addClient(&p.Clients[i])
		list.add(migratesUnsafely(p, &p.Clients[i]), "cooperative exactly-once with both group protocols", migrateEagerly)
	}
	list.addConfigs(p.Settings, func(p *plan.Plan) *[]plan.Setting { return &p.Settings })
	for i, t := range p.Topics {
		list.add(true, fmt.Sprintf("replicas=%d", t.Replicas), nil)
		list.addConfigs(t.Configs, func(p *plan.Plan) *[]plan.Setting { return &p.Topics[i].Configs })
	}
	return list
}

// addClient adds the role. The work of an operator depends on which settings it has.
func (list *traits) addClient(c *plan.Client) {
	list.add(true, "the client role "+c.Role.String(), nil)
	if c.Role == workload.Operator {
		for _, f := range c.Fields() {
			list.add(*f.Value != 0, "an operator with "+f.Name, nil)
		}
	}
}

// addConfigs adds each config with its value. Most numbers count only by their order of magnitude.
func (list *traits) addConfigs(configs []plan.Setting, in func(*plan.Plan) *[]plan.Setting) {
	for _, c := range configs {
		if isDrawnValue(c) { // each is too rare for the sample
			continue
		}
		name := c.Key + "=" + c.Value
		t := Trait{Name: name, key: name}
		if _, err := strconv.ParseUint(c.Value, 10, 64); err == nil && c.Key != plan.MinISR {
			t.key = c.Key + " " + strconv.Itoa(len(c.Value))
		}
		t.Remove = func(p *plan.Plan) {
			*in(p) = slices.DeleteFunc(*in(p), func(s plan.Setting) bool { return s == c })
		}
		*list = append(*list, t)
	}
}
