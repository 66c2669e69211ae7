//go:build linux && (amd64 || arm64)

package supervisor

import (
	"golang.org/x/sys/unix"
)

// hostLook is the first look of a run at a path of the host. It is zero if there was no such file.
type hostLook struct {
	number  uint64
	changed unix.Timespec
	listed  bool
}

// lookAt is hostStat for a path that the run depends on.
func (s *Supervisor) lookAt(path string) unix.Stat_t {
	st := s.hostStat(path)
	if _, known := s.looks[path]; !known {
		s.looks[path] = hostLook{number: st.Ino, changed: st.Ctim}
	}
	return st
}

// lookInto is hostNames for a directory that the run depends on.
func (s *Supervisor) lookInto(dir string) []string {
	s.lookAt(dir)
	look := s.looks[dir]
	look.listed = true
	s.looks[dir] = look
	return s.hostNames(dir)
}

// HostView returns what the programs have seen of the host. It reads all files that they have opened. It returns nil if something
// has changed since they have seen it.
func (s *Supervisor) HostView() HostView { return s.HostLooks().View(s.cfg.Hidden) }

// HostLooks returns the paths that the programs have looked at. It reads no file.
func (s *Supervisor) HostLooks() HostLooks {
	all := HostLooks{}
	for path, look := range s.looks {
		all[pathLook{path, look.listed || s.read[path], look}] = true
	}
	return all
}

// holds reports whether a path is as it was at the look.
func (look hostLook) holds(path string) bool {
	var st unix.Stat_t
	_ = unix.Lstat(path, &st)
	onlyPassed := st.Mode&unix.S_IFMT == unix.S_IFDIR && !look.listed
	return st.Ino == look.number && (onlyPassed || st.Ctim == look.changed)
}
