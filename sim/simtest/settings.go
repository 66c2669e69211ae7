package simtest

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"trial/engine/kafka/control/configs"
	"trial/sim/cluster"
	"trial/sim/cluster/plan"
)

// setting is a config or a feature of a plan that differs from Kafka's default.
type setting struct {
	topic           string // "" for the brokers
	key, value, def string
	reset           func(p *cluster.Plan) // to the default
}

// name identifies the setting in one word.
func (s setting) name() string { return strings.TrimPrefix(s.topic+":"+s.key, ":") }

func (s setting) String() string {
	text := s.key + "=" + s.value
	if s.topic != "" {
		text += " of topic " + s.topic
	}
	return text + " (default: " + cmp.Or(s.def, "none") + ")"
}

// differences returns the settings of a plan that differ from Kafka's defaults, except for the size of the internal
// topics that every test has.
func (c Config) differences(p *cluster.Plan) (all []setting) {
	usual := cluster.Plan{Brokers: int32(c.Brokers)}
	c.setCoordinators(&usual)
	without := func(list []cluster.Setting, key string) []cluster.Setting {
		return slices.DeleteFunc(list, func(s cluster.Setting) bool { return s.Key == key })
	}
	for _, s := range p.Settings {
		if def := defaultOf(cmp.Or(configs.Broker(s.Key), configs.Topic(s.Key))); s.Value != usual.Setting(s.Key) {
			all = append(all, setting{"", s.Key, s.Value, def, func(p *cluster.Plan) { p.Settings = without(p.Settings, s.Key) }})
		}
	}
	for i, t := range p.Topics {
		for _, s := range t.Configs {
			reset := func(p *cluster.Plan) { p.Topics[i].Configs = without(p.Topics[i].Configs, s.Key) }
			all = append(all, setting{t.Name, s.Key, s.Value, defaultOf(configs.Topic(s.Key)), reset})
		}
	}
	all = append(all, setting{"", plan.TxnFeature, strconv.Itoa(p.Txn), "2", func(p *cluster.Plan) { p.Txn = 2 }})
	if !p.ELR {
		all = append(all, setting{"", "eligible.leader.replicas.version", "0", "1", func(p *cluster.Plan) { p.ELR = true }})
	}
	var racks []string
	for _, n := range p.Nodes {
		if n.Rack != "" {
			racks = append(racks, n.Rack)
		}
	}
	all = append(all, setting{"", "broker.rack", strings.Join(racks, ","), "", func(p *cluster.Plan) {
		for i := range p.Nodes {
			p.Nodes[i].Rack = ""
		}
	}})
	return slices.DeleteFunc(all, func(s setting) bool { return s.value == s.def })
}

func defaultOf(d *configs.Def) string {
	if d == nil {
		return ""
	}
	return d.Default
}

// resetRandom gives Kafka's default to every setting that the seed has chosen.
func (c Config) resetRandom(p *cluster.Plan) {
	mutant, mutated := cluster.FindQuarry(c.Mutant)
	for _, s := range c.differences(p) {
		_, named := c.Set[s.key]
		ofTopic := slices.ContainsFunc(c.Topics, func(t Topic) bool { _, has := t.Set[s.key]; return has && t.Name == s.topic })
		if !named && !ofTopic && (!mutated || s.key != mutant.Needs) {
			s.reset(p)
		}
	}
}

// needs returns the names of the settings without which the best attempt does not fail in the same way. The result is
// nil only with real brokers, whose runs take too long for this.
// The attempt keeps all its settings, because the test function may rely on them. This takes fewer than two
// runs for each setting, which do not count for the limits of shrinking.
func (s *shrinker) needs() (names []string) {
	if s.r.cfg.realBrokers() {
		return nil
	}
	best := s.best
	var check func(part []setting)
	check = func(part []setting) {
		a := s.best
		a.plan = a.plan.Clone()
		for _, x := range part {
			x.reset(&a.plan)
		}
		switch {
		case len(part) == 0 || s.try(a):
		case len(part) == 1:
			names = append(names, part[0].name())
		default:
			check(part[:len(part)/2])
			check(part[len(part)/2:])
		}
	}
	s.solve(best, cost{math.MaxInt, math.MaxInt64}, func() {
		names = []string{}
		check(s.r.cfg.differences(&best.plan))
	})
	s.best = best
	return names
}

// settings describes the settings of a failed attempt. If it is not known which of them the failure needs, Live lists
// all. Run always has many, and lists none.
func (r *runner) settings(a attempt) string {
	all := r.cfg.differences(&a.plan)
	if len(all) == 0 || a.needs == nil && !r.live {
		return ""
	}
	head := fmt.Sprintf("with %s other than Kafka's default:\n", count(len(all), "setting"))
	if a.needs != nil {
		all = slices.DeleteFunc(all, func(s setting) bool { return !slices.Contains(a.needs, s.name()) })
		if len(all) == 0 {
			return "it also fails with Kafka's default settings\n"
		}
		head = fmt.Sprintf("this run needs %s other than Kafka's default:\n", count(len(all), "setting"))
	}
	var b strings.Builder
	b.WriteString(head)
	for _, s := range all {
		b.WriteString("  " + s.String() + "\n")
	}
	return b.String()
}
