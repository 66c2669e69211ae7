package tlsconf

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"maps"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/youmark/pkcs8"
	"software.sslmate.com/src/go-pkcs12"

	"trial/sim/testkit/tlstest"
)

// with returns options with Kafka's defaults and the given configs.
func with(set map[string]string) Options {
	all := map[string]string{"ssl.keystore.type": "JKS", "ssl.truststore.type": "JKS", "ssl.protocol": "TLSv1.3", "ssl.enabled.protocols": "TLSv1.2,TLSv1.3",
		"ssl.client.auth": "none", "ssl.endpoint.identification.algorithm": "https", "ssl.principal.mapping.rules": "DEFAULT"}
	maps.Copy(all, set)
	return Options{Listener: "SSL", Accepts: true, Get: func(name string) string { return all[name] }}
}

func write(t *testing.T, name string, data []byte) string {
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// shake does a handshake between two listeners' configs, over a socket of this test.
func shake(t *testing.T, server, client *Conf, host string) (name string, certified bool, serverErr, clientErr error) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	done := make(chan error)
	go func() {
		nc, err := net.Dial("tcp", l.Addr().String())
		if err == nil {
			defer nc.Close()
			var conn *tls.Conn
			if conn, err = client.Connect(ctx, nc, host); err == nil {
				_, err = conn.Read(make([]byte, 1)) // with TLS 1.3 the server may still reject the client
			}
		}
		done <- err
	}()
	nc, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	conn, name, certified, serverErr := server.Accept(ctx, nc)
	if serverErr == nil {
		_, serverErr = conn.Write([]byte{1})
	}
	nc.Close()
	return name, certified, serverErr, <-done
}

func TestStoresOfAllFormats(t *testing.T) {
	ca := tlstest.NewCA(t, "ca")
	node := ca.Issue(t, "node", []string{"localhost"}, nil)
	key := node.KeyPEM(t)
	p12, err := pkcs12.Modern.Encode(node.Key, node.X509, []*x509.Certificate{ca.X509}, "secret")
	if err != nil {
		t.Fatal(err)
	}
	trust, err := pkcs12.Modern.EncodeTrustStore([]*x509.Certificate{ca.X509}, "secret")
	if err != nil {
		t.Fatal(err)
	}
	der, err := pkcs8.MarshalPrivateKey(node.Key, []byte("keypass"), nil)
	if err != nil {
		t.Fatal(err)
	}
	locked := string(pem.EncodeToMemory(&pem.Block{Type: "ENCRYPTED PRIVATE KEY", Bytes: der}))
	trusted := map[string]string{"ssl.truststore.type": "PEM", "ssl.truststore.certificates": ca.PEM()}
	for name, set := range map[string]map[string]string{ // unordered: each is tested by itself
		"configs":       {"ssl.keystore.type": "PEM", "ssl.keystore.certificate.chain": node.PEM() + ca.PEM(), "ssl.keystore.key": key},
		"one line":      {"ssl.keystore.type": "PEM", "ssl.keystore.certificate.chain": strings.ReplaceAll(node.PEM(), "\n", " "), "ssl.keystore.key": strings.ReplaceAll(key, "\n", " ")},
		"encrypted key": {"ssl.keystore.type": "PEM", "ssl.keystore.certificate.chain": node.PEM(), "ssl.keystore.key": locked, "ssl.key.password": "keypass"},
		"PEM file":      {"ssl.keystore.type": "PEM", "ssl.keystore.location": write(t, "a.pem", []byte(key+node.PEM()))},
		"PKCS12": {"ssl.keystore.type": "PKCS12", "ssl.keystore.location": write(t, "a.p12", p12), "ssl.keystore.password": "secret",
			"ssl.truststore.type": "PKCS12", "ssl.truststore.location": write(t, "b.p12", trust), "ssl.truststore.password": "secret", "ssl.truststore.certificates": ""},
		"JKS as both stores": {"ssl.keystore.location": "testdata/both.jks", "ssl.keystore.password": "secret", "ssl.key.password": "keypass",
			"ssl.truststore.type": "JKS", "ssl.truststore.location": "testdata/both.jks", "ssl.truststore.password": "secret", "ssl.truststore.certificates": ""},
		"PKCS12 as both stores": {"ssl.keystore.location": "testdata/both.p12", "ssl.keystore.password": "secret",
			"ssl.truststore.type": "PKCS12", "ssl.truststore.location": "testdata/both.p12", "ssl.truststore.password": "secret", "ssl.truststore.certificates": ""},
		"3DES, and JKS without its password": {"ssl.keystore.type": "PEM", "ssl.keystore.location": "testdata/triple-des.pem", "ssl.key.password": "keypass",
			"ssl.truststore.type": "JKS", "ssl.truststore.location": "testdata/both.jks", "ssl.truststore.certificates": ""},
		"Windows": {"ssl.keystore.type": "PEM", "ssl.keystore.location": write(t, "a.pem", []byte("\ufeff"+strings.ReplaceAll(key+node.PEM(), "\n", "\r\n")))},
		"keytool": {"ssl.keystore.location": "testdata/keystore.p12", "ssl.keystore.password": "secret", "ssl.key.password": "secret",
			"ssl.truststore.type": "JKS", "ssl.truststore.location": "testdata/truststore.p12", "ssl.truststore.password": "secret", "ssl.truststore.certificates": ""},
	} {
		all := maps.Clone(trusted)
		maps.Copy(all, set)
		all["ssl.client.auth"] = "required"
		c, err := New(with(all))
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		if err := c.CheckSelf(); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if client, ok, err1, err2 := shake(t, c, c, "localhost"); err1 != nil || err2 != nil || !ok || !strings.Contains(client, "O=Trial") {
			t.Errorf("%s: %q %t %v %v", name, client, ok, err1, err2)
		}
	}
}

// As in Java, the issuer of a key is trusted only if it was also imported.
func TestAKeyStoreAsTrustStore(t *testing.T) {
	for file, want := range map[string]string{"both.jks": "ca localhost", "both.p12": "ca localhost", "openssl.p12": "localhost"} { // unordered: each is tested by itself
		list, err := (&store{kind: "JKS", password: "secret"}).trustedIn(testdata(t, file))
		var names []string
		for _, c := range list {
			names = append(names, c.Subject.CommonName)
		}
		if got := strings.Join(names, " "); err != nil || got != want {
			t.Errorf("%s trusts %q, want %q: %v", file, got, want, err)
		}
	}
}

func TestErrorsSayWhatIsWrong(t *testing.T) {
	ca := tlstest.NewCA(t, "ca")
	node := ca.Issue(t, "node", nil, nil)
	other := ca.Issue(t, "other", nil, nil)
	file := write(t, "a.pem", []byte(node.KeyPEM(t)+node.PEM()))
	for _, x := range []struct {
		set  string // with spaces between configs
		want string
	}{
		{"", "ssl.keystore.location is missing"},
		{"keystore.location=none keystore.password=x", "no such file"},
		{"keystore.location=" + file, "ssl.keystore.password is not"},
		{"keystore.location=" + file + " keystore.password=x", "set ssl.keystore.type=PEM"},
		{"keystore.location=testdata/truststore.jks keystore.password=x", "password is incorrect"},
		{"keystore.location=testdata/truststore.jks keystore.password=secret", "no private key"},
		{"keystore.location=testdata/both.jks keystore.password=secret", "set it as ssl.key.password"},
		{"keystore.location=testdata keystore.password=secret", "not a regular file"},
		{"keystore.location=" + write(t, "a.jceks", []byte("\xce\xce\xce\xce")) + " keystore.password=secret", "keytool -importkeystore"},
		{"keystore.type=PEM keystore.location=testdata/triple-des.pem key.password=hidden", "incorrect password"},
		{"keystore.location=testdata/keystore.p12 keystore.password=hidden", "password incorrect"},
		{"keystore.location=testdata/keystore.p12 keystore.password=secret key.password=hidden", "has one password"},
		{"keystore.location=testdata/truststore.p12 keystore.password=secret", "private key missing"},
		{"keystore.location=doc.go keystore.password=secret", "error reading P12 data"},
		{"keystore.type=BKS keystore.password=hidden keystore.location=" + file, "the types are PEM, PKCS12 and JKS"},
		{"keystore.type=PEM keystore.location=doc.go", "no certificate"},
		{"keystore.type=PEM keystore.password=hidden keystore.location=" + file, "cannot be used with PEM"},
		{"keystore.type=PEM key.password=hidden keystore.location=" + file, "not encrypted"},
		{"keystore.password=hidden", "ssl.keystore.location is not"},
		{"keystore.key=KEY", "only PEM"},
		{"keystore.type=PEM keystore.key=KEY", "ssl.keystore.certificate.chain is not"},
		{"keystore.type=PEM keystore.certificate.chain=CERT", "ssl.keystore.key is not"},
		{"keystore.type=PEM keystore.certificate.chain=CERT keystore.key=CERT", "one private key"},
		{"keystore.type=PEM keystore.certificate.chain=CERT keystore.key=OTHER", "does not belong"},
		{"keystore.type=PEM keystore.certificate.chain=CERT keystore.key=RSA", "openssl pkcs8 -topk8"},
		{"keystore.type=PEM keystore.certificate.chain=CERT keystore.key=KEY truststore.location=doc.go", "keytool -importcert"},
		{"keystore.type=PEM keystore.certificate.chain=CERT keystore.key=KEY truststore.location=testdata/both.jks truststore.password=hidden", "password is incorrect"},
		{"keystore.type=PEM keystore.certificate.chain=CERT keystore.key=KEY truststore.location=testdata/truststore.p12 truststore.password=hidden", "password incorrect"},
		{"keystore.location=testdata/two-keys.p12 keystore.password=secret", "keytool -importkeystore -srcalias"},
		{"enabled.protocols=SSLv3", "SSLv3"},
		{"enabled.protocols=TLSv1,TLSv1.1", "only disabled protocols"},
		{"keystore.type=PEM keystore.certificate.chain=CERT keystore.key=KEY protocol=TLSv2", "ssl.protocol is TLSv2"},
		{"cipher.suites=ROT13", "ROT13"},
		{"cipher.suites=TLS_DHE_RSA_WITH_AES_256_GCM_SHA384", "only suites that this broker does not have"},
		{"principal.mapping.rules=RULE:x", "a rule is"},
	} {
		set := map[string]string{}
		for _, pair := range strings.Fields(x.set) {
			name, v, _ := strings.Cut(pair, "=")
			switch v {
			case "KEY":
				v = node.KeyPEM(t)
			case "CERT":
				v = node.PEM()
			case "OTHER":
				v = other.KeyPEM(t)
			case "RSA":
				v = strings.ReplaceAll(node.KeyPEM(t), "PRIVATE", "RSA PRIVATE")
			}
			set["ssl."+name] = v
		}
		if _, err := New(with(set)); err == nil || !strings.Contains(err.Error(), x.want) || strings.Contains(err.Error(), "hidden") {
			t.Errorf("%s: %v, want %q", x.set, err, x.want)
		}
	}
}

// pemConf returns configs in PEM for a certificate, and further ones.
func pemConf(t *testing.T, c, trusted *tlstest.Certificate, more ...string) *Conf {
	t.Helper()
	set := map[string]string{"ssl.truststore.type": "PEM", "ssl.truststore.certificates": trusted.PEM(), "ssl.keystore.type": "PEM"}
	if c != nil {
		set["ssl.keystore.certificate.chain"], set["ssl.keystore.key"] = c.PEM(), c.KeyPEM(t)
	}
	for _, pair := range more {
		name, v, _ := strings.Cut(pair, "=")
		set[name] = v
	}
	opt := with(set)
	opt.Accepts = c != nil
	conf, err := New(opt)
	if err != nil {
		t.Fatal(err)
	}
	return conf
}

func TestHandshakesAcceptOnlyWhatTheConfigsAllow(t *testing.T) {
	ca, stranger := tlstest.NewCA(t, "ca"), tlstest.NewCA(t, "stranger")
	node := ca.Issue(t, "localhost", []string{"localhost", "127.0.0.1"}, nil)
	old := func(c *x509.Certificate) {
		c.NotBefore, c.NotAfter = time.Now().Add(-2*time.Hour), time.Now().Add(-time.Hour)
	}
	const required, requested, mapped = "ssl.client.auth=required", "ssl.client.auth=requested", "ssl.principal.mapping.rules=RULE:^CN=(.*?),.*$/$1/U"
	alice := ca.Issue(t, "alice", nil, nil)
	encrypts := func(c *x509.Certificate) { c.KeyUsage = x509.KeyUsageKeyEncipherment }
	outdated := pemConf(t, nil, ca)
	outdated.current.client.MinVersion, outdated.current.client.MaxVersion = tls.VersionTLS10, tls.VersionTLS11
	for _, x := range []struct {
		what                 string
		server, client       *Conf
		host                 string
		want                 string // name of the client; - without certificate
		serverFail, clientOK string
	}{
		{"no certificate needed", pemConf(t, node, ca), pemConf(t, alice, ca), "localhost", "-", "", ""},
		{"requested, none", pemConf(t, node, ca, requested), pemConf(t, nil, ca), "localhost", "-", "", ""},
		{"requested", pemConf(t, node, ca, requested), pemConf(t, alice, ca), "127.0.0.1", "CN=alice,O=Trial", "", ""},
		{"required", pemConf(t, node, ca, required, mapped), pemConf(t, alice, ca), "localhost", "ALICE", "", ""},
		{"TLS 1.2", pemConf(t, node, ca, required, "ssl.enabled.protocols=TLSv1.2,TLSv1"), pemConf(t, alice, ca), "localhost", "CN=alice,O=Trial", "", ""},
		{"ssl.protocol of a server", pemConf(t, node, ca, "ssl.protocol=TLSv1.2"), pemConf(t, nil, ca, "ssl.protocol=SSL", "ssl.enabled.protocols=TLSv1.3"), "localhost", "-", "", ""},
		{"TLS 1.1", pemConf(t, node, ca, "ssl.enabled.protocols=TLSv1.2,TLSv1.1"), outdated, "localhost", "", "unsupported versions", "protocol version"},
		{"key usage", pemConf(t, node, ca, required), pemConf(t, ca.Issue(t, "alice", nil, encrypts), ca), "localhost", "", "digitalSignature", "bad certificate"},
		{"PKCS12 without password", pemConf(t, node, ca, required, "ssl.truststore.type=JKS", "ssl.truststore.certificates=", "ssl.truststore.location=testdata/truststore.p12"),
			pemConf(t, alice, ca), "localhost", "", "unknown authority", "unknown certificate authority"},
		{"one suite", pemConf(t, node, ca, "ssl.cipher.suites=TLS_DHE_RSA_WITH_AES_256_GCM_SHA384,TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"), pemConf(t, alice, ca), "localhost", "-", "", ""},
		{"required, none", pemConf(t, node, ca, required), pemConf(t, nil, ca), "localhost", "", "didn't provide a certificate", "certificate required"},
		{"no rule", pemConf(t, node, ca, required, "ssl.principal.mapping.rules=RULE:^CN=bob$/bob/"), pemConf(t, alice, ca), "localhost", "", "no rule", "EOF"},
		{"expired client", pemConf(t, node, ca, required), pemConf(t, ca.Issue(t, "alice", nil, old), ca), "localhost", "", "expired", "expired"},
		{"expired server", pemConf(t, ca.Issue(t, "localhost", nil, old), ca), pemConf(t, nil, ca), "localhost", "", "bad certificate", "expired"},
		{"other authority", pemConf(t, node, ca), pemConf(t, nil, stranger), "localhost", "", "bad certificate", "unknown authority"},
		{"other host", pemConf(t, node, ca), pemConf(t, nil, ca), "elsewhere", "", "bad certificate", "not elsewhere"},
		{"other host, unchecked", pemConf(t, node, ca), pemConf(t, nil, ca, "ssl.endpoint.identification.algorithm="), "elsewhere", "-", "", ""},
		{"common name", pemConf(t, ca.Issue(t, "localhost", nil, nil), ca), pemConf(t, nil, ca), "localhost", "-", "", ""},
		{"other protocol", pemConf(t, node, ca, "ssl.enabled.protocols=TLSv1.3"), pemConf(t, nil, ca, "ssl.protocol=TLSv1.2"), "localhost", "", "unsupported versions", "protocol version"},
	} {
		name, ok, serverErr, clientErr := shake(t, x.server, x.client, x.host)
		if !ok && serverErr == nil {
			name = "-"
		}
		bad := func(err error, want string) bool {
			return (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want)
		}
		if name != x.want || bad(serverErr, x.serverFail) || bad(clientErr, x.clientOK) {
			t.Errorf("%s: client %q, server: %v, client: %v", x.what, name, serverErr, clientErr)
		}
	}
	if err := pemConf(t, node, stranger).CheckSelf(); err == nil {
		t.Error("a broker would not accept its own certificate")
	}
	if err := pemConf(t, ca.Issue(t, "a", nil, func(c *x509.Certificate) { c.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth} }), ca, required).CheckSelf(); err == nil {
		t.Error("brokers would not accept this certificate of a client")
	}
}

// Renewed files are used if they are valid and have the same names.
func TestRenewedFiles(t *testing.T) {
	ca := tlstest.NewCA(t, "ca")
	path := write(t, "a.pem", nil)
	stamp := time.Now()
	put := func(text string) {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		stamp = stamp.Add(time.Second) // clocks of file systems are coarse
		if err := os.Chtimes(path, stamp, stamp); err != nil {
			t.Fatal(err)
		}
	}
	both := func(c *tlstest.Certificate) string { return c.KeyPEM(t) + c.PEM() }
	hosts := []string{"localhost", "::1"}
	first := ca.Issue(t, "node", hosts, nil)
	put(both(first))
	set := map[string]string{"ssl.keystore.type": "PEM", "ssl.keystore.location": path}
	c, err := New(with(set))
	if err != nil {
		t.Fatal(err)
	}
	second := ca.Issue(t, "node", append(hosts, "more"), nil)
	for _, x := range []struct {
		what, text string
		want       *tlstest.Certificate
	}{
		{"a valid file", both(second), second},
		{"an incomplete file", second.KeyPEM(t), second},
		{"another name", both(ca.Issue(t, "other", append(hosts, "more"), nil)), second},
		{"a missing host", both(ca.Issue(t, "node", hosts, nil)), second},
		{"the first one again", both(second), second},
	} {
		put(x.text)
		if got := c.material().identity.chain[0]; !got.Equal(x.want.X509) {
			t.Errorf("%s: the certificate is %v with %v", x.what, got.Subject, got.DNSNames)
		}
	}
	set["ssl.allow.dn.changes"], set["ssl.allow.san.changes"] = "true", "true"
	if c, err = New(with(set)); err != nil {
		t.Fatal(err)
	}
	third := ca.Issue(t, "x", nil, func(c *x509.Certificate) { c.Subject = pkix.Name{CommonName: "x"} })
	put(both(third))
	if !c.material().identity.chain[0].Equal(third.X509) {
		t.Error("changes are allowed, and the certificate has not changed")
	}
}
