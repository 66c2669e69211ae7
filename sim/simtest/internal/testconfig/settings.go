package testconfig

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/configs"
	"trial/sim/climate"
	"trial/sim/cluster/plan"
)

// Settings sorts configs by name. It normalizes numbers and booleans, such as " 2" to "2" and "TRUE" to "true",
// because Kafka accepts both forms and the checkers compare config values as strings.
func Settings(m map[string]string) []plan.Setting {
	var out []plan.Setting
	for _, key := range slices.Sorted(maps.Keys(m)) {
		value := m[key]
		def := cmp.Or(configs.Broker(key), configs.Topic(key), configs.Group(key))
		if def != nil && slices.Contains([]kmsg.ConfigType{kmsg.ConfigTypeBoolean, kmsg.ConfigTypeInt, kmsg.ConfigTypeShort, kmsg.ConfigTypeLong}, def.Type) {
			if parsed, err := def.Parse(value); err == nil {
				value = parsed
			}
		}
		out = append(out, plan.Setting{Key: key, Value: value})
	}
	return out
}

// TopicOf completes a topic with the defaults in Config.Set, or else with those of simtest.
func (c Config) TopicOf(t Topic) plan.Topic {
	given := plan.Plan{Brokers: int32(min(c.Brokers, plan.MaxBrokers)), Settings: Settings(c.Set)}
	partitions, replicas := plan.TopicDefaults(&given, 1, int32(min(3, c.Brokers)))
	own := map[string]string{}
	for key, value := range c.Set {
		if configs.Topic(key) != nil && configs.Broker(key) == nil { // the brokers don't know it, so they can't pass it on
			own[key] = value
		}
	}
	maps.Copy(own, t.Set)
	return plan.Topic{Name: t.Name, Partitions: cmp.Or(Clamp32(t.Partitions), partitions), Replicas: cmp.Or(Clamp32(t.Replicas), replicas), Configs: Settings(own)}
}

// Clamp32 keeps a huge number huge, so that it is refused.
func Clamp32(n int) int32 { return int32(min(max(n, math.MinInt32), math.MaxInt32)) }

// HasRandomConfigs reports whether the seed chooses the settings that the user leaves open. In Run, the fault modes
// that test only the brokers are searches, and do so by themselves.
func (c Config) HasRandomConfigs() bool {
	return c.RandomConfigs || !c.Live && c.Faults != NoFaults && !c.Faults.HitsWorkers()
}

// MirrorsKafka reports whether a test asks how Kafka behaves, including its timing, rather than searching for a failure.
func (c Config) MirrorsKafka() bool { return !c.RandomConfigs && !c.Live && c.Faults == NoFaults }

// removeSurprises takes the random choices out of a plan that a user of Kafka could mistake for Kafka's behaviour.
func (c Config) removeSurprises(p *plan.Plan, e *plan.Engine) {
	if c.MirrorsKafka() {
		p.Buggify = false // short fetch responses and late ISR changes
		p.Net.TCPTimeout = climate.UsualTCPTimeout()
	}
	if _, isGiven := c.Set[configs.InternalSegmentBytes]; !isGiven {
		rollByIndex(p, e)
	}
}

// The sizes from which Kafka derives when an index is full: the bytes of records between two entries by default, and
// the bytes of an entry in the time index.
const (
	indexInterval  = 4096
	indexEntrySize = 12
)

// rollByIndex replaces a random segment size by an index size that rolls the topics' segments about as often. Brokers
// reject a batch that is larger than a segment, whereas a full index only starts the next one.
func rollByIndex(p *plan.Plan, e *plan.Engine) {
	size := p.SettingOr(configs.InternalSegmentBytes, 0)
	p.Withdraw(configs.InternalSegmentBytes)
	if size == 0 || e != nil && !e.KafkaLogs {
		return
	}
	decides := func(s plan.Setting) bool {
		return slices.Contains([]string{
			"segment.bytes", configs.InternalSegmentBytes, "segment.index.bytes", "log.index.size.max.bytes", "index.interval.bytes", "log.index.interval.bytes",
		}, s.Key)
	}
	for i := range p.Topics {
		if t := &p.Topics[i]; !slices.ContainsFunc(slices.Concat(t.Configs, p.Settings), decides) {
			p.OfferTopic(t, "segment.index.bytes", strconv.FormatInt((size/indexInterval+1)*indexEntrySize, 10))
		}
	}
}
