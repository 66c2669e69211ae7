//go:build linux && (amd64 || arm64)

package supervisor

import (
	"fmt"
	"maps"
	"os"
	"slices"

	"golang.org/x/sys/unix"
)

// worldImage has all that the kernel knew of a supervisor's programs at the branch point. Sockets, pipes, locks and timers are not
// here: they exist only in the supervisor, and the replay rebuilds them.
type worldImage struct {
	answers answers
	hash    uint64
	now     int64

	images       []*image // in the order of living
	files        []*fileImage
	descriptions []description
	shared       []byte // the supervisor's pages
}

// fileImage is a content, shared memory without one, or an open file of the host. Nobody changes it any more.
type fileImage struct {
	pages   pages
	content int // its number, or 0
	ofHost  bool
	// mappedBy has the images that map it privately, as a library. Their copies keep that mapping, so they would not see a change.
	mappedBy []int
	saved    []span // the parts of memory without a content that pages has
}

// fileID identifies a file in the kernel.
type fileID struct{ device, inode uint64 }

func idOf(file *os.File) fileID {
	var st unix.Stat_t
	check(unix.Fstat(int(file.Fd()), &st))
	return fileID{st.Dev, st.Ino}
}

// imager fills a worldImage.
type imager struct {
	*worldImage
	byID     map[fileID]*fileImage
	sharedID fileID // of the supervisor's pages; all memory files are on its device
}

// living returns the processes that the kernel has.
func (s *Supervisor) living() (all []*Process) {
	for _, m := range s.machines {
		all = append(all, m.processes...)
	}
	return slices.DeleteFunc(all, func(p *Process) bool { return p.ended })
}

// Obstacle returns why the processes cannot be copied at this instant, or nil. Most obstacles last for microseconds.
func (s *Supervisor) Obstacle() error {
	for _, p := range s.living() {
		if p.sharesMemory && !p.hasExecuted {
			return fmt.Errorf("%s on %s shares all its memory with another process", p.exe, p.m.name)
		}
		for _, t := range p.threads {
			if t.inCall && t.child != nil || t.waitMask != nil && t.replaced { // the kernel has half of a vfork, or a second mask
				return fmt.Errorf("%s on %s is in the middle of %s", p.exe, p.m.name, callName(t.nr))
			}
		}
	}
	return nil
}

// takeImage moves the processes and files of the supervisor to w. It cannot continue without a thaw.
func (s *Supervisor) takeImage(w *worldImage) {
	f := &imager{worldImage: w, byID: map[fileID]*fileImage{}, sharedID: idOf(s.shared.file)}
	w.shared = slices.Clone(s.shared.mem)
	for _, number := range slices.Sorted(maps.Keys(s.contents.byNumber)) {
		c := s.contents.byNumber[number]
		file := &fileImage{pages: c.pages, content: number}
		for _, p := range c.mappedBy { // they map the file of the base, which takeMappings does not know
			if !p.ended {
				file.mappedBy = append(file.mappedBy, slices.Index(s.living(), p))
			}
		}
		w.files, c.pages = append(w.files, file), pages{}
		if file.pages.file != nil {
			f.byID[idOf(file.pages.file)] = file
		}
	}
	var forks []*puppet
	for _, p := range s.living() {
		forks = append(forks, f.addProcess(p))
	}
	f.takeDescriptors(forks)
	for i, t := range forks {
		w.images[i].leave(t)
		t.p.destroy()
		t.p.real |= noID
		for _, t := range t.p.threads {
			t.real |= noID
		}
	}
}

// addProcess makes the image of a process, and returns its fork.
func (f *imager) addProcess(p *Process) *puppet {
	im := &image{}
	f.images = append(f.images, im)
	var first *puppet
	for _, t := range p.threads {
		u, saved := t.capture()
		if first == nil {
			first = u
			im.work = u.perform(unix.SYS_MMAP, 0, pageSize, unix.PROT_READ|unix.PROT_WRITE, anonymous&^unix.MAP_FIXED)
		}
		u.work = im.work
		saved.altStack = u.altStack()
		im.threads = append(im.threads, saved)
	}
	f.takeMappings(first, len(f.images)-1)
	im.real = first.fork()
	t := p.puppet(im.real, im.work)
	t.perform(unix.SYS_PRCTL, unix.PR_SET_PDEATHSIG, uint64(unix.SIGKILL))
	im.connect(t)
	return t
}

func (f *imager) addFile(id fileID, file *fileImage) {
	f.files, f.byID[id] = append(f.files, file), file
}

func (w *worldImage) free() {
	for _, im := range w.images {
		im.free()
	}
	for _, file := range w.files {
		file.pages.free()
	}
}
