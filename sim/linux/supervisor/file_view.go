//go:build linux && (amd64 || arm64)

package supervisor

import (
	"bytes"
	"io"
	"io/fs"
	"path"
	"time"
)

// view implements AgentCall.Files. It reads the files of the host without the tape, so a caller may remember what it has read.
// Only the first lookup of a name passes the tape. A caller that remembers opens a file less often in a replay than in its recording.
type view struct{ m *Machine }

func (v view) Open(name string) (fs.File, error) {
	f, _ := v.m.walk(nil, v.m.root, "/"+name, true)
	in := f.inode
	if in == nil || !in.isDir() && (!in.isRegular() || in.isSynthetic()) {
		return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrNotExist}
	}
	file := &viewedFile{name: name, isDir: in.isDir()}
	switch {
	case in.isDir():
		file.SectionReader = io.NewSectionReader(bytes.NewReader(nil), 0, 0)
	case in.data != nil:
		content := in.data.all()
		file.SectionReader = io.NewSectionReader(bytes.NewReader(content), 0, int64(len(content)))
	default:
		host, err := hostFileAt(in.host)
		if err != nil {
			return nil, err
		}
		file.SectionReader, file.identity = io.NewSectionReader(host, 0, host.size), host
	}
	return file, nil
}

// ReadDir lists a symbolic link as a file, so a walk meets no cycle.
func (v view) ReadDir(name string) (entries []fs.DirEntry, _ error) {
	f, _ := v.m.walk(nil, v.m.root, "/"+name, true)
	if f.inode == nil || !f.inode.isDir() {
		return nil, &fs.PathError{Op: "readdir", Path: name, Err: fs.ErrNotExist}
	}
	for _, entry := range v.m.names(f.inode) {
		if in := v.m.child(nil, f.inode, entry); in != nil {
			entries = append(entries, fs.FileInfoToDirEntry(&viewedFile{name: entry, isDir: in.isDir(), SectionReader: new(io.SectionReader)}))
		}
	}
	return entries, nil
}

// viewedFile is an fs.File and its fs.FileInfo.
type viewedFile struct {
	*io.SectionReader
	name     string
	isDir    bool
	identity any
}

func (f *viewedFile) Stat() (fs.FileInfo, error) { return f, nil }
func (f *viewedFile) Close() error               { return nil }
func (f *viewedFile) Name() string               { return path.Base(f.name) }
func (f *viewedFile) Mode() fs.FileMode          { return when(f.isDir, fs.ModeDir) | 0o444 }
func (f *viewedFile) ModTime() time.Time         { return time.Time{} }
func (f *viewedFile) IsDir() bool                { return f.isDir }
func (f *viewedFile) Sys() any                   { return f.identity }
