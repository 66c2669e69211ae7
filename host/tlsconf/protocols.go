package tlsconf

import (
	"crypto/tls"
	"fmt"
	"slices"
	"strings"
)

// versions are the protocols by Java's names.
var versions = map[string]uint16{"TLSv1": tls.VersionTLS10, "TLSv1.1": tls.VersionTLS11, "TLSv1.2": tls.VersionTLS12, "TLSv1.3": tls.VersionTLS13}

// protocols applies ssl.enabled.protocols, and ssl.protocol as the highest one.
func (get settings) protocols() (*tls.Config, error) {
	conf := &tls.Config{MinVersion: tls.VersionTLS12, MaxVersion: tls.VersionTLS13, DynamicRecordSizingDisabled: true}
	if list := words(get("ssl.enabled.protocols")); len(list) > 0 {
		conf.MinVersion, conf.MaxVersion = tls.VersionTLS13, 0
		for _, name := range list {
			v := versions[name]
			if v == 0 {
				return nil, fmt.Errorf("ssl.enabled.protocols has %s: the protocols are TLSv1.3, TLSv1.2, TLSv1.1 and TLSv1", name)
			}
			conf.MinVersion, conf.MaxVersion = min(conf.MinVersion, v), max(conf.MaxVersion, v)
		}
	}
	if name := get("ssl.protocol"); name != "" && name != "TLS" {
		highest := versions[name]
		if highest == 0 {
			return nil, fmt.Errorf("ssl.protocol is %s: the protocols are TLSv1.3, TLSv1.2, TLSv1.1 and TLSv1", name)
		}
		if highest < conf.MinVersion {
			return nil, fmt.Errorf("ssl.protocol is %s, and ssl.enabled.protocols has only later ones", name)
		}
		conf.MaxVersion = min(conf.MaxVersion, highest)
	}
	return conf, nil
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
		return nil, fmt.Errorf("ssl.cipher.suites has only suites of TLSv1.3, which ssl.protocol or ssl.enabled.protocols excludes")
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
