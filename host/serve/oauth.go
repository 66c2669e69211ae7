package serve

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"trial/engine/kafka"
	"trial/engine/kafka/sasl"
	"trial/engine/kafka/security"
	"trial/host/internal/oauth"
	"trial/host/internal/tlsconf"
)

// oauthOptions returns the configs of a listener for OAUTHBEARER. As in Kafka, the ssl.* options of the login module apply to
// connections to the identity provider (JaasOptionsUtils).
func oauthOptions(get getter, listener string) (oauth.Options, error) {
	o := oauth.Options{Get: func(name string) string { return get.ofListener(listener, sasl.OAuthBearer, name) }}
	if o.Get(jaasConfig) == "" {
		return o, nil
	}
	j, err := jaasOf(get, listener, sasl.OAuthBearer)
	if err != nil {
		return o, err
	}
	o.JAAS = j.Options
	for name := range j.Options { // unordered: any of them
		if !strings.HasPrefix(name, "ssl.") {
			continue
		}
		ssl, err := sslConfigs(j.Options, listener, "SSL")
		if err != nil {
			return o, err
		}
		conf, err := tlsconf.New(tlsconf.Options{Listener: listener, Get: ssl})
		if err != nil {
			return o, fmt.Errorf("options of %s: %w", jaasConfig, err)
		}
		o.Handshake = conf.Connect
		break
	}
	return o, nil
}

// providers are the validators and logins of OAUTHBEARER that have started. They belong to the cluster, so a node that restarts does
// not wait for its identity provider.
type providers struct{ started []oauth.Service }

// start gets the first keys and tokens for a node, and sets the users of its logins.
func (p *providers) start(ctx context.Context, c *kafka.Config, logger *slog.Logger) error {
	if logger == nil {
		logger = slog.New(slog.DiscardHandler)
	}
	listeners := []security.Listener{c.ClientSecurity, c.ControllerSecurity}
	for _, l := range c.More {
		listeners = append(listeners, l.Security)
	}
	all := []any{c.Login.Token, c.ControllerLogin.Token}
	for _, l := range listeners {
		all = append(all, l.Bearer)
	}
	for _, x := range all {
		if s, ok := x.(oauth.Service); ok && !slices.Contains(p.started, s) {
			if err := s.Start(ctx, logger.With("node", c.NodeID)); err != nil {
				return err
			}
			p.started = append(p.started, s)
		}
	}
	for _, login := range []*sasl.Login{&c.Login, &c.ControllerLogin} {
		if l, ok := login.Token.(*oauth.Login); ok {
			login.User = l.Subject()
		}
	}
	return nil
}

// close ends the renewal of keys and tokens.
func (p *providers) close() {
	for _, s := range p.started {
		s.Close()
	}
}
