package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka"
	"trial/engine/kafka/control/configs"
	"trial/internal/data/xslices"
)

// SettingNotes returns a note for each config in a plan that doesn't take effect as it does in Kafka. Validation
// accepts these configs, so that users can paste the settings of a real cluster.
func SettingNotes(p *Plan) (notes []string) {
	add := func(list ...Setting) {
		for _, s := range list {
			if note := SettingNote(p, s); note != "" {
				notes = xslices.AppendNew(notes, note)
			}
		}
	}
	add(p.Settings...)
	for _, t := range p.Topics {
		add(t.Configs...)
	}
	for _, u := range p.Updates {
		add(u.Setting)
	}
	for _, a := range p.Actions {
		if a.Verb == "config" || a.Verb == "create" {
			add(a.With...)
		}
	}
	return notes
}

// SettingNote says how a broker, topic or group config differs from Kafka in the cluster of a plan. It returns "" if
// the config takes effect.
func SettingNote(p *Plan, s Setting) string {
	given := s.Key + "=" + s.Value
	partitions, replicas := TopicDefaults(p, 0, 0)
	def := configs.Broker(s.Key)
	switch {
	case s.Value == "":
		return ""
	case s.Key == DefaultReplicas && configs.Whole(s.Value) > int64(len(p.Hosts())):
		return fmt.Sprintf("%s exceeds the number of brokers, so topics get %d replicas; Kafka would refuse to create them", given, replicas)
	case s.Key == DefaultPartitions && configs.Whole(s.Value) > maxPartitions:
		return fmt.Sprintf("%s exceeds Trial's limit, so topics get %d partitions", given, partitions)
	case p.Engine != nil: // see EngineNotes
		return ""
	case !p.simulates(s.Key):
		return s.Key + " is not simulated, and has no effect" // the value may be a password
	case s.Key == "replica.selector.class" && s.Value != configs.RackAwareSelector:
		return given + " is not simulated; consumers read from the leader"
	case s.Key == "max.connections.per.ip":
		return given + " limits all clients together, because simulated nodes share one address"
	case def != nil && isInteger(def) && def.Number(s.Value) > max(configs.Whole(s.Value), -1): // all negative limits mean "none"
		return fmt.Sprintf("%s is not simulated; the brokers use %d", given, def.Number(s.Value))
	}
	return ""
}

func isInteger(d *configs.Def) bool {
	return d.Type == kmsg.ConfigTypeInt || d.Type == kmsg.ConfigTypeLong || d.Type == kmsg.ConfigTypeShort
}

// hostConfigs are the prefixes of the broker configs that only a broker on real sockets reads. In a simulation the
// plan's users decide how clients log in, and nodes have no addresses.
var hostConfigs = []string{
	"ssl.", "security.", "sasl.enabled.", "sasl.jaas.", "sasl.login.", "sasl.mechanism.", "sasl.oauthbearer.", "sasl.server.callback.",
	"max.connections.per.ip.overrides",
}

// simulates reports whether Trial's simulated brokers read a config.
func (p *Plan) simulates(key string) bool {
	if def := kafka.OfListener(key); def != nil {
		isOfListener := func(name string) bool { return key == "listener.name."+name+"."+def.Name }
		isLimit := def.Name == "max.connections" || def.Name == "max.connection.creation.rate"
		return isLimit && slices.ContainsFunc(p.listenerNames(), isOfListener)
	}
	return !configs.IsInert(key) && !slices.ContainsFunc(hostConfigs, func(prefix string) bool { return strings.HasPrefix(key, prefix) })
}

// listenerNames returns the listeners of simulated brokers, as their configs spell them.
func (p *Plan) listenerNames() []string {
	switch {
	case p.HasCertificates():
		return []string{"controller", "sasl_plaintext", "ssl"}
	case p.Secured():
		return []string{"controller", "sasl_plaintext"}
	}
	return []string{"controller", "plaintext"}
}
