package sasl

import (
	"maps"
	"strings"
	"testing"
)

// steps sends messages until the exchange ends, and checks that it accepts nothing after its end.
func steps(t *testing.T, s Server, messages ...string) (accepted string, ok bool) {
	for _, m := range messages {
		_, done, err := s.Step([]byte(m))
		if done != (s.Identity() != Identity{}) || done && err != nil {
			t.Fatalf("%q: done is %v with the identity %+v and the error %v", m, done, s.Identity(), err)
		}
		if done || err != nil {
			if _, again, err := s.Step([]byte(m)); again || err == nil {
				t.Fatalf("%q is accepted after the end of the exchange", m)
			}
			return m, done
		}
	}
	return "", false
}

func FuzzPlain(f *testing.F) {
	for _, m := range []string{"\x00alice\x00" + secret, "alice\x00alice\x00" + secret, "bob\x00alice\x00" + secret, "\x00alice\x00", "\x00\x00\x00\x00"} {
		f.Add(m)
	}
	f.Fuzz(func(t *testing.T, message string) {
		s := NewServer(Plain, store{}, nil)
		if _, ok := steps(t, s, message); ok {
			user := s.Identity().Name
			if !known(user) || strings.TrimPrefix(message, user) != "\x00"+user+"\x00"+secret {
				t.Fatalf("%q is accepted as %q", message, user)
			}
		}
	})
}

// FuzzSCRAM sends the last message as it is, and with the right proof. Only the second may authenticate, and only with the server's nonce.
func FuzzSCRAM(f *testing.F) {
	for _, c := range scramCases {
		f.Add(c.first, c.final)
		f.Add(c.first, c.final+",p="+strings.Repeat("A", 43)+"=")
	}
	f.Fuzz(func(t *testing.T, first, final string) {
		for _, m := range []string{ScramSHA256, ScramSHA512} {
			if _, ok := steps(t, NewServer(m, store{}, nonces()), first, final); ok {
				t.Fatalf("%s accepts %q, %q", m, first, final)
			}
		}
		s := NewServer(ScramSHA256, store{}, nonces())
		challenge, _, err := s.Step([]byte(first))
		if err != nil {
			return
		}
		nonce, _, _ := strings.Cut(string(challenge), ",")
		if _, ok := steps(t, s, string(prove(first, challenge, final))); ok {
			if id := s.Identity(); strings.Split(final, ",")[1] != nonce || known(id.Name) == id.ByToken {
				t.Fatalf("%q, %q is accepted as %+v", first, final, id)
			}
		}
	})
}

// FuzzSCRAMClient has the messages of a server that does not know the credential.
func FuzzSCRAMClient(f *testing.F) {
	f.Add("r=nonce1x,s=c2FsdA==,i=4096", "v=AAAA")
	f.Add("r=nonce1x,s=,i=2000000000", "e=other-error")
	f.Add("m=x,r=nonce1,s=c2FsdA==,i=-1", "")
	f.Fuzz(func(t *testing.T, first, final string) {
		c := check(NewClient(Login{Mechanism: ScramSHA256, User: "alice", Password: secret}, nonces()))
		for _, m := range []string{"", first, final} {
			response, err := c.Step([]byte(m))
			if err != nil {
				return
			}
			if response == nil {
				t.Fatalf("the client accepts %q, %q", first, final)
			}
		}
	})
}

func FuzzBearer(f *testing.F) {
	for _, c := range bearerCases {
		f.Add(c.message, separator)
		f.Add(c.message, bearerCases[0].message)
	}
	f.Fuzz(func(t *testing.T, first, second string) {
		if m, ok := steps(t, NewServer(OAuthBearer, store{}, nil), first, second, first); ok && !strings.Contains(m, " good\x01") {
			t.Fatalf("%q is accepted", m)
		}
	})
}

// FuzzJAAS checks that options are the same after they were written with quotes and read again.
func FuzzJAAS(f *testing.F) {
	for _, c := range jaasCases {
		f.Add(c.text)
	}
	escape := strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace
	f.Fuzz(func(t *testing.T, text string) {
		j, err := ParseJAAS(text)
		if err != nil {
			return
		}
		written := `"` + escape(j.Class) + `" required`
		for name, value := range j.Options {
			written += ` "` + escape(name) + `"="` + escape(value) + `"`
		}
		if again, err := ParseJAAS(written + ";"); err != nil || again.Class != j.Class || !maps.Equal(again.Options, j.Options) {
			t.Fatalf("%q is %q, then %q, %v", text, j, again, err)
		}
	})
}
