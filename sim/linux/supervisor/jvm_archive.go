//go:build linux && (amd64 || arm64)

package supervisor

import (
	"path"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// HotSpot neither writes nor uses a class archive if the class path has a directory with files, such as target/classes, because it
// can't tell whether they have changed. Trial can: it makes a new archive after any change to the files that a run has read. So those
// directories look empty to HotSpot's own two checks. No Java code runs during either.

// hidesClasses reports whether a directory must look empty to a thread.
func (t *thread) hidesClasses(dir *inode) bool {
	if dir.host == "" && dir.base == nil { // the machine has made it, so its files may differ in another run
		return false
	}
	if t.name == "VM Thread" && slices.Contains(t.p.m.cfg.Volumes, ArchiveVolume) { // it is about to write the archive
		t.noteClassDirectory(dir)
		return true
	}
	return t.p.checksArchiveOf(dir)
}

// noteClassDirectory rewrites the list beside the archive. Like the archive, it is that of the last JVM that has exited.
func (t *thread) noteClassDirectory(dir *inode) {
	m := t.p.m
	t.p.classDirectories += dir.path() + "\x00"
	list := m.newInode(unix.S_IFREG | 0o600)
	list.data = t.s.newContent()
	list.data.writeText(t.p.classDirectories)
	m.directory(ArchiveVolume).put(ClassDirectories, list)
}

// checksArchiveOf reports whether the process has an archive open whose list has a directory. HotSpot closes the archive before it
// loads a class. Another JVM of the machine may have other classes at the same relative path, and so must reject the archive.
func (p *Process) checksArchiveOf(dir *inode) bool {
	for _, f := range p.files { // unordered: the result is the same
		if d, ok := objectOf[*diskFile](f); ok && d.name == ClassArchive {
			list := p.m.cfg.Files[path.Join(path.Dir(d.path()), ClassDirectories)]
			if slices.Contains(strings.Split(string(list), "\x00"), dir.path()) {
				return true
			}
		}
	}
	return false
}
