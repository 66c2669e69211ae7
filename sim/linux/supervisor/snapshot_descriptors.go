//go:build linux && (amd64 || arm64)

package supervisor

import (
	"os"
	"strconv"

	"golang.org/x/sys/unix"
)

// description is an open file with a position. A fork would share that with all other branches, so each branch opens the file
// again. The stand-ins of sockets and devices have no state, and stay shared.
type description struct {
	file     *fileImage
	flags    int
	position int64
}

// descriptorImage is a descriptor that a copy gets from the supervisor.
type descriptorImage struct {
	fd          int
	description int // index in worldImage.descriptions
	closeOnExec bool
	isGap       bool // it only makes the next descriptor get its number
}

// takeDescriptors closes the files of the forks that have a position, and notes how to open them again.
func (f *imager) takeDescriptors(forks []*puppet) {
	for i, t := range forks {
		f.listDescriptors(t, f.images[i])
	}
	each := func(do func(*puppet, *descriptorImage)) {
		for i, t := range forks {
			for k := range f.images[i].descriptors {
				if d := &f.images[i].descriptors[k]; !d.isGap {
					do(t, d)
				}
			}
		}
	}
	// Containers forbid kcmp. But if each descriptor seeks to the index of its description, those that share one agree afterwards.
	each(func(t *puppet, d *descriptorImage) {
		t.perform(unix.SYS_LSEEK, uint64(d.fd), uint64(d.description), unix.SEEK_SET)
	})
	each(func(t *puppet, d *descriptorImage) {
		d.description = int(t.position(d.fd))
		t.perform(unix.SYS_CLOSE, uint64(d.fd))
	})
}

// listDescriptors gives each descriptor with a position a description of its own.
func (f *imager) listDescriptors(t *puppet, im *image) {
	var gaps []int
	next := 0
	for _, fd := range t.descriptors() {
		for ; next < fd; next++ {
			gaps = append(gaps, next)
		}
		next++
		flags := int(t.kernelInfo(fd, "flags:", 8))
		if flags&unix.O_PATH != 0 {
			continue
		}
		file := f.openFile(t, fd)
		if file == nil {
			continue
		}
		for _, number := range append(gaps, fd) {
			im.descriptors = append(im.descriptors, descriptorImage{number, len(f.descriptions), flags&unix.O_CLOEXEC != 0, number != fd})
		}
		gaps = nil
		f.descriptions = append(f.descriptions, description{file, flags & kept, t.position(fd)})
	}
}

// openFile returns the file of a descriptor, or nil if it has no position.
func (f *imager) openFile(t *puppet, fd int) *fileImage {
	path := t.proc("fd/" + strconv.Itoa(fd))
	var st unix.Stat_t
	check(unix.Stat(path, &st))
	id, kind := fileID{st.Dev, st.Ino}, st.Mode&unix.S_IFMT
	if f.byID[id] != nil || kind != unix.S_IFREG && kind != unix.S_IFDIR {
		return f.byID[id]
	}
	file, err := os.Open(path) // the host may replace the file that has its name
	check(err)
	memoryFiles.Add(1)
	f.addFile(id, &fileImage{pages: pages{file: file}, ofHost: id.device != f.sharedID.device})
	return f.byID[id]
}
