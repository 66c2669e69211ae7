package access

import (
	"fmt"
	"slices"
	"strings"

	"trial/checks"
	"trial/clock"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
)

// The operations, by their numbers in Kafka's protocol.
const (
	All int8 = iota + 2
	Read
	Write
	Create
	Delete
	Alter
	Describe
	ClusterAction
	DescribeConfigs
	AlterConfigs
	IdempotentWrite
)

// The resource types, by their numbers in Kafka's protocol.
const (
	Topic int8 = iota + 2
	Group
	Cluster
	TransactionalID
)

const (
	prefixed = 4 // PatternType
	allow    = 3 // AclPermissionType
)

var (
	operationNames = []string{All: "all", "read", "write", "create", "delete", "alter", "describe", "cluster-action", "describe-configs", "alter-configs", "idempotent-write"}
	resourceNames  = []string{Topic: "topic", "group", "cluster", "transactional-id"}
)

func nameOf(names []string, i int8) string {
	if i < 2 || int(i) >= len(names) {
		return fmt.Sprint(i)
	}
	return names[i]
}

// Permission is an operation on a resource.
type Permission struct {
	Operation, Resource int8
	Name                string
	AnyName             bool // on at least one resource of the type (Authorizer.authorizeByResourceType)
}

func (p Permission) say() *checks.Sentence {
	text := nameOf(operationNames, p.Operation) + " on "
	switch {
	case p.Resource == Cluster:
		return checks.Words(text + "the cluster")
	case p.AnyName:
		return checks.Words(text + "any " + nameOf(resourceNames, p.Resource))
	}
	return checks.Say("%v %q", checks.Words(text+nameOf(resourceNames, p.Resource)), p.Name)
}

// Need is a list of permissions, of which a request needs one.
type Need []Permission

func (n Need) say() *checks.Sentence { return checks.Join(xslices.Map(n, Permission.say), " or ") }

// Allowed checks A1: a response shows that the request has passed the check of a need.
func (c *Checker) Allowed(r *Request, now clock.Instant, need Need) {
	c.a1.Evaluated++
	span := c.span(r)
	if !slices.ContainsFunc(span, func(s *state) bool { may, _ := c.meets(s, r.Principal, need); return may }) {
		c.fail(c.a1, r, now, relevant(span, r.Principal, need), "was allowed although it lacks %v", need.say())
	}
}

// Denied checks A2: a response has an authorization error, which each of the needs can cause.
func (c *Checker) Denied(r *Request, now clock.Instant, needs ...Need) {
	c.a2.Evaluated++
	span := c.span(r)
	for _, need := range needs {
		if slices.ContainsFunc(span, func(s *state) bool { _, mayNot := c.meets(s, r.Principal, need); return mayNot }) {
			return
		}
	}
	c.fail(c.a2, r, now, relevant(span, r.Principal, needs[0]), "was denied although it has %v", needs[0].say())
}

// meets returns the possible decisions about a need in a state.
func (c *Checker) meets(s *state, principal string, need Need) (may, mayNot bool) {
	if !c.cfg.Authorizer || slices.Contains(c.cfg.SuperUsers, principal) {
		return true, false
	}
	mayNot = true
	for _, p := range need {
		yes, no := c.decide(s, principal, p)
		may, mayNot = may || yes, mayNot && no
	}
	return may, mayNot
}

// decide decides as the documentation of StandardAuthorizer says: an entry that denies has priority, and the default is
// only for resources without any entry. For AnyName both decisions are possible if entries of both kinds exist.
func (c *Checker) decide(s *state, principal string, p Permission) (may, mayNot bool) {
	found, allowed, denied := false, false, false
	for _, e := range s.acls {
		if !isFor(e, p) {
			continue
		}
		if found = true; concerns(e, principal) && covers(e, p.Operation) {
			allowed, denied = allowed || e.Permission == allow, denied || e.Permission != allow
		}
	}
	if p.AnyName {
		return allowed || c.cfg.AllowEveryone, denied || !allowed && (found || !c.cfg.AllowEveryone)
	}
	may = !denied && (allowed || !found && c.cfg.AllowEveryone)
	return may, !may
}

func isFor(e *view.ACLAdded, p Permission) bool {
	switch {
	case e.Resource != p.Resource:
		return false
	case p.AnyName:
		return true
	case e.PatternType == prefixed:
		return strings.HasPrefix(p.Name, e.Name)
	}
	return e.Name == "*" || e.Name == p.Name
}

// concerns reports whether an entry is for a principal. Simulated machines have no IP address, so an entry with
// a host is for nobody.
func concerns(e *view.ACLAdded, principal string) bool {
	return (e.Principal == principal || e.Principal == "User:*") && e.Host == "*"
}

// covers reports whether an entry is for an operation. Only entries that allow imply other operations.
func covers(e *view.ACLAdded, op int8) bool {
	has := e.Operation
	implied := op == Describe && (has == Read || has == Write || has == Delete || has == Alter) || op == DescribeConfigs && has == AlterConfigs
	return has == op || has == All || implied && e.Permission == allow
}

// relevant describes the entries of the last state that are for a principal and the resources of a need.
func relevant(span []*state, principal string, need Need) (lines []string) {
	for _, e := range span[len(span)-1].acls {
		if concerns(e, principal) && slices.ContainsFunc(need, func(p Permission) bool { return isFor(e, p) }) {
			lines = append(lines, fmt.Sprintf("ACL at offset %d: %s", e.Offset, describe(e)))
		}
	}
	return lines
}

func describe(e *view.ACLAdded) string {
	verb, star := "deny", ""
	if e.Permission == allow {
		verb = "allow"
	}
	if e.PatternType == prefixed {
		star = "*"
	}
	return fmt.Sprintf("%s %s %s %s %s%s", verb, e.Principal, nameOf(operationNames, e.Operation), nameOf(resourceNames, e.Resource), e.Name, star)
}
