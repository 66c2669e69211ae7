// Package tlstest (internal) makes certificates for tests.
//
// Not here: the configs that use them (package tlsconf).
package tlstest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"strings"
	"testing"
	"time"
)

// Certificate is a certificate with its private key.
type Certificate struct {
	X509 *x509.Certificate
	Key  *ecdsa.PrivateKey
}

// NewCA returns an authority that signs certificates.
func NewCA(t testing.TB, name string) *Certificate {
	return issue(t, nil, &x509.Certificate{Subject: pkix.Name{CommonName: name}, IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign})
}

// Issue returns a certificate for the common name, the organization Trial and the hosts. change may change it before it is signed;
// it may be nil.
func (ca *Certificate) Issue(t testing.TB, name string, hosts []string, change func(*x509.Certificate)) *Certificate {
	c := &x509.Certificate{Subject: pkix.Name{CommonName: name, Organization: []string{"Trial"}}, KeyUsage: x509.KeyUsageDigitalSignature}
	for _, h := range hosts {
		if ip := net.ParseIP(h); ip != nil {
			c.IPAddresses = append(c.IPAddresses, ip)
		} else {
			c.DNSNames = append(c.DNSNames, h)
		}
	}
	if change != nil {
		change(c)
	}
	return issue(t, ca, c)
}

func issue(t testing.TB, ca *Certificate, c *x509.Certificate) *Certificate {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	c.SerialNumber, err = rand.Int(rand.Reader, big.NewInt(1<<62))
	if err != nil {
		t.Fatal(err)
	}
	if c.NotAfter.IsZero() {
		c.NotBefore, c.NotAfter = time.Now().Add(-time.Hour), time.Now().Add(time.Hour)
	}
	parent, signer := c, key
	if ca != nil {
		parent, signer = ca.X509, ca.Key
	}
	der, err := x509.CreateCertificate(rand.Reader, c, parent, &key.PublicKey, signer)
	if err != nil {
		t.Fatal(err)
	}
	signed, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}
	return &Certificate{signed, key}
}

// PEM returns the certificate in PEM.
func (c *Certificate) PEM() string {
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.X509.Raw}))
}

// KeyPEM returns the private key in PEM.
func (c *Certificate) KeyPEM(t testing.TB) string {
	der, err := x509.MarshalPKCS8PrivateKey(c.Key)
	if err != nil {
		t.Fatal(err)
	}
	return string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}))
}

// Client returns the configuration of a client that trusts an authority. c is its certificate; nil: none.
func (c *Certificate) Client(authority *Certificate) *tls.Config {
	conf := &tls.Config{RootCAs: x509.NewCertPool(), ServerName: "localhost"}
	conf.RootCAs.AddCert(authority.X509)
	if c != nil {
		own := tls.Certificate{Certificate: [][]byte{c.X509.Raw}, PrivateKey: c.Key}
		// Certificates would be sent only to a server that names their issuer.
		conf.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &own, nil }
	}
	return conf
}

// Property writes a text with several lines as value of a properties file.
func Property(text string) string { return strings.ReplaceAll(text, "\n", `\n`) }
