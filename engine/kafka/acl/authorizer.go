package acl

import (
	"encoding/binary"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/control/image"
)

// Client is the subject of a decision.
type Client struct {
	Principal string // as in User:alice
	Host      string // IP address, as the function Host returns it
	Node      bool   // it has authenticated with the credential of the nodes, and may do anything
}

// Host returns an IP address in the form that entries must have: that of Java's InetAddress.getHostAddress, which
// writes all eight groups of an IPv6 address. Names of simulated hosts stay as they are.
func Host(address string) string {
	if !strings.Contains(address, ":") {
		return address
	}
	ip, err := netip.ParseAddr(address)
	if err != nil {
		return address
	}
	if ip.Is4In6() {
		return ip.Unmap().String()
	}
	bytes, groups := ip.As16(), make([]string, 8)
	for i := range groups {
		groups[i] = strconv.FormatUint(uint64(binary.BigEndian.Uint16(bytes[2*i:])), 16)
	}
	if ip.Zone() != "" {
		groups[7] += "%" + ip.Zone()
	}
	return strings.Join(groups, ":")
}

// Anonymous is the principal of a connection without authentication.
const Anonymous = "User:ANONYMOUS"

const (
	wildcard      = "*"
	everyone      = "User:*"
	resourceTypes = int(kmsg.ACLResourceTypeUser) + 1
)

// Cluster is the name of the only resource of type CLUSTER.
const Cluster = "kafka-cluster"

// Authorizer decides with a fixed list of entries.
type Authorizer struct {
	super         map[string]bool
	allowEveryone bool // allow.everyone.if.no.acl.found
	types         [resourceTypes]section
}

// section has the entries of one resource type.
type section struct {
	entries  []*image.AccessControlEntry
	literal  map[string][]*image.AccessControlEntry
	prefixed map[string][]*image.AccessControlEntry
	lengths  []int // of the names in prefixed: ascending, each once
}

// New returns an authorizer for these entries. super has the principals that may do anything.
func New(entries []*image.AccessControlEntry, super []string, allowEveryone bool) *Authorizer {
	a := &Authorizer{super: map[string]bool{}, allowEveryone: allowEveryone}
	for _, p := range super {
		a.super[p] = true
	}
	for _, e := range entries {
		if e.ResourceType < 0 || int(e.ResourceType) >= resourceTypes {
			continue // of a newer Kafka
		}
		a.types[e.ResourceType].add(e)
	}
	return a
}

func (s *section) add(e *image.AccessControlEntry) {
	if s.literal == nil {
		s.literal, s.prefixed = map[string][]*image.AccessControlEntry{}, map[string][]*image.AccessControlEntry{}
	}
	s.entries = append(s.entries, e)
	switch kmsg.ACLResourcePatternType(e.PatternType) {
	case kmsg.ACLResourcePatternTypeLiteral:
		s.literal[e.ResourceName] = append(s.literal[e.ResourceName], e)
	case kmsg.ACLResourcePatternTypePrefixed:
		s.prefixed[e.ResourceName] = append(s.prefixed[e.ResourceName], e)
		if i, found := slices.BinarySearch(s.lengths, len(e.ResourceName)); !found {
			s.lengths = slices.Insert(s.lengths, i, len(e.ResourceName))
		}
	}
}

// SuperUser reports whether the client may do anything.
func (a *Authorizer) SuperUser(c Client) bool { return c.Node || a.super[c.Principal] }

// Allows reports whether the client may use an operation on a resource
// (StandardAuthorizerData.findAclRule): one entry that denies it decides. Without any entry for
// the resource the default decides, whoever these entries are for.
func (a *Authorizer) Allows(c Client, op kmsg.ACLOperation, typ kmsg.ACLResourceType, name string) bool {
	if a.SuperUser(c) {
		return true
	}
	s, v := &a.types[typ], verdict{}
	v.add(s.literal[name], c, op)
	for _, n := range s.lengths {
		if n > len(name) {
			break
		}
		v.add(s.prefixed[name[:n]], c, op)
	}
	if name != wildcard {
		v.add(s.literal[wildcard], c, op)
	}
	switch {
	case v.denied:
		return false
	case !v.found:
		return a.allowEveryone
	}
	return v.allowed
}

// verdict collects the effect of the entries for one resource.
type verdict struct{ found, allowed, denied bool }

func (v *verdict) add(entries []*image.AccessControlEntry, c Client, op kmsg.ACLOperation) {
	for _, e := range entries {
		v.found = true
		if !concerns(e, c) || !covers(e, op) {
			continue
		}
		if kmsg.ACLPermissionType(e.PermissionType) == kmsg.ACLPermissionTypeAllow {
			v.allowed = true
		} else {
			v.denied = true
		}
	}
}

// concerns reports whether an entry is for this client.
func concerns(e *image.AccessControlEntry, c Client) bool {
	return (e.Principal == c.Principal || e.Principal == everyone) && (e.Host == wildcard || e.Host == c.Host || inSubnet(c.Host, e.Host))
}

// IsSubnet reports whether the host of an entry is a subnet, as in 10.1.0.0/16.
func IsSubnet(host string) bool {
	_, err := netip.ParsePrefix(host)
	return err == nil
}

func inSubnet(address, subnet string) bool {
	if !strings.Contains(subnet, "/") {
		return false
	}
	prefix, _ := netip.ParsePrefix(subnet) // an invalid one contains no address
	ip, _ := netip.ParseAddr(address)
	return prefix.Contains(ip.WithZone(""))
}

// covers reports whether an entry is for this operation. Permission to read, write, delete or alter
// implies permission to describe, but a refusal of them does not refuse that.
func covers(e *image.AccessControlEntry, op kmsg.ACLOperation) bool {
	has := kmsg.ACLOperation(e.Operation)
	if has == op || has == kmsg.ACLOperationAll {
		return true
	}
	if kmsg.ACLPermissionType(e.PermissionType) != kmsg.ACLPermissionTypeAllow {
		return false
	}
	switch op {
	case kmsg.ACLOperationDescribe:
		return has == kmsg.ACLOperationRead || has == kmsg.ACLOperationWrite || has == kmsg.ACLOperationDelete || has == kmsg.ACLOperationAlter
	case kmsg.ACLOperationDescribeConfigs:
		return has == kmsg.ACLOperationAlterConfigs
	}
	return false
}

// AllowsAny reports whether the client may use an operation on at least one resource of a type that
// could exist (Authorizer.authorizeByResourceType). An implied permission does not count, as there.
func (a *Authorizer) AllowsAny(c Client, op kmsg.ACLOperation, typ kmsg.ACLResourceType) bool {
	if a.Allows(c, op, typ, "hardcode") { // a name for which Kafka expects no entry
		return true
	}
	denied := map[string]bool{} // L and a literal name, or P and a prefix
	var allowed []*image.AccessControlEntry
	any := false
	for _, e := range a.types[typ].entries {
		if has := kmsg.ACLOperation(e.Operation); !concerns(e, c) || has != op && has != kmsg.ACLOperationAll {
			continue
		}
		literal := kmsg.ACLResourcePatternType(e.PatternType) == kmsg.ACLResourcePatternTypeLiteral
		switch allow := kmsg.ACLPermissionType(e.PermissionType) == kmsg.ACLPermissionTypeAllow; {
		case literal && e.ResourceName == wildcard && !allow:
			return false
		case literal && e.ResourceName == wildcard:
			any = true
		case allow:
			allowed = append(allowed, e)
		case literal:
			denied["L"+e.ResourceName] = true
		default:
			denied["P"+e.ResourceName] = true
		}
	}
	return any || slices.ContainsFunc(allowed, func(e *image.AccessControlEntry) bool {
		if kmsg.ACLResourcePatternType(e.PatternType) == kmsg.ACLResourcePatternTypeLiteral && denied["L"+e.ResourceName] {
			return false
		}
		for n := 1; n <= len(e.ResourceName); n++ {
			if denied["P"+e.ResourceName[:n]] {
				return false
			}
		}
		return true
	})
}

// operations returns the operations that Kafka knows for a type of resource
// (AclEntry.supportedOperations).
func operations(typ kmsg.ACLResourceType) []kmsg.ACLOperation {
	switch typ {
	case kmsg.ACLResourceTypeTopic:
		return []kmsg.ACLOperation{kmsg.ACLOperationRead, kmsg.ACLOperationWrite, kmsg.ACLOperationCreate, kmsg.ACLOperationDescribe,
			kmsg.ACLOperationDelete, kmsg.ACLOperationAlter, kmsg.ACLOperationDescribeConfigs, kmsg.ACLOperationAlterConfigs}
	case kmsg.ACLResourceTypeGroup:
		return []kmsg.ACLOperation{kmsg.ACLOperationRead, kmsg.ACLOperationDescribe, kmsg.ACLOperationDelete,
			kmsg.ACLOperationDescribeConfigs, kmsg.ACLOperationAlterConfigs}
	case kmsg.ACLResourceTypeCluster:
		return []kmsg.ACLOperation{kmsg.ACLOperationCreate, kmsg.ACLOperationClusterAction, kmsg.ACLOperationDescribeConfigs,
			kmsg.ACLOperationAlterConfigs, kmsg.ACLOperationIdempotentWrite, kmsg.ACLOperationAlter, kmsg.ACLOperationDescribe}
	}
	return nil
}

// AllowedOperations returns the operations that the client may use on a resource, as the bits of
// Kafka's responses. A nil authorizer allows all.
func (a *Authorizer) AllowedOperations(c Client, typ kmsg.ACLResourceType, name string) (bits int32) {
	for _, op := range operations(typ) {
		if a == nil || a.Allows(c, op, typ, name) {
			bits |= 1 << op
		}
	}
	return bits
}

// SuperUsers reads the config super.users: principals separated by semicolons. The second result is
// the first one that is no principal, or empty.
func SuperUsers(value string) (list []string, bad string) {
	for p := range strings.SplitSeq(value, ";") {
		if p = strings.TrimSpace(p); p == "" {
			continue
		}
		if !isPrincipal(p) {
			return nil, p
		}
		list = append(list, p)
	}
	return list, ""
}

// isPrincipal reports whether s has the form of a principal, as in User:alice
// (SecurityUtils.parseKafkaPrincipal).
func isPrincipal(s string) bool {
	typ, name, ok := strings.Cut(s, ":")
	return ok && typ != "" && name != ""
}
