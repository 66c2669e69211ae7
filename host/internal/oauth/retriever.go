package oauth

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"strings"
	"time"

	"trial/internal/file/textfile"
)

const tokenURL = prefix + "token.endpoint.url"

// The classes for sasl.oauthbearer.jwt.retriever.class.
const (
	defaultRetriever     = "DefaultJwtRetriever"
	fileRetriever        = "FileJwtRetriever"
	credentialsRetriever = "ClientCredentialsJwtRetriever"
	jwtBearerRetriever   = "JwtBearerJwtRetriever"
)

// newRetriever returns the function that gets a token from sasl.oauthbearer.token.endpoint.url.
func newRetriever(s *settings) retriever {
	class := s.class(prefix+"jwt.retriever.class", defaultRetriever, fileRetriever, credentialsRetriever, jwtBearerRetriever)
	path, remote := s.location(tokenURL)
	switch {
	case remote == nil && (class == credentialsRetriever || class == jwtBearerRetriever):
		s.fail("%s must begin with https: or http: for %s", tokenURL, class)
	case remote != nil && class == fileRetriever:
		s.fail("%s must begin with file: for %s", tokenURL, class)
	case remote != nil:
		return newGrant(s, remote, class == jwtBearerRetriever).retrieve
	}
	return func(context.Context) (string, error) { return readToken(tokenURL, path) }
}

// readToken reads a file with one JWT.
func readToken(config, path string) (string, error) {
	data, err := readFile(config, path)
	if err != nil {
		return "", err
	}
	token := strings.TrimSpace(textfile.Text(string(data)))
	if _, _, _, err := split(token); err != nil {
		return "", fmt.Errorf("%s: %s: %w", config, path, err)
	}
	return token, nil
}

// grant is the request for a token: client_credentials with a secret (RFC 6749) or with an assertion, or jwt-bearer (RFC 7523).
type grant struct {
	endpoint  *endpoint
	header    http.Header
	form      url.Values
	verbatim  string                 // follows the encoded form
	field     string                 // of the form, for the assertion
	assertion func() (string, error) // nil: the client has a secret
	retrieved bool
}

func newGrant(s *settings, u *url.URL, jwtBearer bool) *grant {
	g := &grant{
		endpoint: newEndpoint(s, u, "sasl.login.retry.backoff"),
		header:   http.Header{"Content-Type": {"application/x-www-form-urlencoded"}}, form: url.Values{"grant_type": {"client_credentials"}},
	}
	timeout := func(name string) time.Duration {
		return cmp.Or(s.parseDuration(name, cmp.Or(s.Get(name), "0"), time.Millisecond, 0), defaultTimeout)
	}
	g.endpoint.dialer.Timeout = timeout("sasl.login.connect.timeout.ms")
	g.endpoint.client.Timeout = g.endpoint.dialer.Timeout + timeout("sasl.login.read.timeout.ms")
	if scope := cmp.Or(s.Get(prefix+"scope"), s.option("scope", "")); scope != "" {
		g.form.Set("scope", scope)
	}
	const credentials = prefix + "client.credentials.client."
	id, secret := cmp.Or(s.Get(credentials+"id"), s.option("clientId", "")), cmp.Or(s.Get(credentials+"secret"), s.option("clientSecret", ""))
	switch {
	case jwtBearer:
		g.form.Set("grant_type", "urn:ietf:params:oauth:grant-type:jwt-bearer")
		g.field, g.assertion = "assertion", newAssertions(s)
	case s.Get(assertionFile) != "" || s.Get(assertionClaim+"iss") != "":
		g.form.Set("client_assertion_type", "urn:ietf:params:oauth:client-assertion-type:jwt-bearer")
		g.field, g.assertion = "client_assertion", newAssertions(s)
		if id != "" {
			g.form.Set("client_id", id)
		}
	case id == "" || secret == "":
		s.fail("the token endpoint needs %sid and %[1]ssecret, or clientId and clientSecret in sasl.jaas.config", credentials)
	default:
		// With a secret Kafka sends the scope as written, so users encode it themselves (ClientSecretRequestFormatter).
		if g.form.Has("scope") {
			g.verbatim = "&scope=" + g.form.Get("scope")
			g.form.Del("scope")
		}
		g.header.Set("Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(id+":"+secret)))
	}
	return g
}

func (g *grant) retrieve(ctx context.Context) (string, error) {
	form, e := maps.Clone(g.form), g.endpoint
	if g.assertion != nil {
		assertion, err := g.assertion()
		if err != nil {
			return "", err
		}
		form.Set(g.field, assertion)
	}
	if !g.retrieved {
		g.retrieved, e = true, e.atStart()
	}
	data, err := e.call(ctx, http.MethodPost, g.header, form.Encode()+g.verbatim)
	if err != nil {
		return "", fmt.Errorf("%s: %s: %w", tokenURL, e, err)
	}
	var resp struct {
		Access string `json:"access_token"`
		ID     string `json:"id_token"`
	}
	err = json.Unmarshal(data, &resp)
	token := cmp.Or(strings.TrimSpace(resp.Access), strings.TrimSpace(resp.ID))
	if err != nil || token == "" {
		return "", fmt.Errorf("%s: %s: the response is not JSON with access_token or id_token", tokenURL, e)
	}
	return token, nil
}
