package oci

import (
	"fmt"
	"os"
	"path"
	"strings"

	"trial/sim/linux/supervisor"
)

// The kinds of files in a mode of Linux.
const kindBits, regular, directory, symlink = 0o170000, 0o100000, 0o040000, 0o120000

// An entry whose name begins with whiteout deletes a file of the layers below. opaque deletes all in its directory.
const whiteout, opaque = ".wh.", ".wh..wh..opq"

func newDirectory() *supervisor.RootFile {
	return &supervisor.RootFile{Mode: directory | 0o755, Entries: map[string]*supervisor.RootFile{}}
}

// apply adds a layer to the files.
func (im *Image) apply(entries []entry) error {
	var added []entry
	for _, e := range entries {
		name := path.Base(e.Path)
		if !strings.HasPrefix(name, whiteout) {
			added = append(added, e)
		} else if dir := im.exactly(path.Dir(e.Path)); dir != nil && name == opaque {
			clear(dir.Entries)
		} else if dir != nil {
			delete(dir.Entries, name[len(whiteout):])
		}
	}
	for _, e := range added {
		err := im.put(e)
		if err != nil {
			return err
		}
	}
	return nil
}

func (im *Image) put(e entry) error {
	f, name := &e.File, path.Base(e.Path)
	if e.HardLink != "" {
		f = im.exactly(e.HardLink)
		if f == nil || f.Entries != nil {
			return fmt.Errorf("it is damaged: %q is a link to %q, which is not a file in the image", e.Path, e.HardLink)
		}
	}
	if e.Path == "/" || f.Mode&kindBits == 0 {
		return nil
	}
	dir := im.walk(path.Dir(e.Path), true)
	if dir == nil || dir.Entries == nil {
		return fmt.Errorf("it is damaged: %q is in no directory", e.Path)
	}
	if f.Mode&kindBits == directory {
		f.Entries = map[string]*supervisor.RootFile{}
		if old := dir.Entries[name]; old != nil && old.Entries != nil {
			f.Entries = old.Entries
		}
	}
	dir.Entries[name] = f
	return nil
}

// exactly returns the file at a clean path, or nil. It follows no link.
func (im *Image) exactly(name string) *supervisor.RootFile {
	f := im.Files
	for part := range strings.SplitSeq(name, "/") {
		if f != nil && part != "" {
			f = f.Entries[part]
		}
	}
	return f
}

// walk returns the file at a path, or nil. It follows links inside the image. With create it makes missing directories.
func (im *Image) walk(name string, create bool) *supervisor.RootFile {
	const mostLinks = 40
	trail := []*supervisor.RootFile{im.Files}
	for links := 0; name != ""; {
		var part string
		part, name, _ = strings.Cut(name, "/")
		dir := trail[len(trail)-1]
		switch f := dir.Entries[part]; {
		case part == "" || part == ".":
		case part == "..":
			trail = trail[:max(len(trail)-1, 1)]
		case dir.Entries == nil || f == nil && !create || links > mostLinks:
			return nil
		case f == nil:
			dir.Entries[part] = newDirectory()
			trail = append(trail, dir.Entries[part])
		case f.Mode&kindBits == symlink:
			name, links = f.Target+"/"+name, links+1
			if path.IsAbs(f.Target) {
				trail = trail[:1]
			}
		default:
			trail = append(trail, f)
		}
	}
	return trail[len(trail)-1]
}

// HasProgram reports whether an executable file is in a directory of a list such as PATH.
func (im *Image) HasProgram(name, list string) bool {
	for dir := range strings.SplitSeq(list, ":") {
		if f := im.walk(path.Join(dir, name), false); f != nil && f.Mode&kindBits == regular && f.Mode&0o111 != 0 {
			return true
		}
	}
	return false
}

// text returns the content of a small file, or "".
func (im *Image) text(name string) string {
	f := im.walk(name, false)
	if f == nil || f.Size > 16<<20 {
		return ""
	}
	b, _ := os.ReadFile(f.Content)
	return string(b)
}
