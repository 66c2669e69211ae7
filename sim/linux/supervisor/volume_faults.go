//go:build linux && (amd64 || arm64)

package supervisor

import (
	"path"
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

// volumeFault is a VolumeFault that has not ended.
type volumeFault struct {
	VolumeFault
	wasMet bool
}

// BreakVolumes begins a fault, which outlasts Kill and PowerFail. end reports whether it has affected an operation.
func (m *Machine) BreakVolumes(fault VolumeFault) (end func() (met bool)) {
	f := &volumeFault{VolumeFault: fault}
	m.volumeFaults = append(m.volumeFaults, f)
	return func() bool {
		m.volumeFaults = without(m.volumeFaults, f)
		return f.wasMet
	}
}

// VolumeUse returns how often the programs have written and synced the volumes.
func (m *Machine) VolumeUse() VolumeUse { return m.volumeUse }

// volumeWrite has the inode, so that a file that is renamed after its write gets its final name.
type volumeWrite struct {
	at time.Duration
	in *inode
}

// keptWrites is the number of the latest writes that VolumeWrites returns at least.
const keptWrites = 1 << 12

func (m *Machine) countWrite(in *inode) {
	if !in.volume {
		return
	}
	m.volumeUse.Writes++
	w, n := volumeWrite{m.s.Now(), in}, len(m.volumeWrites)
	if n > 0 && m.volumeWrites[n-1].in == in && m.volumeWrites[n-1].at/time.Millisecond == w.at/time.Millisecond {
		m.volumeWrites = m.volumeWrites[:n-1]
	} else if n == 2*keptWrites {
		m.volumeWrites = slices.Delete(m.volumeWrites, 0, keptWrites)
	}
	m.volumeWrites = append(m.volumeWrites, w)
}

// VolumeWrites returns the latest writes to the volumes, in order.
// Of successive writes to one file in one millisecond it has the last.
func (m *Machine) VolumeWrites() (list []FileWrite) {
	for _, w := range m.volumeWrites {
		list = append(list, FileWrite{w.at, m.paths().Real(w.in.path())})
	}
	return list
}

func (m *Machine) volumesAreFull() bool {
	return slices.ContainsFunc(m.volumeFaults, func(f *volumeFault) bool { return f.Failure == Full })
}

// meet returns the faults of a kind that affect the thread's call. The call is about an inode, or about a name in it.
func (t *thread) meet(failure VolumeFailure, in *inode, name string) (met []*volumeFault) {
	lasts := failure == Full || failure == SlowSyncs
	for _, f := range t.p.m.volumeFaults {
		if !in.volume || f.Failure != failure || !lasts && (f.wasMet || len(met) > 0) {
			continue
		}
		if !f.wasMet {
			f.wasMet = true
			f.Met(callName(t.nr) + " of " + t.p.m.paths().Real(path.Join(in.path(), name)))
		}
		met = append(met, f)
	}
	return met
}

// volumeError returns the error of the first of some failures that the thread's call meets, or 0.
func (t *thread) volumeError(in *inode, name string, failures ...VolumeFailure) unix.Errno {
	for _, failure := range failures {
		met := t.meet(failure, in, name)
		if len(met) > 0 && failure == Full {
			return unix.ENOSPC
		} else if len(met) > 0 {
			return unix.EIO
		}
	}
	return 0
}

// writable returns how many of n bytes the faults let a write take, or its error.
func (t *thread) writable(in *inode, at, n int64) (int64, unix.Errno) {
	if !in.volume || len(t.p.m.volumeFaults) == 0 || n == 0 {
		return n, 0
	}
	no := t.volumeError(in, "", WriteFails)
	if no != 0 {
		return 0, no
	}
	if room := in.allocated(at, n); room < n {
		no = t.volumeError(in, "", Full)
		if no != 0 {
			return room, when(room == 0, no)
		}
	}
	if n > 1 {
		short := t.meet(WriteIsShort, in, "")
		if len(short) > 0 {
			n = 1 + t.s.rand.Int64N(n-1)
		}
	}
	return n, 0
}

// allocated returns how many of n bytes from an offset on need no new space. The rest of a file's last page does not count: a
// program cannot rely on it, and with it most short faults would miss a program that appends little.
func (in *inode) allocated(at, n int64) int64 {
	end, size := max(at, in.reservedTo), in.size()
	for _, page := range in.data.filled(end, at+n) {
		if page <= end {
			end = max(end, min(page+pageSize, size))
		}
	}
	return min(end-at, n)
}
