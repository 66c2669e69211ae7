package secure

import (
	"crypto"
	"crypto/hmac"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/setup"
	"trial/sim/testkit/servetest"
)

const (
	audience   = "kafka"
	issuerName = "trial"
)

// issuer signs the tokens of OAUTHBEARER.
type issuer struct{ key *rsa.PrivateKey }

// newIssuer returns the same issuer to all tests, because RSA keys take long to make.
var newIssuer = sync.OnceValue(func() *issuer { return &issuer{servetest.Must(rsa.GenerateKey(rand.Reader, 2048))} })

var inURL = base64.RawURLEncoding.EncodeToString

func (i *issuer) keySet() string {
	return fmt.Sprintf(`{"keys":[{"kty":"RSA","kid":"1","use":"sig","alg":"RS256","e":"AQAB","n":%q}]}`, inURL(i.key.N.Bytes()))
}

// token returns a JWT. change may change its header and claims before it is signed; it may be nil.
func (i *issuer) token(user string, change func(header, claims map[string]any)) string {
	now := time.Now().Unix()
	header := map[string]any{"alg": "RS256", "kid": "1", "typ": "JWT"}
	claims := map[string]any{"sub": user, "aud": audience, "iss": issuerName, "iat": now - 7200, "exp": now + 7200}
	if change != nil {
		change(header, claims)
	}
	signed := inURL(servetest.Must(json.Marshal(header))) + "." + inURL(servetest.Must(json.Marshal(claims)))
	switch header["alg"] {
	case "none":
		return signed + "."
	case "HS256": // with the public key as secret
		mac := hmac.New(sha256.New, i.key.N.Bytes())
		mac.Write([]byte(signed))
		return signed + "." + inURL(mac.Sum(nil))
	}
	sum := sha256.Sum256([]byte(signed))
	return signed + "." + inURL(servetest.Must(rsa.SignPKCS1v15(nil, i.key, crypto.SHA256, sum[:])))
}

func (c *Cluster) check(what string, code int16) {
	c.t.Helper()
	if code != 0 {
		c.t.Fatalf("%s: %v", what, kerr.ErrorForCode(code))
	}
}

// addScram gives users their password with both mechanisms of SCRAM.
func (c *Cluster) addScram(users ...string) {
	for _, m := range []kadm.ScramMechanism{kadm.ScramSha256, kadm.ScramSha512} {
		var list []kadm.UpsertSCRAM
		for _, user := range users {
			list = append(list, kadm.UpsertSCRAM{User: user, Mechanism: m, Iterations: 4096, Password: passwordOf(user)})
		}
		if err := servetest.Must(c.admin.AlterUserSCRAMs(c.t.Context(), nil, list)).Error(); err != nil {
			c.t.Fatal(err)
		}
	}
}

// delegationToken returns the id and the password of a new token of a user.
func (c *Cluster) delegationToken(user string, expired bool) (id, password string) {
	req := kmsg.NewPtrCreateDelegationTokenRequest()
	req.OwnerPrincipalType, req.OwnerPrincipalName, req.MaxLifetimeMillis = kmsg.StringPtr("User"), &user, -1
	req.Renewers = []kmsg.CreateDelegationTokenRequestRenewer{{PrincipalType: "User", PrincipalName: "admin"}}
	resp := servetest.Must(req.RequestWith(c.t.Context(), c.client))
	c.check("CreateDelegationToken", resp.ErrorCode)
	if expired {
		end := kmsg.NewPtrExpireDelegationTokenRequest()
		end.HMAC, end.ExpiryPeriodMillis = resp.HMAC, -1
		c.check("ExpireDelegationToken", servetest.Must(end.RequestWith(c.t.Context(), c.client)).ErrorCode)
	}
	return resp.TokenID, base64.StdEncoding.EncodeToString(resp.HMAC)
}

// addACLs creates ACLs from their texts.
func (c *Cluster) addACLs(texts ...string) {
	req := kmsg.NewPtrCreateACLsRequest()
	for _, text := range texts {
		req.Creations = append(req.Creations, servetest.Must(setup.ParseACL(text)).Creations()...)
	}
	c.createACLs(req.Creations)
}

func (c *Cluster) createACLs(list []kmsg.CreateACLsRequestCreation) {
	for _, r := range servetest.Must((&kmsg.CreateACLsRequest{Creations: list}).RequestWith(c.t.Context(), c.client)).Results {
		c.check("CreateAcls", r.ErrorCode)
	}
}
