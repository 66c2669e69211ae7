package acl

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Denial takes a permission from the clients of one host, as an entry that denies it does.
type Denial struct {
	Host      string
	Operation kmsg.ACLOperation
	Type      kmsg.ACLResourceType
	Name      string // of the resource; "" for all
}

// Denials are the permissions that faults have withdrawn. All brokers enforce them, also without an authorizer. Nil denies nothing.
type Denials struct {
	list    []*Denial
	changes uint64
}

// Add makes a denial apply until end is called.
func (d *Denials) Add(x Denial) (end func()) {
	d.list = append(d.list, &x)
	d.changes++
	return func() {
		d.list = slices.DeleteFunc(d.list, func(y *Denial) bool { return y == &x })
		d.changes++
	}
}

// Changes counts the beginnings and ends of denials.
func (d *Denials) Changes() uint64 {
	if d == nil {
		return 0
	}
	return d.changes
}

// Concern reports whether a denial applies to the host of a client.
func (d *Denials) Concern(c Client) bool {
	return d != nil && slices.ContainsFunc(d.list, func(x *Denial) bool { return x.Host == c.Host })
}

// Deny reports whether a client must not use an operation on a resource.
func (d *Denials) Deny(c Client, op kmsg.ACLOperation, typ kmsg.ACLResourceType, name string) bool {
	return d != nil && slices.ContainsFunc(d.list, func(x *Denial) bool {
		return x.Host == c.Host && x.Operation == op && x.Type == typ && (x.Name == "" || x.Name == name)
	})
}
