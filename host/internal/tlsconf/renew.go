package tlsconf

import (
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"
)

// source is what material is read from. Equal sources have the same content.
type source struct {
	configs storeConfigs
	files   [2]stamp // of the key store and the trust store
}

// stamp tells whether a file has changed.
type stamp struct{ size, modified int64 }

// source looks at the files that the configs name.
func (values *storeConfigs) source() source {
	from, get := source{configs: *values}, values.over(nil)
	for i, name := range []string{"ssl.keystore.location", "ssl.truststore.location"} {
		if path := get(name); path != "" {
			if info, err := os.Stat(path); err == nil {
				from.files[i] = stamp{info.Size(), info.ModTime().UnixNano()}
			}
		}
	}
	return from
}

// retryPause is the time after which files that could not be used are read again. They may have been incomplete.
const retryPause = time.Second

// material returns the content of the stores for a new connection. Changed configs and renewed files are read; if they cannot
// be used, the last valid content stays in use.
func (c *Conf) material() *material {
	c.mu.Lock()
	defer c.mu.Unlock()
	from := c.wanted.Load().source()
	again := from == c.failed
	if from == c.current.source || again && time.Since(c.failedAt) < retryPause {
		return c.current
	}
	next, err := c.load(from)
	// CheckConfigs has compared changed configs with the previous ones. After a restart they follow the static ones, which
	// may be several changes older.
	if err == nil && from.configs == c.current.source.configs {
		err = c.compatible(c.current, next)
	}
	if err != nil {
		if c.failed, c.failedAt = from, time.Now(); !again {
			c.opt.Logger.Error("changed certificates cannot be used, so the listener keeps the previous ones", "listener", c.opt.Listener, "error", err)
		}
		return c.current
	}
	c.current, c.failed = next, source{}
	c.opt.Logger.Info("changed certificates are used for new connections", "listener", c.opt.Listener)
	return next
}

// compatible checks that a listener can change from old stores to the next ones (SslFactory.createNewSslEngineFactory).
func (c *Conf) compatible(old, next *material) error {
	switch {
	case old.identity == nil && next.identity != nil:
		return refusal{errors.New("a key store can be added only with a restart"), configException + "Cannot add SSL keystore to an existing listener for which no keystore was configured."}
	case old.identity != nil && next.identity == nil:
		return refusal{errors.New("the key store can be removed only with a restart"), kafkaNoKeyStore}
	case old.identity != nil:
		if err := c.sameNames(old.identity.chain[0], next.identity.chain[0]); err != nil {
			return err
		}
	}
	if old.client.RootCAs == nil && next.client.RootCAs != nil {
		return refusal{errors.New("a trust store can be added only with a restart"), configException + "Cannot add SSL truststore to an existing listener for which no truststore was configured."}
	}
	if !c.betweenBrokers.Load() || old.identity == nil {
		return nil
	}
	if err := next.acceptedBy(old); err != nil {
		return refusal{fmt.Errorf("other brokers would not accept the new certificate; add its authority to the trust stores first: %w", err), handshakeException + err.Error()}
	}
	if err := old.acceptedBy(next); err != nil {
		return refusal{fmt.Errorf("the new trust store does not accept the certificate that brokers use now: %w", err), handshakeException + err.Error()}
	}
	return nil
}

// sameNames checks that a renewed certificate has the names of the old one, unless the configs allow changes
// (SslFactory.CertificateEntries). The encoding of a name may differ.
func (c *Conf) sameNames(old, next *x509.Certificate) error {
	was, _ := distinguishedName(old.RawSubject) // x509 has parsed both
	is, _ := distinguishedName(next.RawSubject)
	if !strings.EqualFold(was, is) && !strings.EqualFold(c.get("ssl.allow.dn.changes"), "true") {
		return refusal{fmt.Errorf("the distinguished name changes from %q to %q; ssl.allow.dn.changes=true allows this", was, is),
			fmt.Sprintf("%sKeystore DistinguishedName does not match:  existing={DN=%s}, new={DN=%s}", configException, was, is)}
	}
	before, after := alternativeNames(old), alternativeNames(next)
	for _, name := range before {
		if !slices.Contains(after, name) && !strings.EqualFold(c.get("ssl.allow.san.changes"), "true") {
			return refusal{errors.New("the alternative name " + name + " is missing; ssl.allow.san.changes=true allows this"),
				fmt.Sprintf("%sKeystore SubjectAltNames do not match:  existing={SAN=%v}, new={SAN=%v}", configException, before, after)}
		}
	}
	return nil
}

func alternativeNames(c *x509.Certificate) []string {
	names := append(slices.Clone(c.DNSNames), c.EmailAddresses...)
	for _, ip := range c.IPAddresses {
		names = append(names, ip.String())
	}
	for _, uri := range c.URIs {
		names = append(names, uri.String())
	}
	return names
}
