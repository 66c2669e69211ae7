package tlsconf

import (
	"errors"
	"slices"
	"strings"
)

// reconfigurable are the configs that can be changed while a node runs (SslConfigs.RECONFIGURABLE_CONFIGS).
var reconfigurable = [...]string{
	"ssl.keystore.type", "ssl.keystore.location", "ssl.keystore.password", "ssl.key.password", "ssl.keystore.certificate.chain", "ssl.keystore.key",
	"ssl.truststore.type", "ssl.truststore.location", "ssl.truststore.password", "ssl.truststore.certificates",
}

// storeConfigs are the values of the reconfigurable configs.
type storeConfigs [len(reconfigurable)]string

// storeConfigs returns the values for this listener: the dynamic configs with its prefix, and else the static ones.
func (c *Conf) storeConfigs(dynamic map[string]string) (values storeConfigs) {
	prefix := "listener.name." + strings.ToLower(c.opt.Listener) + "."
	for i, name := range reconfigurable {
		if v, ok := dynamic[prefix+name]; ok {
			values[i] = strings.TrimSpace(v)
		} else {
			values[i] = c.get(name)
		}
	}
	return values
}

// over returns these values, and those of static for the other configs.
func (values *storeConfigs) over(static settings) settings {
	return func(name string) string {
		if i := slices.Index(reconfigurable[:], name); i >= 0 {
			return values[i]
		}
		return static(name)
	}
}

// CheckConfigs returns Kafka's error if the listener could not continue with these dynamic configs of its node
// (SslFactory.validateReconfiguration). It logs the reason. As in Kafka, nothing is checked if no value changes.
func (c *Conf) CheckConfigs(dynamic map[string]string) error {
	values := c.storeConfigs(dynamic)
	if values == *c.wanted.Load() {
		return nil
	}
	next, err := c.load(values.source())
	if err == nil {
		err = c.compatible(c.material(), next)
	}
	if err == nil {
		return nil
	}
	c.opt.Logger.Warn("a change of the TLS configs is refused", "listener", c.opt.Listener, "error", err)
	return errors.New("Validation of dynamic config update of SSLFactory failed: " + exceptionOf(err))
}

// UseConfigs sets the dynamic configs of the node, and reports whether the stores of this listener change. It does not
// wait for files: Reload reads them, or else the next handshake.
func (c *Conf) UseConfigs(dynamic map[string]string) (changed bool) {
	values := c.storeConfigs(dynamic)
	return *c.wanted.Swap(&values) != values
}

// Reload reads the stores if their configs or files have changed.
func (c *Conf) Reload() { c.material() }
