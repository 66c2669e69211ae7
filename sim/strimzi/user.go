package strimzi

import (
	"fmt"
	"net/netip"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
	"go.yaml.in/yaml/v3"

	"trial/engine/kafka/setup"
	"trial/internal/kafka/wire"
)

// User is a KafkaUser.
type User struct {
	Name           string
	Authentication Authentication
	// Password is the password of a user with SCRAM, if the files have its Secret. Else it is empty,
	// and a password has to be generated.
	Password string
	ACLs     []setup.ACL
	Limits   []setup.Limit // its quotas
}

// Login returns the name of the user in Kafka: that of the resource, or the distinguished name in its
// certificate (KafkaUserModel.getUserName).
func (u *User) Login() string {
	if u.Authentication == MutualTLS || u.Authentication == ExternalTLS {
		return "CN=" + u.Name
	}
	return u.Name
}

// maxCommonName is the maximum length of a common name in a certificate.
const maxCommonName = 64

// readUser reads a KafkaUser. Of two with the same name the last counts, as after kubectl apply,
// unless it is in another namespace than the cluster.
func (l *loader) readUser(res resource) {
	u := User{Name: res.name}
	if wire.InvalidTopicName(u.Name) != "" { // the name becomes that of a folder
		res.nameAt.fail("%q is not a valid name of a KafkaUser: use up to 249 of the characters a-z 0-9 . -", u.Name)
		return
	}
	list := res.spec.open([]string{"authentication", "authorization", "quotas"})
	if f, ok := find(list, "authentication"); ok {
		l.readLogin(&u, &res, f)
	}
	if f, ok := find(list, "authorization"); ok {
		l.readACLs(&u, f)
	}
	if f, ok := find(list, "quotas"); ok {
		u.Limits = l.readLimits("KafkaUser "+u.Name, f.open(quotaFields), 1<<31-1)
	}
	c := &l.cluster
	i := slices.IndexFunc(c.Users, func(o User) bool { return o.Name == u.Name })
	if i < 0 {
		c.Users = append(c.Users, u)
		return
	}
	if res.namespace == "" || res.namespace == l.kafka.namespace {
		c.Users[i] = u
		l.warn("KafkaUser %s is defined twice; the one in %s:%d counts", u.Name, res.file, res.node.Line)
		return
	}
	l.ignore(fmt.Sprintf("KafkaUser %s (a second one, in namespace %s)", u.Name, res.namespace))
}

// readLogin reads spec.authentication of a user.
func (l *loader) readLogin(u *User, res *resource, f field) {
	typ, _ := f.typed(string(MutualTLS), string(ExternalTLS), string(SCRAM))
	switch u.Authentication = Authentication(typ); u.Authentication {
	case MutualTLS, ExternalTLS:
		f.open([]string{"type"})
		if u.Authentication == MutualTLS && len(u.Name) > maxCommonName {
			res.nameAt.fail("the name of a KafkaUser with authentication of type tls has at most %d characters, not %d", maxCommonName, len(u.Name))
		}
	case SCRAM:
		if p, ok := find(f.open([]string{"type", "password"}), "password"); ok {
			l.readPassword(u, res, p.value)
		} else if s := l.secret(res.namespace, u.Name); s != nil { // the operator keeps the password in the user's own Secret
			if entry, ok := s.entry("password"); ok {
				u.usePassword(s, entry)
			}
		}
	}
}

// readPassword reads a reference to a Secret. Secrets are often kept apart from the other files, so
// a missing one is no error.
func (l *loader) readPassword(u *User, res *resource, v value) {
	at := v
	for _, name := range []string{"valueFrom", "secretKeyRef"} {
		var f field
		ok := v.node.Kind == yaml.MappingNode
		if ok {
			f, ok = find(v.fields(), name)
		}
		if !ok || f.node.Kind != yaml.MappingNode { // the value may be a password, so the error does not show it
			at.fail("%s must name a Secret, as in {valueFrom: {secretKeyRef: {name: my-secret, key: password}}}", at.path)
			return
		}
		v = f.value
	}
	list := v.open([]string{"name", "key", "optional"})
	if !v.require(list, "name", "key") {
		return
	}
	nameAt, _ := find(list, "name")
	keyAt, _ := find(list, "key")
	name, ok1 := nameAt.word()
	key, ok2 := keyAt.word()
	if !ok1 || !ok2 {
		return
	}
	s := l.secret(res.namespace, name)
	if s == nil {
		l.warn("the files do not have the Secret %s with the password of %s, so a password is generated", name, u.Name)
		return
	}
	entry, ok := s.entry(key)
	if !ok {
		keyAt.fail("the Secret %s in %s:%d has no key %s", name, s.file, s.node.Line, key)
		return
	}
	u.usePassword(s, entry)
}

func (u *User) usePassword(s *secret, entry field) {
	var ok bool
	if u.Password, ok = s.decode(entry); !ok {
		return
	}
	if err := (setup.User{Name: u.Name, Password: u.Password}).Validate(); err != nil {
		entry.fail("%v", err)
	}
}

var (
	resourceTypes = []string{"topic", "group", "cluster", "transactionalId"}
	operations    = []string{"Read", "Write", "Create", "Delete", "Alter", "Describe", "ClusterAction", "AlterConfigs", "DescribeConfigs", "IdempotentWrite", "All"}
)

// readACLs reads spec.authorization of a user.
func (l *loader) readACLs(u *User, f field) {
	if typ, _ := f.typed("simple"); typ == "" {
		return
	}
	rules, ok := find(f.open([]string{"type", "acls"}), "acls")
	if !ok {
		return
	}
	for _, v := range rules.list() {
		if a, ok := l.readACL(u, v); ok {
			u.ACLs = append(u.ACLs, a)
		}
	}
}

// readACL reads one rule (SimpleAclRule.fromCrd). The result is false if it is wrong or has no effect.
func (l *loader) readACL(u *User, v value) (setup.ACL, bool) {
	errs := len(l.errs)
	a := setup.ACL{Principal: "User:" + u.Login()}
	list := v.open([]string{"type", "resource", "host", "operation", "operations"})
	if len(l.errs) > errs || !v.require(list, "resource") {
		return a, false
	}
	for _, f := range list {
		switch f.name {
		case "type":
			typ, _ := f.oneOf("allow", "deny")
			a.Deny = typ == "deny"
		case "resource":
			readResource(&a, f)
		case "host":
			if a.Host, _ = f.word(); a.Host == "*" {
				a.Host = ""
			}
		}
	}
	a.Operations = readOperations(v, list)
	if len(l.errs) > errs || len(a.Operations) == 0 {
		return a, false
	}
	if _, err := netip.ParseAddr(a.Host); err != nil && a.Host != "" {
		l.warn("the rule of %s in %s:%d never applies: its host %q is not an IP address or *", u.Name, v.file, v.node.Line, a.Host)
		return a, false
	}
	if err := a.Validate(); err != nil {
		v.fail("%v", err)
		return a, false
	}
	return a, true
}

// readOperations reads operations of a rule, or operation, which only v1beta2 has.
func readOperations(rule value, list []field) (out []kmsg.ACLOperation) {
	var names []value
	one, hasOne := find(list, "operation")
	switch several, hasSeveral := find(list, "operations"); {
	case hasOne && hasSeveral:
		one.key.fail("%s has operation and operations; write only operations", rule.path)
	case hasOne:
		names = []value{one.value}
	case hasSeveral:
		names = several.list()
	default:
		rule.fail("%s has no operations; write a list, as in [Read, Describe]", rule.path)
	}
	for _, v := range names {
		if name, ok := v.oneOf(operations...); ok {
			op, _ := setup.ParseOperation(name) // it knows all of Strimzi's
			out = append(out, op)
		}
	}
	return out
}

// readResource reads the resource of a rule.
func readResource(a *setup.ACL, f field) {
	typ, _ := f.typed(resourceTypes...)
	if typ == "" {
		return
	}
	a.Type, _ = setup.ParseResourceType(typ) // it knows all of Strimzi's
	list := f.open([]string{"type", "name", "patternType"})
	if a.Type == kmsg.ACLResourceTypeCluster {
		a.Name = setup.ClusterName
		return
	}
	if name, ok := find(list, "name"); ok {
		a.Name, _ = name.word()
	} else {
		f.key.fail(`%s has no name; write that of the %s, or "*" for all`, f.path, typ)
	}
	if pattern, ok := find(list, "patternType"); ok {
		s, _ := pattern.oneOf("literal", "prefix")
		a.Prefixed = s == "prefix"
	}
}
