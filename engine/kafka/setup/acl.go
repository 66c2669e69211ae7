package setup

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/acl"
	"trial/engine/kafka/control/image"
)

// ACL allows or denies operations on resources. Its text is
//
//	allow|deny PRINCIPAL OPERATION[,OPERATION...] TYPE [NAME] [from HOST]
//
// as in "allow alice read,describe topic orders". The name * means all resources, and orders* those with this
// prefix. The cluster has no name. The principal * is everybody. Words with spaces are in double quotes.
type ACL struct {
	Deny       bool
	Principal  string // as in User:alice
	Operations []kmsg.ACLOperation
	Type       kmsg.ACLResourceType
	Name       string // of the resource: ClusterName for the cluster, * for all
	Prefixed   bool   // Name is a prefix
	Host       string // IP address of the client; empty: all
}

// ClusterName is the name of the only resource of the type cluster.
const ClusterName = acl.Cluster

const (
	userPrefix = "User:"
	aclForm    = `write allow or deny, a user, operations, and a resource, as in "allow alice read,write topic orders"`
	// maxName is the longest text in requests of old versions.
	maxName = 1<<15 - 1
)

// The names of operations and resource types, by their numbers in the protocol.
var (
	operationNames = []string{2: "all", "read", "write", "create", "delete", "alter", "describe", "cluster-action", "describe-configs",
		"alter-configs", "idempotent-write", "create-tokens", "describe-tokens", "two-phase-commit"}
	typeNames = []string{2: "topic", "group", "cluster", "transactional-id", "delegation-token", "user"}
)

// firstName is the first number with a name: 0 is UNKNOWN and 1 is ANY.
const firstName = 2

func lookup(names []string, what, name string) (int8, error) {
	i := slices.IndexFunc(names, func(n string) bool { return fold(n) == fold(name) })
	if i < firstName {
		return 0, fmt.Errorf("%q is no %s: use one of %s", name, what, strings.Join(names[firstName:], ", "))
	}
	return int8(i), nil
}

func nameOf(names []string, i int8) string {
	if i < firstName || int(i) >= len(names) {
		return fmt.Sprint(i)
	}
	return names[i]
}

// ParseOperation reads the name of an operation in any usual spelling: DescribeConfigs, DESCRIBE_CONFIGS.
func ParseOperation(name string) (kmsg.ACLOperation, error) {
	i, err := lookup(operationNames, "operation", name)
	return kmsg.ACLOperation(i), err
}

// ParseResourceType reads the name of a resource type in any usual spelling.
func ParseResourceType(name string) (kmsg.ACLResourceType, error) {
	i, err := lookup(typeNames, "resource type", name)
	return kmsg.ACLResourceType(i), err
}

// Principal returns the principal of a user's name. A text that starts with User: is one already.
func Principal(name string) string {
	if strings.HasPrefix(name, userPrefix) {
		return name
	}
	return userPrefix + name
}

// ParseACL reads the text of an ACL.
func ParseACL(text string) (ACL, error) {
	a, err := parseACL(text)
	if err == nil {
		err = a.check()
	}
	if err != nil {
		return ACL{}, fmt.Errorf("ACL %q: %w", text, err)
	}
	return a, nil
}

func parseACL(text string) (a ACL, err error) {
	w, err := splitWords(text)
	if err != nil {
		return a, err
	}
	if len(w) < 4 || fold(w[0].plain()) != "allow" && fold(w[0].plain()) != "deny" {
		return a, errors.New(aclForm)
	}
	a.Deny, a.Principal = fold(w[0].plain()) == "deny", Principal(w[1].plain())
	for name := range strings.SplitSeq(w[2].plain(), ",") {
		op, err := ParseOperation(name)
		if err != nil {
			return a, err
		}
		a.Operations = append(a.Operations, op)
	}
	if a.Type, err = ParseResourceType(w[3].plain()); err != nil {
		return a, err
	}
	w = w[4:]
	if n := len(w); n >= 2 && w[n-2].plain() == "from" {
		if w, a.Host = w[:n-2], w[n-1].plain(); a.Host == "*" {
			a.Host = ""
		}
	}
	switch {
	case len(w) == 0 && a.Type == kmsg.ACLResourceTypeCluster:
		a.Name = ClusterName
	case len(w) == 0:
		return a, fmt.Errorf("name the %s, or write * for all", typeNames[a.Type])
	case len(w) > 1:
		return a, fmt.Errorf("%q is unexpected: only \"from HOST\" may follow the resource", w[1].plain())
	case w[0] == word{star: true}:
		a.Name = "*"
	default:
		a.Name, a.Prefixed = w[0].text, w[0].star
	}
	return a, nil
}

// Validate returns the first error.
func (a ACL) Validate() error {
	if err := a.check(); err != nil {
		return fmt.Errorf("ACL %q: %w", a, err)
	}
	return nil
}

func (a ACL) check() error {
	if len(a.Operations) == 0 {
		return errors.New("it has no operation")
	}
	for _, op := range a.Operations {
		if _, err := ParseOperation(nameOf(operationNames, int8(op))); err != nil {
			return err
		}
	}
	if _, err := ParseResourceType(nameOf(typeNames, int8(a.Type))); err != nil {
		return err
	}
	switch {
	case !strings.HasPrefix(a.Principal, userPrefix) || a.Principal == userPrefix:
		return errors.New("name a principal, as in User:alice")
	case a.Name == "":
		return errors.New("the name of the resource is empty: write * for all")
	case len(a.Name) > maxName || len(a.Principal) > maxName || !utf8.ValidString(a.Name) || !utf8.ValidString(a.Principal):
		return fmt.Errorf("names must be UTF-8, with at most %d bytes", maxName)
	case a.Type == kmsg.ACLResourceTypeCluster && (a.Name != ClusterName || a.Prefixed):
		return errors.New("the cluster needs no name; its only name is " + ClusterName)
	}
	if _, err := netip.ParseAddr(a.Host); err != nil && a.Host != "" {
		return fmt.Errorf("the host %q must be an IP address or *: Kafka does not resolve names", a.Host)
	}
	return nil
}

// String returns the text that ParseACL reads.
func (a ACL) String() string {
	words := []string{"allow", quote(a.Principal), "", nameOf(typeNames, int8(a.Type))}
	if a.Deny {
		words[0] = "deny"
	}
	if name, ok := strings.CutPrefix(a.Principal, userPrefix); name == "*" && ok {
		words[1] = "*"
	} else if ok && !strings.HasPrefix(name, userPrefix) {
		words[1] = quote(name)
	}
	var ops []string
	for _, op := range a.Operations {
		ops = append(ops, nameOf(operationNames, int8(op)))
	}
	words[2] = strings.Join(ops, ",")
	switch {
	case a.Prefixed:
		words = append(words, quote(a.Name)+"*")
	case a.Name == "*":
		words = append(words, "*")
	case a.Type != kmsg.ACLResourceTypeCluster || a.Name != ClusterName:
		words = append(words, quote(a.Name))
	}
	if a.Host != "" {
		words = append(words, "from", quote(a.Host))
	}
	return strings.Join(words, " ")
}

// Entries returns one entry for each operation, without ids.
func (a ACL) Entries() []image.AccessControlEntry {
	e := image.AccessControlEntry{ResourceType: int8(a.Type), ResourceName: a.Name, PatternType: int8(kmsg.ACLResourcePatternTypeLiteral),
		Principal: a.Principal, Host: acl.Host(a.Host), PermissionType: int8(kmsg.ACLPermissionTypeAllow)}
	if a.Prefixed {
		e.PatternType = int8(kmsg.ACLResourcePatternTypePrefixed)
	}
	if a.Deny {
		e.PermissionType = int8(kmsg.ACLPermissionTypeDeny)
	}
	if a.Host == "" {
		e.Host = "*"
	}
	var out []image.AccessControlEntry
	for _, op := range a.Operations {
		e.Operation = int8(op)
		out = append(out, e)
	}
	return out
}

// Creations returns the parts of a request that creates the entries.
func (a ACL) Creations() []kmsg.CreateACLsRequestCreation {
	var out []kmsg.CreateACLsRequestCreation
	for _, e := range a.Entries() {
		c := kmsg.NewCreateACLsRequestCreation()
		c.ResourceType, c.ResourceName, c.ResourcePatternType = a.Type, e.ResourceName, kmsg.ACLResourcePatternType(e.PatternType)
		c.Principal, c.Host = e.Principal, e.Host
		c.Operation, c.PermissionType = kmsg.ACLOperation(e.Operation), kmsg.ACLPermissionType(e.PermissionType)
		out = append(out, c)
	}
	return out
}

// Filters returns the parts of a request that deletes exactly the entries.
func (a ACL) Filters() []kmsg.DeleteACLsRequestFilter {
	var out []kmsg.DeleteACLsRequestFilter
	for _, c := range a.Creations() {
		f := kmsg.NewDeleteACLsRequestFilter()
		f.ResourceType, f.ResourceName, f.ResourcePatternType = c.ResourceType, &c.ResourceName, c.ResourcePatternType
		f.Principal, f.Host, f.Operation, f.PermissionType = &c.Principal, &c.Host, c.Operation, c.PermissionType
		out = append(out, f)
	}
	return out
}
