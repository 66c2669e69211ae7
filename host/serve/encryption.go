package serve

import (
	"log/slog"
	"strings"

	"trial/host"
	"trial/host/internal/tlsconf"
)

// encrypts reports whether a security protocol uses TLS.
func encrypts(protocol string) bool { return strings.HasSuffix(protocol, "SSL") }

// encrypt reads the certificates of the listeners, and of the one for controllers also if it belongs to other nodes only.
func (p *identity) encrypt(set map[string]string, logger *slog.Logger) error {
	read := func(name, protocol string, accepts bool) (*tlsconf.Conf, error) {
		if !encrypts(protocol) {
			return nil, nil
		}
		get, err := sslConfigs(set, name, protocol)
		if err != nil {
			return nil, err
		}
		return tlsconf.New(tlsconf.Options{Listener: name, Get: get, Accepts: accepts, Logger: logger})
	}
	for _, l := range p.listeners() {
		var err error
		if l.tls, err = read(l.name, l.protocol, true); err != nil {
			return err
		}
		if l.tls != nil && l != p.quorum && l.name == p.interBroker {
			if err := l.tls.CheckSelf(); err != nil {
				return err
			}
		}
	}
	if p.quorum != nil {
		p.controlTLS = p.quorum.tls
		return nil
	}
	var err error
	p.controlTLS, err = read(p.controlName, p.controlProtocol, false)
	return err
}

// listeners returns the listeners of the node.
func (p *identity) listeners() (list []*endpoint) {
	for _, l := range append([]*endpoint{p.client, p.quorum}, p.more...) {
		if l != nil {
			list = append(list, l)
		}
	}
	return list
}

// useTLS sets the TLS of a host's listener. A nil *Conf must not get into the interface.
func useTLS(l *host.Listener, c *tlsconf.Conf) {
	if c != nil {
		l.TLS = c
	}
}
