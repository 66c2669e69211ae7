package strimzi

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"trial/clock"
	"trial/engine/kafka/control/configs"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// Change is the difference between a running cluster and changed files, as the operator
// applies it.
type Change struct {
	Configs []ConfigChange
	Version string   // new Kafka version, or "" if it stays
	Added   []Member // new brokers
	Removed []Member
	Topics  []TopicChange
	// Rolls is true if the nodes must be restarted, one after the other.
	Rolls bool
	// Access describes changes to listeners, users, ACLs and quotas, and their consequences.
	Access []string

	to *Cluster // after the change
	// deleted are the members of Removed whose replicas are not moved. kept are brokers whose removal Strimzi reverts.
	deleted, kept []Member
	restarted     []string // the pools whose pods are replaced; nil for all
	others        []string // describes the changes of fields that are not compared otherwise
	assumed       []assumption
}

// ConfigChange is a changed value in spec.kafka.config.
type ConfigChange struct {
	Key, From, To string
	AtRunTime     bool // Kafka applies it without a restart
	Moot          bool // it has no effect in a simulation, except for restarts
}

// TopicChange is a KafkaTopic that was added or removed, or that has more partitions or other
// configs.
type TopicChange struct {
	Name    string
	Created *plan.Topic // nil if the topic already exists
	Deleted bool
	From    int32 // current number of partitions
	To      int32 // new number of partitions, 0 if it stays
	Configs []ConfigChange
}

// Update compares a running cluster with the changed files. The error lists everything that
// the operator would reject or that cannot be simulated. Eligible leader replicas stay as they are: Strimzi updates only
// the feature metadata.version.
func (c *Cluster) Update(to *Cluster, zones int) (*Change, error) {
	var wrong []string
	refuse := func(format string, args ...any) { wrong = append(wrong, fmt.Sprintf(format, args...)) }
	if c.Name != to.Name {
		refuse("the files describe the cluster %s, but the running cluster is %s", to.Name, c.Name)
	}
	if c.Rack != to.Rack {
		refuse("spec.kafka.rack cannot be added or removed in a simulated cluster")
	}
	if to.paused {
		refuse("the operator applies no change while the Kafka resource has the annotation strimzi.io/pause-reconciliation")
	}
	if v, ok := parseVersion(to.Version); ok && v.before(c.metadata) {
		refuse("the operator does not downgrade to Kafka %s while the metadata version is %d.%d", to.Version, c.metadata.major, c.metadata.minor)
	}
	ch := &Change{}
	if c.Version != to.Version {
		ch.Version, ch.Rolls = to.Version, true
	}
	ch.compareConfigs(c, to)
	ch.compareRemoved(c, to, zones, refuse)
	ch.compareAdded(c, to, zones, refuse)
	ch.compareTopics(c, to, refuse)
	ch.compareAccess(c, to)
	if ch.compareGiven(c, to); ch.Rolls {
		ch.restarted = nil
	}
	ch.Rolls = ch.Rolls || ch.restarted != nil
	ch.checkEngine(c, to, refuse)
	if len(wrong) > 0 {
		return nil, fmt.Errorf("%s", strings.Join(wrong, "\n"))
	}
	return ch, nil
}

// Nothing reports whether the new files leave the cluster unchanged.
func (ch *Change) Nothing() bool {
	return len(ch.Configs)+len(ch.Added)+len(ch.Removed)+len(ch.Topics)+len(ch.Access)+len(ch.kept)+len(ch.others) == 0 && !ch.Rolls
}

// After returns the cluster that the changed files describe.
func (ch *Change) After() *Cluster { return ch.to }

// compareConfigs finds changed configs. A config that was removed gets its default.
func (ch *Change) compareConfigs(c, to *Cluster) {
	for _, moot := range [2]bool{false, true} {
		was, will := c.Settings, to.Settings
		if moot {
			was, will = c.Moot, to.Moot
		}
		keys := xslices.Map(slices.Concat(was, will), func(s plan.Setting) string { return s.Key })
		slices.Sort(keys)
		for _, key := range slices.Compact(keys) {
			x := ConfigChange{Key: key, From: valueOf(was, key), To: valueOf(will, key), AtRunTime: configs.Dynamic(key) != nil, Moot: moot}
			if x.From != x.To {
				ch.Configs = append(ch.Configs, x)
				ch.Rolls = ch.Rolls || !x.AtRunTime
			}
		}
	}
}

// valueOf returns the value of a config, else its default, else "".
func valueOf(list []plan.Setting, key string) string {
	for _, s := range list {
		if s.Key == key {
			return s.Value
		}
	}
	if d := configs.Broker(key); d != nil {
		return d.Default
	}
	return ""
}

// compareTopics rejects changes that the Topic Operator rejects, and topics with more
// replicas than there are brokers left.
func (ch *Change) compareTopics(c, to *Cluster, refuse func(string, ...any)) {
	left := int(c.brokers()) + len(ch.Added) - len(ch.Removed) - len(ch.kept)
	for _, t := range c.topics() {
		if int(t.Replicas) > left && len(ch.Removed)+len(ch.kept) > len(ch.deleted) {
			refuse("the topic %s has %d replicas, and only %d brokers would remain: Strimzi removes only empty brokers", t.Name, t.Replicas, left)
		}
	}
	for i := range to.Topics {
		t := &to.Topics[i]
		k := topicAt(c.Topics, t.Name)
		if slices.Contains(to.unmanaged, t.Name) {
			if k < 0 || !reflect.DeepEqual(*t, c.Topics[k]) || !slices.Contains(c.unmanaged, t.Name) {
				ch.others = append(ch.others, "topic "+t.Name+" stays as it is: the Topic Operator does not reconcile it")
			}
			continue
		}
		if k < 0 {
			ch.Topics = append(ch.Topics, TopicChange{Name: t.Name, Created: t})
			continue
		}
		was := &c.Topics[k]
		if t.Partitions < was.Partitions {
			refuse("KafkaTopic %s: it has %d partitions, and Kafka cannot remove partitions", t.Name, was.Partitions)
		}
		if t.Replicas != was.Replicas {
			refuse("KafkaTopic %s: it has %d replicas; without Cruise Control the operator does not change that, and with it partitions are reassigned, which scenario reassignment simulates", t.Name, was.Replicas)
		}
		if x := compareTopic(was, t); x.To > 0 || len(x.Configs) > 0 {
			ch.Topics = append(ch.Topics, x)
		}
	}
	for _, t := range c.Topics {
		switch {
		case !to.HasTopics || topicAt(to.Topics, t.Name) >= 0:
		case slices.Contains(c.unmanaged, t.Name):
			ch.others = append(ch.others, "topic "+t.Name+" stays without its KafkaTopic: the Topic Operator does not reconcile it")
		default:
			ch.Topics = append(ch.Topics, TopicChange{Name: t.Name, Deleted: true})
		}
	}
}

func topicAt(list []plan.Topic, name string) int {
	return slices.IndexFunc(list, func(t plan.Topic) bool { return t.Name == name })
}

// compareTopic finds new partitions and changed configs of a topic.
func compareTopic(was, will *plan.Topic) TopicChange {
	x := TopicChange{Name: was.Name, From: was.Partitions}
	if will.Partitions > was.Partitions {
		x.To = will.Partitions
	}
	keys := xslices.Map(slices.Concat(was.Configs, will.Configs), func(s plan.Setting) string { return s.Key })
	slices.Sort(keys)
	for _, key := range slices.Compact(keys) {
		if from, to := plan.ConfigValue(was.Configs, key), plan.ConfigValue(will.Configs, key); from != to {
			x.Configs = append(x.Configs, ConfigChange{Key: key, From: from, To: to, AtRunTime: true})
		}
	}
	return x
}

// Lines describes the operator's actions for the user.
func (ch *Change) Lines() []string {
	var out []string
	if ch.Version != "" {
		out = append(out, "Kafka "+ch.Version+": the nodes are restarted")
	}
	for _, x := range ch.Configs {
		how := "the nodes are restarted"
		if x.AtRunTime {
			how = "at run time"
		}
		out = append(out, fmt.Sprintf("%s from %s to %s: %s", x.Key, unset(x.From), unset(x.To), how))
	}
	out = slices.Concat(out, ch.others, ch.nodeLines())
	for i := range ch.Topics {
		out = append(out, ch.Topics[i].lines()...)
	}
	return append(out, ch.Access...)
}

// lines describes the change of one topic.
func (x *TopicChange) lines() []string {
	switch {
	case x.Created != nil:
		return []string{fmt.Sprintf("topic %s is created with %d partitions and %d replicas", x.Name, x.Created.Partitions, x.Created.Replicas)}
	case x.Deleted:
		return []string{fmt.Sprintf("topic %s is deleted, with all its records", x.Name)}
	}
	var out []string
	if x.To > 0 {
		out = append(out, fmt.Sprintf("topic %s gets %d partitions, %d more; keys are assigned to other partitions, existing records do not move", x.Name, x.To, x.To-x.From))
	}
	for _, c := range x.Configs {
		out = append(out, fmt.Sprintf("topic %s: %s from %s to %s: at run time", x.Name, c.Key, unset(c.From), unset(c.To)))
	}
	return out
}

func unset(value string) string {
	if value == "" {
		return "unset"
	}
	return value
}

// Question returns the scenario that applies this change to the running cluster.
func (ch *Change) Question() Question {
	return Question{Key: "update", Name: "update", change: ch}
}

// put adds the change to a plan, from the given time on.
func (ch *Change) put(c *Cluster, p *plan.Plan, at clock.Instant, members []Member) {
	for _, x := range ch.Configs {
		if x.Moot {
			continue
		}
		p.Updates = append(p.Updates, plan.Update{At: at, Setting: plan.Setting{Key: x.Key, Value: x.To}})
	}
	ch.putTopics(p, at)
	if c.engine == nil {
		ch.putAccess(c, p, at)
	}
	ch.putNodes(c, p, at, members)
}

// metadataAge is metadata.max.age.ms of clients whose topics change. Kafka's default of five
// minutes is longer than a run, so clients would not find new partitions.
const metadataAge = 5 * clock.Second

// putTopics adds topic changes to the plan: created and deleted topics, new partitions and
// configs.
func (ch *Change) putTopics(p *plan.Plan, at clock.Instant) {
	share := int32(max(1, MaxPartitions/len(p.Topics)))
	update := func(topic, key, value string) {
		p.Updates = append(p.Updates, plan.Update{At: at, Topic: topic, Setting: plan.Setting{Key: key, Value: value}})
	}
	for _, x := range ch.Topics {
		if x.Created != nil {
			t := *x.Created
			t.From, t.Partitions = at, min(t.Partitions, share)
			p.Topics = append(p.Topics, t)
			continue
		}
		t := &p.Topics[topicAt(p.Topics, x.Name)]
		if x.Deleted {
			t.Until = at
			continue
		}
		if x.To > 0 { // if there are many new partitions, only some are simulated, like those of existing topics
			update(x.Name, "partitions", strconv.Itoa(int(t.Partitions+min(x.To-x.From, share))))
		}
		for _, c := range x.Configs {
			update(x.Name, c.Key, c.To)
		}
	}
	for i := range p.Clients {
		c := &p.Clients[i]
		if c.Topics = len(p.Topics); len(ch.Topics) > 0 {
			c.MetadataAgeMs = int(metadataAge.Ms())
		}
	}
}
