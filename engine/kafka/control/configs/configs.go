// Package configs (internal) contains the tables of Kafka's topic, group and broker configs:
// types, defaults, validators, synonyms and documentation. It also finds the effective value of
// a config.
//
// # Invariants
//
//   - the tables are sorted by name and never change
//   - a value is accepted if, and only if, Kafka 4.4.0 accepts it (testdata/answers.txt)
//   - Lookup returns a value as Kafka prints it, for example " gzip " as gzip
//   - each config from which a topic config inherits is in the table of broker configs
//
// Not here: storing configs (image), permission to change them (control), the files that they
// come from (host/serve).
package configs

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/image"
)

// Def describes one config.
type Def struct {
	Name     string
	Type     kmsg.ConfigType
	Default  string    // see Null
	Null     bool      // the config has no default
	Synonyms []Synonym // broker configs that give a topic config its default, nearest first

	// Internal: DescribeConfigs shows the config only where it is set
	// (ConfigDef.defineInternal).
	Internal bool
	// Dynamic: a broker config that can be changed at run time. PerBroker: only for individual
	// brokers.
	Dynamic, PerBroker bool
	// AtRunTime: a broker config that can only be set at run time, such as a throttle.
	AtRunTime bool
	// Inert: a broker config of Kafka that has no effect on this engine, such as a number of
	// threads.
	Inert bool

	rule    rule
	minUsed int64 // the smallest value that the engine uses; Kafka may accept smaller ones
	doc     string
}

// Refusal is an error with exactly Kafka's message.
type Refusal string

func (r Refusal) Error() string { return string(r) }

// Refusef formats a Refusal.
func Refusef(format string, args ...any) Refusal { return Refusal(fmt.Sprintf(format, args...)) }

// Synonym is a broker config that provides the default of a topic config. Factor converts its
// unit to that of the topic config, for example from hours to milliseconds.
type Synonym struct {
	Name   string
	Factor int64
}

// Topic returns the definition of a topic config, nil if there is none.
func Topic(name string) *Def { return topicIndex[name] }

// Topics are all topic configs by name. Read only.
func Topics() []Def { return topicDefs }

// Group returns the definition of a config of a consumer group, nil if there is none.
func Group(name string) *Def { return groupIndex[name] }

// Groups are all configs of consumer groups by name. Read only.
func Groups() []Def { return groupDefs }

// Metrics returns the definition of a config of a client metrics subscription, nil if
// there is none.
func Metrics(name string) *Def { return metricsIndex[name] }

// Broker returns the definition of a broker config, nil if there is none.
func Broker(name string) *Def { return brokerIndex[name] }

// Brokers are Kafka's broker configs by name. Own returns those of this engine. Read only.
func Brokers() []Def { return brokerDefs }

// Of returns the definition of a config for a type of resource, nil if there is none.
func Of(resource int8, name string) *Def {
	switch resource {
	case image.ResourceTopic:
		return Topic(name)
	case image.ResourceBroker:
		return Broker(name)
	case image.ResourceClientMetrics:
		return Metrics(name)
	case image.ResourceGroup:
		return Group(name)
	}
	return nil
}

// Amend adds entries to a comma-separated list, or removes them (ConfigurationControlManager).
func Amend(list, words string, add bool) string {
	out := strings.FieldsFunc(list, func(r rune) bool { return r == ',' })
	for _, w := range strings.Split(words, ",") {
		i := slices.Index(out, w)
		if add && i < 0 {
			out = append(out, w)
		} else if !add && i >= 0 {
			out = slices.Delete(out, i, i+1)
		}
	}
	return strings.Join(out, ",")
}

// Dynamic returns the definition of a broker config that may be changed at run
// time, nil if there is none.
func Dynamic(name string) *Def {
	if d := Broker(name); d != nil && d.Dynamic {
		return d
	}
	return nil
}

// Setting returns the definition of a broker config that has an effect on this engine,
// nil if there is none.
func Setting(name string) *Def {
	if d := Broker(name); d != nil && !d.Inert {
		return d
	}
	return nil
}

// Alternatives are the names under which a broker config can be set, in order of priority
// (DynamicBrokerConfig.brokerConfigSynonyms).
func Alternatives(name string) []string {
	switch name {
	case "log.roll.ms", "log.roll.hours":
		return []string{"log.roll.ms", "log.roll.hours"}
	case "log.roll.jitter.ms", "log.roll.jitter.hours":
		return []string{"log.roll.jitter.ms", "log.roll.jitter.hours"}
	case "log.flush.interval.ms":
		return []string{"log.flush.interval.ms", "log.flush.scheduler.interval.ms"}
	case "log.retention.ms", "log.retention.minutes", "log.retention.hours":
		return []string{"log.retention.ms", "log.retention.minutes", "log.retention.hours"}
	}
	return []string{name}
}

// The definitions by name. They never change.
var (
	topicIndex   = index(topicDefs)
	groupIndex   = index(groupDefs)
	metricsIndex = index(metricsDefs)
	brokerIndex  = index(brokerDefs, trialDefs)
)

func index(tables ...[]Def) map[string]*Def {
	byName := map[string]*Def{}
	for _, defs := range tables {
		for i := range defs {
			byName[defs[i].Name] = &defs[i]
		}
	}
	return byName
}

// Unlisted reports whether responses show the config only where it is set: it is internal, or one of more.
func (d *Def) Unlisted(more []string) bool { return d.Internal || slices.Contains(more, d.Name) }

// Sensitive reports whether Kafka hides the value of the config.
func (d *Def) Sensitive() bool { return d.Type == kmsg.ConfigTypePassword }

// Documentation is Kafka's description of the config.
func (d *Def) Documentation() string { return unescape.Replace(d.doc) }

// Parse returns a value as Kafka prints it, or Kafka's error.
func (d *Def) Parse(value string) (string, error) {
	v, ok := parse(d.Type, value)
	if d.Type == kmsg.ConfigTypeClass && v == "" { // Kafka may know the class, but this engine loads none
		return "", Refusef("Invalid value %s for configuration %s: Class %[1]s could not be found.", value, d.Name)
	}
	if !ok {
		return "", Refusef("Invalid value %s for configuration %s: %s", value, d.Name, wrongType(d.Type))
	}
	if why := d.check(v); why != "" {
		return "", Refusal(why)
	}
	if d.rule.kind == "list" {
		v = unique(v)
	}
	return v, nil
}

// unique removes repeated entries of a list (ConfigDef.parseValue).
func unique(list string) string {
	var words []string
	for _, w := range strings.Split(list, ",") {
		if !slices.Contains(words, w) {
			words = append(words, w)
		}
	}
	return strings.Join(words, ",")
}

func wrongType(t kmsg.ConfigType) string {
	if t == kmsg.ConfigTypeBoolean {
		return "Expected value to be either true or false"
	}
	return "Not a number of type " + typeNames[t]
}

// Check returns Kafka's error for a value, nil if the value is valid.
func (d *Def) Check(value string) error {
	_, err := d.Parse(value)
	return err
}

// Want describes the valid values. ok reports whether value is valid.
func (d *Def) Want(value string) (want string, ok bool) {
	ok = d.Check(value) == nil
	switch d.Type {
	case kmsg.ConfigTypeBoolean:
		return "true or false", ok
	case kmsg.ConfigTypeInt, kmsg.ConfigTypeShort, kmsg.ConfigTypeLong:
		if d.rule.kind == "LambdaValidator" {
			return "a whole number from 1 to 9, or -1", ok
		}
		least, most := d.bounds()
		return fmt.Sprintf("a whole number from %d to %d", least, most), ok
	case kmsg.ConfigTypeDouble:
		if d.rule.least == "" {
			return "a number", ok
		}
		return fmt.Sprintf("a number from %s to %s, such as 0.5", d.rule.least, d.rule.most), ok
	case kmsg.ConfigTypeList:
		switch {
		case d.rule.kind == "ThrottledReplicaListValidator":
			return "* or a list of partition:broker, such as 0:1,1:2", ok
		case len(d.rule.words) == 0:
			return "a list of words, separated by commas", ok
		}
		return "a list of " + strings.Join(d.rule.words, ", ") + "", ok
	}
	if len(d.rule.words) == 0 {
		return "a text", ok
	}
	return "one of " + strings.Join(d.rule.words, ", "), ok
}

// Number is a valid value of the config as a number, raised to the smallest value that this
// engine uses.
func (d *Def) Number(value string) int64 { return max(Whole(value), d.minUsed) }

// List splits a comma-separated value. An empty value gives an empty list.
func List(v string) []string {
	var out []string
	for w := range strings.SplitSeq(v, ",") {
		if w = strings.TrimSpace(w); w != "" {
			out = append(out, w)
		}
	}
	return out
}

var unescape = strings.NewReplacer(`\\`, `\`, `\t`, "\t", `\n`, "\n", `\r`, "\r")
