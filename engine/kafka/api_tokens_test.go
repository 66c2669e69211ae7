package kafka

import (
	"encoding/base64"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	ksasl "github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
)

type createdToken = kmsg.CreateDelegationTokenResponse

// tokenCluster has tokens that last 100 seconds and can be renewed up to 250 seconds. Expired ones are removed every minute.
func tokenCluster(t *testing.T, n int, settings ...string) *cluster {
	settings = append([]string{control.TokenKeyConfig, "key", "delegation.token.expiry.time.ms", "100000", "delegation.token.max.lifetime.ms", "250000",
		"delegation.token.expiry.check.interval.ms", "60000"}, settings...)
	return saslCluster(t, n, func(cfg *Config) {
		for pair := range slices.Chunk(settings, 2) {
			cfg.Settings[pair[0]] = pair[1]
		}
	})
}

// createToken requests a token for an owner, or for the client, and waits until the brokers have it.
func (r *rawConn) createToken(owner string, maxMs int64, renewers ...string) *createdToken {
	req := kmsg.NewPtrCreateDelegationTokenRequest()
	req.OwnerPrincipalType, req.OwnerPrincipalName, req.MaxLifetimeMillis = kmsg.StringPtr("User"), &owner, maxMs
	for _, p := range renewers {
		typ, name := splitPrincipal(p)
		req.Renewers = append(req.Renewers, kmsg.CreateDelegationTokenRequestRenewer{PrincipalType: typ, PrincipalName: name})
	}
	defer r.c.w.Run(clock.Second)
	return r.call(req, 3).(*createdToken)
}

func (r *rawConn) renewToken(token *createdToken, ms int64) (code int16, afterIssueMs int64) {
	resp := r.call(&kmsg.RenewDelegationTokenRequest{HMAC: token.HMAC, RenewTimeMillis: ms}, 2).(*kmsg.RenewDelegationTokenResponse)
	return resp.ErrorCode, resp.ExpiryTimestamp - token.IssueTimestamp
}

func (r *rawConn) expireToken(token *createdToken, ms int64) (code int16) {
	defer r.c.w.Run(clock.Second)
	return r.call(&kmsg.ExpireDelegationTokenRequest{HMAC: token.HMAC, ExpiryPeriodMillis: ms}, 2).(*kmsg.ExpireDelegationTokenResponse).ErrorCode
}

// tokenOwners returns the owners of the tokens that the client may describe, or the error.
func (r *rawConn) tokenOwners(filter []kmsg.DescribeDelegationTokenRequestOwner) string {
	resp := r.call(&kmsg.DescribeDelegationTokenRequest{Owners: filter}, 3).(*kmsg.DescribeDelegationTokenResponse)
	if resp.ErrorCode != 0 {
		return kerr.TypedErrorForCode(resp.ErrorCode).Message
	}
	var owners []string
	for _, d := range resp.TokenDetails {
		owners = append(owners, d.PrincipalName)
	}
	slices.Sort(owners)
	return strings.Join(owners, " ")
}

func byDelegation(token *createdToken) ksasl.Mechanism {
	return scram.Auth{User: token.TokenID, Pass: base64.StdEncoding.EncodeToString(token.HMAC), IsToken: true, Nonce: []byte("n")}.AsSha256Mechanism()
}

func expectCode(t *testing.T, what string, got int16, want *kerr.Error) {
	t.Helper()
	if kerr.TypedErrorForCode(got) != want {
		t.Errorf("%s: %v, want %v", what, kerr.ErrorForCode(got), want)
	}
}

func TestTheLifeOfADelegationToken(t *testing.T) {
	c := tokenCluster(t, 1)
	alice, bob, carol := c.connAs(1, byPassword("alice")), c.connAs(1, byPassword("bob")), c.connAs(1, byPassword("carol"))
	token := alice.createToken("", -1, "User:bob")
	if token.ErrorCode != 0 || token.PrincipalName != "alice" || token.ExpiryTimestamp-token.IssueTimestamp != 100000 || token.MaxTimestamp-token.IssueTimestamp != 250000 {
		t.Fatalf("%+v", token)
	}
	expectCode(t, "a group as renewer", alice.createToken("", -1, "Group:g").ErrorCode, kerr.InvalidPrincipalType)
	wrong := *token
	wrong.HMAC = control.TokenHMAC("other key", token.TokenID)
	expectCode(t, "login with another HMAC", c.conn(1).exchangeSASL(byDelegation(&wrong)).ErrorCode, kerr.SaslAuthenticationFailed)
	expectCode(t, "expiry with another HMAC", alice.expireToken(&wrong, -1), kerr.DelegationTokenNotFound)
	expectCode(t, "expiry by another user", carol.expireToken(token, -1), kerr.DelegationTokenOwnerMismatch)
	code, _ := carol.renewToken(token, -1)
	expectCode(t, "renewal by another user", code, kerr.DelegationTokenOwnerMismatch)

	worker := c.connAs(1, byDelegation(token))
	expectCode(t, "creation with a token", worker.createToken("", -1).ErrorCode, kerr.DelegationTokenRequestNotAllowed)
	expectCode(t, "expiry with a token", worker.expireToken(token, -1), kerr.DelegationTokenRequestNotAllowed)
	code, _ = worker.renewToken(token, -1)
	expectCode(t, "renewal with a token", code, kerr.DelegationTokenRequestNotAllowed)
	if got := worker.tokenOwners(nil); got != kerr.DelegationTokenRequestNotAllowed.Message {
		t.Errorf("description with a token: %s", got)
	}
	for i, least := range []int64{180000, 250000} { // the second is the maximum
		c.Run(80 * clock.Second)
		if code, ms := bob.renewToken(token, 999000); code != 0 || ms < least || ms > min(least+10000, 250000) {
			t.Fatalf("renewal: %d, until %d ms", code, ms)
		}
		if worker.stillServes() != (i == 0) {
			t.Errorf("after %d renewals: a session lasts until the expiry that the token had at the login", i+1)
		}
	}
	c.connAs(1, byDelegation(token))
	expectCode(t, "shorter life", alice.expireToken(token, 500), nil)
	expectCode(t, "login after the expiry", c.conn(1).exchangeSASL(byDelegation(token)).ErrorCode, kerr.SaslAuthenticationFailed)
	code, _ = alice.renewToken(token, -1)
	expectCode(t, "renewal after the expiry", code, kerr.DelegationTokenExpired)
	short, removed := alice.createToken("", 99000), bob.createToken("", -1)
	expectCode(t, "removal", bob.expireToken(removed, -1), nil)
	expectCode(t, "login after the removal", c.conn(1).exchangeSASL(byDelegation(removed)).ErrorCode, kerr.SaslAuthenticationFailed)
	c.Run(60 * clock.Second)
	if tokens := c.broker(1).image.Tokens(); len(tokens) != 1 || tokens[0].TokenID != short.TokenID || tokens[0].MaxTimestamp != short.IssueTimestamp+99000 {
		t.Errorf("after the removal of expired tokens: %+v", tokens)
	}
}

func TestPermissionsForDelegationTokens(t *testing.T) {
	c := tokenCluster(t, 1, authorizerClass, standardAuthorizer, superUsers, "User:node;User:admin")
	admin, alice, bob, carol := c.connAs(1, byPassword("admin")), c.connAs(1, byPassword("alice")), c.connAs(1, byPassword("bob")), c.connAs(1, byPassword("carol"))
	allow := func(user string, op kmsg.ACLOperation, typ kmsg.ACLResourceType, name string) {
		req := kmsg.NewPtrCreateACLsRequest()
		req.Creations = []kmsg.CreateACLsRequestCreation{{ResourceType: typ, ResourceName: name, ResourcePatternType: kmsg.ACLResourcePatternTypeLiteral,
			Principal: "User:" + user, Host: "*", Operation: op, PermissionType: kmsg.ACLPermissionTypeAllow}}
		expectCode(t, "ACL", admin.call(req, 3).(*kmsg.CreateACLsResponse).Results[0].ErrorCode, nil)
		c.Run(clock.Second)
	}
	sees := func(conn *rawConn, want string, filter ...kmsg.DescribeDelegationTokenRequestOwner) {
		t.Helper()
		if got := conn.tokenOwners(filter); got != want {
			t.Errorf("tokens of %q, want %q", got, want)
		}
	}
	own := alice.createToken("", -1, "User:bob")
	expectCode(t, "for another owner", alice.createToken("dave", -1).ErrorCode, kerr.DelegationTokenAuthorizationFailed)
	allow("alice", kmsg.ACLOperationCreateTokens, kmsg.ACLResourceTypeUser, "User:dave")
	other := alice.createToken("dave", -1)
	if other.ErrorCode != 0 || other.PrincipalName != "dave" || other.TokenRequesterPrincipalName != "alice" {
		t.Fatalf("%+v", other)
	}
	expectCode(t, "expiry by the requester", alice.expireToken(other, -1), kerr.DelegationTokenOwnerMismatch)
	sees(alice, "alice dave")
	sees(bob, "alice")
	sees(carol, "")
	sees(admin, "alice", kmsg.DescribeDelegationTokenRequestOwner{PrincipalType: "User", PrincipalName: "bob"})
	sees(admin, "", []kmsg.DescribeDelegationTokenRequestOwner{}...)
	allow("carol", kmsg.ACLOperationDescribeTokens, kmsg.ACLResourceTypeUser, "User:dave")
	sees(carol, "dave")
	allow("carol", kmsg.ACLOperationDescribe, kmsg.ACLResourceTypeDelegationToken, own.TokenID)
	sees(carol, "alice dave")

	allow("dave", kmsg.ACLOperationDescribe, kmsg.ACLResourceTypeCluster, "kafka-cluster")
	for token, want := range map[*createdToken]*kerr.Error{own: kerr.ClusterAuthorizationFailed, other: nil} {
		resp := c.connAs(1, byDelegation(token)).call(kmsg.NewPtrDescribeUserSCRAMCredentialsRequest(), 0).(*kmsg.DescribeUserSCRAMCredentialsResponse)
		expectCode(t, "permission of "+token.PrincipalName, resp.ErrorCode, want)
	}
}

func TestDelegationTokensNeedASecretKey(t *testing.T) {
	alice := tokenCluster(t, 1, control.TokenKeyConfig, "").connAs(1, byPassword("alice"))
	token := alice.createToken("", -1)
	expectCode(t, "creation", token.ErrorCode, kerr.DelegationTokenAuthDisabled)
	expectCode(t, "expiry", alice.expireToken(token, -1), kerr.DelegationTokenAuthDisabled)
	if got := alice.tokenOwners(nil); got != kerr.DelegationTokenAuthDisabled.Message {
		t.Error(got)
	}
	expectCode(t, "without authentication", single(t, control.TokenKeyConfig, "key").conn(1).createToken("", -1).ErrorCode, kerr.DelegationTokenRequestNotAllowed)
}

func TestDelegationTokensSurviveFailoversAndSnapshots(t *testing.T) {
	c := tokenCluster(t, 3, "metadata.log.max.snapshot.interval.ms", "1000")
	token := c.connAs(1, byPassword("alice")).createToken("", -1)
	active, _ := c.broker(1).node.Leader()
	alice := c.connAs(int(active%3+1), byPassword("alice"))
	c.Kill(engine.NodeID(active))
	code, renewed := alice.renewToken(token, -1) // waits for the next controller
	expectCode(t, "renewal during the failover", code, nil)
	c.Run(5 * clock.Second)
	for id := range engine.NodeID(3) {
		if c.Running(id + 1) {
			c.Kill(id + 1)
		}
		c.Start(id + 1)
	}
	c.up()
	for id := range int32(3) {
		c.connAs(int(id+1), byDelegation(token))
		if got := c.broker(id + 1).image.Token(token.TokenID).ExpirationTimestamp; got != token.IssueTimestamp+renewed {
			t.Errorf("broker %d has the expiry %d", id+1, got)
		}
	}
	c.Until("a later controller removes the token", 200*clock.Second, func() bool { return len(c.broker(1).image.Tokens()) == 0 })
}

func TestALoginCanWaitForANewToken(t *testing.T) {
	for await, want := range map[string]*kerr.Error{"true": nil, "false": kerr.SaslAuthenticationFailed} {
		c := tokenCluster(t, 1, configs.AwaitTopicChanges, await)
		token, b := c.connAs(1, byPassword("alice")).createToken("", -1), c.broker(1)
		current := b.accessImage
		b.accessImage = image.Empty() // the broker applies the record 20 ms later
		b.h.SetTimer(&engine.Timer{Fire: func() { b.accessImage = current }}, b.h.Now().Add(20*clock.Millisecond))
		expectCode(t, "a new token", c.conn(1).exchangeSASL(byDelegation(token)).ErrorCode, want)
		token.TokenID = "unknown"
		expectCode(t, "an unknown token", c.conn(1).exchangeSASL(byDelegation(token)).ErrorCode, kerr.SaslAuthenticationFailed)
	}
}

// Each user may create tokens, and must not fill the metadata log with a single one.
func TestATokenMustFitIntoABatch(t *testing.T) {
	c := secured(t, 1, "delegation.token.secret.key", "k")
	req := kmsg.NewPtrCreateDelegationTokenRequest()
	for range 400 {
		req.Renewers = append(req.Renewers, kmsg.CreateDelegationTokenRequestRenewer{PrincipalType: "User", PrincipalName: strings.Repeat("x", 30_000)})
	}
	got := c.login(t, "n1:9092", "bob", "c").call(req, 3).(*kmsg.CreateDelegationTokenResponse)
	if c.Run(clock.Second); got.ErrorCode != kerr.PolicyViolation.Code || len(c.broker(1).image.Tokens()) > 0 {
		t.Errorf("code %d, %d tokens", got.ErrorCode, len(c.broker(1).image.Tokens()))
	}
}
