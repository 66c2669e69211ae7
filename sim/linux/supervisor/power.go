//go:build linux && (amd64 || arm64)

package supervisor

import "slices"

// Kill ends all processes at this instant. Only the files in volumes and on disks stay. It returns the paths of the other
// files that programs had written.
func (m *Machine) Kill() (lost []string) {
	m.endProcesses()
	if m.cfg.KeepsFiles {
		_ = m.s.guard(m.freeSegments)
		return nil
	}
	for _, name := range m.root.written("") {
		lost = append(lost, m.paths().Real(name))
	}
	_ = m.s.guard(m.mount)
	return lost
}

// Install replaces the Root, the Files and the paths of the volumes, on a machine without processes. The volumes keep their files, in the order
// of their paths.
func (m *Machine) Install(root *Root, files map[string][]byte, volumes []string) {
	m.cfg.Root, m.cfg.Files, m.cfg.Volumes = root, files, volumes
	_ = m.s.guard(m.mount) // Start reports a failure
}

// PowerFail is Kill, and also loses a part of what was not synced. It returns the files that have changed by that.
func (m *Machine) PowerFail() (losses []FileLoss) {
	m.Kill()
	_ = m.s.guard(func() { losses = m.losePower() })
	for i := range losses {
		losses[i].Path = m.paths().Real(losses[i].Path)
	}
	return losses
}

// close ends all processes, and releases the files of the machine.
func (m *Machine) close() {
	m.endProcesses()
	for _, c := range m.journal.changes {
		for _, e := range c.undo {
			if e.to != nil && e.to.data != nil {
				e.to.data.free()
			}
		}
	}
	m.freeFiles(true)
	m.freeSegments()
	for _, d := range m.disks {
		d.root.each("", func(_ string, in *inode) {
			if in.data != nil {
				in.data.free()
			}
		})
	}
}

// AssumeSynced lets faults treat all that the volumes have at this instant as durable. With false it takes all such calls back.
func (m *Machine) AssumeSynced(on bool) {
	_ = m.s.guard(func() { // Step reports a failure
		m.journal.assumed = 0
		if on {
			m.log(change{at: m.s.now}) // so that its number is not 0
			m.journal.assumed = m.journal.latest()
		}
		for _, in := range slices.Clone(m.journal.files) {
			if u := in.unsynced; u != nil {
				u.assumed = when(on, m.seal(in))
			}
		}
	})
}
