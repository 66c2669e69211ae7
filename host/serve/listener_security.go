package serve

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"trial/clock"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/sasl"
	"trial/engine/kafka/security"
	"trial/host/internal/oauth"
)

// getter returns the value of a config, or its default.
type getter func(name string) string

// ofListener returns a config that can be set for one listener, and for one of its SASL mechanisms, with
// a prefix (AbstractConfig.valuesWithPrefixOverride).
func (get getter) ofListener(listener, mechanism, name string) string {
	prefix := "listener.name." + strings.ToLower(listener) + "."
	names := []string{prefix + name, name}
	if mechanism != "" {
		names = slices.Insert(names, 0, mechanismPrefix(listener, mechanism)+name)
	}
	for _, n := range names {
		if v := get(n); v != "" {
			return v
		}
	}
	return ""
}

// sslConfigs returns the ssl.* configs of a listener: those with its prefix, then those without one, then the defaults.
func sslConfigs(set map[string]string, listener, protocol string) (getter, error) {
	prefix := "listener.name." + strings.ToLower(listener) + "."
	for _, name := range slices.Sorted(maps.Keys(set)) {
		base, ok := strings.CutPrefix(name, prefix)
		if d := configs.Broker(base); ok && d != nil && strings.HasPrefix(base, "ssl.") {
			if err := d.Check(set[name]); err != nil {
				return nil, fmt.Errorf("%s: %w", name, err)
			}
		}
	}
	return func(name string) string {
		if v, ok := set[prefix+name]; ok {
			return strings.TrimSpace(v)
		}
		if name == "ssl.client.auth" && protocol == "SASL_SSL" {
			return "none" // only the config with the prefix applies (ChannelBuilders)
		}
		return configsOf(set)(name)
	}, nil
}

const jaasConfig = "sasl.jaas.config"

// listenerSecurity reads how clients of a listener authenticate.
func listenerSecurity(get getter, listener, protocol string) (s security.Listener, err error) {
	if !strings.HasPrefix(protocol, "SASL_") {
		return s, nil
	}
	s.Mechanisms = configs.List(get.ofListener(listener, "", "sasl.enabled.mechanisms"))
	if len(s.Mechanisms) == 0 { // the engine would accept every client
		return s, fmt.Errorf("listener %s: sasl.enabled.mechanisms is empty; use %s", listener, sasl.Names)
	}
	if err := s.Validate(); err != nil {
		return s, fmt.Errorf("listener %s: %w", listener, err)
	}
	s.MaxReauthOf = map[string]clock.Duration{}
	for _, m := range s.Mechanisms {
		if err := addMechanism(&s, get, listener, m); err != nil {
			return s, fmt.Errorf("listener %s: %w", listener, err)
		}
	}
	return s, nil
}

// addMechanism reads the configs of one mechanism of a listener.
func addMechanism(s *security.Listener, get getter, listener, mechanism string) error {
	const maxReauth, handler = "connections.max.reauth.ms", "sasl.server.callback.handler.class"
	text := cmp.Or(get.ofListener(listener, mechanism, maxReauth), "0")
	ms, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		return fmt.Errorf("%s = %q: must be a whole number", maxReauth, text)
	}
	s.MaxReauthOf[mechanism] = clock.Ms(max(ms, 0))
	if mechanism == sasl.OAuthBearer {
		o, err := oauthOptions(get, listener)
		if err == nil {
			s.Bearer, err = oauth.NewValidator(o)
		}
		return err
	}
	// Kafka reads the handler only with the prefix of the mechanism.
	class := get(mechanismPrefix(listener, mechanism) + handler)
	if class != "" && class != "org.apache.kafka.common.security.plain.internals.PlainServerCallbackHandler" {
		return fmt.Errorf("%s%s = %s: this broker cannot load Java classes; remove the config", mechanismPrefix(listener, mechanism), handler, class)
	}
	if mechanism == sasl.Plain {
		j, err := jaasOf(get, listener, sasl.Plain)
		s.Plain = j.Users()
		return err
	}
	return nil
}

// loginFor reads the credential with which this node connects to a listener of other nodes.
func loginFor(get getter, listener, protocol, mechanism string) (sasl.Login, error) {
	if !strings.HasPrefix(protocol, "SASL_") {
		return sasl.Login{}, nil
	}
	login, err := readLogin(get, listener, mechanism)
	if err != nil {
		return sasl.Login{}, fmt.Errorf("listener %s: %w", listener, err)
	}
	return login, nil
}

func readLogin(get getter, listener, mechanism string) (login sasl.Login, err error) {
	config := "sasl.mechanism.inter.broker.protocol"
	if slices.Contains(configs.List(strings.ToUpper(get("controller.listener.names"))), listener) {
		config = "sasl.mechanism.controller.protocol"
	}
	if err := security.CheckMechanism(config, mechanism); err != nil {
		return login, err
	}
	// A broker may lack the configs of the controllers' listener.
	enabled := configs.List(get.ofListener(listener, "", "sasl.enabled.mechanisms"))
	if own := strings.Contains(","+strings.ToUpper(strings.ReplaceAll(get("listeners"), " ", "")), ","+listener+"://"); own && !slices.Contains(enabled, mechanism) {
		return login, fmt.Errorf("%s = %s: sasl.enabled.mechanisms must contain it", config, mechanism)
	}
	login.Mechanism = mechanism
	if mechanism == sasl.OAuthBearer {
		o, err := oauthOptions(get, listener)
		if err == nil {
			login.Token, err = oauth.NewLogin(o)
		}
		return login, err
	}
	j, err := jaasOf(get, listener, mechanism)
	if login.User, login.Password = j.Options["username"], j.Options["password"]; err == nil && (login.User == "" || login.Password == "") {
		err = fmt.Errorf("the login module in %s%s needs username and password", mechanismPrefix(listener, mechanism), jaasConfig)
	}
	return login, err
}

func mechanismPrefix(listener, mechanism string) string {
	return strings.ToLower("listener.name." + listener + "." + mechanism + ".")
}

func jaasOf(get getter, listener, mechanism string) (sasl.JAAS, error) {
	name := mechanismPrefix(listener, mechanism) + jaasConfig
	text := get.ofListener(listener, mechanism, jaasConfig)
	if text == "" {
		return sasl.JAAS{}, fmt.Errorf("%s is missing: the listener uses SASL with %s. Set it to a login module with its options, "+
			"or name a JAAS file with the section KafkaServer in KAFKA_OPTS=-Djava.security.auth.login.config=FILE", name, mechanism)
	}
	j, err := sasl.ParseJAAS(text)
	if err != nil {
		return sasl.JAAS{}, fmt.Errorf("%s: %w", name, err)
	}
	return j, nil
}
