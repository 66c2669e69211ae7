package configfile

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

const providersConfig = "config.providers"

// placeholder matches ${PROVIDER:KEY} and ${PROVIDER:PATH:KEY} (ConfigTransformer).
var placeholder = regexp.MustCompile(`\$\{([^}]*?):(?:([^}]*?):)?([^}]*?)\}`)

// HasPlaceholder reports whether a value contains a placeholder.
func HasPlaceholder(value string) bool { return placeholder.MatchString(value) }

// OfProviders reports whether a config defines providers.
func OfProviders(name string) bool {
	return name == providersConfig || strings.HasPrefix(name, providersConfig+".")
}

// Resolve replaces the placeholders in the configs of a node (KIP-421). Later maps override earlier ones. As in Kafka,
// a placeholder without a value stays as it is; a warning has the reason if its provider is defined. Resolve removes the
// definitions of the providers, so a second call changes nothing.
func Resolve(lookupEnv func(string) (string, bool), layers ...map[string]string) (warnings []string, err error) {
	all, origin := map[string]string{}, map[string]map[string]string{}
	for _, layer := range layers {
		for name, value := range layer { // unordered: they go into maps
			all[name], origin[name] = value, layer
		}
		maps.DeleteFunc(layer, func(name, _ string) bool { return OfProviders(name) })
	}
	providers, err := newProviders(all, lookupEnv)
	if err != nil {
		return nil, err
	}
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if OfProviders(name) {
			continue
		}
		origin[name][name] = placeholder.ReplaceAllStringFunc(all[name], func(text string) string {
			part := placeholder.FindStringSubmatch(text)
			get := providers[part[1]]
			if get == nil {
				return text
			}
			value, err := get(part[2], part[3])
			switch {
			case err == nil:
				return value
			case errors.Is(err, errNoValue):
				warnings = append(warnings, fmt.Sprintf("%s: %q %v", name, text, err))
			default:
				errs = append(errs, fmt.Errorf("%s: %q: %w", name, text, err))
			}
			return text
		})
	}
	return warnings, errors.Join(errs...)
}
