package strimzi

import (
	"slices"
	"strings"
	"unicode"

	"trial/engine/kafka/setup"
)

// Authorization is spec.kafka.authorization, if it uses Kafka's own authorizer.
type Authorization struct {
	SuperUsers    []string // principals, as in User:CN=admin
	AllowEveryone bool     // allow.everyone.if.no.acl.found in spec.kafka.config
}

// StandardAuthorizer is the class of Kafka's own authorizer.
const StandardAuthorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"

const allowEveryone = "allow.everyone.if.no.acl.found"

// readAuthorization reads spec.kafka.authorization. The types opa and keycloak exist only in v1beta2.
func (l *loader) readAuthorization(f field) {
	typ, _ := f.typed("simple", "custom", "keycloak", "opa")
	if typ == "" {
		return
	}
	if class, ok := find(f.fields(), "authorizerClass"); typ != "simple" && (!ok || class.node.Value != StandardAuthorizer) {
		l.otherAuthorizer = true
		l.assume(&plugIns, f.path)
		l.warn("spec.kafka.authorization of type %s has no meaning here: every client may do everything", typ)
		return
	}
	a := &Authorization{}
	l.cluster.Authorization = a
	supers, ok := find(f.open([]string{"type", "superUsers", "authorizerClass", "supportsAdminApi"}), "superUsers")
	if !ok {
		return
	}
	for _, v := range supers.list() {
		name, ok := v.word()
		switch {
		case !ok:
			continue
		case strings.ContainsFunc(name, func(r rune) bool { return r == ';' || unicode.IsControl(r) }):
			v.fail("%s is %q; write one name in each entry, as in CN=admin", v.path, name)
		case strings.HasPrefix(name, "User:"):
			l.warn("the super user %s matches no client: Strimzi adds User: itself, so write %s", name, strings.TrimPrefix(name, "User:"))
		}
		a.SuperUsers = append(a.SuperUsers, "User:"+strings.TrimSpace(name))
	}
}

// The fields of quotas, and Kafka's names for them.
var (
	quotaFields = []string{"producerByteRate", "consumerByteRate", "requestPercentage", "controllerMutationRate"}
	quotaNames  = []string{produceRate, consumeRate, "request_percentage", "controller_mutation_rate"}
)

const (
	produceRate = "producer_byte_rate"
	consumeRate = "consumer_byte_rate"
)

// readQuotas reads spec.kafka.quotas. The type kafka sets the quotas of the default user.
func (l *loader) readQuotas(f field) {
	switch typ, _ := f.typed("kafka", "strimzi"); typ {
	case "kafka":
		l.cluster.DefaultLimits = l.readLimits("spec.kafka.quotas", f.open(append([]string{"type"}, quotaFields...)), 1<<62)
	case "strimzi":
		l.otherQuotas = true
		l.assume(&plugIns, f.path)
		l.warn("spec.kafka.quotas of type strimzi has no meaning here; this plug-in also turns off the quotas of users")
	}
}

// readLimits reads the values of quotas, in the order of quotaFields. most is the largest byte rate.
func (l *loader) readLimits(owner string, list []field, most int64) (out []setup.Limit) {
	for i, name := range quotaFields {
		f, ok := find(list, name)
		if !ok {
			continue
		}
		var x float64
		var n int64
		switch name {
		case "controllerMutationRate":
			if ok = f.node.Tag != "!!str" && f.node.Decode(&x) == nil && x >= 0 && x <= 1<<62; !ok {
				f.fail("%s is %s; it must be a number from 0, without quotes", f.path, f.kind())
			}
		case "requestPercentage":
			n, ok = f.number(0, 1<<31-1)
			x = float64(n)
		default:
			n, ok = f.number(0, most)
			x = float64(n)
		}
		switch {
		case ok && x == 0:
			l.warn("%s of %s is not set: Kafka rejects a quota of 0", name, owner)
		case ok:
			out = append(out, setup.Limit{Name: quotaNames[i], Value: x})
		}
	}
	return out
}

// settleSecurity checks the users and listeners against the rest of the cluster.
func (l *loader) settleSecurity() {
	c := &l.cluster
	if c.Authorization != nil {
		c.Authorization.AllowEveryone = l.allowEveryone
	}
	var idle []string
	for i := range c.Users {
		u := &c.Users[i]
		if c.Authorization == nil && len(u.ACLs) > 0 {
			idle = append(idle, u.Name)
		}
		if l.otherQuotas {
			u.Limits = nil
		}
	}
	if idle != nil && !l.otherAuthorizer {
		l.warn("the ACLs of %s have no effect without spec.kafka.authorization; Strimzi would reject such a KafkaUser", list(idle))
	}
	for _, x := range c.Listeners {
		if x.Unsupported != "" {
			l.warn("the listener %s is left out: %s", x.Name, x.Unsupported)
		}
	}
}

// ACLs returns the ACLs of all users. A cluster without Authorization has none.
func (c *Cluster) ACLs() (out []setup.ACL) {
	if c.Authorization == nil {
		return nil
	}
	for i := range c.Users {
		out = append(out, c.Users[i].ACLs...)
	}
	return out
}

// Quotas returns the quotas of the default user and of all users.
func (c *Cluster) Quotas() (out []setup.Quota) {
	out = append(out, setup.Quota{User: setup.Default, Limits: c.DefaultLimits})
	for i := range c.Users {
		out = append(out, setup.Quota{User: c.Users[i].Login(), Limits: c.Users[i].Limits})
	}
	return slices.DeleteFunc(out, func(q setup.Quota) bool { return len(q.Limits) == 0 })
}
