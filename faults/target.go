package faults

import "strconv"

// Target is a node, given by name or by the role that it has when the fault is injected.
type Target struct {
	Node string // "n1", "c2"; or one of the roles below
	Of   string // the partition of a leader or follower role, "t-0"; the name of a zone; the number of a service, or see Instance
	// Volumes are the affected disks of the node, "volume 1 of n2".
	Volumes Volumes
}

// Volumes is either all disks of a node, which is the zero value, or one of them.
type Volumes int

// Volume returns the volume with that number. Numbers start at 0, as in traces and in the brokers'
// configuration. Volume 0 has the metadata log.
func Volume(number int) Volumes { return Volumes(number + 1) }

// Has reports whether v includes the volume with that number.
func (v Volumes) Has(number int) bool { return v == 0 || int(v) == number+1 }

// Roles that a target can name instead of a node.
const (
	Leader     = "leader"     // the leader of a partition
	Follower   = "follower"   // the first follower in the ISR, in replica order
	Controller = "controller" // the active controller
	Rest       = "rest"       // every broker that is not on the other side
	Everyone   = "clients"    // every client node
	Zone       = "zone"       // every node whose host is in a zone, "zone a"
	Service    = "service"    // one of the machines that run a user's service, "service 2"; see Services
)

func (t Target) String() string {
	if t.Volumes != 0 {
		number := int(t.Volumes) - 1
		t.Volumes = 0
		return "volume " + strconv.Itoa(number) + " of " + t.String()
	}
	if name, ok := t.InstanceName(); ok {
		return name
	}
	if t.Node == Zone || t.Node == Service && t.Of != "" {
		return t.Node + " " + t.Of
	}
	if t.Of != "" {
		return t.Node + " of " + t.Of
	}
	return t.Node
}
