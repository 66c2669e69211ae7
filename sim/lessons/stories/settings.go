package stories

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"trial/clock"
	"trial/engine/kafka/control/configs"
	"trial/internal/text/spell"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/scenario"
)

// PlanWith returns the plan of the story with another seed and other settings, by Kafka's names. A setting of producers
// or consumers counts for all of them, and so does one of topics or groups. It refuses settings with which the story would
// be another one.
func (s *Story) PlanWith(seed uint64, set []plan.Setting) (plan.Plan, error) {
	p := s.Plan()
	p.Seed = seed
	var others []plan.Setting
	for _, kv := range set {
		if kv.Key == plan.ZooKeeperSession && s.Engine != "" {
			kv.Key = plan.BrokerSession
		}
		producers, consumers := plan.ClientSetting(kv.Key)
		sharers, groups := plan.ShareSetting(kv.Key), configs.Group(kv.Key) != nil
		if !producers && !consumers && !sharers && !groups {
			if err := checkName(kv.Key); err != nil && s.Engine == "" {
				return p, err
			}
			others = append(others, kv)
			continue
		}
		if err := s.checkClients(&p, kv); err != nil {
			return p, err
		}
		changed := false
		for i := range p.Actions {
			if a := &p.Actions[i]; a.Verb == "producer" && producers || a.Verb == "consumer" && consumers || a.Verb == plan.ShareVerb && sharers || configuresGroup(a) && groups {
				a.Set(kv.Key, kv.Value+when(PerClient(kv.Key) && kv.Value != "", "-"+a.Args[0]))
				changed = true
			}
		}
		if !changed {
			return p, fmt.Errorf("%s has no effect: the story has no %s with this setting", kv.Key, cmp.Or(when(groups, "share group"), "client"))
		}
	}
	if err := short(scenario.Override(&p, scenario.Options{Set: others}), p.Actions); err != nil {
		return p, err
	}
	return p, checkSize(&p)
}

func configuresGroup(a *plan.Action) bool { return a.Verb == "config" && a.Args[0] == "group" }

// PerClient reports whether each client adds its name to the value of a setting. Clients with equal values would fence
// each other.
func PerClient(key string) bool { return key == "group.instance.id" || key == "transactional.id" }

// checkClients returns an error if a setting would change who writes to whom, or needs a part that stories lack.
func (s *Story) checkClients(p *plan.Plan, kv plan.Setting) error {
	key := kv.Key
	var groups []string
	for _, a := range p.Actions {
		if id := a.Value("group.id", ""); id != "" && !slices.Contains(groups, id) {
			groups = append(groups, id)
		}
	}
	asks := slices.ContainsFunc(s.Settings, func(setting string) bool { return strings.HasPrefix(setting, key+"=") })
	switch {
	case key == "topic" || key == "topics":
		return fmt.Errorf("%s: the story is about its own topics; --plan prints a plan that you can change", key)
	case key == plan.DeadLetterTopic && kv.Value != "":
		return fmt.Errorf("%s: the story is about its own topics; without a value it has no dead letters", key)
	case key == "user" || key == "password":
		return fmt.Errorf("%s: the cluster of a story has no users", key)
	case key == "auto.offset.reset" && kv.Value == "none":
		return errors.New("auto.offset.reset=none: the groups of a story are new, so Kafka's consumers would fail with NoOffsetForPartitionException; use earliest or latest")
	case key == "group.id" && len(groups) > 1 && !asks:
		return fmt.Errorf("%s: the story compares the groups %s; the story groups shows what one group.id for all consumers does", key, list(groups))
	}
	return nil
}

// Limits of a story, whose run stays in memory.
const (
	mostRecords    = 20_000
	mostPartitions = 200 // of an internal topic
)

// checkSize returns an error if the run of a valid plan would be too large.
func checkSize(p *plan.Plan) error {
	records := 0
	for _, a := range p.Actions {
		if l := (plan.Load{}); a.Verb == "producer" && a.SetLoad(&l) == nil && l.Every > 0 {
			n := int((p.For - clock.Duration(a.At)) / l.Every)
			records += min(n, cmp.Or(l.Records, n))
		}
	}
	if records > mostRecords {
		return fmt.Errorf("the producers would send %d records, and a story has at most %d: use a lower rate, or set records", records, mostRecords)
	}
	for _, key := range []string{"offsets.topic.num.partitions", "transaction.state.log.num.partitions", "share.coordinator.state.topic.num.partitions"} {
		if p.SettingOr(key, 0) > mostPartitions {
			return fmt.Errorf("%s: a story has at most %d", key, mostPartitions)
		}
	}
	return nil
}

// checkName returns an error if a setting has no effect on topics and brokers. For an unknown one it names the most similar one.
func checkName(key string) error {
	if d := configs.Broker(key); d != nil && d.Inert {
		return fmt.Errorf("%s has no effect on the simulated brokers, so the story cannot show it", key)
	}
	if key == plan.TxnFeature || configs.Broker(key) != nil || configs.Topic(key) != nil {
		return nil
	}
	known := plan.ClientSettings()
	for _, d := range slices.Concat(configs.Brokers(), configs.Groups()) {
		known = append(known, d.Name)
	}
	best := spell.Closest(key, known, len(key)/3+1)
	if best == "" {
		return fmt.Errorf("%s: clients, topics and brokers have no such config", key)
	}
	return fmt.Errorf("%s: clients, topics and brokers have no such config; did you mean %s?", key, best)
}

// short replaces the line of the plan at the beginning of an error by the name of the client.
func short(err error, actions []plan.Action) error {
	if err == nil {
		return nil
	}
	for _, a := range actions {
		if rest, ok := strings.CutPrefix(err.Error(), fmt.Sprintf("do %v: ", a)); ok && len(a.Args) > 0 {
			return errors.New(a.Args[0] + ": " + rest)
		}
	}
	return err
}
