package tlsconf

import (
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"regexp"
	"strings"
)

// pemIdentity reads a private key in PKCS#8 and its certificates, of which the first belongs to the key.
func pemIdentity(chain, key []byte, password string) (*identity, error) {
	list, err := pemCertificates(chain)
	if err != nil {
		return nil, err
	}
	private, err := pemKey(key, password)
	if err != nil {
		return nil, err
	}
	if !belongs(private, list[0]) {
		return nil, errors.New("the private key does not belong to the first certificate")
	}
	return &identity{private, list}, nil
}

func pemKey(text []byte, password string) (any, error) {
	keys := pemBlocks(text, "PRIVATE KEY")
	if len(keys) != 1 {
		return nil, fmt.Errorf("there must be one private key, and there are %d", len(keys))
	}
	switch k := keys[0]; {
	case k.Type == "ENCRYPTED PRIVATE KEY" && password == "":
		return nil, errors.New("the private key is encrypted: set ssl.key.password")
	case k.Type == "ENCRYPTED PRIVATE KEY":
		key, err := DecryptKey(k.Bytes, password)
		if err != nil {
			return nil, fmt.Errorf("the private key cannot be decrypted with ssl.key.password: %w", err)
		}
		return key, nil
	case k.Type != "PRIVATE KEY":
		return nil, fmt.Errorf("the private key is a %s: convert it to PKCS#8 with openssl pkcs8 -topk8 -nocrypt", k.Type)
	case password != "":
		return nil, errors.New("ssl.key.password is set, but the private key is not encrypted")
	default:
		return x509.ParsePKCS8PrivateKey(k.Bytes)
	}
}

var errNoCertificate = errors.New("there is no certificate in PEM, as in -----BEGIN CERTIFICATE-----")

func pemCertificates(text []byte) (list []*x509.Certificate, err error) {
	for i, b := range pemBlocks(text, "CERTIFICATE") {
		c, err := x509.ParseCertificate(b.Bytes)
		if err != nil {
			return nil, fmt.Errorf("certificate %d: %w", i+1, err)
		}
		list = append(list, c)
	}
	if len(list) == 0 {
		return nil, errNoCertificate
	}
	return list, nil
}

// onLines finds blocks whose lines are separated by any white space. Kafka accepts them: a properties file often has a
// certificate in one line.
var onLines = regexp.MustCompile(`-----BEGIN ([A-Z0-9 ]+)-----\s+([A-Za-z0-9+/=\s]*?)\s*-----END [A-Z0-9 ]+-----`)

// pemBlocks returns the blocks whose type ends with kind.
func pemBlocks(text []byte, kind string) (list []*pem.Block) {
	text = onLines.ReplaceAll(text, []byte("\n-----BEGIN $1-----\n$2\n-----END $1-----\n"))
	for b, rest := pem.Decode(text); b != nil; b, rest = pem.Decode(rest) {
		if strings.HasSuffix(b.Type, kind) {
			list = append(list, b)
		}
	}
	return list
}
