package plan

import (
	"slices"

	"trial/client"
)

// ClientSetting reports whether "producer" and "consumer" actions take a setting.
func ClientSetting(key string) (producer, consumer bool) {
	has := func(known []clientConfig, own []string) bool {
		return slices.Contains(own, key) || slices.ContainsFunc(known, func(c clientConfig) bool { return c.name == key })
	}
	return has(producerConfigs(&client.ProducerConfig{}), loadSettings), has(consumerConfigs(&ConsumerConfig{}), workSettings)
}

// ClientSettings returns the names of all settings of the actions that start clients.
func ClientSettings() []string {
	all := slices.Concat(producerConfigs(&client.ProducerConfig{}), consumerConfigs(&ConsumerConfig{}), shareConfigs(&client.ShareConfig{}))
	return slices.Concat(loadSettings, workSettings, shareWorkSettings, configNames(all))
}
