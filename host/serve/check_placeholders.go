package serve

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// checkPlaceholders returns an error for a value that Kafka would get from a config provider
// (KIP-421). The error does not contain the value, which may have a password.
func (c *Config) checkPlaceholders() error {
	all := map[string]string{}
	maps.Copy(all, c.Own)
	maps.Copy(all, c.Settings)
	if strings.TrimSpace(all["config.providers"]) == "" {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if strings.Contains(all[name], "${") {
			return fmt.Errorf("%s has a placeholder: config providers are not supported, write the value itself", name)
		}
	}
	return nil
}
