package kafka

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
)

// alteredConfigs returns the configs of one broker, or the defaults for all brokers, as they
// would be after a change (ConfigAdminManager.prepareIncrementalConfigs).
func (b *Broker) alteredConfigs(a *alteration) (map[string]string, error) {
	after := map[string]string{}
	if !a.replacesAll {
		for _, e := range b.image.Configs(a.key.Type, a.key.Name) {
			if configs.Dynamic(e.Name) != nil || configs.Broker(e.Name) == nil {
				after[e.Name] = e.Value
			}
		}
	}
	for _, e := range a.ops {
		switch e.Op {
		case kmsg.IncrementalAlterConfigOpSet:
			after[e.Name] = *e.Value
		case kmsg.IncrementalAlterConfigOpDelete:
			delete(after, e.Name)
		case kmsg.IncrementalAlterConfigOpAppend, kmsg.IncrementalAlterConfigOpSubtract:
			d := configs.Broker(e.Name)
			if d == nil {
				return nil, configs.Refusef("Unknown config name: %s", e.Name)
			}
			if d.Type != kmsg.ConfigTypeList {
				return nil, configs.Refusef("Config value %s is not allowed for config key: %s", strings.ToLower(e.Op.String()), e.Name)
			}
			old, set := after[e.Name]
			if !set {
				old = d.Default
			}
			after[e.Name] = configs.Amend(old, *e.Value, e.Op == kmsg.IncrementalAlterConfigOpAppend)
		}
	}
	return after, nil
}

// checkDynamic returns Kafka's error for the dynamic configs of one broker (own), or for the
// defaults of all brokers (DynamicBrokerConfig.validate).
func (b *Broker) checkDynamic(set map[string]string, own bool) error {
	if err := checkUpdateModes(set, own); err != nil {
		return err
	}
	after := maps.Clone(b.static)
	if own {
		override(after, b.dynamicConfigs(""))
		override(after, set)
	} else {
		override(after, set)
		override(after, b.dynamicConfigs(image.BrokerResource(b.cfg.NodeID)))
	}
	if err := configs.CheckTogether(after); err != nil {
		return err
	}
	if err := configs.CheckCordoned(after[cordonedDirs], b.logDirNames()); err != nil {
		return err
	}
	return b.checkThreads(after)
}

// dynamicConfigs returns the dynamic configs of a broker. Without a name, it returns the dynamic
// defaults of all brokers.
func (b *Broker) dynamicConfigs(broker string) map[string]string {
	set := map[string]string{}
	for _, e := range b.image.Configs(image.ResourceBroker, broker) {
		set[e.Name] = e.Value
	}
	return set
}

// effectiveConfigs returns all configs that are set for this broker, with the values as they were
// set.
func (b *Broker) effectiveConfigs() map[string]string {
	all := maps.Clone(b.static)
	override(all, b.dynamicConfigs(""))
	override(all, b.dynamicConfigs(image.BrokerResource(b.cfg.NodeID)))
	return all
}

// override sets configs, and removes the same configs under other names.
func override(all, set map[string]string) {
	for _, name := range slices.Sorted(maps.Keys(set)) {
		for _, n := range configs.Alternatives(name) {
			delete(all, n)
		}
		all[name] = set[name]
	}
}

// checkUpdateModes checks which configs may be changed at run time, and for which brokers. A
// config that Kafka does not define may belong to a plug-in.
func checkUpdateModes(set map[string]string, own bool) error {
	var fixed, bare, single []string
	var wrong error
	for _, name := range slices.Sorted(maps.Keys(set)) {
		base := name
		if rest, ok := strings.CutPrefix(name, "listener.name."); ok {
			_, base, _ = strings.Cut(rest, ".")
		}
		d := configs.Broker(base)
		if d == nil {
			continue
		}
		if base == name && (!d.Dynamic || name == "listeners" && own || name == "listener.security.protocol.map" && own) {
			fixed = append(fixed, name)
			continue
		}
		if strings.HasPrefix(name, "ssl.keystore.") || strings.HasPrefix(name, "ssl.truststore.") || name == "ssl.key.password" {
			bare = append(bare, name)
		}
		if d.PerBroker || base != name && !slices.Contains([]string{"max.connections", "max.connection.creation.rate", "num.network.threads"}, base) {
			single = append(single, name)
		}
		if err := d.Check(set[name]); wrong == nil {
			wrong = err
		}
	}
	refuse := func(why string, names []string) error {
		return configs.Refusef("%s: [%s]", why, strings.Join(names, ", "))
	}
	switch {
	case len(fixed) > 0:
		return refuse("Cannot update these configs dynamically", fixed)
	case len(bare) > 0:
		return refuse("These security configs can be dynamically updated only per-listener using the listener prefix", bare)
	case wrong != nil:
		return wrong
	case !own && len(single) > 0:
		return refuse("Cannot update these configs at default cluster level, broker id must be specified", single)
	}
	return nil
}

// checkThreads allows at least half, and at most double, the current number of threads
// (DynamicThreadPool, LogCleaner). This engine has no such threads, but tools get the same
// errors.
func (b *Broker) checkThreads(after map[string]string) error {
	l := b.lookup()
	for _, name := range []string{"background.threads", "num.io.threads", "num.recovery.threads.per.data.dir", "num.replica.fetchers", "log.cleaner.threads"} {
		d := configs.Broker(name)
		v, set := after[name]
		if !set {
			v = d.Default
		}
		will, is := configs.Whole(v), configs.Whole(l.Broker(d).Value)
		why := ""
		switch cleaner := name == "log.cleaner.threads"; {
		case will < is/2 && cleaner:
			why = fmt.Sprintf("Log cleaner threads cannot be reduced to less than half the current value %d", is)
		case will > is*2 && cleaner:
			why = fmt.Sprintf("Log cleaner threads cannot be increased to more than double the current value %d", is)
		case will < is/2:
			why = fmt.Sprintf("Dynamic thread count update validation failed for %s=%d, value should be at least half the current value %d", name, will, is)
		case will > is*2:
			why = fmt.Sprintf("Dynamic thread count update validation failed for %s=%d, value should not be greater than double the current value %d", name, will, is)
		default:
			continue
		}
		return invalidDynamic(why)
	}
	return nil
}

// invalidDynamic is the error of a part of the broker that refuses a change. Kafka wraps its exception as the value of a
// config with this name (DynamicBrokerConfig.processReconfiguration).
func invalidDynamic(why string) error {
	return configs.Refusal("Invalid value org.apache.kafka.common.config.ConfigException: " + why + " for configuration Invalid dynamic configuration")
}
