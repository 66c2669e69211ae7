package tlsconf

import (
	"fmt"
	"regexp"
)

// placeholder is the form of a value for a config provider (ConfigTransformer in Kafka).
var placeholder = regexp.MustCompile(`^\$\{[^}:]+:[^}]+\}$`)

// explainPlaceholder adds a likely cause to the error of a store whose password is a placeholder.
func (c *Conf) explainPlaceholder(err error) error {
	for _, name := range []string{"ssl.keystore.password", "ssl.key.password", "ssl.truststore.password"} {
		if placeholder.MatchString(c.get(name)) {
			return fmt.Errorf("%w; %s is a placeholder that no provider in config.providers has replaced", err, name)
		}
	}
	return err
}
