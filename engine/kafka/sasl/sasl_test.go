package sasl

import (
	"crypto/hmac"
	"crypto/pbkdf2"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"errors"
	"strconv"
	"strings"
	"sync"
	"testing"
)

// store has the users alice and "a,b=c" for every mechanism, and one delegation token. All have the same password.
type store struct{}

// secret changes with SASLprep, which Kafka does not apply.
const secret = "wonder,land=\u2168"

func known(user string) bool { return user == "alice" || user == "a,b=c" }

func (store) Password(user string) (string, bool) { return secret, known(user) }

func (store) Scram(mechanism, user string) (ScramCredential, bool) {
	return credentials()[mechanism], known(user)
}

func (store) Token(mechanism, id string) (ScramCredential, Identity, bool) {
	return credentials()[mechanism], Identity{Name: "owner", ExpiresMs: 9}, id == "token1"
}

func (store) Bearer(token string) (Identity, error) {
	switch token {
	case "good":
		return Identity{Name: "alice", ExpiresMs: 7}, nil
	case "narrow":
		return Identity{}, MissingScope{"read", "write"}
	}
	return Identity{}, errors.New("reason for the log")
}

var credentials = sync.OnceValue(func() map[string]ScramCredential {
	return map[string]ScramCredential{
		ScramSHA256: check(NewScramCredential(ScramSHA256, secret, []byte("salt"))), ScramSHA512: check(NewScramCredential(ScramSHA512, secret, []byte("salt"))),
	}
})

func check[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func nonces() func() string {
	n := 0
	return func() string { n++; return "nonce" + strconv.Itoa(n) }
}

type fixedToken string

func (f fixedToken) Token() (string, []string) { return string(f), []string{"trace=1"} }

// exchange lets a client authenticate. It returns the last error of either side.
func exchange(l Login) (_ Identity, err error) {
	random := nonces()
	server, client := NewServer(l.Mechanism, store{}, random), check(NewClient(l, random))
	var message []byte
	for {
		if message, err = client.Step(message); err != nil || message == nil {
			return server.Identity(), err
		}
		if message, _, err = server.Step(message); err != nil {
			return server.Identity(), err
		}
	}
}

func TestOnlyTheRightCredentialAuthenticates(t *testing.T) {
	for _, m := range []string{Plain, ScramSHA256, ScramSHA512} {
		for _, user := range []string{"alice", "a,b=c"} {
			if id, err := exchange(Login{Mechanism: m, User: user, Password: secret}); err != nil || id != (Identity{Name: user}) {
				t.Errorf("%s: %+v, %v", m, id, err)
			}
		}
		for _, x := range [][2]string{{"alice", "wonder,land=IX"}, {"bob", secret}, {"alice", secret + " "}, {"Alice", secret}, {"token1", secret}} {
			if id, err := exchange(Login{Mechanism: m, User: x[0], Password: x[1]}); err == nil || id.Name != "" {
				t.Errorf("%s: %q was accepted as %+v", m, x, id)
			}
		}
	}
	if id, err := exchange(Login{Mechanism: OAuthBearer, Token: fixedToken("good")}); err != nil || id.Name != "alice" {
		t.Errorf("a valid token: %+v, %v", id, err)
	}
	if id, err := exchange(Login{Mechanism: OAuthBearer, Token: fixedToken("bad")}); err == nil || id.Name != "" {
		t.Errorf("an invalid token: %+v, %v", id, err)
	}
}

var salted = sync.OnceValue(func() []byte { return check(pbkdf2.Key(sha256.New, secret, []byte("salt"), minIterations, 32)) })

// prove completes the last message of a client of SCRAM-SHA-256 that knows the password.
func prove(first string, challenge []byte, final string) []byte {
	mac := func(key []byte, text string) []byte {
		m := hmac.New(sha256.New, key)
		m.Write([]byte(text))
		return m.Sum(nil)
	}
	key := mac(salted(), "Client Key")
	stored := sha256.Sum256(key)
	bare := strings.SplitN(first, ",", 3)[2]
	subtle.XORBytes(key, key, mac(stored[:], bare+","+string(challenge)+","+final))
	return []byte(final + ",p=" + base64.StdEncoding.EncodeToString(key))
}

// scramCases are the messages of clients that know the password. The server's nonce is nonce1.
var scramCases = []struct {
	name, first, final string
	want               Identity // zero: rejected
}{
	{"ordinary", "n,,n=alice,r=x", "c=biws,r=xnonce1", Identity{Name: "alice"}},
	{"nonce in Base64, as kafkajs", "n,,n=alice,r=a+/==", "c=biws,r=a+/==nonce1", Identity{Name: "alice"}},
	{"escaped name", "n,,n=a=2Cb=3Dc,r=x", "c=biws,r=xnonce1", Identity{Name: "a,b=c"}},
	{"authorization id, as the RFC", "n,a=alice,n=alice,r=x", "c=bixhPWFsaWNlLA==,r=xnonce1", Identity{Name: "alice"}},
	{"authorization id, as franz-go", "n,a=alice,n=alice,r=x", "c=biws,r=xnonce1", Identity{Name: "alice"}},
	{"unknown extension", "n,,n=alice,r=x,trace=1", "c=biws,r=xnonce1", Identity{Name: "alice"}},
	{"no token", "n,,n=alice,r=x,tokenauth=false", "c=biws,r=xnonce1", Identity{Name: "alice"}},
	{"token", "n,,n=token1,r=x,tokenauth=true", "c=biws,r=xnonce1", Identity{Name: "owner", ExpiresMs: 9, ByToken: true}},
	{"token in capitals", "n,,n=token1,r=x,tokenauth=TRUE", "c=biws,r=xnonce1", Identity{Name: "owner", ExpiresMs: 9, ByToken: true}},
	{"user as a token", "n,,n=alice,r=x,tokenauth=true", "c=biws,r=xnonce1", Identity{}},
	{"other authorization id", "n,a=bob,n=alice,r=x", "c=biws,r=xnonce1", Identity{}},
	{"escaped authorization id", "n,a=a=2Cb=3Dc,n=a=2Cb=3Dc,r=x", "c=biws,r=xnonce1", Identity{}},
	{"client nonce twice, as librdkafka before 2.6.1", "n,,n=alice,r=x", "c=biws,r=xxnonce1", Identity{}},
	{"old nonce", "n,,n=alice,r=x", "c=biws,r=xnonce0", Identity{}},
	{"no nonce", "n,,n=alice,r=", "c=biws,r=nonce1", Identity{}},
	{"channel binding", "y,,n=alice,r=x", "c=eSws,r=xnonce1", Identity{}},
	{"no header", ",,n=alice,r=x", "c=biws,r=xnonce1", Identity{}},
	{"name without escapes", "n,,n=a=b,r=x", "c=biws,r=xnonce1", Identity{}},
}

func TestSCRAMMessagesOfDifferentClients(t *testing.T) {
	for _, c := range scramCases {
		s := NewServer(ScramSHA256, store{}, nonces())
		challenge, done, err := s.Step([]byte(c.first))
		if done || s.Identity() != (Identity{}) {
			t.Errorf("%s: authenticated without a proof", c.name)
		}
		if err == nil {
			_, done, err = s.Step(prove(c.first, challenge, c.final))
		}
		if s.Identity() != c.want || done != (c.want != Identity{}) || done != (err == nil) {
			t.Errorf("%s: %+v, %v, %v", c.name, s.Identity(), done, err)
		}
	}
}

// bearerCases are first messages, with the principal or with what the client may see of the error.
var bearerCases = []struct{ message, want string }{
	{"n,,\x01auth=Bearer good\x01\x01", "alice"},
	{"n,a=alice,\x01host=h\x01auth=bearer  good\x01ext=1 =2\x01\x01", "alice"},
	{"n,a=bob,\x01auth=Bearer good\x01\x01", "Authentication failed: Client requested an authorization id (bob) that is different from the token's principal name (alice)"},
	{"n,,\x01auth=Bearer bad\x01\x01", `{"status":"invalid_token"}`},
	{"n,,\x01auth=Bearer narrow\x01\x01", `{"status":"insufficient_scope", "scope":"[read, write]"}`},
	{"n,,\x01auth=Basic good\x01\x01", ""},
	{"n,,\x01auth=Bearer good \x01\x01", ""},
	{"n,,\x01auth=Bearer good\x01e1=1\x01\x01", ""},
	{"n,,\x01auth=Bearer good\x01\x01\n", ""},
	{"n,,\x01\x01", ""},
	{"\x01", ""},
	{"", ""},
}

func TestBearerMessages(t *testing.T) {
	for _, c := range bearerCases {
		s := NewServer(OAuthBearer, store{}, nil)
		response, done, err := s.Step([]byte(c.message))
		if err == nil && !done {
			if string(response) != c.want || Rejected(s) == nil {
				t.Errorf("%q: response %q, reason %v", c.message, response, Rejected(s))
			}
			_, done, err = s.Step([]byte(separator))
		}
		shown, _ := errors.AsType[Refusal](err)
		if got := s.Identity().Name + string(shown); got != c.want || done != (c.want == "alice") || done != (err == nil) {
			t.Errorf("%q: %q, %v, %v; want %q", c.message, got, done, err, c.want)
		}
	}
}
