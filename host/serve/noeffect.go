package serve

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"trial/engine/kafka"
	"trial/engine/kafka/control/configs"
	"trial/internal/configfile"
)

// logNoEffect logs the configs that have no effect here, and those that Kafka does not define, in
// one line each.
func (c *Config) logNoEffect() {
	if c.Logger == nil {
		return
	}
	if names := kafka.NoEffect(c.Settings); len(names) > 0 {
		c.Logger.Info("configs without effect in this broker: " + strings.Join(names, ", "))
	}
	var unknown []string
	for _, name := range slices.Sorted(maps.Keys(c.Own)) {
		if configs.Broker(name) == nil && !strings.HasPrefix(name, "listener.name.") && !kafka.OfAuthorizer(name) {
			unknown = append(unknown, name+kafka.Suggest(name))
		}
	}
	if len(unknown) > 0 {
		c.Logger.Warn("configs that Kafka does not have: " + strings.Join(unknown, ", "))
	}
}

// withoutIdentity removes the identity of a node, and configs that Kafka does not define.
func withoutIdentity(set map[string]string) map[string]string {
	out := map[string]string{}
	for name, v := range set { // unordered: they go into a map
		if !configs.Place(name) && configs.Broker(name) != nil || slices.Contains(listenerConfigs, name) || kafka.OfAuthorizer(name) || kafka.OfListener(name) != nil ||
			configfile.OfProviders(name) {
			out[name] = v
		}
	}
	return out
}

// UseProperties applies the contents of a server.properties file. With Brokers or Peers, only its settings are used,
// for all brokers. Its listeners are then ignored, unless they use security or there are several client listeners.
// Config.Settings overrides the file.
func (c *Config) UseProperties(set map[string]string) {
	if c.Brokers == 0 && len(c.Peers) == 0 {
		c.Own = set
		return
	}
	all, own := withoutIdentity(set), &Config{Settings: withoutIdentity(set)}
	maps.Copy(own.Settings, c.Settings)
	if plan, err := own.sharedPlan(freeLoopback); err == nil && plan.plain() && !c.hasListeners() || errors.Is(err, errNoClientListener) {
		maps.DeleteFunc(all, func(name, _ string) bool { return slices.Contains(listenerConfigs, name) })
	}
	maps.Copy(all, c.Settings)
	c.Settings = all
}
