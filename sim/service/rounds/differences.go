package rounds

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"trial/engine/kafka/control/configs"
	"trial/internal/data/xslices"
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

// Needed returns the settings that a failing plan needs. It resets the others one group after the other, and keeps each reset
// after which the plan still fails. fails gets the changed plan and its latest resets.
func (list Differences) Needed(p plan.Plan, fails func(plan.Plan, Differences) bool) Differences {
	var reset func(Differences) Differences // returns those that must stay
	reset = func(part Differences) Differences {
		q := p.Clone()
		for _, d := range part {
			d.Reset(&q)
		}
		switch half := len(part) / 2; {
		case len(part) == 0 || q.Validate() == nil && fails(q, part):
			p = q
			return nil
		case half > 0:
			return slices.Concat(reset(part[:half]), reset(part[half:]))
		}
		return part
	}
	var drawn, pinned, minISR Differences
	for _, d := range list {
		switch {
		case d.Key == plan.MinISR:
			minISR = append(minISR, d)
		case p.IsPinned(d.Topic, d.Key):
			pinned = append(pinned, d)
		default:
			drawn = append(drawn, d)
		}
	}
	// If either of two settings causes the failure, the user's is named. One setting can also be needed only for another one,
	// such as a heartbeat interval for a short session.
	needed := slices.Concat(drawn, pinned)
	for before := -1; before != len(needed); {
		before, needed = len(needed), reset(needed)
	}
	// This default comes last, because it allows losses of its own, which would hide that the failure needs another setting.
	return slices.Concat(needed, reset(minISR))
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
