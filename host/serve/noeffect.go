package serve

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"trial/engine/kafka"
	"trial/engine/kafka/control/configs"
	"trial/host/configfile"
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
	var unknown, ofOneNode []string
	for _, name := range slices.Concat(slices.Sorted(maps.Keys(c.Own)), c.ignored) {
		if configs.Broker(name) == nil && !strings.HasPrefix(name, "listener.name.") && !kafka.OfAuthorizer(name) {
			unknown = append(unknown, name+kafka.Suggest(name))
		} else if slices.Contains(c.ignored, name) {
			ofOneNode = append(ofOneNode, name)
		}
	}
	if len(ofOneNode) > 0 {
		c.Logger.Warn("configs of the file that are ignored with --brokers or --peers: " + strings.Join(ofOneNode, ", "))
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

// UseProperties applies the contents of a server.properties file. With Brokers or Peers, its settings, rack and log
// directories apply to all brokers. Start then logs what is ignored: the node's identity, and the listeners, unless they
// use security or there are several client listeners. The fields of Config override the file.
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
	if rack := strings.TrimSpace(set["broker.rack"]); rack != "" && len(c.Racks) == 0 {
		c.Racks = slices.Repeat([]string{rack}, max(c.Brokers, len(c.Peers)))
	}
	if c.Data == "" {
		c.Data = logDirsOf(set)
		if dir := set[metadataDir]; dir != "" && c.Data != "" { // other data has its own metadata log
			all[metadataDir] = dir
		}
	}
	maps.Copy(all, c.Settings)
	c.Settings = all
	for _, name := range slices.Sorted(maps.Keys(set)) {
		if _, isUsed := all[name]; !isUsed && !slices.Contains([]string{"broker.rack", "log.dir", "log.dirs"}, name) {
			c.ignored = append(c.ignored, name)
		}
	}
}
