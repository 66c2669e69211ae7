package control

import (
	"crypto/hmac"
	"crypto/sha512"
	"encoding/base64"
	"math"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/control/quorum"
)

// Delegation tokens (KIP-48, KIP-900, DelegationTokenControlManager). The metadata log has no secret: each node computes the
// HMAC of a token from its id and delegation.token.secret.key.

// TokenKeyConfig is the config with the secret of all delegation tokens. Without it they are disabled.
const TokenKeyConfig = "delegation.token.secret.key"

// Requester is implemented by a Responder that knows the principal of its client.
type Requester interface {
	// Principal has the form User:alice.
	Principal() string
}

func principalOf(to quorum.Responder) string {
	if r, ok := to.(Requester); ok {
		return r.Principal()
	}
	return anonymous
}

const anonymous = "User:ANONYMOUS"

// TokenHMAC returns the secret of the delegation token with this id.
func TokenHMAC(key, id string) []byte {
	m := hmac.New(sha512.New, []byte(key))
	m.Write([]byte(id))
	return m.Sum(nil)
}

// TokenOwner returns the owner of the token that a client requests: another principal (KIP-373), or the client.
func TokenOwner(req *kmsg.CreateDelegationTokenRequest, requester string) string {
	switch {
	case req.OwnerPrincipalName == nil || *req.OwnerPrincipalName == "":
		return requester
	case req.OwnerPrincipalType == nil:
		return ":" + *req.OwnerPrincipalName
	}
	return *req.OwnerPrincipalType + ":" + *req.OwnerPrincipalName
}

// TokenRefusal returns the response to a CreateDelegationToken request that the controller has not processed.
func TokenRefusal(req *kmsg.CreateDelegationTokenRequest, requester string, code int16) kmsg.Response {
	resp := tokenResponse(req, requester)
	resp.ErrorCode, resp.IssueTimestamp, resp.ExpiryTimestamp, resp.MaxTimestamp = code, -1, -1, -1
	return resp
}

func tokenResponse(req *kmsg.CreateDelegationTokenRequest, requester string) *kmsg.CreateDelegationTokenResponse {
	resp := req.ResponseKind().(*kmsg.CreateDelegationTokenResponse)
	resp.HMAC = []byte{}
	resp.PrincipalType, resp.PrincipalName, _ = strings.Cut(TokenOwner(req, requester), ":")
	resp.TokenRequesterPrincipalType, resp.TokenRequesterPrincipalName, _ = strings.Cut(requester, ":")
	return resp
}

func (c *controller) tokenKey() string { return strings.TrimSpace(c.cfg.Settings[TokenKeyConfig]) }

// tokenMs returns a static config for delegation tokens.
func (c *controller) tokenMs(name string) int64 {
	d := configs.Setting(name)
	v, set := c.cfg.Settings[name]
	if !set {
		v = d.Default
	}
	return d.Number(strings.TrimSpace(v))
}

// after returns the time after a period that a client has requested, or after the longest one that a config allows.
func (c *controller) after(now, requested int64, config string) int64 {
	period := c.tokenMs(config)
	if requested > 0 {
		period = min(period, requested)
	}
	return addMs(now, period)
}

func addMs(now, period int64) int64 { return now + min(period, math.MaxInt64-max(now, 0)) }

func (c *controller) onCreateToken(to quorum.Responder, req *kmsg.CreateDelegationTokenRequest) {
	requester, now := principalOf(to), c.h.WallMs()
	token := &image.DelegationToken{Owner: TokenOwner(req, requester), Requester: requester, IssueTimestamp: now}
	resp := tokenResponse(req, requester)
	for _, r := range req.Renewers {
		if token.Renewers = append(token.Renewers, r.PrincipalType+":"+r.PrincipalName); r.PrincipalType != "User" {
			resp.ErrorCode = kerr.InvalidPrincipalType.Code
		}
	}
	if c.tokenKey() == "" {
		resp.ErrorCode = kerr.DelegationTokenAuthDisabled.Code
	}
	d := c.decide()
	if resp.ErrorCode == 0 {
		token.TokenID = c.newTokenID()
		token.MaxTimestamp = c.after(now, req.MaxLifetimeMillis, "delegation.token.max.lifetime.ms")
		token.ExpirationTimestamp = min(token.MaxTimestamp, c.after(now, 0, "delegation.token.expiry.time.ms"))
		d.add(token)
		resp.IssueTimestamp, resp.ExpiryTimestamp, resp.MaxTimestamp = now, token.ExpirationTimestamp, token.MaxTimestamp
		resp.TokenID, resp.HMAC = token.TokenID, TokenHMAC(c.tokenKey(), token.TokenID)
	}
	c.commitAndRespond(d, to, req, resp, false)
}

// newTokenID returns an id that does not look like an option of a command (Uuid.randomUuid).
func (c *controller) newTokenID() string {
	for {
		random := c.h.Stream("token-ids").UUID()
		if id := base64.RawURLEncoding.EncodeToString(random[:]); id[0] != '-' && c.workingImage.Token(id) == nil {
			return id
		}
	}
}

// findToken returns a copy of the token with an HMAC, or the error code.
func (c *controller) findToken(mac []byte) (token image.DelegationToken, code int16) {
	key := c.tokenKey()
	if key == "" {
		return token, kerr.DelegationTokenAuthDisabled.Code
	}
	for _, t := range c.workingImage.Tokens() {
		if hmac.Equal(TokenHMAC(key, t.TokenID), mac) {
			return *t, 0
		}
	}
	return token, kerr.DelegationTokenNotFound.Code
}

// mayRenew reports whether a principal may renew and expire a token. The requester of a token for another owner may not.
func mayRenew(t *image.DelegationToken, principal string) bool {
	return t.Owner == principal || slices.Contains(t.Renewers, principal)
}

func (c *controller) onRenewToken(to quorum.Responder, req *kmsg.RenewDelegationTokenRequest) {
	resp, d, now := req.ResponseKind().(*kmsg.RenewDelegationTokenResponse), c.decide(), c.h.WallMs()
	switch token, code := c.findToken(req.HMAC); {
	case code != 0:
		resp.ErrorCode = code
	case token.Expired(now):
		resp.ErrorCode = kerr.DelegationTokenExpired.Code
	case !mayRenew(&token, principalOf(to)):
		resp.ErrorCode = kerr.DelegationTokenOwnerMismatch.Code
	default:
		token.ExpirationTimestamp = min(token.MaxTimestamp, c.after(now, req.RenewTimeMillis, "delegation.token.expiry.time.ms"))
		resp.ExpiryTimestamp = token.ExpirationTimestamp
		d.add(&token)
	}
	c.commitAndRespond(d, to, req, resp, false)
}

// onExpireToken removes a token if the period is negative. Otherwise it sets the expiry, also to a later time.
func (c *controller) onExpireToken(to quorum.Responder, req *kmsg.ExpireDelegationTokenRequest) {
	resp, d, now := req.ResponseKind().(*kmsg.ExpireDelegationTokenResponse), c.decide(), c.h.WallMs()
	switch token, code := c.findToken(req.HMAC); {
	case code != 0:
		resp.ErrorCode = code
	case !mayRenew(&token, principalOf(to)):
		resp.ErrorCode = kerr.DelegationTokenOwnerMismatch.Code
	case req.ExpiryPeriodMillis < 0:
		resp.ExpiryTimestamp = now
		d.add(&image.RemoveDelegationToken{TokenID: token.TokenID})
	case token.Expired(now):
		resp.ErrorCode = kerr.DelegationTokenExpired.Code
	default:
		token.ExpirationTimestamp = min(token.MaxTimestamp, addMs(now, req.ExpiryPeriodMillis))
		resp.ExpiryTimestamp = token.ExpirationTimestamp
		d.add(&token)
	}
	c.commitAndRespond(d, to, req, resp, false)
}

// maxExpiredTokens is the maximum number of tokens that one batch removes.
const maxExpiredTokens = 1000

// armTokenCheck sets the time of the next removal of expired tokens. A cluster without tokens has no such timer.
func (c *controller) armTokenCheck() {
	if c.tokenKey() != "" {
		c.arm(&c.tokenTimer, clock.Ms(c.tokenMs("delegation.token.expiry.check.interval.ms")))
	}
}

func (c *controller) removeExpiredTokens() {
	if !c.active {
		return
	}
	d, now := c.decide(), c.h.WallMs()
	for _, t := range c.workingImage.Tokens() {
		if t.Expired(now) && len(d.records) < maxExpiredTokens {
			c.h.Logf(engine.Info, "the delegation token %s of %q has expired", t.TokenID, t.Owner)
			d.add(&image.RemoveDelegationToken{TokenID: t.TokenID})
		}
	}
	if d.commit() && len(d.records) == maxExpiredTokens {
		c.arm(&c.tokenTimer, clock.Millisecond)
		return
	}
	c.armTokenCheck()
}
