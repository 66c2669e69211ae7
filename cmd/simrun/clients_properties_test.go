package main_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/client"
	"trial/host/clients"
)

func readProperties(t *testing.T, lines ...string) (clients.Properties, error) {
	file := filepath.Join(t.TempDir(), "client.properties")
	if err := os.WriteFile(file, []byte(strings.Join(lines, "\n")), 0o600); err != nil {
		t.Fatal(err)
	}
	return clients.ReadProperties(file)
}

func TestBothSpellingsGiveOneLogin(t *testing.T) {
	t.Setenv("PASSWORD", `se"cret`)
	for _, lines := range [][]string{
		{"security.protocol=SASL_SSL", "sasl.mechanism=SCRAM-SHA-512", `sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \`, `  username="alice" password='se"cret';`},
		{"security.protocol=sasl_ssl", "sasl.mechanisms=SCRAM-SHA-512", "sasl.username=alice", `sasl.password=se"cret`, "ssl.ca.location=probe"},
		{"security.protocol=SASL_SSL", "sasl.mechanism=SCRAM-SHA-512", "sasl.username=alice", "sasl.password=${env:PASSWORD}",
			"config.providers=env", "config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider"},
	} {
		p, err := readProperties(t, append(lines, "request.timeout.ms=2000", "linger.ms=5")...)
		want := client.Login{Mechanism: client.ScramSHA512, User: "alice", Password: `se"cret`}
		if err != nil || p.Login() != want || p.Protocol() != "SASL_SSL" || p.Request != 2*time.Second || !slices.Equal(p.Ignored, []string{"linger.ms"}) {
			t.Errorf("%q: %+v, %v", lines, p, err)
		}
	}
}

func TestWrongPropertiesSayWhatWouldBeRight(t *testing.T) {
	for lines, want := range map[string]string{
		"security.protocol=TLS":                                                         "PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL",
		"security.protocol=SASL_SSL sasl.mechanism=GSSAPI":                              "use PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512",
		"security.protocol=SASL_SSL sasl.mechanism=PLAIN sasl.password=s3cret":          "set sasl.username and sasl.password",
		"security.protocol=SASL_PLAINTEXT sasl.mechanism=PLAIN sasl.jaas.config=s3cret": "write a login module",
		"security.protocol=SSL ssl.ca.location=missing.pem":                             "ssl.ca.location: open missing.pem",
		"security.protocol=SSL ssl.truststore.location=missing.jks":                     "ssl.truststore.location: missing.jks",
		"security.protocol=SSL ssl.key.pem=s3cret":                                      "needs both",
		"security.protocol=SSL enable.ssl.certificate.verification=false":               "ssl.ca.location",
		"request.timeout.ms=soon":                                                       "a number from 100",
	} {
		if _, err := readProperties(t, strings.Fields(lines)...); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "s3cret") {
			t.Errorf("%s: error %v, want %q", lines, err, want)
		}
	}
}
