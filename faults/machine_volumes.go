package faults

import (
	"trial/clock"
	"trial/faults/catalog"
)

// MachineVolumes is an optional interface of a World whose machines of services have volumes.
type MachineVolumes interface {
	// IsMachine reports whether a node runs code of the user.
	IsMachine(node string) bool
	// BreakVolumes gives all volumes of a machine a disk fault, until end is called. It calls met between two events, after the first
	// operation that the fault has affected. end reports whether there was one. If end is nil, why is the reason.
	BreakVolumes(f Fault, node string, met func(at clock.Instant, what string)) (end func() (met bool), why string)
}

// VolumeActions returns the disk faults that the volumes of a service can have.
func VolumeActions() []Action { return actionsThat((*catalog.Fault).HitsVolumes) }

// hitsMachineVolumes reports whether a fault is for the files of a machine of a service.
func (in *Injector) hitsMachineVolumes(f Fault, node string) bool {
	w, ok := in.world.(MachineVolumes)
	return ok && (catalog.Of(f.Action).Target == catalog.Disk || f.waitsForFile()) && w.IsMachine(node)
}

// breakVolumes injects a disk fault into a machine. A service may not use its volumes for a long time, so the fault counts only from
// the first operation that it affects.
func (in *Injector) breakVolumes(f Fault, v victim) {
	nodes := []string{v.node}
	if !catalog.Of(f.Action).HitsVolumes() || f.File.Kind != "" || v.volumes != 0 {
		in.skip(f, nodes, "the volumes of a service can have only "+joinWords(VolumeActions())+", on all their files")
		return
	}
	repair, why := in.world.(MachineVolumes).BreakVolumes(f, v.node, func(at clock.Instant, what string) {
		hit := f
		hit.At, hit.File.Hit = at, what
		in.injected++
		in.log(hit, nodes, "", false)
	})
	if repair == nil {
		in.skip(f, nodes, why)
		return
	}
	ended := false
	end := func() {
		if ended {
			return
		}
		ended = true
		met := repair()
		if met {
			in.log(f, nodes, "", true)
		} else {
			in.skip(f, nodes, "its volumes had no operation that this fault affects")
		}
	}
	in.ends = append(in.ends, end)
	in.world.At(f.At.Add(f.For), end)
}
