package osdisk

import (
	"errors"
	"io/fs"
	"path"
	"strings"
	"time"
)

// rename renames a file or a directory. Handles and pins follow their files.
//
// Windows denies the rename of a directory while a file in it is open. Then these files lose their descriptors, as they
// do when there are too many. That takes several attempts if a file is being read, or if another program, such as a
// virus scanner, has it open.
func (v *volume) rename(from, to string) error {
	const pause, most = 10 * time.Millisecond, 1000
	v.changed(from)
	v.changed(to)
	if err := v.keepUnlinked(to); err != nil {
		return failure(err)
	}
	err := v.renameOnce(from, to)
	for n := 0; windowsRules && errors.Is(err, fs.ErrPermission) && n < most && v.closeAt(from); n++ {
		if err = v.renameOnce(from, to); err != nil {
			time.Sleep(pause)
		}
	}
	if fi, statErr := v.root.Stat(to); statErr != nil || fi.IsDir() {
		clear(v.durable) // directories below have other paths now
		v.dirs.moved = true
	}
	return failure(err)
}

// renameOnce makes one attempt, and updates the paths of open files if it succeeds.
func (v *volume) renameOnce(from, to string) error {
	v.moving.Lock()
	defer v.moving.Unlock()
	if err := renameIn(v.root, from, to); err != nil {
		return err
	}
	v.disk.mu.Lock()
	defer v.disk.mu.Unlock()
	for _, f := range v.filesAt(from) {
		v.dropName(f)
		v.noteName(f, to+strings.TrimPrefix(f.path, from))
	}
	return nil
}

// closeAt closes the descriptors of the unused files at or below a path. It returns false if the disk was killed.
func (v *volume) closeAt(name string) bool {
	d := v.disk
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, f := range v.filesAt(name) {
		if f.idle != nil && !d.killed {
			d.closeIdle(f)
		}
	}
	return !d.killed
}

// filesAt returns the open file with a path, or the open files below it. Called with mu held.
func (v *volume) filesAt(name string) (list []*file) {
	for f := range v.paths[path.Dir(name)] {
		if f.path == name {
			list = append(list, f)
		}
	}
	for f := range v.paths[name] {
		list = append(list, f)
	}
	if v.nested > 0 {
		for dir, files := range v.paths {
			if strings.HasPrefix(dir, name+"/") {
				for f := range files {
					list = append(list, f)
				}
			}
		}
	}
	return list
}
