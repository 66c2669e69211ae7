package tlsconf

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// versions are the protocols by Java's names.
var versions = map[string]uint16{"TLSv1": tls.VersionTLS10, "TLSv1.1": tls.VersionTLS11, "TLSv1.2": tls.VersionTLS12, "TLSv1.3": tls.VersionTLS13}

// protocols applies ssl.enabled.protocols. Java ignores TLSv1 and TLSv1.1 in this list (jdk.tls.disabledAlgorithms).
func (get settings) protocols() (*tls.Config, error) {
	conf := &tls.Config{MinVersion: tls.VersionTLS12, MaxVersion: tls.VersionTLS13, DynamicRecordSizingDisabled: true}
	list := words(get("ssl.enabled.protocols"))
	if len(list) == 0 {
		return conf, nil
	}
	conf.MinVersion, conf.MaxVersion = tls.VersionTLS13, 0
	for _, name := range list {
		switch v := versions[name]; {
		case v == 0:
			return nil, fmt.Errorf("ssl.enabled.protocols has %s: the protocols are TLSv1.3 and TLSv1.2", name)
		case v >= tls.VersionTLS12:
			conf.MinVersion, conf.MaxVersion = min(conf.MinVersion, v), max(conf.MaxVersion, v)
		}
	}
	if conf.MaxVersion == 0 {
		return nil, errors.New("ssl.enabled.protocols has only disabled protocols: add TLSv1.2 or TLSv1.3")
	}
	return conf, nil
}

// limitClient applies ssl.protocol as the highest protocol. As in Kafka, it has no effect on a server.
func (get settings) limitClient(conf *tls.Config) error {
	switch name := get("ssl.protocol"); {
	case versions[name] != 0:
		conf.MaxVersion = max(min(conf.MaxVersion, versions[name]), conf.MinVersion)
	case !slices.Contains([]string{"", "TLS", "SSL", "SSLv3"}, name): // these mean the default of Java
		return fmt.Errorf("ssl.protocol is %s: the protocols are TLSv1.3 and TLSv1.2", name)
	}
	return nil
}

// SuitesExclude reports whether a value of ssl.cipher.suites has suites for TLSv1.2, but none for keys of an algorithm.
func SuitesExclude(suites string, key x509.PublicKeyAlgorithm) bool {
	older := false
	for _, name := range words(suites) {
		if s := cipherSuite(name); s != nil && !slices.Contains(s.SupportedVersions, tls.VersionTLS13) {
			if older = true; strings.Contains(name, "_RSA_") == (key == x509.RSA) {
				return false
			}
		}
	}
	return older
}

// cipherSuites returns the suites for TLSv1.2 and earlier that ssl.cipher.suites allows, and nil for the defaults. Those of
// TLSv1.3 cannot be chosen (crypto/tls).
func (get settings) cipherSuites(conf *tls.Config) (list []uint16, err error) {
	names := words(get("ssl.cipher.suites"))
	if len(names) == 0 {
		return nil, nil
	}
	newest := false
	for _, name := range names {
		switch s := cipherSuite(name); {
		case s == nil && !strings.HasPrefix(name, "TLS_"):
			return nil, fmt.Errorf("ssl.cipher.suites has %s: write names such as TLS_AES_128_GCM_SHA256", name)
		case s == nil: // Java has more suites; New logs it
		case slices.Contains(s.SupportedVersions, tls.VersionTLS13):
			newest = true
		default:
			list = append(list, s.ID)
		}
	}
	switch {
	case len(list) == 0 && !newest:
		return nil, fmt.Errorf("ssl.cipher.suites has only suites that this broker does not have: %s", strings.Join(names, ", "))
	case len(list) == 0 && conf.MaxVersion < tls.VersionTLS13:
		return nil, errors.New("ssl.cipher.suites has only suites of TLSv1.3, which ssl.enabled.protocols excludes")
	case len(list) == 0:
		conf.MinVersion = tls.VersionTLS13
	case !newest:
		conf.MaxVersion = min(conf.MaxVersion, tls.VersionTLS12)
	}
	return list, nil
}

// cipherSuite returns nil for a suite that crypto/tls does not have.
func cipherSuite(name string) *tls.CipherSuite {
	for _, s := range append(tls.CipherSuites(), tls.InsecureCipherSuites()...) {
		if s.Name == name {
			return s
		}
	}
	return nil
}

// words splits a config of type list.
func words(text string) (list []string) {
	for w := range strings.SplitSeq(text, ",") {
		if w = strings.TrimSpace(w); w != "" {
			list = append(list, w)
		}
	}
	return list
}
