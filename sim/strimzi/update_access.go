package strimzi

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine/kafka/setup"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

// compareAccess finds changes of listeners, authorization, users, ACLs and quotas. Files without a
// KafkaUser leave the users as they are, and likewise the topics.
func (ch *Change) compareAccess(c, files *Cluster) {
	to := *files
	if len(to.Users) == 0 {
		to.Users = c.Users
	}
	if !to.HasTopics {
		to.Topics, to.HasTopics = c.Topics, c.HasTopics
	}
	ch.to = &to
	say := func(format string, args ...any) { ch.Access = append(ch.Access, fmt.Sprintf(format, args...)) }
	if !reflect.DeepEqual(c.Listeners, to.Listeners) {
		ch.Rolls = true
		say("spec.kafka.listeners changes: the nodes are restarted")
	}
	if !reflect.DeepEqual(c.Authorization, to.Authorization) {
		ch.Rolls = true
		say("spec.kafka.authorization changes: the nodes are restarted")
	}
	for _, u := range c.Users {
		if to.user(u.Name) == nil {
			say("user %s is deleted", u.Name)
		}
	}
	for _, u := range to.Users {
		switch was := c.user(u.Name); {
		case was == nil:
			say("user %s is created", u.Name)
		case was.Authentication != u.Authentication:
			say("user %s: authentication from %s to %s; its clients need the new credential", u.Name, unset(string(was.Authentication)), unset(string(u.Authentication)))
		case newPassword(was, &u):
			say("user %s gets a new password; clients with the old one fail when they connect again", u.Name)
		}
	}
	for _, x := range [...]struct {
		what     string
		was, now []string
	}{{"ACL", textsOf(c.ACLs()), textsOf(to.ACLs())}, {"quota", textsOf(c.Quotas()), textsOf(to.Quotas())}} {
		for _, text := range without(x.was, x.now) {
			say("%s removed at run time: %s", x.what, text)
		}
		for _, text := range without(x.now, x.was) {
			say("%s set at run time: %s", x.what, text)
		}
	}
	if len(ch.Access) > 0 {
		ch.Access = append(ch.Access, rightsChanges(c, &to)...)
	}
}

// Warnings returns the warnings that the change introduces.
func (ch *Change) Warnings(before *Cluster) []string {
	if ch.to == nil {
		return nil
	}
	return without(ch.to.Warnings(), before.Warnings())
}

func (c *Cluster) user(name string) *User {
	if i := slices.IndexFunc(c.Users, func(u User) bool { return u.Name == name }); i >= 0 {
		return &c.Users[i]
	}
	return nil
}

// newPassword reports whether the files set another password. Without one the user keeps its own.
func newPassword(was, now *User) bool {
	return was != nil && was.Authentication == SCRAM && now.Password != "" && now.Password != was.Password
}

func textsOf[T fmt.Stringer](list []T) []string { return xslices.Map(list, T.String) }

// without returns the elements of a that b does not have.
func without[T comparable](a, b []T) []T {
	return slices.DeleteFunc(slices.Clone(a), func(x T) bool { return slices.Contains(b, x) })
}

// rightsChanges describes what clients may no longer do with the remaining topics, and what they may do now.
func rightsChanges(c, to *Cluster) (out []string) {
	was, now := c.rights(to.topicNames()), to.rights(to.topicNames())
	describe := func(a, b []rights, words string) {
		for _, r := range a {
			var other rights
			if i := slices.IndexFunc(b, func(o rights) bool { return o.name == r.name }); i >= 0 {
				other = b[i]
			}
			if topics := without(r.write, other.write); len(topics) > 0 {
				out = append(out, fmt.Sprintf("%s may %s write %s", r.name, words, list(topics)))
			}
			if topics := without(r.read, other.read); len(topics) > 0 {
				out = append(out, fmt.Sprintf("%s may %s read %s", r.name, words, list(topics)))
			}
		}
	}
	describe(was, now, "no longer")
	describe(now, was, "now")
	return out
}

// userOperatorLead is the time by which users change before the nodes restart: the User Operator does
// not wait for the Cluster Operator.
const userOperatorLead = 3 * clock.Second

// putAccess adds the security of both clusters to a plan. The clients of the old files keep running, and
// those that only the new files allow start at the given time.
func (ch *Change) putAccess(c *Cluster, p *plan.Plan, at clock.Instant) {
	if len(ch.Access) == 0 || !c.Secured() && !ch.to.Secured() {
		c.secure(p)
		return
	}
	was, now := c.access(lastingTopics(p)), ch.to.access(lastingTopics(p))
	if reflect.DeepEqual(c.Authorization, ch.to.Authorization) {
		c.Authorization.put(p, slices.Concat(was.rights, now.rights))
	} else { // the authorizer of a run cannot change, so ACLs with the same effect do
		was.spellOut()
		now.spellOut()
		p.Set(plan.AuthorizerClass, StandardAuthorizer)
	}
	was.put(p)
	old := was.clients()
	startClients(p, 0, old, maxUserClients)
	do := func(verb string, with ...string) {
		a := plan.Action{At: at.Add(-userOperatorLead), Verb: verb}
		for pair := range slices.Chunk(with, 2) {
			a.Set(pair[0], pair[1])
		}
		p.Actions = append(p.Actions, a)
	}
	var renewed []string
	for i, u := range now.users {
		if !slices.Contains(p.Users, u) {
			p.Users = append(p.Users, u)
		} else if name := now.rights[i].name; u.Password != "" && newPassword(c.user(name), ch.to.user(name)) {
			do("user", "name", u.Name, "password", nextPassword)
			renewed = append(renewed, u.Name)
		}
	}
	for _, text := range without(now.acls, was.acls) { // first, so that a replaced rule denies nothing
		do("acl", "add", text)
	}
	for _, text := range without(was.acls, now.acls) {
		do("acl", "remove", text)
	}
	for _, u := range without(was.users, now.users) {
		if u.Password != "" {
			do("user", "remove", u.Name)
		}
	}
	for _, q := range was.quotas {
		if q.Limits = removedLimits(q, now.quotas); len(q.Limits) > 0 {
			do("quota", "remove", q.String())
		}
	}
	for _, text := range without(textsOf(now.quotas), textsOf(was.quotas)) {
		do("quota", "set", text)
	}
	added := without(now.clients(), old)
	for i := range added {
		if slices.Contains(renewed, added[i].user) {
			added[i].password = nextPassword
		}
	}
	startClients(p, at, added, maxUserClients/2)
}

// removedLimits returns the limits of a quota that its user has no longer.
func removedLimits(q setup.Quota, now []setup.Quota) []setup.Limit {
	return slices.DeleteFunc(slices.Clone(q.Limits), func(l setup.Limit) bool {
		return slices.ContainsFunc(now, func(o setup.Quota) bool {
			return o.User == q.User && slices.ContainsFunc(o.Limits, func(x setup.Limit) bool { return x.Name == l.Name })
		})
	})
}

// spellOut replaces the ACLs by those that allow exactly the rights.
func (a *access) spellOut() {
	a.acls = nil
	for _, r := range a.rights {
		allow := func(op kmsg.ACLOperation, typ kmsg.ACLResourceType, names ...string) {
			for _, name := range names {
				a.addACL(setup.ACL{Principal: "User:" + planLogin(r.login), Operations: []kmsg.ACLOperation{op}, Type: typ, Name: name})
			}
		}
		allow(kmsg.ACLOperationWrite, kmsg.ACLResourceTypeTopic, r.write...)
		allow(kmsg.ACLOperationRead, kmsg.ACLResourceTypeTopic, r.read...)
		if r.group != "" {
			allow(kmsg.ACLOperationRead, kmsg.ACLResourceTypeGroup, r.group)
		}
	}
}
