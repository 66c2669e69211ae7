package serve

import (
	"maps"
	"os"
	"slices"

	"trial/host/configfile"
)

// ReadProperties reads a server.properties in Java's syntax, as Kafka does. It skips a byte order
// mark, which some editors add. Placeholders of config providers stay; Start replaces them.
func ReadProperties(path string) (map[string]string, error) { return configfile.Read(path) }

// resolve replaces the placeholders in Own and Settings. The maps of the caller stay unchanged.
func (c *Config) resolve() error {
	c.Own, c.Settings = maps.Clone(c.Own), maps.Clone(c.Settings)
	warnings, err := configfile.Resolve(os.LookupEnv, c.Own, c.Settings)
	if err != nil {
		return err
	}
	all := map[string]string{}
	maps.Copy(all, c.Own)
	maps.Copy(all, c.Settings)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if configfile.HasPlaceholder(all[name]) {
			warnings = append(warnings, name+" has a placeholder that no provider in config.providers has replaced: it is used as written")
		}
	}
	for _, w := range warnings {
		c.log().Warn(w)
	}
	return nil
}
