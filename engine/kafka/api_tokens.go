package kafka

import (
	"math"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/acl"
	"trial/engine/kafka/control"
	"trial/engine/kafka/control/image"
)

// Delegation tokens (KIP-48, KIP-373). The active controller creates, renews and expires them; brokers describe them. The
// handlers check the permissions, because these come after a check that also applies without an authorizer.

// tokenKey returns the secret of all delegation tokens; empty: they are disabled.
func (b *Broker) tokenKey() string { return strings.TrimSpace(b.cfg.Settings[control.TokenKeyConfig]) }

// Principal implements control.Requester.
func (r *request) Principal() string { return r.subject.Principal }

// mayUseTokens reports whether the client is authenticated, and not with a token. For a forwarded request the broker has checked
// the listener (KafkaApis.allowTokenRequests, ControllerApis.allowTokenRequests).
func (r *request) mayUseTokens() bool {
	return !r.byToken && (r.envelope != nil || r.conn.auth != nil || r.subject.Principal != acl.Anonymous)
}

// toController passes a request to the active controller, with the principal of its client.
func (r *request) toController() {
	if r.conn.listener == controllerListener {
		handleControl(r)
	} else {
		forward(r)
	}
}

// needsPrincipal reports whether the controller needs the principal of a request also without an authorizer.
func needsPrincipal(req kmsg.Request) bool {
	key := kmsg.Key(req.Key())
	return key == kmsg.CreateDelegationToken || key == kmsg.RenewDelegationToken || key == kmsg.ExpireDelegationToken
}

func handleCreateToken(r *request) {
	req := r.body.(*kmsg.CreateDelegationTokenRequest)
	if code := r.checkCreateToken(req); code != 0 {
		r.reply(control.TokenRefusal(req, r.subject.Principal, code))
		return
	}
	r.toController()
}

func (r *request) checkCreateToken(req *kmsg.CreateDelegationTokenRequest) (code int16) {
	owner := control.TokenOwner(req, r.subject.Principal)
	switch {
	case !r.mayUseTokens():
		return kerr.DelegationTokenRequestNotAllowed.Code
	case owner != r.subject.Principal && !r.allowed(kmsg.ACLOperationCreateTokens, kmsg.ACLResourceTypeUser, owner):
		return kerr.DelegationTokenAuthorizationFailed.Code
	case max(len(owner), len(r.subject.Principal)) > math.MaxInt16: // Kafka could not read the record
		return kerr.InvalidRequest.Code
	}
	for _, renewer := range req.Renewers {
		if renewer.PrincipalType != "User" && r.conn.listener != controllerListener {
			return kerr.InvalidPrincipalType.Code
		}
		if len(renewer.PrincipalType+":"+renewer.PrincipalName) > math.MaxInt16 {
			return kerr.InvalidRequest.Code
		}
	}
	return 0
}

func handleRenewToken(r *request) {
	if r.mayUseTokens() {
		r.toController()
		return
	}
	resp := r.body.ResponseKind().(*kmsg.RenewDelegationTokenResponse)
	resp.ErrorCode, resp.ExpiryTimestamp = kerr.DelegationTokenRequestNotAllowed.Code, -1
	r.reply(resp)
}

func handleExpireToken(r *request) {
	if r.mayUseTokens() {
		r.toController()
		return
	}
	resp := r.body.ResponseKind().(*kmsg.ExpireDelegationTokenResponse)
	resp.ErrorCode, resp.ExpiryTimestamp = kerr.DelegationTokenRequestNotAllowed.Code, -1
	r.reply(resp)
}

func handleDescribeTokens(r *request) {
	req := r.body.(*kmsg.DescribeDelegationTokenRequest)
	resp := req.ResponseKind().(*kmsg.DescribeDelegationTokenResponse)
	resp.TokenDetails = []kmsg.DescribeDelegationTokenResponseTokenDetail{}
	switch key := r.b.tokenKey(); {
	case r.conn.listener == controllerListener:
		resp.ErrorCode = kerr.UnknownServerError.Code // ControllerApis advertises it and has no handler
	case !r.mayUseTokens():
		resp.ErrorCode = kerr.DelegationTokenRequestNotAllowed.Code
	case key == "":
		resp.ErrorCode = kerr.DelegationTokenAuthDisabled.Code
	default:
		owners := map[string]bool{}
		for _, o := range req.Owners {
			owners[o.PrincipalType+":"+o.PrincipalName] = true
		}
		for _, t := range r.b.accessImage.Tokens() {
			if (req.Owners == nil || slices.ContainsFunc(t.Principals(), func(p string) bool { return owners[p] })) && r.mayDescribeToken(t) {
				resp.TokenDetails = append(resp.TokenDetails, describeToken(t, key))
			}
		}
	}
	r.reply(resp)
}

// mayDescribeToken reports whether the client may see a token with its HMAC (DelegationTokenManager.filterToken). Without an
// authorizer every authenticated client may.
func (r *request) mayDescribeToken(t *image.DelegationToken) bool {
	return slices.Contains(t.Principals(), r.subject.Principal) ||
		r.permitted(kmsg.ACLOperationDescribe, kmsg.ACLResourceTypeDelegationToken, t.TokenID) ||
		r.permitted(kmsg.ACLOperationDescribeTokens, kmsg.ACLResourceTypeUser, t.Owner)
}

func describeToken(t *image.DelegationToken, key string) kmsg.DescribeDelegationTokenResponseTokenDetail {
	out := kmsg.NewDescribeDelegationTokenResponseTokenDetail()
	out.PrincipalType, out.PrincipalName = splitPrincipal(t.Owner)
	out.TokenRequesterPrincipalType, out.TokenRequesterPrincipalName = splitPrincipal(t.Requester)
	out.IssueTimestamp, out.ExpiryTimestamp, out.MaxTimestamp = t.IssueTimestamp, t.ExpirationTimestamp, t.MaxTimestamp
	out.TokenID, out.HMAC = t.TokenID, control.TokenHMAC(key, t.TokenID)
	out.Renewers = make([]kmsg.DescribeDelegationTokenResponseTokenDetailRenewer, len(t.Renewers))
	for i, p := range t.Renewers {
		out.Renewers[i].PrincipalType, out.Renewers[i].PrincipalName = splitPrincipal(p)
	}
	return out
}
