package oauth

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"
	"go.uber.org/goleak"

	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/sasl"
	"trial/sim/testkit/oauthtest"
)

func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m, goleak.IgnoreAnyFunction("os/signal.NotifyContext.func1")) // of go test -fuzz
}

var quiet = slog.New(slog.DiscardHandler)

func check[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// options returns Kafka's defaults with some configs, whose names may lack "sasl.oauthbearer.".
func options(jaas map[string]string, pairs ...string) Options {
	return Options{JAAS: jaas, Get: func(name string) string {
		for i := len(pairs) - 2; i >= 0; i -= 2 {
			if name == pairs[i] || name == prefix+pairs[i] {
				return pairs[i+1]
			}
		}
		return configs.Broker(name).Default
	}}
}

func write(t testing.TB, path string, data []byte) string {
	if path == "" {
		path = filepath.Join(t.TempDir(), "a file")
	}
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func fileURL(path string) string { return "file:" + filepath.ToSlash(path) }

func started(t testing.TB, o Options) Validator {
	t.Helper()
	v, err := NewValidator(o)
	if err == nil {
		err = v.Start(t.Context(), quiet)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(v.Close)
	return v
}

func serve(t *testing.T, h http.Handler) string {
	s := httptest.NewServer(h)
	t.Cleanup(s.Close)
	return s.URL
}

// eventually waits for a goroutine of the package.
func eventually(t *testing.T, what string, f func() bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for !f() {
		if !sleep(ctx, 5*time.Millisecond) {
			t.Fatal("timed out waiting for: " + what)
		}
	}
}

// now is the time of the validations, in seconds.
const now = 1_800_000_000

var valid = oauthtest.Claims{"sub": "alice", "iat": now - 100, "exp": now + 100, "iss": "idp", "aud": "kafka", "scope": "read write"}

// expect checks that a token is accepted for alice if want is empty, and otherwise that the error contains want.
func expect(t *testing.T, v Validator, token, want string) {
	t.Helper()
	id, err := v.Validate(token, now*1000)
	if want == "" && (err != nil || id.Name != "alice") {
		t.Errorf("%s: %+v, %v", token, id, err)
	}
	if want != "" && (err == nil || id != (sasl.Identity{}) || !strings.Contains(err.Error(), want) || len(token) > 9 && strings.Contains(err.Error(), token)) {
		t.Errorf("%.300s: %+v, %v; want %q", token, id, err, want)
	}
}

// claimCases change one claim of a valid signed token.
var claimCases = []struct {
	name  string
	value any
	want  string
}{
	{"sub", " alice ", ""}, {"sub", nil, "no claim sub"}, {"sub", " ", "no claim sub"}, {"sub", 1, "not a string"},
	{"exp", now - 29, ""}, {"exp", now - 30, "has expired"}, {"exp", nil, "no claim exp"}, {"exp", "1900000000", "not a number"}, {"exp", 1e300, ""},
	{"iat", nil, "claim iat"}, {"iat", -1, "claim iat"}, {"iat", now + 100, ""}, {"iat", now + 101, "before iat"},
	{"jti", 1, "not a string"}, {"nbf", now + 30, ""}, {"nbf", now + 31, "not valid before"},
	{"iss", "other", "expected.issuer"}, {"iss", nil, "expected.issuer"},
	{"aud", []string{"web", "events"}, ""}, {"aud", "Kafka", "expected.audience"}, {"aud", nil, "expected.audience"}, {"aud", []any{"kafka", 1}, "not a string"},
	{"scope", nil, ""}, {"scope", []string{"a", "b"}, ""}, {"scope", 1, ""}, {"scope", "", "empty"}, {"scope", []string{"a", "a "}, "twice"},
}

func TestClaimsOfSignedTokens(t *testing.T) {
	key := oauthtest.NewKey("k")
	url := fileURL(write(t, "", oauthtest.JWKS(key)))
	v := started(t, options(nil, keysURL, url, "expected.audience", "kafka, events", "expected.issuer", "idp"))
	for _, c := range claimCases {
		expect(t, v, key.Sign(valid.With(c.name, c.value)), c.want)
	}
	if id, _ := v.Validate(key.Sign(valid), now*1000); id.ExpiresMs != (now+100)*1000 {
		t.Errorf("expiry: %+v", id)
	}
	expect(t, v, key.SignPayload([]byte(`{"sub":"alice","sub":"admin"}`)), "distinct names")

	v = started(t, options(nil, keysURL, url, "sub.claim.name", "user", "scope.claim.name", "scp", "clock.skew.seconds", "0"))
	other := valid.With("sub", "1234").With("user", "alice").With("aud", nil).With("scope", "")
	expect(t, v, key.Sign(other), "")
	expect(t, v, key.Sign(other.With("aud", "kafka")), "expected.audience") // as in Kafka
	expect(t, v, key.Sign(other.With("exp", now)), "has expired")
	expect(t, v, key.Sign(other.With("scp", "")), "empty")
}

func TestOnlyKeysOfTheJWKSVerify(t *testing.T) {
	private := check(rsa.GenerateKey(rand.Reader, 2048))
	ec, stranger := oauthtest.NewKey("ec"), oauthtest.NewKey("ec")
	keys := []oauthtest.Key{
		ec, {ID: "rsa", Algorithm: jose.RS256, Private: private}, {ID: "rsa", Algorithm: jose.PS512, Private: private},
		{ID: "ed", Algorithm: jose.EdDSA, Private: ed25519.NewKeyFromSeed(make([]byte, 32))}, {ID: "oct", Algorithm: jose.HS256, Private: make([]byte, 32)},
	}
	short := oauthtest.Key{ID: "short", Algorithm: jose.RS256, Private: check(rsa.GenerateKey(rand.Reader, 1024))}
	path := write(t, "", oauthtest.JWKS(append(keys, short)...))
	v := started(t, options(nil, keysURL, fileURL(path), "expected.audience", "kafka"))
	for _, k := range keys {
		expect(t, v, k.Sign(valid), "")
		k.ID = ""
		expect(t, v, k.Sign(valid), "")
	}
	expect(t, v, stranger.Sign(valid), "signature of the token is invalid")
	expect(t, v, short.Sign(valid), "no usable key")
	expect(t, v, valid.Unsecured(), "only signed tokens")
	expect(t, v, oauthtest.Key{ID: "rsa", Algorithm: jose.HS256, Private: x509.MarshalPKCS1PublicKey(&private.PublicKey)}.Sign(valid), "no usable key")
	part, admin := strings.Split(ec.Sign(valid), "."), strings.Split(ec.Sign(valid.With("sub", "admin")), ".")
	expect(t, v, part[0]+"."+admin[1]+"."+part[2], "signature of the token is invalid")
	expect(t, v, part[0]+"."+part[1]+".", "signature of the token is invalid")
	expect(t, v, "opaque-token", "not a signed JWT")
	expect(t, v, ec.Sign(valid.With("pad", strings.Repeat("x", maxToken))), "more than")

	// The file counts as it is now.
	for _, c := range []struct{ from, to, want string }{
		{`{"keys":[`, "\uFEFF{\"keys\":[\r\n" + `{"kty":"new"},{"kty":"RSA"},`, ""},
		{`"use":"sig"`, `"x5c":["?"],"key_ops":["verify"]`, ""},
		{`"use":"sig"`, `"use":"enc"`, "no usable key"},
		{`"use":"sig"`, `"key_ops":["encrypt"]`, "no usable key"},
		{`"keys"`, `"locks"`, "not a JWKS"},
	} {
		write(t, path, []byte(strings.Replace(string(oauthtest.JWKS(stranger)), c.from, c.to, 1)))
		expect(t, v, stranger.Sign(valid), c.want)
		if _, err := v.Validate(ec.Sign(valid), now*1000); err == nil {
			t.Error("a removed key is accepted")
		}
	}
}

func TestKeysOfAnEndpointAreRenewed(t *testing.T) {
	first, second := oauthtest.NewKey("1"), oauthtest.NewKey("2")
	var p oauthtest.Provider
	var requests atomic.Int32
	url := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if requests.Add(1) == 1 {
			w.WriteHeader(http.StatusBadGateway) // is retried
			return
		}
		p.ServeHTTP(w, r)
	})) + "/jwks"
	accepts := func(v Validator, k oauthtest.Key) bool {
		_, err := v.Validate(k.Sign(valid.With("aud", nil)), now*1000)
		return err == nil
	}
	p.Publish(first)
	v := started(t, options(nil, keysURL, url, "jwks.endpoint.retry.backoff.ms", "1"))
	p.Publish(second)
	if !accepts(v, first) || accepts(v, second) {
		t.Fatal("the keys of the start are not in use")
	}
	eventually(t, "the request after an unknown key", func() bool { return accepts(v, second) })
	v.Close()

	v = started(t, options(nil, keysURL, url, "jwks.endpoint.refresh.ms", "5", "jwks.endpoint.retry.backoff.max.ms", "0"))
	p.Publish()
	before := requests.Load()
	eventually(t, "failed requests", func() bool { return requests.Load() > before+2 })
	if !accepts(v, second) {
		t.Error("the keys are lost after an error")
	}
	p.Publish(first)
	eventually(t, "the periodic request", func() bool { return !accepts(v, second) })
}

func TestUnsecuredTokens(t *testing.T) {
	v := started(t, options(map[string]string{}))
	expect(t, v, valid.Unsecured(), "")
	expect(t, v, valid.With("iat", nil).With("exp", now+0.001).Unsecured(), "")
	expect(t, v, valid.With("exp", now).Unsecured(), "has expired")
	expect(t, v, valid.With("iat", now+1).Unsecured(), "in the future")
	expect(t, v, valid.With("sub", nil).Unsecured(), "no claim sub")
	expect(t, v, valid.Unsecured()+"AAAA", "only tokens with alg none")
	expect(t, v, oauthtest.NewKey("k").Sign(valid), "only tokens with alg none")
	expect(t, v, strings.TrimSuffix(valid.Unsecured(), "."), "three parts")

	v = started(t, options(map[string]string{"unsecuredValidatorPrincipalClaimName": "user", "unsecuredValidatorScopeClaimName": "scp",
		"unsecuredValidatorRequiredScope": "read write", "unsecuredValidatorAllowableClockSkewMs": "2000"},
		keysURL, "file:/of/another/listener", "sasl.server.callback.handler.class", kafkaPackage+unsecuredHandler))
	other := valid.With("sub", "1234").With("user", "alice").With("scp", []string{"write", "x", "read"}).With("exp", now-1)
	expect(t, v, other.Unsecured(), "")
	expect(t, v, other.With("iat", now-1).Unsecured(), "not after iat")
	_, err := v.Validate(other.With("scp", "read").Unsecured(), now*1000)
	if _, ok := errors.AsType[sasl.MissingScope](err); !ok {
		t.Errorf("without a required scope: %v", err)
	}
}

func TestErrorsOfValidatorConfigs(t *testing.T) {
	const handler = "sasl.server.callback.handler.class"
	var p oauthtest.Provider
	p.Publish(oauthtest.NewKey("k"))
	url := serve(t, &p)
	loop := serve(t, http.RedirectHandler("/", http.StatusFound))
	for want, o := range map[string]Options{
		"needs " + keysURL:         options(nil),
		keysURL + " is missing":    options(map[string]string{}, handler, kafkaPackage+"secured."+signedHandler),
		"cannot load Java classes": options(map[string]string{}, handler, "com.example.Handler"),
		"BrokerJwtValidator":       options(nil, keysURL, url, "jwt.validator.class", kafkaPackage+"ClientJwtValidator"),
		"not a valid URL":          options(nil, keysURL, "ftp://u:hunter2@127.0.0.1/keys"),
		"file:///PATH":             options(nil, keysURL, "/etc/keys.json"),
		"absent.json":              options(nil, keysURL, fileURL(filepath.Join(t.TempDir(), "absent.json"))),
		"not a regular file":       options(nil, keysURL, fileURL(t.TempDir())),
		"not a JWKS":               options(nil, keysURL, fileURL(write(t, "", nil))),
		"HTTP status 404":          options(nil, keysURL, strings.Replace(url, "//", "//u:hunter2@", 1)+"/other?key=hunter2"),
		"HTTP status 302":          options(nil, keysURL, loop),
		"refresh.ms = \"0\"":       options(nil, keysURL, url, "jwks.endpoint.refresh.ms", "0"),
		"skew.seconds = \"1m\"":    options(nil, keysURL, url, "clock.skew.seconds", "1m"),
		"ClockSkewMs":              options(map[string]string{"unsecuredValidatorAllowableClockSkewMs": "-1"}),
		"printable ASCII":          options(map[string]string{"unsecuredValidatorRequiredScope": `a"b`}),
	} {
		v, err := NewValidator(o)
		if err == nil {
			err = v.Start(t.Context(), quiet)
			v.Close()
		}
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%v, want %q", err, want)
		}
	}
}
