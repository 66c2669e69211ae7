// Package tlsend is the brokers' side of TLS in a simulation. It ends TLS on the client's machine, so that the simulated network
// and the tap get plain frames.
//
// # Invariants
//
//   - keys and certificates follow from the seed
//   - with GODEBUG=cryptocustomrand=1, the bytes of a connection follow from the seed and the client's bytes
//
// Not here: TLS of real brokers (host/internal/tlsconf).
package tlsend

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"io"
	"math/big"
	"net"
	"time"
)

// Authority issues the certificates of a run.
type Authority struct {
	seed    uint64
	ca      tls.Certificate
	pool    *x509.CertPool
	brokers tls.Certificate
}

// NewAuthority returns an authority with a certificate for brokers that have these names or IP addresses.
func NewAuthority(seed uint64, hosts []string) *Authority {
	a := &Authority{seed: seed, pool: x509.NewCertPool()}
	a.ca = a.issue(&x509.Certificate{Subject: pkix.Name{CommonName: "Trial"}, IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign})
	a.pool.AddCert(a.ca.Leaf)
	c := &x509.Certificate{Subject: pkix.Name{CommonName: "brokers"}, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}}
	for _, h := range hosts {
		if ip := net.ParseIP(h); ip != nil {
			c.IPAddresses = append(c.IPAddresses, ip)
		} else {
			c.DNSNames = append(c.DNSNames, h)
		}
	}
	a.brokers = a.issue(c)
	return a
}

// signer signs without random numbers (RFC 6979). Old JDKs do not know Ed25519, which needs none anyway.
type signer struct{ *ecdsa.PrivateKey }

// Sign implements crypto.Signer.
func (s signer) Sign(_ io.Reader, digest []byte, opts crypto.SignerOpts) ([]byte, error) {
	return s.PrivateKey.Sign(nil, digest, opts)
}

// issue signs a certificate. The first one signs itself.
func (a *Authority) issue(c *x509.Certificate) tls.Certificate {
	seed := sha256.Sum256(fmt.Append(nil, a.seed, c.ExtKeyUsage, c.Subject.CommonName))
	seed[0] &= 0x7f // below the order of the curve
	c.SerialNumber, c.NotBefore, c.NotAfter = new(big.Int).SetBytes(seed[:8]), time.Unix(0, 0), time.Date(2200, 1, 1, 0, 0, 0, 0, time.UTC)
	key, err := ecdsa.ParseRawPrivateKey(elliptic.P256(), seed[:])
	issuer, by := a.ca.Leaf, a.ca.PrivateKey
	if issuer == nil {
		issuer, by = c, signer{key}
	}
	var der []byte
	if err == nil {
		der, err = x509.CreateCertificate(nil, c, issuer, key.Public(), by)
	}
	if err == nil {
		c, err = x509.ParseCertificate(der)
	}
	if err != nil {
		panic("tlsend: cannot make a certificate: " + err.Error())
	}
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: signer{key}, Leaf: c}
}

// PEM returns the certificate that clients must trust.
func (a *Authority) PEM() []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: a.ca.Certificate[0]})
}

// Client returns the configuration of a client. If user is not empty, it has a certificate with this name.
func (a *Authority) Client(user string) *tls.Config {
	cfg := &tls.Config{RootCAs: a.pool.Clone()}
	if user != "" {
		cfg.Certificates = []tls.Certificate{a.issue(&x509.Certificate{Subject: pkix.Name{CommonName: user}, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}})}
	}
	return cfg
}
