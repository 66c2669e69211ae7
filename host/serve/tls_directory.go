package serve

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"trial/engine/kafka/sasl"
	"trial/host/clientfile"
	"trial/host/internal/tlsconf"
	"trial/internal/file/atomicfile"
	"trial/internal/file/textfile"
)

// The directory Config.TLS has an authority (ca.pem, ca.key), and for each client its certificate
// with its key (NAME.pem), the key alone (NAME.key) and the configs for Kafka's tools
// (NAME.properties).

const (
	authorityName = "ca"
	defaultClient = "client"
	// generated is the first line of a file that the next start may replace.
	generated = "# Written by Trial at each start. Remove this line to keep your changes.\n"
)

// authority is the content of a TLS directory.
type authority struct {
	*certificate
	dir    string       // absolute
	client *certificate // nil if it could not be written
}

var clientName = regexp.MustCompile(`^[A-Za-z0-9_][A-Za-z0-9_.@-]{0,63}$`)

// checkTLSClients checks the names of clients, which become names of files.
func (c *Config) checkTLSClients() error {
	for _, name := range c.TLSClients {
		if c.TLS == "" {
			return fmt.Errorf("TLS client %q needs a TLS directory for its certificate", name)
		}
		if !clientName.MatchString(name) || strings.EqualFold(name, authorityName) {
			return fmt.Errorf("TLS client %q: use up to 64 letters, digits and the characters _.@-, and another name than %s", name, authorityName)
		}
	}
	return nil
}

// useAuthority opens the TLS directory, and gives the listeners with TLS the stores that they lack.
func (c *Config) useAuthority(p *listenerPlan) (*authority, error) {
	dir, err := filepath.Abs(c.TLS)
	if err != nil {
		return nil, err
	}
	// Nodes may start at the same time. A read-only directory needs no lock.
	var locks data
	defer locks.close()
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	for end := time.Now().Add(startLimit); errors.Is(locks.lock(dir), errInUse); time.Sleep(nodePoll) {
		if time.Now().After(end) {
			return nil, errInUse
		}
	}
	a := &authority{dir: dir}
	if err := a.open(); err != nil {
		return nil, err
	}
	keys := map[bool]*certificate{} // by whether the key is an RSA key
	for _, l := range p.all() {
		if l.private || !encrypts(l.protocol) {
			continue
		}
		if !p.hasKey(l) {
			needsRSA := tlsconf.SuitesExclude(sslConfig(p.set, l, "ssl.cipher.suites"), x509.ECDSA)
			if keys[needsRSA] == nil {
				if keys[needsRSA], err = issueForBroker(a.certificate, p.hosts(), needsRSA); err != nil {
					return nil, err
				}
			}
			own := keys[needsRSA]
			p.useStore(l.name, "ssl.keystore", map[string]string{"key": own.keyPEM, "certificate.chain": own.pem + a.pem})
		}
		if sslConfig(p.set, l, "ssl.truststore.location")+sslConfig(p.set, l, "ssl.truststore.certificates") == "" {
			p.useStore(l.name, "ssl.truststore", map[string]string{"certificates": a.pem})
		}
	}
	for _, name := range append([]string{defaultClient}, c.TLSClients...) {
		if err := a.writeClient(name, p); err != nil && (len(locks.locks) > 0 || name != defaultClient) {
			return nil, err
		} else if err != nil {
			c.log().Warn("the TLS directory is read-only, and its files for clients may be missing or outdated", "error", err)
		}
	}
	return a, nil
}

// hosts returns the names by which clients may know a broker.
func (p *listenerPlan) hosts() []string {
	list := []string{"localhost", "127.0.0.1", "::1"}
	if name, err := os.Hostname(); err == nil {
		list = append(list, name)
	}
	for _, l := range p.all() {
		list = append(list, hostOf(l.bind), hostOf(l.advertised))
	}
	slices.Sort(list)
	return slices.DeleteFunc(slices.Compact(list), func(h string) bool {
		return h == "" || isUnspecified(h) || strings.ContainsFunc(h, func(r rune) bool { return r <= ' ' || r > '~' })
	})
}

// open reads the authority, or creates it.
func (a *authority) open() (err error) {
	if a.certificate, err = a.read(authorityName); err != nil {
		return err
	}
	switch {
	case a.certificate == nil:
		if a.certificate, err = issue(nil, "Trial CA", nil, fileValidity); err != nil {
			return err
		}
		if err := a.write(authorityName+".key", a.keyPEM, 0o600); err != nil {
			return err
		}
		return a.write(authorityName+".pem", a.pem, 0o644)
	case !a.x509.IsCA:
		return errors.New("ca.pem is not the certificate of an authority; for a broker's own certificate set ssl.keystore.location")
	case time.Now().After(a.x509.NotAfter):
		return fmt.Errorf("ca.pem expired on %s: renew it, or name an empty directory to get a new authority", a.x509.NotAfter.Format(time.DateOnly))
	}
	return nil
}

// read reads NAME.pem and NAME.key. It returns nil if both are missing.
func (a *authority) read(name string) (*certificate, error) {
	text, err := os.ReadFile(filepath.Join(a.dir, name+".pem"))
	key, keyErr := os.ReadFile(filepath.Join(a.dir, name+".key"))
	if errors.Is(err, fs.ErrNotExist) && errors.Is(keyErr, fs.ErrNotExist) {
		return nil, nil
	}
	var c *certificate
	if err = errors.Join(err, keyErr); err == nil {
		c, err = parseCertificate(textfile.Text(string(text)), textfile.Text(string(key)))
	}
	if err != nil {
		return nil, fmt.Errorf("%s.pem and %[1]s.key must be a certificate and its unencrypted key in PEM; name the certificate %[1]s.pem (not %[1]s.crt), or name an empty directory to get new ones: %w", name, err)
	}
	return c, nil
}

func (a *authority) write(name, text string, mode os.FileMode) error {
	return atomicfile.Write(filepath.Join(a.dir, name), []byte(text), mode)
}

// writeClient writes the files of a client. An existing certificate stays.
func (a *authority) writeClient(name string, p *listenerPlan) error {
	own, err := a.read(name)
	if err != nil {
		return err
	}
	if own == nil {
		if own, err = issue(a.certificate, name, nil, fileValidity); err != nil {
			return err
		}
		if err := errors.Join(a.write(name+".key", own.keyPEM, 0o600), a.write(name+".pem", own.pem+own.keyPEM, 0o600)); err != nil {
			return err
		}
	} else if own.x509.CheckSignatureFrom(a.x509) != nil {
		return fmt.Errorf("%s.pem is from another authority than ca.pem: move it and %[1]s.key to another directory to get new ones", name)
	}
	if name == defaultClient {
		a.client = own
	}
	text := generated + a.clientConfigs(name, p)
	old, err := os.ReadFile(filepath.Join(a.dir, name+".properties"))
	if err == nil && (string(old) == text || !strings.HasPrefix(textfile.Text(string(old)), generated)) {
		return nil
	}
	return a.write(name+".properties", text, 0o600)
}

// clientConfigs returns the properties of a Java client for the first listener with TLS. With SASL
// the client is the user with its name, and only the default client may be the first user instead.
// A client without a user prefers a listener without SASL.
func (a *authority) clientConfigs(name string, p *listenerPlan) string {
	var out strings.Builder
	add := func(config, value string) { out.WriteString(clientfile.Property(config, value)) }
	user := slices.IndexFunc(p.users, func(u User) bool { return u.Name == name })
	if user < 0 && name == defaultClient {
		user = 0
	}
	l := &endpoint{protocol: "SSL"}
	if i := slices.IndexFunc(p.clients, func(l endpoint) bool { return encrypts(l.protocol) && !l.private }); i >= 0 {
		l = &p.clients[i]
	}
	if i := slices.IndexFunc(p.clients, func(l endpoint) bool { return l.protocol == "SSL" && !l.private }); i >= 0 && user < 0 {
		l = &p.clients[i]
	}
	add("security.protocol", l.protocol)
	add("ssl.truststore.type", "PEM")
	add("ssl.truststore.location", filepath.Join(a.dir, authorityName+".pem"))
	add("ssl.keystore.type", "PEM")
	add("ssl.keystore.location", filepath.Join(a.dir, name+".pem"))
	if !usesSASL(l.protocol) || len(p.users) == 0 {
		return out.String()
	}
	if user < 0 {
		return out.String() + "# There is no user " + name + ": add sasl.mechanism and sasl.jaas.config.\n"
	}
	u := p.users[user]
	for _, mechanism := range []string{sasl.ScramSHA512, sasl.ScramSHA256, sasl.Plain} {
		if !slices.Contains(p.mechanismsOf(l), mechanism) {
			continue
		}
		module := "org.apache.kafka.common.security.scram.ScramLoginModule"
		if mechanism == sasl.Plain {
			module = plainModule
		}
		add("sasl.mechanism", mechanism)
		add(jaasConfig, clientfile.Login(module, u.Name, u.Password))
		break
	}
	return out.String()
}

// ClientTLS returns the configuration of a client that trusts the brokers and has the certificate
// client.pem, as for kgo.DialTLSConfig. It returns nil without Config.TLS.
func (c *Cluster) ClientTLS() *tls.Config {
	a := c.cfg.authority
	if a == nil {
		return nil
	}
	conf := &tls.Config{RootCAs: x509.NewCertPool()}
	conf.RootCAs.AddCert(a.x509)
	if a.client != nil {
		conf.Certificates = []tls.Certificate{{Certificate: [][]byte{a.client.x509.Raw}, PrivateKey: a.client.key}}
	}
	return conf
}
