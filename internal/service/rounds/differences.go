package rounds

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"trial/engine/kafka/control/configs"
	"trial/internal/xslices"
	"trial/sim/cluster/plan"
)

// Difference is a config or a feature of a plan that differs from Kafka's default.
type Difference struct {
	Topic               string // "" for the brokers
	Key, Value, Default string
	Reset               func(p *plan.Plan) // to the default
}

// Differences is a list of them.
type Differences []Difference

// Assumption returns the list as a verdict has it.
func (list Differences) Assumption() string {
	return "these settings are not Kafka's defaults: " + strings.Join(xslices.Map(list, func(d Difference) string { return d.Name() + "=" + d.Value }), ", ")
}

// Name identifies the setting in one word.
func (s Difference) Name() string { return strings.TrimPrefix(s.Topic+":"+s.Key, ":") }

func (s Difference) String() string {
	text := s.Key + "=" + s.Value
	if s.Topic != "" {
		text += " of topic " + s.Topic
	}
	return text + " (default: " + cmp.Or(s.Default, "none") + ")"
}

// DifferencesOf returns the settings of a plan that differ from Kafka's defaults.
func DifferencesOf(p *plan.Plan) (all Differences) {
	without := func(list []plan.Setting, key string) []plan.Setting {
		return slices.DeleteFunc(list, func(s plan.Setting) bool { return s.Key == key })
	}
	for _, s := range p.Settings {
		def := defaultOf(cmp.Or(configs.Broker(s.Key), configs.Topic(s.Key)))
		all = append(all, Difference{"", s.Key, s.Value, def, func(p *plan.Plan) { p.Settings = without(p.Settings, s.Key) }})
	}
	for i, t := range p.Topics {
		for _, s := range t.Configs {
			reset := func(p *plan.Plan) { p.Topics[i].Configs = without(p.Topics[i].Configs, s.Key) }
			all = append(all, Difference{t.Name, s.Key, s.Value, defaultOf(configs.Topic(s.Key)), reset})
		}
	}
	all = append(all, Difference{"", plan.TxnFeature, strconv.Itoa(p.Txn), "2", func(p *plan.Plan) { p.Txn = 2 }})
	if !p.ELR {
		all = append(all, Difference{"", plan.ELRFeature, "0", "1", func(p *plan.Plan) { p.ELR = true }})
	}
	var racks []string
	for _, n := range p.Nodes {
		if n.Rack != "" {
			racks = append(racks, n.Rack)
		}
	}
	all = append(all, Difference{"", "broker.rack", strings.Join(racks, ","), "", func(p *plan.Plan) {
		for i := range p.Nodes {
			p.Nodes[i].Rack = ""
		}
	}})
	return slices.DeleteFunc(all, func(s Difference) bool { return s.Value == s.Default })
}

func defaultOf(d *configs.Def) string {
	if d == nil {
		return ""
	}
	return d.Default
}
