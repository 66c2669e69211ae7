package oauth

import (
	"crypto/ecdsa"
	"encoding/json"
	"encoding/pem"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/youmark/pkcs8"

	"trial/sim/testkit/oauthtest"
)

func loggedIn(t *testing.T, o Options) (*Login, error) {
	l, err := NewLogin(o)
	if err != nil {
		return nil, err
	}
	t.Cleanup(l.Close)
	return l, l.Start(t.Context(), quiet)
}

// tokenEndpoint grants tokens whose subject describes the request.
func tokenEndpoint(t *testing.T, client oauthtest.Key) string {
	p := &oauthtest.Provider{Grant: func(r *http.Request) oauthtest.Claims {
		words := []string{r.FormValue("grant_type"), r.FormValue("scope"), r.FormValue("client_id")}
		if user, password, ok := r.BasicAuth(); ok && password == "s&:t" {
			return oauthtest.For(strings.Join(append(words, user), "|"), time.Hour)
		}
		assertion := r.FormValue("assertion")
		if r.FormValue("client_assertion_type") == "urn:ietf:params:oauth:client-assertion-type:jwt-bearer" {
			assertion = r.FormValue("client_assertion")
		}
		jws, err := jose.ParseSignedCompact(assertion, algorithms)
		if err != nil {
			return nil
		}
		var c struct {
			Iss, Sub, Jti string
			Nbf, Exp      float64
		}
		payload, err := jws.Verify(client.Private.(*ecdsa.PrivateKey).Public())
		if err != nil || json.Unmarshal(payload, &c) != nil || c.Jti != "" && c.Exp-c.Nbf != 360 {
			return nil
		}
		return oauthtest.For(strings.Join(append(words, jws.Signatures[0].Header.KeyID, c.Iss, c.Sub), "|"), time.Hour)
	}}
	p.Publish(oauthtest.NewKey("k"))
	return serve(t, p) + "/token"
}

func TestLogins(t *testing.T) {
	const id, secret, class, jwtBearer = "client.credentials.client.id", "client.credentials.client.secret", "jwt.retriever.class", kafkaPackage + jwtBearerRetriever
	client := oauthtest.NewKey("c")
	url := tokenEndpoint(t, client)
	key := write(t, "", pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: check(pkcs8.MarshalPrivateKey(client.Private, nil, nil))}))
	locked := write(t, "", pem.EncodeToMemory(&pem.Block{Type: "ENCRYPTED PRIVATE KEY", Bytes: check(pkcs8.MarshalPrivateKey(client.Private, []byte("open"), nil))}))
	token := write(t, "", []byte("\uFEFF"+client.Sign(oauthtest.For("stored", time.Hour))+"\r\n"))
	template := write(t, "", []byte(`{"header":{"kid":"t","alg":"none"},"payload":{"sub":"template"}}`))
	signing := func(more ...string) Options {
		return options(nil, append([]string{tokenURL, url, assertionKey, key, "assertion.algorithm", "es256", "assertion.claim.iss", "me", "assertion.claim.sub", "config"}, more...)...)
	}
	for want, o := range map[string]Options{
		"client_credentials|a b||n1":                       options(nil, tokenURL, url, id, "n1", secret, "s&:t", "scope", "a b"),
		"client_credentials|a api://x||n1":                 options(nil, tokenURL, url, id, "n1", secret, "s&:t", "scope", "a+api%3A%2F%2Fx"),
		"client_credentials|a+b|||me|config":               signing("scope", "a+b"),
		"client_credentials|c||n2":                         options(map[string]string{"clientId": "n2", "clientSecret": "s&:t", "scope": "c"}, tokenURL, url),
		"client_credentials||n3||me|config":                signing(id, "n3", "assertion.claim.jti.include", "true"),
		"client_credentials|||t|me|template":               signing(assertionTemplate, template, assertionKey, locked, "assertion.private.key.passphrase", "open"),
		"grant-type:jwt-bearer|s|||me|config":              signing(class, jwtBearer, "scope", "s"),
		"grant-type:jwt-bearer|||c||stored":                signing(class, jwtBearer, assertionFile, token),
		"stored":                                           options(nil, tokenURL, fileURL(token)),
		`HTTP status 401, error "invalid_client"`:          options(nil, tokenURL, url, id, "n1", secret, "hunter2"),
		"or clientId and clientSecret in sasl.jaas.config": options(nil, tokenURL, url, secret, "hunter2"),
		"passphrase is wrong":                              signing(assertionKey, locked, "assertion.private.key.passphrase", "hunter2"),
		"cannot sign with RS256":                           signing("assertion.algorithm", "RS256"),
		"has no private key":                               signing(assertionKey, token),
		"three parts":                                      options(nil, tokenURL, fileURL(write(t, "", []byte("hunter2")))),
		"has expired":                                      options(nil, tokenURL, fileURL(write(t, "", []byte(client.Sign(oauthtest.For("old", -time.Hour)))))),
		"must begin with https:":                           options(nil, tokenURL, fileURL(token), class, jwtBearer),
		tokenURL + " is missing":                           options(nil, "sasl.login.callback.handler.class", kafkaPackage+providerLogin),
		"or unsecuredLoginStringClaim_sub":                 options(map[string]string{}),
		"cannot be set":                                    options(map[string]string{"unsecuredLoginStringClaim_sub": "n", "unsecuredLoginNumberClaim_exp": "1"}),
		`extension "auth" is invalid`:                      options(map[string]string{"extension_auth": "x"}, tokenURL, fileURL(token)),
	} {
		l, err := loggedIn(t, o)
		if err == nil && !strings.HasSuffix(l.Subject(), want) {
			t.Errorf("subject %q, want %q", l.Subject(), want)
		}
		if err != nil && (!strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2")) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

func TestTheUnsecuredValidatorAcceptsTheUnsecuredLogin(t *testing.T) {
	o := options(map[string]string{"unsecuredLoginStringClaim_sub": `b"1`, "unsecuredLoginListClaim_scope": "|a|b", "unsecuredLoginNumberClaim_n": "1.5",
		"unsecuredLoginExtension_trace": "1", "unsecuredValidatorRequiredScope": "b a"})
	token, extensions := check(loggedIn(t, o)).Token()
	if id, err := started(t, o).Validate(token, time.Now().UnixMilli()); err != nil || id.Name != `b"1` || !slices.Equal(extensions, []string{"trace=1"}) {
		t.Error(id, extensions, err)
	}
}

func TestATokenIsRenewedAlsoAfterAFailure(t *testing.T) {
	t.Parallel()
	requests := 0
	p := &oauthtest.Provider{Grant: func(*http.Request) oauthtest.Claims {
		switch requests++; requests {
		case 1: // most of its lifetime has passed
			return oauthtest.For("first", time.Hour).With("iat", 0)
		case 2:
			return nil
		}
		return oauthtest.For("next", time.Hour)
	}}
	p.Publish(oauthtest.NewKey("k"))
	l := check(loggedIn(t, options(map[string]string{"clientId": "n", "clientSecret": "s"}, tokenURL, serve(t, p)+"/token", "sasl.login.refresh.min.period.seconds", "0")))
	eventually(t, "the next token", func() bool { return l.Subject() == "next" })
}

func TestTimesOfRenewals(t *testing.T) {
	l, at := check(NewLogin(options(map[string]string{"unsecuredLoginStringClaim_sub": "n"}))), time.Unix(now, 0)
	for _, c := range []struct{ age, left, random, want float64 }{
		{0, 3600, 0, 2880}, {0, 3600, 1, 3060}, {0, 1000, 0, 700}, {9000, 1000, 0, 60}, {50, 100, 0, 80},
	} {
		l.current.Store(&ownToken{issued: at.Add(-time.Duration(c.age) * time.Second), expires: at.Add(time.Duration(c.left) * time.Second)})
		if got := l.pause(at, c.random).Round(time.Second).Seconds(); got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}
