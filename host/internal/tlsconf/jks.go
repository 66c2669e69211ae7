package tlsconf

import (
	"bytes"
	"cmp"
	"crypto/sha1"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"

	"github.com/pavlo-v-chernykh/keystore-go/v4"
)

func isJKS(data []byte) bool { return bytes.HasPrefix(data, []byte("\xfe\xed\xfe\xed")) }

// openJKS reads a JKS file. Without a password its checksum is not checked, as in Java.
func openJKS(data []byte, password string) (keystore.KeyStore, error) {
	if password == "" {
		data = withoutPassword(data)
	}
	ks := keystore.New(keystore.WithOrderedAliases(), keystore.WithCaseExactAliases())
	if err := ks.Load(bytes.NewReader(data), latin1(password)); err != nil {
		return ks, fmt.Errorf("the password is incorrect, or the JKS file is damaged: %w", err)
	}
	return ks, nil
}

// withoutPassword replaces the checksum at the end of a JKS file by that for an empty password. The library always checks it.
func withoutPassword(data []byte) []byte {
	content := data[:max(len(data)-sha1.Size, 0)]
	sum := sha1.Sum(slices.Concat([]byte("Mighty Aphrodite"), content)) // a constant of the format
	return slices.Concat(content, sum[:])
}

// latin1 returns one byte for each character, which is how the library takes a password.
func latin1(password string) (b []byte) {
	for _, c := range password {
		b = append(b, byte(c))
	}
	return b
}

// jksIdentity reads the private key with the first alias, and its certificates.
func jksIdentity(data []byte, password, keyPassword string) (*identity, error) {
	ks, err := openJKS(data, password)
	if err != nil {
		return nil, err
	}
	aliases := ks.Aliases()
	i := slices.IndexFunc(aliases, ks.IsPrivateKeyEntry)
	if i < 0 {
		return nil, errors.New("it has no private key")
	}
	entry, err := ks.GetPrivateKeyEntry(aliases[i], latin1(cmp.Or(keyPassword, password)))
	if err != nil {
		err = fmt.Errorf("the private key %q has another password; set it as ssl.key.password: %w", aliases[i], err)
		return nil, refusal{err, kafkaException + "java.security.UnrecoverableKeyException: Cannot recover key"}
	}
	id := &identity{}
	if id.key, err = x509.ParsePKCS8PrivateKey(entry.PrivateKey); err != nil {
		return nil, fmt.Errorf("%w; make the key with keytool -keyalg RSA or EC", err)
	}
	if id.chain, err = parseJKS(entry.CertificateChain); err != nil {
		return nil, err
	}
	if len(id.chain) == 0 || !belongs(id.key, id.chain[0]) {
		return nil, errors.New("the private key does not belong to the first certificate")
	}
	return id, nil
}

// jksTrusted returns the imported certificates, and that of each private key, which Java trusts, too.
func jksTrusted(data []byte, password string) ([]*x509.Certificate, error) {
	ks, err := openJKS(data, password)
	if err != nil {
		return nil, err
	}
	var list []keystore.Certificate
	for _, alias := range ks.Aliases() {
		if entry, err := ks.GetTrustedCertificateEntry(alias); err == nil {
			list = append(list, entry.Certificate)
		} else if chain, _ := ks.GetPrivateKeyEntryCertificateChain(alias); len(chain) > 0 {
			list = append(list, chain[0])
		}
	}
	// A copy of Java's cacerts can have old certificates that Go rejects. They must not make the others useless.
	var parsed []*x509.Certificate
	for _, c := range list {
		if c, failed := x509.ParseCertificate(c.Content); failed == nil {
			parsed = append(parsed, c)
		}
	}
	return parsed, nil
}

func parseJKS(list []keystore.Certificate) (parsed []*x509.Certificate, err error) {
	for _, c := range list {
		c, err := x509.ParseCertificate(c.Content)
		if err != nil {
			return nil, err
		}
		parsed = append(parsed, c)
	}
	return parsed, nil
}
