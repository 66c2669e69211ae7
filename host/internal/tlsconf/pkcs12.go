package tlsconf

import (
	"bytes"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"

	"software.sslmate.com/src/go-pkcs12"
)

var errSeveralKeys = errors.New("it has several private keys; copy one into a new store with keytool -importkeystore -srcalias")

// pkcs12Identity reads a private key with its certificates. Their order in the file means nothing: the first one may be a
// trusted certificate that was imported before. others are the certificates that are not in the chain.
func pkcs12Identity(data []byte, password string) (_ *identity, others []*x509.Certificate, err error) {
	if err := checkIterations(data, maxIterations); err != nil {
		return nil, nil, err
	}
	key, first, more, err := pkcs12.DecodeChain(data, password)
	if err != nil && strings.Contains(err.Error(), "exactly one key bag") { // the library has no value for this error
		return nil, nil, errSeveralKeys
	} else if err != nil {
		return nil, nil, err
	}
	all := append([]*x509.Certificate{first}, more...)
	for _, leaf := range all {
		if !belongs(key, leaf) {
			continue
		}
		chain := []*x509.Certificate{leaf}
		for next := issuerOf(leaf, all); next != nil && !slices.Contains(chain, next); next = issuerOf(next, all) {
			chain = append(chain, next)
		}
		others = slices.DeleteFunc(all, func(c *x509.Certificate) bool { return slices.Contains(chain, c) })
		return &identity{key, chain}, others, nil
	}
	return nil, nil, errors.New("the private key belongs to none of the certificates")
}

// issuerOf returns the certificate of the issuer, and nil for one that is self-signed.
func issuerOf(c *x509.Certificate, all []*x509.Certificate) *x509.Certificate {
	for _, issuer := range all {
		if !issuer.Equal(c) && bytes.Equal(c.RawIssuer, issuer.RawSubject) && c.CheckSignatureFrom(issuer) == nil {
			return issuer
		}
	}
	return nil
}

var errNoPassword = errors.New("it is a PKCS12 file that needs a password")

// pkcs12Trusted returns the trusted certificates. Many setups use the key store as trust store, too. Java then trusts the
// imported certificates and the one of the key, but not its issuers. keytool stores an imported issuer a second time.
func pkcs12Trusted(data []byte, password string) ([]*x509.Certificate, error) {
	if err := checkIterations(data, maxIterations); err != nil {
		return nil, err
	}
	list, err := pkcs12.DecodeTrustStore(data, password)
	switch wrong := errors.Is(err, pkcs12.ErrIncorrectPassword); {
	case wrong && password == "":
		return nil, errNoPassword
	case wrong || err == nil:
		return list, err
	}
	id, others, failed := pkcs12Identity(data, password)
	if errors.Is(failed, errSeveralKeys) {
		return nil, failed
	} else if failed != nil {
		return nil, fmt.Errorf("%w; add trusted certificates with keytool -importcert", err)
	}
	return append(others, id.chain[0]), nil
}
