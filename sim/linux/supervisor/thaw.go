//go:build linux && (amd64 || arm64)

package supervisor

import (
	"io"
	"maps"
	"slices"

	"golang.org/x/sys/unix"
)

// thawer gives the processes of a supervisor copies of their images.
type thawer struct {
	*worldImage
	s        *Supervisor
	contents map[*fileImage]*content
	opened   map[int]int // descriptors by the index of their description
}

// thaw continues a supervisor whose own state is that of the image.
func (s *Supervisor) thaw(w *worldImage) {
	s.tape = tape{}
	copy(s.shared.mem, w.shared)
	living := s.living()
	th := &thawer{worldImage: w, s: s, contents: map[*fileImage]*content{}, opened: map[int]int{}}
	defer th.close()
	for _, file := range w.files {
		c := s.contents.byNumber[file.content]
		if file.content == 0 {
			c = &content{s: s}
		}
		c.pages = file.pages.lazyCopy()
		for _, i := range file.mappedBy {
			c.mappedBy = append(c.mappedBy, living[i])
		}
		th.contents[file] = c
	}
	for i, p := range living {
		im := w.images[i]
		first := im.copyTo(p, func(t *puppet) {
			th.giveMappings(t, im)
			th.giveDescriptors(t, im)
		})
		first.perform(unix.SYS_SETPGID) // see relatives
		im.giveThreads(first)
		p.forgetFaults()
	}
}

// close drops what only the copies still need.
func (th *thawer) close() {
	for _, fd := range slices.Sorted(maps.Values(th.opened)) {
		_ = unix.Close(fd)
	}
	for _, file := range th.files {
		if c := th.contents[file]; c != nil && file.content == 0 {
			c.free()
		}
	}
}

// open returns a new descriptor of this branch's version of a file.
func (th *thawer) open(file *fileImage, flags int) int {
	var path string
	switch {
	case file == nil:
		path = pathOf(th.s.shared.file)
	case file.ofHost:
		path = pathOf(file.pages.file)
	default:
		path = th.contents[file].path()
	}
	fd, err := unix.Open(path, flags|unix.O_CLOEXEC, 0)
	check(err)
	return fd
}

func (th *thawer) giveMappings(t *puppet, im *image) {
	for _, m := range im.mappings {
		th.giveMapping(t, im, m)
	}
	for _, a := range im.advice {
		t.perform(unix.SYS_MADVISE, a.at, a.size, a.value)
	}
}

func (th *thawer) giveMapping(t *puppet, im *image, m mappingImage) {
	mayWrite := m.has("mw")
	if mayWrite && m.file != nil {
		th.contents[m.file].willChange()
	}
	own := th.open(m.file, when(mayWrite, unix.O_RDWR))
	defer unix.Close(own)
	fd := im.give(t, false, own)
	t.perform(unix.SYS_MMAP, m.at, m.size, m.access(), unix.MAP_SHARED|unix.MAP_FIXED, fd, m.offset)
	t.perform(unix.SYS_CLOSE, fd)
}

func (th *thawer) giveDescriptors(t *puppet, im *image) {
	var batch []int
	for i, d := range im.descriptors {
		batch = append(batch, th.description(d.description))
		if rest := im.descriptors[i+1:]; len(rest) == 0 || rest[0].closeOnExec != d.closeOnExec || len(batch) == mostRights {
			im.give(t, d.closeOnExec, batch...)
			batch = nil
		}
	}
	for _, d := range im.descriptors {
		if d.isGap {
			t.perform(unix.SYS_CLOSE, uint64(d.fd))
		}
	}
}

// description returns the supervisor's descriptor of a description.
func (th *thawer) description(i int) int {
	if _, isOpen := th.opened[i]; !isOpen {
		d := th.descriptions[i]
		th.opened[i] = th.open(d.file, d.flags)
		_, err := unix.Seek(th.opened[i], d.position, io.SeekStart)
		check(err)
	}
	return th.opened[i]
}

// giveThreads completes a copy. If the first thread of the program has ended, that of the copy stays stopped, too.
func (im *image) giveThreads(first *puppet) {
	p := first.p
	var puppets []*puppet
	for i, t := range p.threads {
		saved := &im.threads[i]
		t.real = p.real
		if !saved.first {
			t.real = first.addThread(t.clearTID)
		}
		u := p.puppet(t.real, im.work)
		if saved.altStack.size() != 0 {
			u.perform(unix.SYS_SIGALTSTACK, u.argument(bytesOf(&saved.altStack)))
		}
		puppets = append(puppets, u)
		t.signalQueue.sendAgain()
	}
	p.signals.sendAgain()
	first.perform(unix.SYS_MUNMAP, im.work, pageSize)
	for i, u := range puppets {
		u.become(&im.threads[i])
	}
}

// sendAgain notes that the kernel has none of the signals, as after a fork.
func (q *signalQueue) sendAgain() {
	for i := range q.queued {
		q.queued[i].sent = false
	}
}
