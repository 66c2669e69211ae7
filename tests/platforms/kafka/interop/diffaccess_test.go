package interop

import (
	"reflect"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/requests"
	"trial/internal/data/xslices"
)

// role is the sender of a step.
type role int

const (
	asAdmin    role = iota // the super user; without security: anybody
	asUser                 // the user of the lane
	asNewcomer             // whoever the generated requests log in as
)

// Keys of steps in which the super user gives permissions to the user of the lane, and takes some away.
const (
	grant  kmsg.Key = -2
	revoke kmsg.Key = -3
)

// securityThemes are the themes that only clusters with security have.
var securityThemes = []requests.Theme{
	{Weight: 4, Then: []kmsg.Key{kmsg.CreateACLs, kmsg.CreateACLs, kmsg.DescribeACLs, kmsg.DescribeACLs, kmsg.DeleteACLs, kmsg.Metadata, kmsg.DescribeCluster}},
	{Weight: 3, Then: []kmsg.Key{kmsg.AlterClientQuotas, kmsg.DescribeClientQuotas, kmsg.AlterUserSCRAMCredentials, kmsg.DescribeUserSCRAMCredentials}},
	{Weight: 4, First: []kmsg.Key{kmsg.CreateDelegationToken},
		Then: []kmsg.Key{kmsg.CreateDelegationToken, kmsg.RenewDelegationToken, kmsg.ExpireDelegationToken, kmsg.DescribeDelegationToken}},
	{Weight: 4, LogsIn: true, First: []kmsg.Key{kmsg.AlterUserSCRAMCredentials, kmsg.CreateDelegationToken, kmsg.SASLHandshake, kmsg.SASLAuthenticate},
		Then: afterLogin},
	{Weight: 2, LogsIn: true, Then: []kmsg.Key{kmsg.SASLHandshake, kmsg.SASLAuthenticate, kmsg.ApiVersions, kmsg.DescribeCluster}},
}

var afterLogin = []kmsg.Key{kmsg.SASLAuthenticate, kmsg.SASLAuthenticate, kmsg.SASLAuthenticate, kmsg.SASLAuthenticate, kmsg.SASLHandshake,
	kmsg.DescribeCluster, kmsg.CreateDelegationToken, kmsg.DescribeDelegationToken, kmsg.RenewDelegationToken}

// themes returns the themes for these clusters. With an authorizer each begins with permissions. Without one, the other
// APIs do not depend on the user.
func (s *security) themes() []requests.Theme {
	if !s.authorizer {
		return securityThemes
	}
	all := slices.Concat(requests.Themes, securityThemes)
	for i := range all {
		all[i].First = slices.Concat([]kmsg.Key{grant}, all[i].First)
	}
	return all
}

// chooseSender sets the sender of a step. The super user creates most of the state that the user's requests need.
func (g *gen) chooseSender(st *step, key kmsg.Key, t requests.Theme) {
	prepares := st.number < len(t.First)
	switch {
	case key == grant || key == revoke:
		st.sender = asAdmin
	case t.LogsIn && st.number >= slices.Index(t.First, kmsg.SASLHandshake):
		st.sender, st.control = asNewcomer, false
	case key == kmsg.CreateDelegationToken && g.IntN(3) != 0: // else the user would own no token
		st.sender = asUser
	case prepares && g.IntN(5) != 0 || g.IntN(8) == 0:
		st.sender = asAdmin
	default:
		st.sender = asUser
	}
}

// withACLs lets the user send most steps of a share group or a streams group, while the permissions change.
func (g *gen) withACLs(script []*step) (steps []*step) {
	for i, st := range script {
		if i%8 == 0 {
			steps = append(steps, g.changeACLs(grant))
		}
		if steps = append(steps, st); !st.control && g.IntN(4) != 0 {
			st.sender = asUser
		}
	}
	for i, st := range steps {
		st.number = i
	}
	return steps
}

// protectable lists resources with the operations that matter for them. A letter stands for a name of the sequence.
var protectable = []struct {
	typ     kmsg.ACLResourceType
	letters string
	ops     []kmsg.ACLOperation
}{
	{kmsg.ACLResourceTypeTopic, "aaab", []kmsg.ACLOperation{2, 3, 4, 5, 6, 7, 8, 8, 10, 11}},
	{kmsg.ACLResourceTypeTopic, "ab", []kmsg.ACLOperation{2, 3, 4, 8}},
	{kmsg.ACLResourceTypeGroup, "gggh", []kmsg.ACLOperation{2, 3, 3, 6, 8, 10, 11}},
	{kmsg.ACLResourceTypeTransactionalId, "xxxy", []kmsg.ACLOperation{2, 4, 8}},
	{kmsg.ACLResourceTypeCluster, "", []kmsg.ACLOperation{2, 5, 6, 7, 8, 9, 10, 11, 12}},
	{kmsg.ACLResourceTypeUser, "o", []kmsg.ACLOperation{2, 13, 14}},
	{kmsg.ACLResourceTypeDelegationToken, "", []kmsg.ACLOperation{2, 8}},
}

// entry generates a valid entry that may concern the user of the lane.
func (g *gen) entry(deny bool) kmsg.CreateACLsRequestCreation {
	r := protectable[g.IntN(len(protectable))]
	e := kmsg.CreateACLsRequestCreation{ResourceType: r.typ, ResourceName: "*", ResourcePatternType: kmsg.ACLResourcePatternTypeLiteral,
		Principal: "User:" + g.secure.user, Host: []string{"*", "*", "*", "127.0.0.1", "10.0.0.1"}[g.IntN(5)],
		Operation: r.ops[g.IntN(len(r.ops))], PermissionType: kmsg.ACLPermissionTypeAllow}
	if deny {
		e.PermissionType = kmsg.ACLPermissionTypeDeny
	}
	switch form := g.IntN(6); {
	case r.typ == kmsg.ACLResourceTypeCluster:
		e.ResourceName = "kafka-cluster"
	case r.letters == "" || form == 0 && !g.secure.open:
	case r.typ == kmsg.ACLResourceTypeUser:
		e.ResourceName = "User:" + g.name(r.letters)
	case form == 1 && !g.secure.open:
		e.ResourceName, e.ResourcePatternType = g.name(r.letters)[:1+g.IntN(2)], kmsg.ACLResourcePatternTypePrefixed
	default:
		e.ResourceName, e.ResourcePatternType = g.name(r.letters), kmsg.ACLResourcePatternType(3+g.IntN(2))
		e.Principal = []string{e.Principal, e.Principal, e.Principal, "User:*", "User:" + g.name("o")}[g.IntN(5)]
	}
	return e
}

// changeACLs generates a step of the super user. Half of the grants allow everything for most types of resources, and
// then deny something.
func (g *gen) changeACLs(key kmsg.Key) *step {
	user, client := "User:"+g.secure.user, "c"
	if key == revoke {
		e := g.entry(false)
		return &step{version: 3, client: &client, control: true, req: &kmsg.DeleteACLsRequest{Version: 3, Filters: []kmsg.DeleteACLsRequestFilter{{
			ResourceType: e.ResourceType, ResourcePatternType: kmsg.ACLResourcePatternTypeAny, Principal: &user, Operation: kmsg.ACLOperationAny, PermissionType: e.PermissionType - kmsg.ACLPermissionType(g.IntN(3))}}}}
	}
	var all []kmsg.CreateACLsRequestCreation
	generous := g.IntN(2) == 0 && !g.secure.open
	for _, r := range protectable[1:] {
		if generous && g.IntN(5) != 0 {
			all = append(all, kmsg.CreateACLsRequestCreation{ResourceType: r.typ, ResourceName: "*", ResourcePatternType: kmsg.ACLResourcePatternTypeLiteral,
				Principal: user, Host: "*", Operation: kmsg.ACLOperationAll, PermissionType: kmsg.ACLPermissionTypeAllow})
			if r.typ == kmsg.ACLResourceTypeCluster {
				all[len(all)-1].ResourceName = "kafka-cluster"
			}
		}
	}
	n := g.IntN(25)
	if generous || g.secure.open {
		n = g.IntN(8)
	}
	for range n {
		all = append(all, g.entry(generous || g.IntN(8) == 0))
	}
	req := &kmsg.CreateACLsRequest{Version: 3}
	for i, e := range all { // the shrinker removes an entry by the number of a field
		if !g.plain[1+i] && (!g.secure.open || namespace.MatchString(e.ResourceName)) {
			req.Creations = append(req.Creations, e)
		}
	}
	return &step{req: req, version: 3, client: &client, control: true}
}

// These are the types of package requests, for values that need the users and tokens of a lane.
type (
	values struct{ usual, edge []any }
	made   = func(g *gen) any
	late   func(s *side, in reflect.Value) any
)

// override implements requests.Generator.Override.
func (g *gen) override(api, field string) (requests.Values, bool) {
	vals, ok := g.secureValues(api, field)
	return requests.Values{Usual: xslices.Map(vals.usual, g.convert), Edge: xslices.Map(vals.edge, g.convert)}, ok
}

func (g *gen) convert(x any) any {
	switch f := x.(type) {
	case made:
		return func(*requests.Generator) any { return g.convert(f(g)) }
	case late:
		return requests.Late(func(_ *requests.Known, in reflect.Value) any { return f(g.side, in) })
	}
	return x
}

func topicName(g *gen) any { return g.name("aaab") }
func groupName(g *gen) any { return g.name("gggh") }

var (
	ownUser   = made(func(g *gen) any { return "User:" + g.secure.user })
	otherUser = made(func(g *gen) any { return "User:" + g.name("o") })
	ownName   = made(func(g *gen) any { return g.secure.user })
	otherName = made(func(g *gen) any { return g.name("o") })
	userType  = values{[]any{"User"}, []any{"", "Group"}}
	lastHMAC  = late(func(s *side, _ reflect.Value) any { return s.known.lastToken().hmac })
	hours     = values{[]any{-1, 3_600_000, 3 * 3_600_000, 100 * 3_600_000, 1000 * 3_600_000}, []any{-2}}
)

// entryFields are the values of new access control entries, filterFields those of filters.
var (
	entryFields = map[string]values{
		"ResourceType":        {[]any{2, 2, 2, 3, 4, 5, 6, 7}, []any{0, 1, 8, -1}},
		"ResourceName":        {[]any{made(topicName), made(topicName), made(groupName), "*", "a", "kafka-cluster"}, []any{""}},
		"ResourcePatternType": {[]any{3, 4}, []any{0, 1, 2, 5, -1}},
		"Principal":           {[]any{ownUser, otherUser, "User:*"}, []any{"", "u", ":", "Group:u", "User:"}},
		"Host":                {[]any{"*", "127.0.0.1"}, []any{"", "10.0.0.1", "localhost"}},
		"Operation":           {[]any{2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15}, []any{0, 1, 16, -1}},
		"PermissionType":      {[]any{2, 3, 3}, []any{0, 1, 4, -1}},
	}
	filterFields = map[string]values{
		"ResourceType":        {[]any{1, 1, 1, 2, 2, 3, 4}, []any{0, 5, 6, 7, 8, -1}},
		"ResourceName":        {[]any{nil, nil, made(topicName), made(topicName), made(groupName), "*", "a"}, []any{"", "kafka-cluster"}},
		"ResourcePatternType": {[]any{1, 1, 2, 2, 3, 4}, []any{0, 5, -1}},
		"Principal":           {[]any{nil, nil, ownUser, otherUser, "User:*"}, []any{"", "u"}},
		"Host":                {[]any{nil, nil, nil, "*", "127.0.0.1"}, []any{""}},
		"Operation":           {[]any{1, 1, 1, 1, 2, 3, 8}, []any{0, 15, 16, -1}},
		"PermissionType":      {[]any{1, 1, 2, 3}, []any{0, 4, -1}},
	}
)

// secureFields replace some entries of fields in clusters with security.
var secureFields = map[string]values{
	"SASLHandshake.Mechanism": {[]any{"PLAIN", scram256, scram256, scram256, scram512, scram512}, []any{"", "GSSAPI", "plain"}},
	"SASLAuthBytes":           {[]any{made(loginMessage)}, []any{nil, []byte("n,,"), []byte("\x00\x00"), []byte{0xff}}},
	"OwnerPrincipalType":      {[]any{"User"}, []any{nil, "", "Group"}},
	"OwnerPrincipalName":      {[]any{nil, nil, ownName, otherName}, []any{""}},
	"PrincipalType":           userType, "PrincipalName": {[]any{ownName, otherName, admin}, []any{""}},
	"HMAC":              {[]any{lastHMAC}, []any{nil, []byte{1}}},
	"MaxLifetimeMillis": hours, "RenewTimeMillis": hours, "ExpiryPeriodMillis": hours,
	"AlterClientQuotas.Key": {[]any{"producer_byte_rate", "consumer_byte_rate", "request_percentage", "controller_mutation_rate"}, []any{"", "nope", "connection_creation_rate"}},
}

// secureValues returns the values of a field, if they differ from those without security.
func (g *gen) secureValues(api, field string) (vals values, ok bool) {
	switch {
	case g.secure == nil:
	case api == "CreateACLs":
		vals, ok = entryFields[field]
	case api == "DeleteACLs", api == "DescribeACLs":
		vals, ok = filterFields[field]
	default:
		if vals, ok = secureFields[api+"."+field]; !ok {
			vals, ok = secureFields[field]
		}
	}
	return vals, ok
}

// confine changes requests that would change the permissions of other lanes.
func (g *gen) confine(req kmsg.Request) {
	user := "User:" + g.secure.user
	own := func(s *string) bool { return s != nil && namespace.MatchString(*s) }
	switch r := req.(type) {
	case *kmsg.CreateACLsRequest:
		for i := range r.Creations {
			switch e := &r.Creations[i]; {
			case own(&e.ResourceName) || e.ResourceName == "":
			case g.secure.open: // any entry takes the default away from all users
				e.ResourceName = g.name("a")
			case !own(&e.Principal) && strings.Contains(e.Principal, ":"):
				e.Principal = user
			}
		}
	case *kmsg.DeleteACLsRequest:
		for i := range r.Filters {
			if f := &r.Filters[i]; !own(f.Principal) && (!own(f.ResourceName) || f.ResourcePatternType == kmsg.ACLResourcePatternTypeMatch) {
				f.Principal = &user
			}
		}
	}
}

// changesAccess reports whether a request may change metadata that only clusters with security have.
func changesAccess(req kmsg.Request) bool {
	return slices.Contains([]kmsg.Key{kmsg.CreateACLs, kmsg.DeleteACLs, kmsg.CreateDelegationToken, kmsg.RenewDelegationToken, kmsg.ExpireDelegationToken}, kmsg.Key(req.Key()))
}

// removeAccess deletes the tokens and the access control entries of a sequence, because the next one has the same user.
func (l *lane) removeAccess(ns string) {
	remove := &kmsg.DeleteACLsRequest{Version: 3}
	add := func(name, principal *string) {
		remove.Filters = append(remove.Filters, kmsg.DeleteACLsRequestFilter{ResourceType: kmsg.ACLResourceTypeAny, ResourceName: name,
			ResourcePatternType: kmsg.ACLResourcePatternTypeAny, Principal: principal, Operation: kmsg.ACLOperationAny, PermissionType: kmsg.ACLPermissionTypeAny})
	}
	add(nil, new("User:"+l.secure.user))
	add(nil, new("User:o-"+ns))
	for _, letter := range "abghxy" {
		add(new(string(letter)+"-"+ns), nil)
	}
	for _, s := range l.sides() {
		for _, t := range s.known.tokens {
			expire := &kmsg.ExpireDelegationTokenRequest{Version: 2, HMAC: t.hmac, ExpiryPeriodMillis: -1}
			if r, ok := s.userControl.ask(expire).(*kmsg.ExpireDelegationTokenResponse); ok && r.ErrorCode == kerr.DelegationTokenOwnerMismatch.Code {
				s.control.ask(expire)
			}
		}
		if l.secure.authorizer {
			s.control.ask(remove) // the next sequence begins with a change, and waits for that
		}
	}
}
