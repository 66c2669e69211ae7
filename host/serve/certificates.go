package serve

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"net"
	"time"
)

// certificate is a certificate with its private key.
type certificate struct {
	x509        *x509.Certificate
	key         crypto.Signer
	pem, keyPEM string // the key is in PKCS#8
}

const (
	// fileValidity is the validity of certificates in files.
	fileValidity = 10 * 365 * 24 * time.Hour
	// brokerValidity is that of the certificate which brokers get at each start. macOS rejects server
	// certificates with more than 825 days.
	brokerValidity = 820 * 24 * time.Hour
	// clockSkew is the time by which the clock of a client may be slow.
	clockSkew = 24 * time.Hour
)

// sign makes a certificate for a key. Without an issuer it is self-signed.
func sign(template *x509.Certificate, key crypto.Signer, issuer *certificate) (*certificate, error) {
	if issuer == nil {
		issuer = &certificate{x509: template, key: key}
	}
	der, err := x509.CreateCertificate(rand.Reader, template, issuer.x509, key.Public(), issuer.key)
	if err != nil {
		return nil, err
	}
	return newCertificate([][]byte{der}, key)
}

func newCertificate(chain [][]byte, key crypto.Signer) (*certificate, error) {
	leaf, err := x509.ParseCertificate(chain[0])
	if err != nil {
		return nil, err
	}
	keyDER, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return nil, err
	}
	c := &certificate{x509: leaf, key: key, keyPEM: string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER}))}
	for _, der := range chain {
		c.pem += string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	}
	return c, nil
}

// parseCertificate reads a certificate and its key from PEM.
func parseCertificate(text, keyText string) (*certificate, error) {
	pair, err := tls.X509KeyPair([]byte(text), []byte(keyText))
	if err != nil {
		return nil, err
	}
	key, ok := pair.PrivateKey.(crypto.Signer)
	if !ok {
		return nil, errors.New("the key cannot sign")
	}
	return newCertificate(pair.Certificate, key)
}

// issue makes a new key and its certificate. Without an issuer it makes an authority.
func issue(issuer *certificate, name string, hosts []string, validity time.Duration) (*certificate, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	return issueFor(key, issuer, name, hosts, validity)
}

// issueForBroker makes the key and the certificate of brokers. The key is an RSA key only if the cipher suites need one,
// because its generation takes as long as the start of a cluster.
func issueForBroker(issuer *certificate, hosts []string, needsRSA bool) (*certificate, error) {
	if !needsRSA {
		return issue(issuer, "broker", hosts, brokerValidity)
	}
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		return nil, err
	}
	return issueFor(key, issuer, "broker", hosts, brokerValidity)
}

func issueFor(key crypto.Signer, issuer *certificate, name string, hosts []string, validity time.Duration) (*certificate, error) {
	from := time.Now().Add(-clockSkew)
	t := &x509.Certificate{Subject: pkix.Name{CommonName: name}, NotBefore: from, NotAfter: from.Add(validity), BasicConstraintsValid: true}
	if issuer == nil {
		t.IsCA, t.KeyUsage = true, x509.KeyUsageCertSign|x509.KeyUsageCRLSign
		return sign(t, key, nil)
	}
	t.KeyUsage, t.ExtKeyUsage = x509.KeyUsageDigitalSignature, []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}
	if _, ok := key.(*rsa.PrivateKey); ok {
		t.KeyUsage |= x509.KeyUsageKeyEncipherment // for the suites TLS_RSA_WITH_*
	}
	if len(hosts) > 0 {
		t.ExtKeyUsage = append(t.ExtKeyUsage, x509.ExtKeyUsageServerAuth)
	}
	for _, host := range hosts {
		if ip := net.ParseIP(host); ip != nil {
			t.IPAddresses = append(t.IPAddresses, ip)
		} else {
			t.DNSNames = append(t.DNSNames, host)
		}
	}
	return sign(t, key, issuer)
}
