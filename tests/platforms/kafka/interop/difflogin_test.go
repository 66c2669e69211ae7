package interop

import (
	"crypto/hmac"
	"crypto/pbkdf2"
	"crypto/sha256"
	"crypto/sha512"
	"crypto/subtle"
	"encoding/base64"
	"fmt"
	"hash"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/requests"
)

const scram256, scram512 = "SCRAM-SHA-256", "SCRAM-SHA-512"

// logIn authenticates a new connection with PLAIN.
func (l *link) logIn() error {
	l.ask(&kmsg.SASLHandshakeRequest{Version: 1, Mechanism: "PLAIN"})
	if l.conn != nil {
		r, ok := l.ask(&kmsg.SASLAuthenticateRequest{Version: 2, SASLAuthBytes: []byte("\x00" + l.account + "\x00" + password)}).(*kmsg.SASLAuthenticateResponse)
		if ok && r.ErrorCode == 0 {
			return nil
		}
	}
	l.hangUp()
	return fmt.Errorf("%s cannot log in at %s", l.account, l.addr)
}

// token is a delegation token that a side has issued.
type token struct {
	id   string
	hmac []byte
}

func (k *given) lastToken() token {
	if len(k.tokens) == 0 {
		return token{"none", []byte{7}}
	}
	return k.tokens[len(k.tokens)-1]
}

// exchange is the state of the client in a generated authentication. The messages are written here, because a library
// would send only correct ones.
type exchange struct {
	mechanism   string
	byToken     bool
	clientFirst string // without its header
	serverFirst string
	signature   string // the last message that the server must send
}

// flaw is a mistake in a message of the client.
type flaw int

const (
	noFlaw flaw = iota
	wrongPassword
	unknownUser
	otherIdentity // the authorization id differs from the user; in the last message of SCRAM, the nonce is wrong
)

// loginMessage returns the next message of the client for the mechanism of the last handshake.
func loginMessage(g *gen) any {
	mistake := []flaw{noFlaw, noFlaw, noFlaw, noFlaw, noFlaw, noFlaw, wrongPassword, unknownUser, otherIdentity}[g.IntN(9)]
	byToken, plainUser, scramUser := g.IntN(2) == 0, g.secure.user, g.name("g")
	return late(func(s *side, _ reflect.Value) any {
		x, user, identity := &s.known.login, plainUser, ""
		if x.mechanism == scram256 || x.mechanism == scram512 {
			if x.serverFirst != "" {
				return x.scramFinal(s.known.lastToken(), mistake)
			}
			if x.byToken, user = byToken, scramUser; byToken {
				user = s.known.lastToken().id
			}
		}
		secret := password
		switch mistake {
		case wrongPassword:
			secret = "wrong"
		case unknownUser:
			user = "nobody"
		case otherIdentity:
			identity = admin
		}
		if x.mechanism != scram256 && x.mechanism != scram512 {
			return []byte(identity + "\x00" + user + "\x00" + secret)
		}
		if x.clientFirst = "n=" + user + ",r=nonce"; byToken {
			x.clientFirst += ",tokenauth=true"
		}
		if identity != "" {
			identity = "a=" + identity
		}
		return []byte("n," + identity + "," + x.clientFirst)
	})
}

// scramFinal returns the client's proof (RFC 5802). Generated credentials have a fixed salted password.
func (x *exchange) scramFinal(t token, mistake flaw) []byte {
	digest := sha256.New
	if x.mechanism == scram512 {
		digest = func() hash.Hash { return sha512.New() }
	}
	sign := func(key []byte, text string) []byte {
		h := hmac.New(digest, key)
		h.Write([]byte(text))
		return h.Sum(nil)
	}
	nonce, salted := attribute(x.serverFirst, "r"), []byte(requests.SaltedPassword)
	if x.byToken {
		salt, _ := base64.StdEncoding.DecodeString(attribute(x.serverFirst, "s")) // a wrong salt or number fails the login
		iterations, _ := strconv.Atoi(attribute(x.serverFirst, "i"))
		salted, _ = pbkdf2.Key(digest, base64.StdEncoding.EncodeToString(t.hmac), salt, iterations, digest().Size())
	}
	switch mistake {
	case wrongPassword:
		salted = []byte("wrong")
	case otherIdentity:
		nonce = "other"
	}
	final := "c=biws,r=" + nonce
	all, key, stored := x.clientFirst+","+x.serverFirst+","+final, sign(salted, "Client Key"), digest()
	stored.Write(key)
	subtle.XORBytes(key, key, sign(stored.Sum(nil), all))
	x.serverFirst, x.signature = "", "v="+base64.StdEncoding.EncodeToString(sign(sign(salted, "Server Key"), all))
	return []byte(final + ",p=" + base64.StdEncoding.EncodeToString(key))
}

func attribute(message, name string) string {
	for part := range strings.SplitSeq(message, ",") {
		if value, ok := strings.CutPrefix(part, name+"="); ok {
			return value
		}
	}
	return ""
}

// receive stores a message of the server. It removes the random parts from the response, so that it can be compared.
func (x *exchange) receive(r *kmsg.SASLAuthenticateResponse) {
	r.SessionLifetimeMillis = (time.Duration(r.SessionLifetimeMillis) * time.Millisecond).Round(time.Hour).Milliseconds()
	switch message := string(r.SASLAuthBytes); {
	case strings.HasPrefix(message, "r=nonce"):
		x.serverFirst = message
		if r.SASLAuthBytes = []byte("i=" + attribute(message, "i")); !x.byToken {
			r.SASLAuthBytes = append(r.SASLAuthBytes, ",s="+attribute(message, "s")...)
		}
	case message != "" && message == x.signature:
		r.SASLAuthBytes = []byte("the right signature")
	}
}
