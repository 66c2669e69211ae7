package linux

import (
	"strings"
	"time"

	"trial/faults"
	"trial/sim/linux/supervisor"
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

// PowerLoss is the effect of a power failure on the volumes of a machine.
type PowerLoss struct {
	At    time.Duration
	Files []supervisor.FileLoss
}

// PowerFailed gives a power failure of the node its effect on the volumes.
func (m *Machine) PowerFailed() {
	m.w.later(func() {
		files := m.computer.powerFail()
		m.note("loses power")
		for _, f := range files {
			m.note("%s %s, because it was not synced", m.Relative(f.Path), f.Effect)
		}
		if len(files) > 0 {
			m.PowerLosses = append(m.PowerLosses, PowerLoss{m.w.Now(), files})
		}
	})
}

// Relative shortens a path below the machine's working directory.
func (m *Machine) Relative(path string) string { return strings.TrimPrefix(path, m.computer.dir()+"/") }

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
