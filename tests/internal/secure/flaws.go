package secure

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/sim/testkit/servetest"
	"trial/sim/testkit/tlstest"
)

// flaw makes a right attempt wrong in one respect.
type flaw struct {
	respect, name string
	fits          func(*attempt) bool
	apply         func(*generator, *attempt)
}

// The respects in which attempts are wrong.
const (
	ofCredential  = "credential"
	ofCertificate = "certificate"
	ofPermission  = "permission"
	ofHandshake   = "handshake"
)

func always(*attempt) bool         { return true }
func withSASL(a *attempt) bool     { return a.listener.sasl() }
func withScram(a *attempt) bool    { return a.mechanism == scram256 || a.mechanism == scram512 }
func withToken(a *attempt) bool    { return a.byToken }
func withBearer(a *attempt) bool   { return a.mechanism == bearer }
func withPassword(a *attempt) bool { return a.mechanism == plain || withScram(a) }
func ofScramUser(a *attempt) bool  { return withScram(a) && !a.byToken }
func withTLS(a *attempt) bool      { return a.listener.tls() }
func certified(a *attempt) bool    { return a.listener.tls() && a.listener.clientAuth != "none" }

// flip changes one bit.
func (g *generator) flip(text string) string {
	b := []byte(text)
	b[g.IntN(len(b))] ^= 1 << g.IntN(7)
	return string(b)
}

func claim(name string, change func(header, claims map[string]any)) flaw {
	return flaw{ofCredential, "JWT " + name, withBearer, func(g *generator, a *attempt) { a.password = g.issuer.token(rightUser, change) }}
}

var credentialFlaws = []flaw{
	{ofCredential, "one bit of the password", withPassword, func(g *generator, a *attempt) { a.password = g.flip(a.password) }},
	{ofCredential, "start of the password", withPassword, func(g *generator, a *attempt) { a.password = a.password[:g.IntN(len(a.password))] }},
	{ofCredential, "longer password", withPassword, func(g *generator, a *attempt) { a.password += pick(g, []string{" ", "\n", "x", a.password}) }},
	{ofCredential, "password of another user", withPassword, func(_ *generator, a *attempt) { a.password = passwordOf("nobody") }},
	{ofCredential, "one bit of the user", withPassword, func(g *generator, a *attempt) { a.user = g.flip(a.user) }},
	{ofCredential, "similar user", withPassword, func(g *generator, a *attempt) {
		a.user = pick(g, []string{"", "*", a.user + " ", " " + a.user, "User:" + a.user, "admin", "node", strings.ToUpper(a.user)})
	}},
	{ofCredential, "acts as another user", withSASL, func(g *generator, a *attempt) { a.as = pick(g, []string{"admin", "node", "nobody"}) }},
	{ofCredential, "another user acts as this one", withSASL, func(g *generator, a *attempt) { g.logIn(a, "nobody"); a.as = rightUser }},
	{ofCredential, "deleted credential", ofScramUser, func(g *generator, a *attempt) { g.logIn(a, formerUser) }},
	{ofCredential, "one bit of the proof", withScram, func(g *generator, a *attempt) { a.changeProof = g.flip }},
	{ofCredential, "start of the proof", withScram, func(g *generator, a *attempt) { a.changeProof = func(p string) string { return p[:g.IntN(len(p))] } }},
	{ofCredential, "longer proof", withScram, func(_ *generator, a *attempt) { a.changeProof = func(p string) string { return p + "\x00" } }},
	{ofCredential, "another nonce", withScram, func(g *generator, a *attempt) {
		a.changeNonce = func(n string) string { return pick(g, []string{g.flip(n), n + "x", "x" + n, "nonce"}) }
	}},
	{ofCredential, "proof of an earlier connection", withScram, func(g *generator, a *attempt) {
		var proof string
		earlier := *a
		earlier.eager, earlier.op = false, operations[3]
		earlier.steps = append(slices.Clone(a.steps), func(s *session) { proof = s.sent[1] })
		g.succeeds(&earlier)
		a.steps[len(a.steps)-1] = func(s *session) { s.say(proof) }
	}},
	{ofCredential, "password as delegation token, or the reverse", withScram, func(_ *generator, a *attempt) { a.byToken = !a.byToken }},
	{ofCredential, "expired delegation token", withToken, func(g *generator, a *attempt) { a.user, a.password = g.expired[0], g.expired[1] }},
	{ofCredential, "password of another delegation token", withToken, func(g *generator, a *attempt) { a.password = g.tokens["nobody"][1] }},
	claim("has expired", func(_, c map[string]any) { c["exp"] = time.Now().Unix() - 3600 }),
	claim("is not valid yet", func(_, c map[string]any) { c["nbf"] = time.Now().Unix() + 3600 }),
	claim("without expiry", func(_, c map[string]any) { delete(c, "exp") }),
	claim("without subject", func(_, c map[string]any) { delete(c, "sub") }),
	claim("for another audience", func(_, c map[string]any) { c["aud"] = audience + "2" }),
	claim("without audience", func(_, c map[string]any) { delete(c, "aud") }),
	claim("of another issuer", func(_, c map[string]any) { c["iss"] = issuerName + "2" }),
	claim("with an unknown key", func(h, _ map[string]any) { h["kid"] = "2" }),
	claim("without signature", func(h, _ map[string]any) { h["alg"] = "none" }),
	claim("signed with the public key", func(h, _ map[string]any) { h["alg"] = "HS256" }),
	{ofCredential, "one bit of the JWT", withBearer, func(g *generator, a *attempt) {
		parts, i := strings.Split(a.password, "."), g.IntN(3)
		parts[i] = inURL([]byte(g.flip(string(servetest.Must(base64.RawURLEncoding.DecodeString(parts[i]))))))
		a.password = strings.Join(parts, ".")
	}},
	{ofCredential, "JWT with the signature of another", withBearer, func(g *generator, a *attempt) {
		other := g.jwts["nobody"]
		a.password = a.password[:strings.LastIndex(a.password, ".")] + other[strings.LastIndex(other, "."):]
	}},
}

// show makes a client show a chain of certificates, and sign with the key of one.
func (a *attempt) show(key *tlstest.Certificate, chain ...[]byte) {
	a.tls.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
		return &tls.Certificate{Certificate: chain, PrivateKey: key.Key}, nil
	}
}

func issued(name string, change func(*x509.Certificate)) flaw {
	return flaw{ofCertificate, name, certified, func(g *generator, a *attempt) {
		c := g.CA.Issue(g.t, rightUser, nil, change)
		a.show(c, c.X509.Raw)
	}}
}

func valid(from, to time.Duration) func(*x509.Certificate) {
	return func(c *x509.Certificate) { c.NotBefore, c.NotAfter = time.Now().Add(from), time.Now().Add(to) }
}

var certificateFlaws = []flaw{
	issued("expired", valid(-2*time.Hour, -time.Hour)),
	issued("not valid yet", valid(time.Hour, 2*time.Hour)),
	issued("only for servers", func(c *x509.Certificate) { c.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth} }),
	issued("no rule for the name", func(c *x509.Certificate) { c.Subject.Organization = []string{"Other"} }),
	issued("the whole name in one value", func(c *x509.Certificate) { c.Subject.CommonName, c.Subject.Organization = rightUser+",O=Trial", nil }),
	{ofCertificate, "none", certified, func(_ *generator, a *attempt) { a.tls.GetClientCertificate = nil }},
	{ofCertificate, "another authority with the same name", certified, func(g *generator, a *attempt) {
		other := tlstest.NewCA(g.t, "ca")
		c := other.Issue(g.t, rightUser, nil, nil)
		a.show(c, [][]byte{c.X509.Raw, other.X509.Raw}[:1+g.IntN(2)]...)
	}},
	{ofCertificate, "issued by a client", certified, func(g *generator, a *attempt) {
		c := g.certificates["nobody"].Issue(g.t, rightUser, nil, nil)
		a.show(c, c.X509.Raw, g.certificates["nobody"].X509.Raw)
	}},
	{ofCertificate, "another private key", certified, func(g *generator, a *attempt) { a.show(g.certificates["nobody"], g.certificates[rightUser].X509.Raw) }},
	{ofCertificate, "one bit", certified, func(g *generator, a *attempt) {
		c := g.certificates[rightUser]
		part := pick(g, [][]byte{c.X509.RawTBSCertificate, c.X509.Signature})
		a.show(c, []byte(strings.Replace(string(c.X509.Raw), string(part), g.flip(string(part)), 1)))
	}},
	{ofCertificate, "behind that of another user", func(a *attempt) bool { return !a.listener.sasl() }, func(g *generator, a *attempt) {
		a.show(g.certificates["nobody"], g.certificates["nobody"].X509.Raw, g.certificates[rightUser].X509.Raw)
	}},
}

// at returns the index of the handshake among the steps.
func (a *attempt) at() int { return len(a.steps) - a.messages() - 1 }

func insert(name string, fits func(*attempt) bool, extra step) flaw {
	return flaw{ofHandshake, name, fits, func(g *generator, a *attempt) { a.steps = slices.Insert(a.steps, a.at()+1+g.IntN(a.messages()), extra) }}
}

var handshakeFlaws = []flaw{
	{ofHandshake, "no TLS", withTLS, func(_ *generator, a *attempt) { a.tls = nil }},
	{ofHandshake, "TLS 1.1", withTLS, func(_ *generator, a *attempt) {
		a.tls.MinVersion, a.tls.MaxVersion = tls.VersionTLS10, tls.VersionTLS11
	}},
	{ofHandshake, "ends early", withSASL, func(g *generator, a *attempt) { a.steps = a.steps[:g.IntN(len(a.steps))] }},
	{ofHandshake, "a step is missing", withSASL, func(g *generator, a *attempt) {
		i := a.at() + g.IntN(a.messages()+1)
		a.steps = slices.Delete(a.steps, i, i+1)
	}},
	{ofHandshake, "two steps are swapped", withSASL, func(g *generator, a *attempt) {
		i := a.at() + g.IntN(a.messages())
		a.steps[i], a.steps[i+1] = a.steps[i+1], a.steps[i]
	}},
	insert("a second SaslHandshake", withSASL, handshake),
	insert("ApiVersions in the exchange", withSASL, versions),
	insert("an empty message", withSASL, func(s *session) { s.say("") }),
	insert("the request comes in the exchange", withSASL, func(s *session) {
		if resp := s.call(s.op.request(s.mark)); resp != nil && s.op.result(resp) == 0 {
			panic("a request was served during the authentication")
		}
		if s.bare { // the response may be a challenge of SASL
			s.err = nil
		}
	}),
	{ofHandshake, "the first message twice", withScram, func(_ *generator, a *attempt) { a.steps = slices.Insert(a.steps, a.at()+1, first) }},
	{ofHandshake, "names another mechanism", withSASL, func(g *generator, a *attempt) {
		for a.named == a.mechanism {
			a.named = pick(g, append([]string{"", "GSSAPI", "SCRAM-SHA-1", strings.ToLower(a.mechanism)}, mechanisms...))
		}
	}},
	{ofHandshake, "messages in the form of the other handshake", withSASL, func(_ *generator, a *attempt) { a.bare = !a.bare }},
	{ofHandshake, "another user has logged in before", withSASL, func(g *generator, a *attempt) {
		other := *a
		g.logIn(&other, "nobody")
		a.steps = slices.Insert(a.steps, a.at(), func(s *session) {
			before := &session{attempt: &other, conn: s.conn, err: s.err}
			for _, do := range other.steps[other.at():] {
				do(before)
			}
			s.err = before.err
		})
		other.steps = append([]step{handshake}, a.steps[len(a.steps)-a.messages():]...)
	}},
}

type entry = kmsg.CreateACLsRequestCreation

// lacking are users whose ACLs differ from those of the right user in one respect.
var lacking = []struct {
	user string
	acls func(entry) []entry
}{
	{"nobody", func(entry) []entry { return nil }},
	{"Alice", func(entry) []entry { return nil }},
	{"alice2", func(entry) []entry { return nil }},
	{revokedUser, func(e entry) []entry { return []entry{e} }},
	{"denied", func(e entry) []entry { return []entry{denial(e, kmsg.ACLOperationAll), e} }},
	{"denied-here", func(e entry) []entry {
		d := denial(e, kmsg.ACLOperationAll)
		d.Host = "127.0.0.1"
		return []entry{e, d}
	}},
	{"other-host", func(e entry) []entry { e.Host = "127.0.0.2"; return []entry{e} }},
	{"other-operation", func(e entry) []entry { e.Operation = kmsg.ACLOperationDescribeConfigs; return []entry{e} }},
	{"other-principal-type", func(e entry) []entry { e.Principal = "Group:other-principal-type"; return []entry{e} }},
	{"other-resource-type", func(e entry) []entry { e.ResourceType = kmsg.ACLResourceTypeDelegationToken; return []entry{e} }},
	{"other-name", func(e entry) []entry { e.ResourceName += "x"; return exceptCluster(e) }},
	{"literal", func(e entry) []entry {
		e.ResourcePatternType = kmsg.ACLResourcePatternTypeLiteral
		return exceptCluster(e)
	}},
}

func denial(e entry, op kmsg.ACLOperation) entry {
	e.PermissionType, e.Operation = kmsg.ACLPermissionTypeDeny, op
	return e
}

// exceptCluster leaves out the cluster, which has only one name.
func exceptCluster(e entry) []entry {
	if e.ResourceType == kmsg.ACLResourceTypeCluster {
		return nil
	}
	return []entry{e}
}

func allFlaws() []flaw {
	all := slices.Concat(credentialFlaws, certificateFlaws, handshakeFlaws)
	for _, l := range lacking {
		all = append(all, flaw{ofPermission, l.user, always, func(g *generator, a *attempt) { g.logIn(a, l.user) }})
	}
	return all
}
