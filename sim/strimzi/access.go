package strimzi

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/acl"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/setup"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// anonymous is Kafka's name for clients without authentication.
const anonymous = "ANONYMOUS"

// rights is what a client that can connect may do with the topics of a cluster.
type rights struct {
	name, login string // as in alice and CN=alice
	host        string // the address from which it may do most; empty: any that no rule names
	write, read []string
	group       string // a consumer group that it may use; empty: none
}

func (r *rights) String() string {
	if r.host != "" {
		return r.name + " (from " + r.host + ")"
	}
	return r.name
}

// authorizer returns the authorizer of the brokers, or nil if they have none.
func (c *Cluster) authorizer() *acl.Authorizer {
	if c.Authorization == nil {
		return nil
	}
	var entries []*image.AccessControlEntry
	for _, a := range c.ACLs() {
		for _, e := range a.Entries() {
			entries = append(entries, &e)
		}
	}
	return acl.New(entries, c.Authorization.SuperUsers, c.Authorization.AllowEveryone)
}

// accepts reports whether the user can log in at some listener. A user without authentication stands
// for a principal of a listener with OAuth or a custom mechanism.
func (c *Cluster) accepts(u *User) bool {
	return slices.ContainsFunc(c.Listeners, func(l Listener) bool {
		if u.Authentication == NoAuthentication {
			return l.Authentication == OAuth || l.Authentication == Custom
		}
		return l.Accepts(u.Authentication)
	})
}

// open reports whether clients can connect without authentication.
func (c *Cluster) open() bool {
	return len(c.Listeners) == 0 || slices.ContainsFunc(c.Listeners, func(l Listener) bool { return l.Anonymous() })
}

// rights returns the rights of the users that can log in, and then those of anonymous clients if
// they can connect.
func (c *Cluster) rights(topics []string) (out []rights) {
	auth := c.authorizer()
	for i := range c.Users {
		if u := &c.Users[i]; c.accepts(u) {
			out = append(out, rightsOf(auth, u, topics))
		}
	}
	if c.open() {
		out = append(out, rightsOf(auth, &User{Name: anonymous}, topics))
	}
	return out
}

// rightsOf tries the addresses that the rules of a user name, and returns the widest rights.
func rightsOf(auth *acl.Authorizer, u *User, topics []string) (best rights) {
	hosts, groups := []string{""}, []string{}
	for _, a := range u.ACLs {
		hosts = xslices.AppendNew(hosts, a.Host)
		if a.Type == kmsg.ACLResourceTypeGroup && a.Name != "*" {
			groups = append(groups, a.Name)
		}
	}
	most := -1
	for _, host := range hosts {
		r := rights{name: u.Name, login: u.Login(), host: host}
		may := func(op kmsg.ACLOperation, typ kmsg.ACLResourceType, name string) bool {
			return auth == nil || auth.Allows(acl.Client{Principal: "User:" + r.login, Host: acl.Host(host)}, op, typ, name)
		}
		for _, t := range topics {
			if !may(kmsg.ACLOperationDescribe, kmsg.ACLResourceTypeTopic, t) { // clients need its metadata
				continue
			}
			if may(kmsg.ACLOperationWrite, kmsg.ACLResourceTypeTopic, t) {
				r.write = append(r.write, t)
			}
			if may(kmsg.ACLOperationRead, kmsg.ACLResourceTypeTopic, t) {
				r.read = append(r.read, t)
			}
		}
		for _, g := range append(groups, u.Name) {
			if r.group == "" && may(kmsg.ACLOperationRead, kmsg.ACLResourceTypeGroup, g) && may(kmsg.ACLOperationDescribe, kmsg.ACLResourceTypeGroup, g) {
				r.group = g
			}
		}
		if n := len(r.write) + len(r.read) + min(len(r.group), 1); n > most {
			best, most = r, n
		}
	}
	return best
}

// Secured reports whether the files restrict clients: by authentication, authorization or quotas.
func (c *Cluster) Secured() bool {
	return c.Authorization != nil || len(c.Quotas()) > 0 ||
		slices.ContainsFunc(c.Listeners, func(l Listener) bool { return l.Authentication != NoAuthentication })
}

func (c *Cluster) topicNames() []string {
	return xslices.Map(c.Topics, func(t plan.Topic) string { return t.Name })
}

// Describe returns the encryption and the authentication of a listener in words.
func (l *Listener) Describe() string {
	words := "no encryption"
	if l.TLS {
		words = "TLS"
	}
	switch {
	case l.SASL:
		return words + ", " + cmp.Or(strings.Join(l.mechanisms(), " or "), "SASL")
	case !l.Anonymous():
		return "mutual TLS"
	}
	return words + ", no authentication"
}

// Access describes, for display, who may write and read each topic, and the quotas.
func (c *Cluster) Access() (out []string) {
	if !c.Secured() {
		return nil
	}
	if c.Authorization == nil {
		out = append(out, "no authorization: every client that can connect may do everything")
	} else {
		if supers := c.Authorization.SuperUsers; len(supers) > 0 {
			out = append(out, "super users: "+strings.Join(supers, ", "))
		}
		all := c.rights(c.topicNames())
		for _, t := range c.topicNames() {
			out = append(out, fmt.Sprintf("topic %s: %s may write, %s may read", t,
				who(all, func(r *rights) bool { return slices.Contains(r.write, t) }), who(all, func(r *rights) bool { return slices.Contains(r.read, t) })))
		}
	}
	if len(c.DefaultLimits) > 0 {
		out = append(out, "default quota of each user: "+limitWords(c.DefaultLimits))
	}
	for _, u := range c.Users {
		if len(u.Limits) > 0 {
			out = append(out, "quota of "+u.Name+": "+limitWords(u.Limits))
		}
	}
	return out
}

func who(all []rights, may func(*rights) bool) string {
	var names []string
	for i := range all {
		if may(&all[i]) {
			names = append(names, all[i].String())
		}
	}
	return cmp.Or(list(names), "no user")
}

func limitWords(limits []setup.Limit) string {
	return strings.Join(xslices.Map(limits, func(l setup.Limit) string { return l.Name + "=" + strconv.FormatFloat(l.Value, 'f', -1, 64) }), " ")
}

// Warnings lists things that Kubernetes accepts but that are probably mistakes: a user that can't log in, ACLs that are
// insufficient or match nothing, and security settings that have no effect.
func (c *Cluster) Warnings() []string {
	out := slices.Clone(c.Notes)
	auth := c.authorizer()
	for i := range c.Users {
		u := &c.Users[i]
		switch {
		case c.accepts(u):
		case u.Authentication == NoAuthentication:
			out = append(out, fmt.Sprintf("%s cannot log in: it has no spec.authentication", u.Name))
		default:
			out = append(out, fmt.Sprintf("%s cannot log in: no listener has authentication of type %s", u.Name, strings.TrimSuffix(string(u.Authentication), "-external")))
		}
		if auth != nil {
			out = append(out, c.ruleWarnings(auth, u)...)
		}
	}
	if a := c.Authorization; a != nil && !a.AllowEveryone && !slices.Contains(a.SuperUsers, acl.Anonymous) {
		for _, l := range c.Listeners {
			if l.Anonymous() {
				out = append(out, fmt.Sprintf("clients of the listener %s may do nothing: it has no authentication, and %s is no super user", l.Name, anonymous))
			}
		}
	}
	return out
}

// ruleWarnings returns the warnings about the ACLs of a user.
func (c *Cluster) ruleWarnings(auth *acl.Authorizer, u *User) (out []string) {
	supers, topics := c.Authorization.SuperUsers, c.topicNames()
	switch {
	case slices.Contains(supers, "User:"+u.Login()):
		return nil
	case slices.Contains(supers, "User:"+u.Name):
		out = append(out, fmt.Sprintf("%s is no super user: it logs in with a certificate, so write %s in superUsers", u.Name, u.Login()))
	case len(u.ACLs) == 0 && !c.Authorization.AllowEveryone:
		out = append(out, u.Name+" may do nothing: it has no ACLs and is no super user")
	}
	for _, a := range u.ACLs {
		matches := func(t string) bool { return t == a.Name || a.Prefixed && strings.HasPrefix(t, a.Name) }
		switch {
		case a.Type != kmsg.ACLResourceTypeTopic || a.Name == "*" && !a.Prefixed:
		case strings.Contains(a.Name, "*"):
			out = append(out, fmt.Sprintf("the rule of %s for %q matches no topic: * is a wildcard only as the whole literal name; for a prefix write patternType: prefix, without *", u.Name, a.Name))
		case !slices.ContainsFunc(topics, matches):
			topics = append(topics, a.Name)
			if c.HasTopics {
				out = append(out, fmt.Sprintf("the rule of %s for %q matches no KafkaTopic", u.Name, a.Name))
			}
		}
	}
	if r := rightsOf(auth, u, topics); len(r.read) > 0 && r.group == "" {
		out = append(out, fmt.Sprintf("%s may read %s, but no group: a consumer that subscribes or commits offsets gets GROUP_AUTHORIZATION_FAILED; add Read for a resource of type group", u.Name, list(r.read)))
	}
	return out
}
