package configs

import (
	"math"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/image"
)

// Value is an effective config value and its source.
type Value struct {
	Value  string
	Source kmsg.ConfigSource
}

// Lookup finds effective values: those that are set in an image have priority over the static
// configs of a node. With Node -1 it uses only cluster-wide broker configs, like the
// controller. It returns values as Kafka prints them, except for Given, which returns them as
// they were set. An invalid value can only come from the metadata of another Kafka version;
// like Kafka, Lookup ignores it.
type Lookup struct {
	Image  *image.Image
	Node   int32
	Static map[string]string
	// Raw returns values as they were set.
	Raw bool
}

// parseValue parses a value that was set. ok is false if it is not valid.
func (l Lookup) parseValue(d *Def, set string, source kmsg.ConfigSource) (Value, bool) {
	v, err := d.Parse(set)
	if l.Raw {
		v = set
	}
	return Value{v, source}, err == nil
}

// Topic is the effective value of a topic config. With an empty topic it is the value for
// topics without configs of their own.
func (l Lookup) Topic(topic string, d *Def) Value {
	if topic != "" {
		if v, ok := l.Image.Config(image.ResourceTopic, topic, d.Name); ok {
			if v, ok := l.parseValue(d, v, kmsg.ConfigSourceDynamicTopicConfig); ok {
				return v
			}
		}
	}
	return l.Inherited(d)
}

// Group is the effective value of a config of a consumer group.
func (l Lookup) Group(group string, d *Def) Value {
	if v, ok := l.Image.Config(image.ResourceGroup, group, d.Name); ok {
		if v, ok := l.parseValue(d, v, kmsg.ConfigSourceGroupConfig); ok {
			return v
		}
	}
	if d.Null && len(d.Synonyms) > 0 { // streams.assignor.name has no default of its own
		return l.Broker(Broker(d.Synonyms[0].Name))
	}
	return l.Inherited(d)
}

// Named is a broker config with its value.
type Named struct {
	Name string
	Value
}

// Given lists the sources of a broker config as DescribeConfigs shows them: all names of the
// config at each level, in order of priority. The list begins with the first entry that has the
// name itself (ConfigHelper.configSynonyms).
func (l Lookup) Given(name string) []Named {
	var given []Named
	levels, names := l.levels(), Alternatives(name)
	if rest, ok := strings.CutPrefix(name, "listener.name."); ok { // the config for all listeners is a synonym
		if _, base, _ := strings.Cut(rest, "."); Broker(base) != nil {
			names = append(names, base)
		}
	}
	for _, value := range [...]func(string) (Value, bool){levels[0].value, levels[1].value, levels[2].value, byDefault} {
		for _, n := range names {
			if v, ok := value(n); ok && (n == name || len(given) > 0) {
				given = append(given, Named{n, v})
			}
		}
	}
	return given
}

func byDefault(name string) (Value, bool) {
	d := Broker(name)
	if d == nil || d.Null || d.AtRunTime {
		return Value{}, false
	}
	return Value{d.Default, kmsg.ConfigSourceDefaultConfig}, true
}

// Inherited is the value that a topic config gets from its synonyms, or else its default.
func (l Lookup) Inherited(d *Def) Value {
	for _, level := range l.levels() {
		for _, s := range d.Synonyms {
			if v, ok := level.value(s.Name); ok {
				v.Value = scale(v.Value, s.Factor)
				if d.Name == "retention.ms" && strings.HasPrefix(trim(v.Value), "-") {
					v.Value = "-1" // KafkaConfig.logRetentionTimeMillis
				}
				if own, ok := l.parseValue(d, v.Value, v.Source); ok {
					return own
				}
			}
		}
	}
	return Value{d.Default, kmsg.ConfigSourceDefaultConfig}
}

// Broker is the effective value of a broker config.
func (l Lookup) Broker(d *Def) Value {
	for _, level := range l.levels() {
		if v, ok := level.value(d.Name); ok {
			if own, ok := l.parseValue(d, v.Value, v.Source); ok {
				return own
			}
		}
	}
	return Value{d.Default, kmsg.ConfigSourceDefaultConfig}
}

// level is one source of broker configs.
type level struct {
	source  kmsg.ConfigSource
	dynamic *image.Resource
	static  map[string]string
}

// levels returns the sources in the order of their priority: the node, the cluster, the static configs.
func (l Lookup) levels() [3]level {
	levels := [3]level{
		{source: kmsg.ConfigSourceDynamicBrokerConfig},
		{source: kmsg.ConfigSourceDynamicDefaultBrokerConfig, dynamic: l.Image.Resource(image.ResourceBroker, "")},
		{source: kmsg.ConfigSourceStaticBrokerConfig, static: l.Static},
	}
	if l.Node >= 0 {
		levels[0].dynamic = l.Image.Resource(image.ResourceBroker, image.BrokerResource(l.Node))
	}
	return levels
}

func (l level) value(name string) (Value, bool) {
	v, ok := l.dynamic.Value(name)
	if l.static != nil {
		v, ok = l.static[name]
	}
	return Value{v, l.source}, ok
}

// scale converts the unit of a synonym. A value that is not a number stays unchanged, since it
// was checked when it was set.
func scale(v string, factor int64) string {
	if factor == 1 {
		return v
	}
	n, err := strconv.ParseInt(strings.TrimSpace(v), 10, 64)
	if err != nil || n < 0 || n > math.MaxInt64/factor {
		return v
	}
	return strconv.FormatInt(n*factor, 10)
}

// Int is the effective value of a numeric topic config.
func (l Lookup) Int(topic, name string) int64 {
	d := Topic(name)
	return d.Number(l.Topic(topic, d).Value)
}

// Bool is the effective value of a boolean topic config.
func (l Lookup) Bool(topic, name string) bool { return l.Topic(topic, Topic(name)).Value == "true" }
