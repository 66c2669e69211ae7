package tlsconf

import (
	"bytes"
	"crypto"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"strings"

	"trial/internal/file/textfile"
)

// store has the configs of a key store or a trust store (DefaultSslEngineFactory).
type store struct {
	prefix         string // ssl.keystore or ssl.truststore
	kind, location string
	password       string
}

func (get settings) store(prefix string) store {
	return store{prefix: prefix, kind: get(prefix + ".type"), location: get(prefix + ".location"), password: get(prefix + ".password")}
}

// pemType is the only type that is compared exactly, as in Kafka.
const pemType = "PEM"

// maxStoreBytes limits the file of a store. All public authorities together have 200 KiB.
const maxStoreBytes = 16 << 20

// read reads the file of the store. Errors of the other formats say what would be right.
func (s *store) read() ([]byte, error) {
	if s.kind != pemType && !strings.EqualFold(s.kind, "JKS") && !strings.EqualFold(s.kind, "PKCS12") {
		return nil, fmt.Errorf("%s.type is %s: the types are PEM, PKCS12 and JKS", s.prefix, s.kind)
	}
	// A client can name any path. Reading a pipe or a device might never end.
	if info, err := os.Stat(s.location); err == nil && (!info.Mode().IsRegular() || info.Size() > maxStoreBytes) {
		return nil, errors.New("it is not a regular file of at most 16 MiB")
	}
	data, err := os.ReadFile(s.location)
	switch {
	case err != nil:
		return nil, errors.Unwrap(err) // the caller names the path
	case s.kind == pemType:
		return []byte(textfile.Text(string(data))), nil
	case bytes.HasPrefix(data, []byte("\xce\xce\xce\xce")):
		return nil, errors.New("it is a JCEKS file, which this broker cannot read; convert it with keytool -importkeystore -deststoretype PKCS12")
	case bytes.Contains(data, []byte("-----BEGIN ")):
		return nil, fmt.Errorf("it is a PEM file; set %s.type=PEM", s.prefix)
	}
	return data, nil
}

// failure is the error of a file that cannot be used.
func (s *store) failure(err error) error {
	err = fmt.Errorf("%s.location: %s: %w", s.prefix, s.location, err)
	if _, ok := errors.AsType[refusal](err); ok {
		return err
	}
	if s.kind == pemType {
		return refusal{err, invalidConfiguration + "Failed to load PEM SSL keystore " + s.location}
	}
	return refusal{err, kafkaException + "Failed to load SSL keystore " + s.location + " of type " + s.kind}
}

// identity is a private key with its certificate, which is the first one, and those of its issuers.
type identity struct {
	key   any
	chain []*x509.Certificate
}

func (id *identity) certificate() tls.Certificate {
	c := tls.Certificate{PrivateKey: id.key, Leaf: id.chain[0]}
	for _, part := range id.chain {
		c.Certificate = append(c.Certificate, part.Raw)
	}
	return c
}

func belongs(key any, c *x509.Certificate) bool {
	signer, ok := key.(crypto.Signer)
	if !ok {
		return false
	}
	public, ok := signer.Public().(interface{ Equal(crypto.PublicKey) bool })
	return ok && public.Equal(c.PublicKey)
}

// checkKeyStore returns the errors that do not depend on the content of the store.
func checkKeyStore(s store, chain, key bool) error {
	const noPassword = "ssl.keystore.password cannot be used with PEM; the password of an encrypted key is ssl.key.password"
	const kafkaNoPassword = "SSL key store password cannot be specified with PEM format, only key password may be specified"
	switch file := s.location != ""; {
	case key && s.kind != pemType:
		return invalid("ssl.keystore.key is set, and ssl.keystore.type is "+s.kind+": only PEM can be written into the configs",
			"SSL private key can be specified only for PEM, but key store type is "+s.kind+".")
	case key && !chain:
		return invalid("ssl.keystore.key is set, but ssl.keystore.certificate.chain is not", "SSL private key is specified, but certificate chain is not specified.")
	case key && file:
		return invalid("ssl.keystore.key and ssl.keystore.location are set: use one of them", "Both SSL key store location and separate private key are specified.")
	case key && s.password != "":
		return invalid(noPassword, kafkaNoPassword+".")
	case chain && !key:
		return invalid("ssl.keystore.certificate.chain is set, but ssl.keystore.key is not", "SSL certificate chain is specified, but private key is not specified")
	case file && s.kind == pemType && s.password != "":
		return invalid(noPassword, kafkaNoPassword)
	case !file && s.password != "":
		return invalid("ssl.keystore.password is set, but ssl.keystore.location is not", "SSL key store is not specified, but key store password is specified.")
	case file && s.kind != pemType && s.password == "":
		return invalid("ssl.keystore.location is set, but ssl.keystore.password is not", "SSL key store is specified, but key store password is not specified.")
	}
	return nil
}

// identity returns the identity with which this node is known to others, and nil if none is configured.
func (get settings) identity() (*identity, error) {
	s := get.store("ssl.keystore")
	chain, key := get("ssl.keystore.certificate.chain"), get("ssl.keystore.key")
	keyPassword := get("ssl.key.password")
	if err := checkKeyStore(s, chain != "", key != ""); err != nil {
		return nil, err
	}
	if key != "" {
		found, err := pemIdentity([]byte(chain), []byte(key), keyPassword)
		if err != nil {
			return nil, invalid("ssl.keystore.key and ssl.keystore.certificate.chain: "+err.Error(), "Invalid PEM keystore configs")
		}
		return found, nil
	}
	if s.location == "" {
		return nil, nil
	}
	data, err := s.read()
	if err != nil {
		return nil, s.failure(err)
	}
	found, err := s.identityIn(data, keyPassword)
	if err != nil {
		return nil, s.failure(err)
	}
	return found, nil
}

// identityIn reads the content of a key store. Like Java, it accepts JKS and PKCS12 under either type.
func (s *store) identityIn(data []byte, keyPassword string) (*identity, error) {
	switch {
	case s.kind == pemType:
		return pemIdentity(data, data, keyPassword)
	case isJKS(data):
		return jksIdentity(data, s.password, keyPassword)
	case keyPassword != "" && keyPassword != s.password:
		return nil, errors.New("ssl.key.password differs from ssl.keystore.password: a PKCS12 file has one password")
	}
	found, _, err := pkcs12Identity(data, s.password)
	return found, err
}

// checkTrustStore returns the errors that do not depend on the content of the store.
func checkTrustStore(s store, inline bool) error {
	switch file := s.location != ""; {
	case inline && s.kind != pemType:
		return invalid("ssl.truststore.certificates is set, and ssl.truststore.type is "+s.kind+": only PEM can be written into the configs",
			"SSL trust store certs can be specified only for PEM, but trust store type is "+s.kind+".")
	case inline && file:
		return invalid("ssl.truststore.certificates and ssl.truststore.location are set: use one of them", "Both SSL trust store location and separate trust certificates are specified.")
	case (inline || file) && s.kind == pemType && s.password != "":
		return invalid("ssl.truststore.password cannot be used with PEM", "SSL trust store password cannot be specified for PEM format.")
	case !file && s.password != "":
		return invalid("ssl.truststore.password is set, but ssl.truststore.location is not", "SSL trust store is not specified, but trust store password is specified.")
	}
	return nil
}

// trusted returns the certificates that this node trusts. Without a trust store these are those of the system (nil), as
// Java uses those of its installation.
func (get settings) trusted() (*x509.CertPool, error) {
	s, inline := get.store("ssl.truststore"), get("ssl.truststore.certificates")
	err := checkTrustStore(s, inline != "")
	if err != nil || inline == "" && s.location == "" {
		return nil, err
	}
	var list []*x509.Certificate
	if inline != "" {
		if list, err = pemCertificates([]byte(inline)); err != nil {
			why := "Invalid PEM truststore configs"
			if errors.Is(err, errNoCertificate) {
				why = "No matching CERTIFICATE entries in PEM file"
			}
			return nil, invalid("ssl.truststore.certificates: "+err.Error(), why)
		}
	} else {
		data, err := s.read()
		if err == nil {
			list, err = s.trustedIn(data)
		}
		if err != nil {
			return nil, s.failure(err)
		}
	}
	pool := x509.NewCertPool()
	for _, c := range list {
		pool.AddCert(c)
	}
	return pool, nil
}

// trustedIn reads the content of a trust store.
func (s *store) trustedIn(data []byte) (list []*x509.Certificate, err error) {
	switch {
	case s.kind == pemType:
		return pemCertificates(data)
	case isJKS(data):
		list, err = jksTrusted(data, s.password)
	default:
		list, err = pkcs12Trusted(data, s.password)
	}
	if err == nil && len(list) == 0 {
		err = errors.New("it has no certificate")
	}
	return list, err
}
