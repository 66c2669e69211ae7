package responses

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/image"
	"trial/internal/data/xslices"
)

// authorizes is true for another engine, whose description may configure an authorizer.
func authorizes(r *refusal) bool { return r.cfg.Authorizer || otherEngine(r) }

func wasDenied(r *refusal) bool       { return r.cfg.Denied != nil && r.cfg.Denied(r.client) }
func lacksAuthorizer(r *refusal) bool { return !r.cfg.Authorizer }
func duringLogin(r *refusal) bool     { return r.cfg.Logins || slices.Contains(logins, r.key) }

func unlistedMechanism(r *refusal) bool {
	return !slices.Contains(r.resp.(*kmsg.SASLHandshakeResponse).SupportedMechanisms, r.decoded.(*kmsg.SASLHandshakeRequest).Mechanism)
}

// credential is a SCRAM credential that a request names.
type credential struct {
	mechanisms []int8
	iterations int32
	new        bool
}

const minIterations, maxIterations = 4096, 16384

func (r *refusal) credentials() (list []credential) {
	add := func(user string, c credential) {
		if user == r.name {
			list = append(list, c)
		}
	}
	switch req := r.decoded.(type) {
	case *kmsg.DescribeUserSCRAMCredentialsRequest:
		for _, u := range req.Users {
			add(u.Name, credential{mechanisms: []int8{1, 2}})
		}
	case *kmsg.AlterUserSCRAMCredentialsRequest:
		for _, u := range req.Deletions {
			add(u.Name, credential{mechanisms: []int8{u.Mechanism}})
		}
		for _, u := range req.Upsertions {
			add(u.Name, credential{[]int8{u.Mechanism}, u.Iterations, true})
		}
	}
	return list
}

func repeatedUser(r *refusal) bool { return len(r.credentials()) > 1 }

func badCredential(r *refusal) bool {
	return r.name == "" || slices.ContainsFunc(r.credentials(), func(c credential) bool {
		return c.mechanisms[0] < 1 || c.mechanisms[0] > 2 || c.new && (c.iterations < minIterations || c.iterations > maxIterations)
	})
}

func unknownCredential(r *refusal) bool {
	return slices.ContainsFunc(r.credentials(), func(c credential) bool {
		return !c.new && r.inImage(func(im *image.Image) bool {
			return !slices.ContainsFunc(c.mechanisms, func(m int8) bool { return im.Credential(r.name, m) != nil })
		})
	})
}

func tokensDisabled(r *refusal) bool {
	return slices.ContainsFunc(r.cfg.Settings, func(s map[string]string) bool { return strings.TrimSpace(s["delegation.token.secret.key"]) == "" })
}

func badPrincipal(r *refusal) bool {
	req := r.decoded.(*kmsg.CreateDelegationTokenRequest)
	return req.OwnerPrincipalType != nil && *req.OwnerPrincipalType != "User" ||
		slices.ContainsFunc(req.Renewers, func(p kmsg.CreateDelegationTokenRequestRenewer) bool { return p.PrincipalType != "User" })
}

// badACL reports whether a field of an ACL is unknown. The value 1 stands for any, which only a filter may have.
func badACL(least int8, typ kmsg.ACLResourceType, pattern kmsg.ACLResourcePatternType, op kmsg.ACLOperation, permission kmsg.ACLPermissionType) bool {
	return min(int8(typ), int8(pattern), int8(op), int8(permission)) < least || typ > kmsg.ACLResourceTypeUser ||
		pattern > kmsg.ACLResourcePatternTypePrefixed || op > kmsg.ACLOperationDescribeTokens || permission > kmsg.ACLPermissionTypeAllow
}

func malformedAccess(r *refusal) bool {
	switch req := r.decoded.(type) {
	case *kmsg.CreateACLsRequest:
		return slices.ContainsFunc(req.Creations, func(a kmsg.CreateACLsRequestCreation) bool {
			return badACL(2, a.ResourceType, a.ResourcePatternType, a.Operation, a.PermissionType) || a.ResourcePatternType == kmsg.ACLResourcePatternTypeMatch ||
				a.ResourceName == "" || a.ResourceType == kmsg.ACLResourceTypeCluster && a.ResourceName != "kafka-cluster" ||
				!strings.Contains(a.Principal, ":") || a.Host != "*"
		})
	case *kmsg.DeleteACLsRequest:
		return slices.ContainsFunc(req.Filters, func(a kmsg.DeleteACLsRequestFilter) bool {
			return badACL(1, a.ResourceType, a.ResourcePatternType, a.Operation, a.PermissionType)
		}) || tooManyRecords(r)
	case *kmsg.DescribeACLsRequest:
		return badACL(1, req.ResourceType, req.ResourcePatternType, req.Operation, req.PermissionType)
	case *kmsg.DescribeClientQuotasRequest:
		type component = kmsg.DescribeClientQuotasRequestComponent
		return badEntity(xslices.Map(req.Components, func(c component) string { return c.EntityType })) || slices.ContainsFunc(req.Components, func(c component) bool {
			return c.MatchType < 0 || c.MatchType > kmsg.QuotasMatchTypeAny || (c.Match != nil) != (c.MatchType == kmsg.QuotasMatchTypeExact)
		})
	case *kmsg.AlterClientQuotasRequest:
		return len(req.Entries) > 1 || slices.ContainsFunc(req.Entries, badQuota) // entries may repeat an entity
	case *kmsg.CreateDelegationTokenRequest:
		return len(r.frame) > math.MaxInt16
	}
	return false
}

// badEntity does not judge quotas of addresses, which a broker must resolve.
func badEntity(types []string) bool {
	return repeats(types, itself) || slices.ContainsFunc(types, func(t string) bool { return t != "user" && t != "client-id" })
}

func badQuota(e kmsg.AlterClientQuotasRequestEntry) bool {
	type (
		entity = kmsg.AlterClientQuotasRequestEntryEntity
		op     = kmsg.AlterClientQuotasRequestEntryOp
	)
	keys := []string{"producer_byte_rate", "consumer_byte_rate", "request_percentage", "controller_mutation_rate"}
	return len(e.Entity) == 0 || badEntity(xslices.Map(e.Entity, func(e entity) string { return e.Type })) ||
		slices.ContainsFunc(e.Entity, func(e entity) bool { return blank(e.Name) }) || repeats(e.Ops, func(o op) string { return o.Key }) ||
		slices.ContainsFunc(e.Ops, func(o op) bool {
			return !slices.Contains(keys, o.Key) || !o.Remove && (o.Value <= 0 || o.Value >= math.MaxInt64 || o.Value != math.Trunc(o.Value))
		})
}

func (x *exchange) checkACLs(resp *kmsg.DescribeACLsResponse) {
	req := x.decoded.(*kmsg.DescribeACLsRequest)
	const format = "%d %q %d %s %s %d %d"
	var got []string
	for _, r := range resp.Resources {
		for _, a := range r.ACLs {
			got = append(got, fmt.Sprintf(format, r.ResourceType, r.ResourceName, r.ResourcePatternType, a.Principal, a.Host, a.Operation, a.PermissionType))
		}
	}
	is := func(filter, value int8) bool { return filter == 1 || filter == value }
	named := func(filter *string, value string) bool { return filter == nil || *filter == value }
	x.compareSet("the ACLs", got, func(im *image.Image) (want []string) {
		for _, a := range im.ACLs() {
			resource := is(int8(req.ResourcePatternType), a.PatternType) && named(req.ResourceName, a.ResourceName)
			if req.ResourcePatternType == kmsg.ACLResourcePatternTypeMatch {
				prefixed := a.PatternType == int8(kmsg.ACLResourcePatternTypePrefixed)
				resource = named(req.ResourceName, a.ResourceName) || prefixed && strings.HasPrefix(*req.ResourceName, a.ResourceName) || !prefixed && a.ResourceName == "*"
			}
			if resource && is(int8(req.ResourceType), a.ResourceType) && named(req.Principal, a.Principal) && named(req.Host, a.Host) &&
				is(int8(req.Operation), a.Operation) && is(int8(req.PermissionType), a.PermissionType) {
				want = append(want, fmt.Sprintf(format, a.ResourceType, a.ResourceName, a.PatternType, a.Principal, a.Host, a.Operation, a.PermissionType))
			}
		}
		return want
	})
}

func quotaText(entity []image.QuotaEntity, key string, value uint64) string {
	names := xslices.Map(entity, func(e image.QuotaEntity) string { return e.Type + "=" + text(e.Name) })
	slices.Sort(names)
	return fmt.Sprintf("%v %s=%v", names, key, math.Float64frombits(value))
}

func (x *exchange) checkQuotas(resp *kmsg.DescribeClientQuotasResponse) {
	req := x.decoded.(*kmsg.DescribeClientQuotasRequest)
	var got []string
	for _, e := range resp.Entries {
		entity := xslices.Map(e.Entity, func(e kmsg.DescribeClientQuotasResponseEntryEntity) image.QuotaEntity {
			return image.QuotaEntity{Type: e.Type, Name: e.Name}
		})
		for _, v := range e.Values {
			got = append(got, quotaText(entity, v.Key, math.Float64bits(v.Value)))
		}
	}
	x.compareSet("the quotas", got, func(im *image.Image) (want []string) {
		for _, q := range im.ClientQuotas() {
			matches := xslices.Count(req.Components, func(c kmsg.DescribeClientQuotasRequestComponent) bool {
				return slices.ContainsFunc(q.Entity, func(e image.QuotaEntity) bool {
					return e.Type == c.EntityType && (c.MatchType == kmsg.QuotasMatchTypeAny || (e.Name == nil) == (c.Match == nil) && text(e.Name) == text(c.Match))
				})
			})
			if matches == len(req.Components) && (!req.Strict || matches == len(q.Entity)) {
				want = append(want, quotaText(q.Entity, q.Quota, q.Value))
			}
		}
		return want
	})
}

func (x *exchange) checkCredentials(resp *kmsg.DescribeUserSCRAMCredentialsResponse) {
	const format = "%q mechanism %d with %d iterations"
	users := x.decoded.(*kmsg.DescribeUserSCRAMCredentialsRequest).Users
	var got []string
	for _, u := range resp.Results {
		for _, c := range u.CredentialInfos {
			got = append(got, fmt.Sprintf(format, u.User, c.Mechanism, c.Iterations))
		}
	}
	x.compareSet("the credentials", got, func(im *image.Image) (want []string) {
		for _, c := range im.Credentials() {
			if len(users) == 0 || xslices.Count(users, func(u kmsg.DescribeUserSCRAMCredentialsRequestUser) bool { return u.Name == c.Name }) == 1 {
				want = append(want, fmt.Sprintf(format, c.Name, c.Mechanism, c.Iterations))
			}
		}
		return want
	})
}
