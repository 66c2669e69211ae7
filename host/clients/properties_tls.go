package clients

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"trial/host/internal/tlsconf"
	"trial/internal/file/textfile"
)

// encryption reads the configs of TLS. Those of librdkafka are translated to Java's.
func (c *configs) encryption() (*tlsconf.Conf, error) {
	const identification = "ssl.endpoint.identification.algorithm"
	java := map[string]string{"ssl.keystore.type": cmp.Or(c.get("ssl.keystore.type"), "JKS"), "ssl.truststore.type": cmp.Or(c.get("ssl.truststore.type"), "JKS")}
	if _, set := c.set[identification]; !set {
		java[identification] = "https"
	} else if strings.EqualFold(c.get(identification), "none") {
		java[identification] = ""
	}
	if strings.EqualFold(c.get("enable.ssl.certificate.verification"), "false") {
		return nil, errors.New("enable.ssl.certificate.verification=false is not possible: name the authority of the brokers in ssl.ca.location")
	}
	if !strings.Contains(c.set["ssl.cipher.suites"], "_") { // the names of OpenSSL
		java["ssl.cipher.suites"] = ""
	}
	if c.get("ssl.ca.location") != "probe" { // which means the authorities of the system
		ca, err := c.pem("ssl.ca")
		if err != nil {
			return nil, err
		} else if ca != "" {
			java["ssl.truststore.type"], java["ssl.truststore.certificates"] = "PEM", ca
		}
	}
	if err := c.identity(java); err != nil {
		return nil, err
	}
	conf, err := tlsconf.New(tlsconf.Options{Get: func(name string) string {
		if value, ok := java[name]; ok {
			return value
		}
		return strings.TrimSpace(c.set[name])
	}})
	if err != nil {
		return nil, cmp.Or(errors.Unwrap(err), err) // without the name of a listener
	}
	for name := range c.set {
		c.read[name] = c.read[name] || strings.HasPrefix(name, "ssl.")
	}
	return conf, nil
}

// identity translates the client certificate of librdkafka. Its PKCS12 store has Java's names already.
func (c *configs) identity(java map[string]string) error {
	chain, err := c.pem("ssl.certificate")
	if err != nil {
		return err
	}
	key, err := c.pem("ssl.key")
	if err != nil || chain == "" && key == "" {
		return err
	} else if chain == "" || key == "" {
		return errors.New("a client certificate needs both ssl.certificate.location and ssl.key.location")
	}
	if pair, err := tls.X509KeyPair([]byte(chain), []byte(key)); err == nil { // OpenSSL also reads keys that are not PKCS#8
		der, err := x509.MarshalPKCS8PrivateKey(pair.PrivateKey)
		if err != nil {
			return fmt.Errorf("ssl.key.location: %w", err)
		}
		key, java["ssl.key.password"] = string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})), ""
	}
	java["ssl.keystore.type"], java["ssl.keystore.certificate.chain"], java["ssl.keystore.key"] = "PEM", chain, key
	return nil
}

// pem returns the text of PREFIX.pem, or that of the file or directory PREFIX.location.
func (c *configs) pem(prefix string) (string, error) {
	text, path := c.get(prefix+".pem"), c.get(prefix+".location")
	if text != "" || path == "" {
		return text, nil
	}
	files := []string{path}
	if entries, err := os.ReadDir(path); err == nil {
		files = nil
		for _, e := range entries {
			if info, err := os.Stat(filepath.Join(path, e.Name())); err == nil && info.Mode().IsRegular() {
				files = append(files, filepath.Join(path, e.Name()))
			}
		}
	}
	for _, name := range files {
		data, err := textfile.ReadSmall(name)
		if err != nil {
			return "", fmt.Errorf("%s.location: %w", prefix, err)
		}
		text += textfile.Text(string(data)) + "\n"
	}
	if !strings.Contains(text, "-----BEGIN ") {
		return "", fmt.Errorf("%s.location: %s is not in the format PEM", prefix, path)
	}
	return text, nil
}
