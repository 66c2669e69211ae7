package serve_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/host/serve"
)

func TestAnAuthorityWithAnotherFileNameGetsAHint(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	write(t, filepath.Join(dir, "ca.crt"), "certificate")
	write(t, filepath.Join(dir, "ca.key"), "key")
	refusesToStart(t, serve.Config{TLS: dir}, "name the certificate ca.pem")
}

func TestATLSClientGetsOnlyItsOwnPassword(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	serve.StartTest(t, serve.Config{TLS: dir, TLSClients: []string{"bob", "carol"}, Users: []serve.User{{Name: "admin", Password: "a"}, {Name: "bob", Password: `b"\`}}})
	for name, want := range map[string]string{"client": `username="admin" password="a";`, "bob": `username="bob" password="b\"\\";`, "carol": ""} {
		set, err := serve.ReadProperties(filepath.Join(dir, name+".properties"))
		if _, got, _ := strings.Cut(set["sasl.jaas.config"], " required "); err != nil || got != want {
			t.Errorf("%s logs in with %q, want %q: %v", name, got, want, err)
		}
	}
}

// Many Strimzi files allow only this suite.
func TestBrokersGetAnRSAKeyIfTheSuitesNeedOne(t *testing.T) {
	t.Parallel()
	c := start(t, serve.Config{TLS: t.TempDir(), Settings: map[string]string{"ssl.cipher.suites": "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384"}})
	if err := client(t, c, kgo.DialTLSConfig(c.ClientTLS())).Ping(t.Context()); err != nil {
		t.Error(err)
	}
}
