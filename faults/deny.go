package faults

import (
	"errors"
	"slices"
)

// The permissions that Deny can withdraw. They are the Class of the fault.
const (
	DenyWrite = "write" // to topics
	DenyRead  = "read"  // of topics, which a commit of their offsets needs, too
	DenyGroup = "group" // to be a member of groups, and to commit for them
	DenyLogin = "login" // with SASL; open connections stay
)

// Denier is an optional interface of a World whose brokers can withdraw the permissions of a client.
type Denier interface {
	// Deny withdraws a permission of a node until end is called, also across its restarts. An empty topic stands for all. If end is
	// nil, why is the reason.
	Deny(node, permission, topic string) (end func(), why string)
}

var errDenySyntax = errors.New("deny needs write, read, group or login, and a client, as in: deny write to app-1 for 60s, or: deny read of orders to app-1 for 60s")

// permission parses "write of TOPIC to" and its shorter forms.
func (p *parser) permission(f *Fault) error {
	f.Class = p.next()
	if p.peek() == "of" && (f.Class == DenyWrite || f.Class == DenyRead) {
		p.next()
		f.Topic = p.next()
	}
	to := p.next()
	if !slices.Contains([]string{DenyWrite, DenyRead, DenyGroup, DenyLogin}, f.Class) || to != f.preposition() {
		return errDenySyntax
	}
	return nil
}

// deny injects Deny.
func (in *Injector) deny(f Fault, n string) bool {
	var end func()
	why := "the nodes of this simulation have no permissions"
	if w, ok := in.world.(Denier); ok {
		end, why = w.Deny(n, f.Class, f.Topic)
	}
	return in.lastUntilEnd(f, n, end, why)
}
