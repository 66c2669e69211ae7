package setup

import (
	"crypto/hmac"
	"crypto/pbkdf2"
	"crypto/sha256"
	"crypto/sha512"
	"errors"
	"fmt"
	"hash"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/image"
	"trial/internal/must"
)

// User has a password for both mechanisms of SCRAM.
type User struct{ Name, Password string }

// Mechanisms are SCRAM-SHA-256 and SCRAM-SHA-512, by their numbers in requests and records.
var Mechanisms = [...]int8{1, 2}

// iterations is the default of kafka-configs.sh and kafka-storage.sh.
const iterations = 4096

// ParseUser reads NAME:PASSWORD. The password may contain colons.
func ParseUser(text string) (User, error) {
	name, password, ok := strings.Cut(text, ":")
	if !ok { // the text may be a password, so the error does not show it
		return User{}, errors.New("a user needs a name and a password, as in alice:secret")
	}
	u := User{name, password}
	return u, u.Validate()
}

// Validate returns the first error.
func (u User) Validate() error {
	switch {
	case u.Name == "":
		return errors.New("a user has no name: write a name and a password, as in alice:secret")
	case !utf8.ValidString(u.Name) || strings.ContainsFunc(u.Name, unicode.IsControl):
		return fmt.Errorf("user %q: the name must be UTF-8 without control characters", u.Name)
	case u.Password == "":
		return fmt.Errorf("user %q has no password: write it after a colon, as in alice:secret", u.Name)
	case !utf8.ValidString(u.Password) || strings.ContainsRune(u.Password, 0):
		return fmt.Errorf("user %q: the password must be UTF-8 without a NUL character", u.Name)
	}
	return nil
}

// Principal is the name of the user in ACLs.
func (u User) Principal() string { return userPrefix + u.Name }

func hashOf(mechanism int8) func() hash.Hash {
	if mechanism == 2 {
		return sha512.New
	}
	return sha256.New
}

// Upsertion returns the part of a request that sets the user's credential for a mechanism. random
// fills the salt. As in Kafka's ScramFormatter, the password is not normalized.
func (u User) Upsertion(mechanism int8, random func([]byte)) kmsg.AlterUserSCRAMCredentialsRequestUpsertion {
	out := kmsg.NewAlterUserSCRAMCredentialsRequestUpsertion()
	out.Name, out.Mechanism, out.Iterations, out.Salt = u.Name, mechanism, iterations, make([]byte, 24)
	random(out.Salt)
	h := hashOf(mechanism)
	salted, err := pbkdf2.Key(h, u.Password, out.Salt, iterations, h().Size())
	must.Hold(err == nil, "PBKDF2 rejects its parameters: %v", err)
	out.SaltedPassword = salted
	return out
}

// Record returns the metadata record of the user's credential for a mechanism.
func (u User) Record(mechanism int8, random func([]byte)) *image.UserCredential {
	in := u.Upsertion(mechanism, random)
	return Credential(&in)
}

// Credential computes the keys that a server stores from a salted password (RFC 5802).
func Credential(u *kmsg.AlterUserSCRAMCredentialsRequestUpsertion) *image.UserCredential {
	h := hashOf(u.Mechanism)
	mac := func(text string) []byte {
		m := hmac.New(h, u.SaltedPassword)
		m.Write([]byte(text))
		return m.Sum(nil)
	}
	stored := h()
	stored.Write(mac("Client Key"))
	return &image.UserCredential{Name: u.Name, Mechanism: u.Mechanism, Salt: append([]byte{}, u.Salt...), StoredKey: stored.Sum(nil),
		ServerKey: mac("Server Key"), Iterations: u.Iterations}
}
