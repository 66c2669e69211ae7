package program

import (
	"time"

	"trial/faults"
	"trial/internal/program/supervisor"
)

// volumes is a computer that sees what its programs do with their volumes. None in real time does.
type volumes interface {
	BreakVolumes(supervisor.VolumeFault) (end func() (met bool))
	VolumeUse() supervisor.VolumeUse
	VolumeWrites() []supervisor.FileWrite
}

// volumeFailures has the effect of each of faults.VolumeActions.
var volumeFailures = map[faults.Action]supervisor.VolumeFailure{
	faults.FullDisk:     supervisor.Full,
	faults.SlowSync:     supervisor.SlowSyncs,
	faults.ShortAppend:  supervisor.WriteIsShort,
	faults.FailAppend:   supervisor.WriteFails,
	faults.FailCreate:   supervisor.CreateFails,
	faults.FailRename:   supervisor.RenameFails,
	faults.FailDelete:   supervisor.DeleteFails,
	faults.FailTruncate: supervisor.TruncateFails,
	faults.FailDirSync:  supervisor.DirSyncFails,
	faults.FailSync:     supervisor.SyncFails,
}

// VolumeUse returns how often the machine has written and synced its volumes. In real time that is not known, and both are 0.
func (m *Machine) VolumeUse() supervisor.VolumeUse {
	if v, ok := m.computer.(volumes); ok {
		return v.VolumeUse()
	}
	return supervisor.VolumeUse{}
}

// VolumeWrites returns the latest writes of the machine to its volumes. In real time there are none.
func (m *Machine) VolumeWrites() []supervisor.FileWrite {
	if v, ok := m.computer.(volumes); ok {
		return v.VolumeWrites()
	}
	return nil
}

// BreakVolumes implements world.GuestVolumes.
func (g process) BreakVolumes(f faults.Fault, met func(what string)) (end func() bool) {
	m := g.machine
	if m == nil || len(m.Service.Volumes) == 0 {
		return nil
	}
	v, ok := m.computer.(volumes)
	failure, known := volumeFailures[f.Action]
	if !ok || !known {
		return nil
	}
	return v.BreakVolumes(supervisor.VolumeFault{Failure: failure, Delay: time.Duration(f.By), Met: func(what string) {
		m.note("%s hits %s", f.Action, what)
		m.w.later(func() { met(what) })
	}})
}
