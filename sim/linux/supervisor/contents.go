//go:build linux && (amd64 || arm64)

package supervisor

import (
	"maps"
	"path"
	"slices"
)

// Programs returns the paths of the programs that run on the machine, each once.
func (m *Machine) Programs() (paths []string) {
	for _, p := range m.processes {
		if !p.ended && !slices.Contains(paths, p.exe) {
			paths = append(paths, p.exe)
		}
	}
	return paths
}

// VolumeFiles returns the files that the machine has written to its volumes, and that begin with a header.
func (m *Machine) VolumeFiles(header string) (paths []string) {
	var search func(name string, in *inode)
	search = func(name string, in *inode) {
		if in == nil {
			return
		}
		if in.data != nil {
			begin := make([]byte, len(header))
			in.data.read(begin, 0)
			if string(begin) == header {
				paths = append(paths, name)
			}
		}
		for _, entry := range slices.Sorted(maps.Keys(in.entries)) {
			search(path.Join(name, entry), in.entries[entry])
		}
	}
	_ = m.s.guard(func() {
		for _, volume := range m.cfg.Volumes {
			found, _ := m.walk(nil, m.root, volume, true)
			search(volume, found.inode)
		}
	})
	return paths
}
