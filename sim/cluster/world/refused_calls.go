package world

import "trial/faults"

// guestProgram is a GuestProcess that may run a server of the user.
type guestProgram interface {
	RefuseCalls(f faults.Fault) (end func())
}

// RefuseCalls makes statements or calls to the program of a node fail, until end is called. It returns nil for another node.
func (t Target) RefuseCalls(f faults.Fault, node string) (end func()) {
	if p, ok := t.guestProcess(t.NodeID(node)).(guestProgram); ok {
		return p.RefuseCalls(f)
	}
	return nil
}
