package tlsconf

import (
	"crypto/x509"
	"encoding/asn1"
	"os"
	"strings"
	"testing"

	"trial/sim/testkit/tlstest"
)

// dynamic returns configs with the prefix of the listener.
func dynamic(pairs ...string) map[string]string {
	set := map[string]string{}
	for i := 0; i < len(pairs); i += 2 {
		set["listener.name.ssl.ssl."+pairs[i]] = pairs[i+1]
	}
	return set
}

func keyStore(t *testing.T, c *tlstest.Certificate, more ...string) map[string]string {
	return dynamic(append(more, "keystore.key", c.KeyPEM(t), "keystore.certificate.chain", c.PEM())...)
}

// The texts are those of Apache Kafka 4.3.
func TestChangesOfConfigsAreChecked(t *testing.T) {
	ca, hosts := tlstest.NewCA(t, "ca"), []string{"localhost"}
	first := ca.Issue(t, "node", hosts, nil)
	c := pemConf(t, first, ca)
	utf8Name := ca.Issue(t, "node", hosts, func(c *x509.Certificate) { // as OpenSSL writes it
		value := func(n int, s string) attributesSET {
			return attributesSET{{asn1.ObjectIdentifier{2, 5, 4, n}, asn1.RawValue{Tag: asn1.TagUTF8String, Bytes: []byte(s)}}}
		}
		c.RawSubject, _ = asn1.Marshal([]attributesSET{value(10, "Trial"), value(3, "node")})
	})
	noText := []string{"keystore.key", "", "keystore.certificate.chain", ""}
	for _, x := range []struct {
		set  map[string]string
		want string
	}{
		{nil, ""},
		{map[string]string{"listener.name.other.ssl.keystore.location": "none"}, ""},
		{dynamic("client.auth", "required"), ""},
		{keyStore(t, ca.Issue(t, "node", append(hosts, "more"), nil)), ""},
		{keyStore(t, utf8Name), ""},
		{keyStore(t, ca.Issue(t, "other", hosts, nil)), "ConfigException: Keystore DistinguishedName does not match"},
		{keyStore(t, ca.Issue(t, "node", nil, nil)), "ConfigException: Keystore SubjectAltNames do not match"},
		{dynamic("keystore.key", ca.KeyPEM(t)), "InvalidConfigurationException: Invalid PEM keystore configs"},
		{dynamic("keystore.location", "none"), "Both SSL key store location and separate private key are specified."},
		{dynamic("keystore.type", "JKS"), "SSL private key can be specified only for PEM, but key store type is JKS."},
		{dynamic("truststore.certificates", "hidden"), "No matching CERTIFICATE entries in PEM file"},
		{dynamic(noText...), "Cannot remove the SSL keystore"},
		{dynamic(append(noText, "keystore.location", "doc.go")...), "Failed to load PEM SSL keystore doc.go"},
		{dynamic(append(noText, "keystore.type", "JKS", "keystore.location", "testdata/both.jks", "keystore.password", "hidden")...), "KafkaException: Failed to load SSL keystore testdata/both.jks of type JKS"},
		{dynamic(append(noText, "keystore.type", "JKS", "keystore.location", "testdata/both.jks", "keystore.password", "secret")...), "Cannot recover key"},
	} {
		err := c.CheckConfigs(x.set)
		if (err == nil) != (x.want == "") || err != nil && (!strings.Contains(err.Error(), x.want) || strings.Contains(err.Error(), "hidden")) {
			t.Errorf("%v, want %q", err, x.want)
		}
	}
	if !c.material().identity.chain[0].Equal(first.X509) {
		t.Error("a check has changed the certificate")
	}
}

// Brokers change one by one, so a new authority takes three steps. A restart takes all at once.
func TestBrokersChangeTheirAuthority(t *testing.T) {
	ca, next := tlstest.NewCA(t, "ca"), tlstest.NewCA(t, "next")
	first, second := ca.Issue(t, "node", nil, nil), next.Issue(t, "node", nil, nil)
	start := func() *Conf {
		c := pemConf(t, first, ca, "ssl.client.auth=required")
		if err := c.CheckSelf(); err != nil {
			t.Fatal(err)
		}
		return c
	}
	c, last := start(), keyStore(t, second, "truststore.certificates", next.PEM())
	for _, early := range []map[string]string{keyStore(t, second), dynamic("truststore.certificates", next.PEM()), last} {
		if err := c.CheckConfigs(early); err == nil || !strings.Contains(err.Error(), "SSLHandshakeException") {
			t.Errorf("brokers would not accept each other: %v", err)
		}
	}
	both := ca.PEM() + next.PEM()
	for i, step := range []map[string]string{dynamic("truststore.certificates", both), keyStore(t, second, "truststore.certificates", both), last} {
		if err := c.CheckConfigs(step); err != nil || !c.UseConfigs(step) || c.UseConfigs(step) {
			t.Fatalf("step %d: %v", i+1, err)
		}
	}
	restarted := start()
	restarted.UseConfigs(last)
	if _, _, err1, err2 := shake(t, c, restarted, "node"); err1 != nil || err2 != nil {
		t.Error(err1, err2)
	}
	if _, _, err, _ := shake(t, c, start(), "node"); err == nil {
		t.Error("the old authority is still accepted")
	}
}

// A file that the configs name may be missing at a restart. It is used as soon as it exists.
func TestAMissingFileLeavesThePreviousCertificate(t *testing.T) {
	ca := tlstest.NewCA(t, "ca")
	first, second := ca.Issue(t, "node", nil, nil), ca.Issue(t, "node", nil, nil)
	path := write(t, "a.pem", []byte(first.KeyPEM(t)+first.PEM()))
	c, err := New(with(map[string]string{"ssl.keystore.type": "PEM", "ssl.keystore.location": path}))
	if err != nil {
		t.Fatal(err)
	}
	if c.UseConfigs(dynamic("keystore.location", path+".new")); !c.material().identity.chain[0].Equal(first.X509) {
		t.Error("the previous certificate is not used")
	}
	if err := os.WriteFile(path+".new", []byte(second.KeyPEM(t)+second.PEM()), 0o600); err != nil {
		t.Fatal(err)
	}
	if !c.material().identity.chain[0].Equal(second.X509) {
		t.Error("the new file is not used")
	}
}
