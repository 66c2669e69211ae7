package tlsconf

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Options are the arguments of New.
type Options struct {
	// Listener is the name of the listener, for log lines and errors.
	Listener string
	// Get returns the value of a config of this listener, or its default; "" if it is not set.
	Get func(name string) string
	// Accepts is set for a listener that accepts connections and so needs a certificate, not for one of other nodes
	// only.
	Accepts bool
	// Logger gets a line when files were renewed, or could not be; nil drops them.
	Logger *slog.Logger
}

// Conf has the TLS configs of a listener. Its methods may be called from any goroutine.
type Conf struct {
	opt   Options
	rules rules

	wanted         atomic.Pointer[storeConfigs] // see UseConfigs
	betweenBrokers atomic.Bool                  // see CheckSelf

	mu       sync.Mutex
	current  *material
	failed   source // the last one that could not be used
	failedAt time.Time
}

// settings returns the value of a config of a listener.
type settings func(name string) string

// material is what the stores contain, with the configurations made from it.
type material struct {
	source         source
	identity       *identity
	server, client *tls.Config
}

// New reads the configs and the files of a listener.
func New(opt Options) (*Conf, error) {
	c := &Conf{opt: opt}
	if c.opt.Logger == nil {
		c.opt.Logger = slog.New(slog.DiscardHandler)
	}
	var err error
	if c.rules, err = parseRules(c.get("ssl.principal.mapping.rules")); err != nil {
		return nil, c.failure(err)
	}
	static := c.storeConfigs(nil)
	c.wanted.Store(&static)
	if c.current, err = c.load(static.source()); err != nil {
		return nil, c.failure(c.explainPlaceholder(err))
	}
	if missing := slices.DeleteFunc(words(c.get("ssl.cipher.suites")), func(name string) bool { return cipherSuite(name) != nil }); len(missing) > 0 {
		c.opt.Logger.Warn("ssl.cipher.suites has suites that this broker does not have; it uses the others", "listener", opt.Listener, "missing", missing)
	}
	if id := c.current.identity; id != nil && SuitesExclude(c.get("ssl.cipher.suites"), id.chain[0].PublicKeyAlgorithm) {
		c.opt.Logger.Warn("ssl.cipher.suites has no suite for the key in ssl.keystore, so connections with TLSv1.2 fail", "listener", opt.Listener, "key", id.chain[0].PublicKeyAlgorithm)
	}
	return c, nil
}

func (c *Conf) get(name string) string { return c.opt.Get(name) }

func (c *Conf) failure(err error) error { return fmt.Errorf("listener %s: %w", c.opt.Listener, err) }

// load reads the stores.
func (c *Conf) load(from source) (*material, error) {
	get := from.configs.over(c.get)
	base, err := get.protocols()
	if err != nil {
		return nil, err
	}
	if base.CipherSuites, err = get.cipherSuites(base); err != nil {
		return nil, err
	}
	m := &material{source: from}
	if m.identity, err = get.identity(); err != nil {
		return nil, err
	}
	trusted, err := get.trusted()
	if errors.Is(err, errNoPassword) { // Java skips the encrypted certificates
		c.opt.Logger.Warn("the trust store is a PKCS12 file and ssl.truststore.password is not set, so no certificate is trusted", "listener", c.opt.Listener)
		trusted = x509.NewCertPool()
	} else if err != nil {
		return nil, err
	}
	if m.identity != nil {
		base.Certificates = []tls.Certificate{m.identity.certificate()}
	} else if c.opt.Accepts {
		return nil, refusal{errors.New("ssl.keystore.location is missing: an encrypted listener needs a certificate with its private key"), kafkaNoKeyStore}
	}
	m.client, m.server = base.Clone(), base
	if err := get.limitClient(m.client); err != nil {
		return nil, err
	}
	// VerifyConnection does the same check as Java, see verify.
	m.client.InsecureSkipVerify = true
	m.client.RootCAs = trusted
	m.server.ClientCAs, m.server.VerifyConnection = trusted, checkKeyUsage
	switch c.get("ssl.client.auth") {
	case "required":
		m.server.ClientAuth = tls.RequireAndVerifyClientCert
	case "requested":
		m.server.ClientAuth = tls.VerifyClientCertIfGiven
	}
	return m, nil
}

// checkKeyUsage rejects a client whose certificate does not allow signatures (EndEntityChecker in Java). Go ignores
// this extension.
func checkKeyUsage(s tls.ConnectionState) error {
	if shown := s.PeerCertificates; len(shown) > 0 && shown[0].KeyUsage != 0 && shown[0].KeyUsage&x509.KeyUsageDigitalSignature == 0 {
		return errors.New("the key usage of the client's certificate lacks digitalSignature")
	}
	return nil
}

// Accept does the handshake with a client. If the client has a certificate, certified is true and name is the name of its
// principal.
func (c *Conf) Accept(ctx context.Context, nc net.Conn) (_ *tls.Conn, name string, certified bool, err error) {
	conn := tls.Server(nc, c.material().server)
	if err := conn.HandshakeContext(ctx); err != nil {
		return nil, "", false, err
	}
	shown := conn.ConnectionState().PeerCertificates
	if len(shown) == 0 {
		return conn, "", false, nil
	}
	distinguished, err := distinguishedName(shown[0].RawSubject)
	if err == nil {
		name, err = c.rules.name(distinguished)
	}
	if err != nil {
		return nil, "", false, fmt.Errorf("certificate of %q: %w", distinguished, err)
	}
	return conn, name, true, nil
}

// Connect does the handshake with another node. host is the host in its address.
func (c *Conf) Connect(ctx context.Context, nc net.Conn, host string) (*tls.Conn, error) {
	conf, named := c.material().client.Clone(), c.get("ssl.endpoint.identification.algorithm") != ""
	conf.ServerName = host
	conf.VerifyConnection = func(s tls.ConnectionState) error { return verify(s.PeerCertificates, conf.RootCAs, host, named) }
	conn := tls.Client(nc, conf)
	if err := conn.HandshakeContext(ctx); err != nil {
		return nil, err
	}
	return conn, nil
}

// verify checks the certificate of a node. Unlike Go, Java accepts the host in the common name of a certificate without
// alternative names, as keytool makes them.
func verify(shown []*x509.Certificate, roots *x509.CertPool, host string, named bool) error {
	if err := verifyFor(shown, roots, x509.ExtKeyUsageServerAuth); err != nil || !named {
		return err
	}
	leaf := shown[0]
	if len(leaf.DNSNames) == 0 && net.ParseIP(host) == nil {
		leaf = &x509.Certificate{DNSNames: []string{leaf.Subject.CommonName}}
	}
	return leaf.VerifyHostname(host)
}

func verifyFor(shown []*x509.Certificate, roots *x509.CertPool, usage x509.ExtKeyUsage) error {
	more := x509.NewCertPool()
	for _, c := range shown[1:] {
		more.AddCert(c)
	}
	_, err := shown[0].Verify(x509.VerifyOptions{Roots: roots, Intermediates: more, KeyUsages: []x509.ExtKeyUsage{usage}})
	return err
}

// CheckSelf returns an error if this node does not accept its own certificate, which is necessary at a listener for other
// brokers. From then on new stores must also work together with the previous ones, which other brokers may still use.
func (c *Conf) CheckSelf() error {
	c.betweenBrokers.Store(true)
	if m := c.material(); m.identity != nil {
		if err := m.acceptedBy(m); err != nil {
			return c.failure(fmt.Errorf("brokers could not connect to each other with these configs: ssl.truststore does not accept the certificate in ssl.keystore: %w", err))
		}
	}
	return nil
}

// acceptedBy checks that a node with the other stores accepts the certificate of m, as that of a server and of a client
// (SslFactory.SslEngineValidator).
func (m *material) acceptedBy(other *material) error {
	err := verify(m.identity.chain, other.client.RootCAs, "", false)
	if err == nil && other.server.ClientAuth == tls.RequireAndVerifyClientCert {
		err = verifyFor(m.identity.chain, other.server.ClientCAs, x509.ExtKeyUsageClientAuth)
	}
	return err
}
