package world

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine"
	"trial/engine/kafka/acl"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
)

var _ faults.Denier = Target{}

// GuestLogins is a GuestProcess whose logins with SASL end outside the brokers.
type GuestLogins interface {
	// DenyLogins makes them fail until end is called.
	DenyLogins() (end func())
}

// Deny withdraws a permission of a service. See faults.Denier.
func (t Target) Deny(node, permission, topic string) (end func(), why string) {
	id := t.NodeID(node)
	switch {
	case !t.isService(id):
		return nil, "only a service can lose a permission"
	case t.Plan.Audited():
		return nil, "the cluster has its own users, ACLs or quotas; remove an ACL or a user instead"
	case permission == faults.DenyLogin:
		if logins, ok := t.guestProcess(id).(GuestLogins); ok {
			return logins.DenyLogins(), ""
		}
		return nil, "it does not log in"
	}
	host := plan.NodeName(int32(id)) // the network names all nodes by their ids
	d := acl.Denial{Host: host, Operation: kmsg.ACLOperationRead, Type: kmsg.ACLResourceTypeTopic, Name: topic}
	switch permission {
	case faults.DenyWrite:
		d.Operation = kmsg.ACLOperationWrite
	case faults.DenyGroup:
		d.Type = kmsg.ACLResourceTypeGroup
	}
	t.Denied = xslices.AppendNew(t.Denied, id)
	return t.denials.Add(d), ""
}

func (t Target) isService(id engine.NodeID) bool {
	simulated := t.manualClient(id)
	return id >= FirstClientID && (t.guestProcess(id) != nil || simulated != nil && simulated.Service)
}
