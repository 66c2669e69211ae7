package bubble

import (
	"crypto/ed25519"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"math/big"
	"time"
)

// authority issues the certificates of a run. Its keys follow from the seed.
type authority struct {
	seed    uint64
	ca      tls.Certificate
	pool    *x509.CertPool
	brokers tls.Certificate
}

func newAuthority(seed uint64, hosts []string) *authority {
	a := &authority{seed: seed, pool: x509.NewCertPool()}
	a.ca = a.issue(&x509.Certificate{Subject: pkix.Name{CommonName: "Trial"}, IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign})
	a.pool.AddCert(a.ca.Leaf)
	a.brokers = a.issue(&x509.Certificate{Subject: pkix.Name{CommonName: "brokers"}, DNSNames: hosts, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}})
	return a
}

// issue signs a certificate. The first one signs itself.
func (a *authority) issue(c *x509.Certificate) tls.Certificate {
	seed := sha256.Sum256(fmt.Append(nil, a.seed, c.ExtKeyUsage, c.Subject.CommonName))
	key := ed25519.NewKeyFromSeed(seed[:])
	c.SerialNumber, c.NotBefore, c.NotAfter = new(big.Int).SetBytes(seed[:8]), time.Unix(0, 0), time.Date(2200, 1, 1, 0, 0, 0, 0, time.UTC)
	issuer, signer := a.ca.Leaf, a.ca.PrivateKey
	if issuer == nil {
		issuer, signer = c, key
	}
	der, err := x509.CreateCertificate(nil, c, issuer, key.Public(), signer) // Ed25519 needs no random numbers
	if err == nil {
		c, err = x509.ParseCertificate(der)
	}
	if err != nil {
		panic("bubble: cannot make a certificate: " + err.Error())
	}
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key, Leaf: c}
}

// server returns the configuration of the brokers, which is ssl.client.auth=requested.
func (a *authority) server() *tls.Config {
	return &tls.Config{Certificates: []tls.Certificate{a.brokers}, ClientCAs: a.pool, ClientAuth: tls.VerifyClientCertIfGiven, SessionTicketsDisabled: true}
}

// TLSConfig returns the configuration of a client that speaks TLS to the brokers. Every address of a broker accepts TLS
// on connections that are made after the first call. If user is not empty, the client has a certificate with this
// name, which authenticates it at the addresses of TLSAddrs.
func (c *Cluster) TLSConfig(user string) *tls.Config {
	if c.authority.Load() == nil {
		c.authority.CompareAndSwap(nil, newAuthority(c.plan.Seed, c.plan.BrokerNames()))
	}
	a := c.authority.Load()
	cfg := &tls.Config{RootCAs: a.pool.Clone()}
	if user != "" {
		cfg.Certificates = []tls.Certificate{a.issue(&x509.Certificate{Subject: pkix.Name{CommonName: user}, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}})}
	}
	return cfg
}

// TLSAddrs returns the addresses at which brokers authenticate clients by their certificates instead of SASL. They exist
// if the plan has a user with the mechanism TLS.
func (c *Cluster) TLSAddrs() []string { return c.d.live.TLSAddrs() }
