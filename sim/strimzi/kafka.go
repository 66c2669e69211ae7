package strimzi

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"trial/engine/kafka"
	"trial/engine/kafka/control/configs"
	"trial/internal/data/xslices"
	"trial/internal/kafka/wire"
	"trial/sim/cluster/plan"
)

// readKafka reads a Kafka resource.
func (l *loader) readKafka(res *resource) {
	for _, f := range res.spec.open([]string{"kafka", "zookeeper"}) {
		if f.name == "zookeeper" {
			l.older.zookeeper = f
		}
	}
	node, ok := find(res.spec.fields(), "kafka")
	if !ok {
		res.spec.key.fail("spec of Kafka %s has no kafka", res.name)
		return
	}
	l.readOperator(res)
	l.cluster.ELR = true // default of new clusters since Kafka 4.1
	list := node.open([]string{"version", "metadataVersion", "config", "rack", "replicas", "storage", "listeners", "authorization", "quotas"})
	l.older.replicas, _ = find(list, "replicas")
	l.older.storage, _ = find(list, "storage")
	if f, ok := find(list, "version"); ok {
		l.readVersion(f)
		l.cluster.Version = f.node.Value
	}
	if f, ok := find(list, "metadataVersion"); ok { // has priority over version
		l.readVersion(f)
	}
	for _, f := range list {
		switch f.name {
		case "listeners":
			l.readListeners(f)
		case "authorization":
			l.readAuthorization(f)
		case "quotas":
			l.readQuotas(f)
		case "rack":
			l.readRack(f)
		}
	}
	if f, ok := find(list, "config"); ok { // after the listeners, which may have configs
		l.readConfig(f)
	}
}

// readOperator reads the settings that decide what an update does.
func (l *loader) readOperator(res *resource) {
	o := &l.cluster.operator
	o.skipsCheck, o.resizes = res.marked("skip-broker-scaledown-check", true), res.marked("in-place-resizing", true)
	o.paused, o.cruiseControl = res.marked("pause-reconciliation", true), res.spec.at("cruiseControl").node != nil
	for _, v := range res.spec.at("cruiseControl", "autoRebalance").elements() {
		o.autoRebalance = append(o.autoRebalance, v.at("mode").scalar())
	}
}

// version is a version of Kafka or of its metadata, without the last part.
type version struct{ major, minor int }

func (v version) before(o version) bool {
	return v.major < o.major || v.major == o.major && v.minor < o.minor
}

// parseVersion reads a version such as "4.3.1" or "4.3-IV0".
func parseVersion(s string) (v version, ok bool) {
	number, _, _ := strings.Cut(s, "-")
	parts := append(strings.Split(number, "."), "")
	major, err1 := strconv.Atoi(parts[0])
	minor, err2 := strconv.Atoi(parts[1])
	return version{major, minor}, err1 == nil && err2 == nil
}

// readVersion reads a version of Kafka or of its metadata. New clusters have eligible leader replicas since 4.1.
func (l *loader) readVersion(f field) {
	s, ok := f.word()
	if !ok {
		return
	}
	v, ok := parseVersion(s)
	if !ok {
		f.fail("%s is %q; write a version, as in 4.3.1 or 4.3-IV0", f.path, s)
		return
	}
	l.cluster.metadata, l.cluster.ELR = v, !v.before(version{4, 1})
	if v != (version{4, 3}) && v != (version{4, 4}) {
		l.assume(&kafkaVersion, f.path)
	}
}

// readConfig checks spec.kafka.config against the broker's table of configs.
func (l *loader) readConfig(f field) {
	settings := map[string]string{}
	for _, kv := range f.fields() {
		v, ok := kv.nodeConfig()
		if !ok {
			continue
		}
		if l.dropped(kv.name) {
			l.ignore(kv.path + " (set by Strimzi)")
			continue
		}
		if kv.name == allowEveryone {
			l.allowEveryone = !l.fromProvider(kv, v) && kv.boolean()
			continue
		}
		l.config = append(l.config, kv)
		if strings.HasPrefix(kv.name, "listener.name.") { // the simulation has one listener for clients
			l.cluster.Moot = append(l.cluster.Moot, plan.Setting{Key: kv.name, Value: v})
			continue
		}
		d := configs.Setting(kv.name)
		if d == nil {
			l.strangeConfig(kv)
			continue
		}
		if l.fromProvider(kv, v) {
			continue
		}
		if want, ok := d.Want(v); !ok {
			kv.wrongConfig(v, fmt.Sprintf("%s = %q: must be %s", kv.name, v, want))
			continue
		}
		settings[kv.name] = v
		l.cluster.Set(kv.name, v)
	}
	if len(l.errs) == 0 {
		if err := kafka.Validate(settings); err != nil {
			at := f.value
			for _, kv := range l.config { // blame the last config without which the others are valid
				others := maps.Clone(settings)
				if delete(others, kv.name); kafka.Validate(others) == nil {
					at = kv.value
				}
			}
			at.fail("%s", strings.ReplaceAll(err.Error(), "\n", "; "))
		}
	}
}

// fromProvider reports whether a config provider gives a config its value. Only the pods know that value.
func (l *loader) fromProvider(kv field, v string) bool {
	if !providerReference.MatchString(v) {
		return false
	}
	l.warn("%s comes from a config provider (%s), so its value is unknown; Kafka's default applies, unless --set gives the value", kv.name, v)
	l.cluster.Moot = append(l.cluster.Moot, plan.Setting{Key: kv.name, Value: v})
	return true
}

// strangeConfig handles names that Trial's brokers do not support. Kafka accepts any name, because
// plug-ins have configs of their own. So only a name that is similar to one of Kafka's is an error.
func (l *loader) strangeConfig(kv field) {
	note := ""
	switch t := configs.Topic(kv.name); {
	case configs.Broker(kv.name) != nil || knownToKafka(kv.name):
	case t != nil && len(t.Synonyms) > 0:
		l.warn("%s is a config of topics, which brokers ignore; their default for it is %s", kv.name, t.Synonyms[0].Name)
	default:
		if near := nearest(kv.name, brokerConfigs()); near != "" {
			kv.key.fail("Kafka has no broker config %s; did you mean %s?", kv.name, near)
			return
		}
		note = " (unknown to Kafka, perhaps of a plug-in)"
	}
	l.ignore(kv.path + note)
	v, _ := kv.nodeConfig()
	l.cluster.Moot = append(l.cluster.Moot, plan.Setting{Key: kv.name, Value: v})
}

func brokerConfigs() []string {
	out := xslices.Map(configs.Brokers(), func(d configs.Def) string { return d.Name })
	return append(out, kafkaConfigs...)
}

// readTopic reads a KafkaTopic.
func (l *loader) readTopic(res resource) {
	t := topic{res: res, t: plan.Topic{Name: res.name}}
	for _, f := range res.spec.open([]string{"partitions", "replicas", "config", "topicName"}) {
		switch f.name {
		case "partitions":
			t.partitions, _ = f.number(1, 1<<31-1)
		case "replicas":
			t.replicas, _ = f.number(1, 32767)
			t.replicasAt = f.value
		case "topicName":
			t.t.Name, _ = f.word()
		case "config":
			for _, kv := range f.fields() {
				l.topicConfig(&t.t, kv)
			}
		}
	}
	if wire.InvalidTopicName(t.t.Name) != "" {
		res.nameAt.fail("%q is not a valid topic name: use up to 249 of the characters a-z A-Z 0-9 . _ -", t.t.Name)
	}
	if res.marked("managed", false) || res.marked("pause-reconciliation", true) {
		l.cluster.unmanaged = append(l.cluster.unmanaged, t.t.Name)
	}
	l.topics = append(l.topics, t)
}

func (l *loader) topicConfig(t *plan.Topic, kv field) {
	v, ok := kv.topicConfig()
	if !ok {
		l.ignore(kv.of + kv.path + " (no value: not set)")
		return
	}
	d := configs.Topic(kv.name)
	if d == nil && slices.Contains(plan.FormerTopicConfigs, kv.name) {
		l.cluster.former = append(l.cluster.former, formerConfig{t, kv.of + kv.path, plan.Setting{Key: kv.name, Value: v}})
		l.ignore(kv.of + kv.path + " (removed in Kafka 4.0)")
		return
	}
	if d == nil {
		known := xslices.Map(configs.Topics(), func(k configs.Def) string { return k.Name })
		if near := nearest(kv.name, known); near != "" {
			kv.key.fail("Kafka has no topic config %s; did you mean %s?", kv.name, near)
		} else {
			kv.key.fail("Kafka has no topic config %s", kv.name)
		}
		return
	}
	if err := d.Check(v); err != nil {
		kv.wrongConfig(v, err.Error())
		return
	}
	v = strings.Join(configs.List(v), ",") // Kafka accepts spaces after commas, plans do not
	if strings.ContainsAny(v, " \t\n") {
		kv.fail("%s = %q: spaces are not allowed", kv.name, v)
		return
	}
	t.Configs = append(t.Configs, plan.Setting{Key: kv.name, Value: v})
}
