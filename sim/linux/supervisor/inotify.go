//go:build linux && (amd64 || arm64)

package supervisor

import (
	"slices"

	"golang.org/x/sys/unix"
)

// Limits of inotify, as /proc/sys/fs/inotify has them.
const (
	mostQueuedEvents = 16384
	mostObservers    = 65536
)

// fileEvent is a struct inotify_event.
type fileEvent struct {
	id           int32
	mask, cookie uint32
	name         string
}

func (e fileEvent) size() int {
	const header = unix.SizeofInotifyEvent
	return header + when(e.name != "", (len(e.name)+header)&^(header-1))
}

// eventQueue has the events that a program has not read yet.
type eventQueue []fileEvent

// add queues an event, unless it repeats the last one. A full queue ends with IN_Q_OVERFLOW.
func (q *eventQueue) add(e fileEvent) {
	if len(*q) >= mostQueuedEvents {
		e = fileEvent{id: -1, mask: unix.IN_Q_OVERFLOW}
	}
	if len(*q) == 0 || (*q)[len(*q)-1] != e {
		*q = append(*q, e)
	}
}

// take returns the first events that fit into n bytes, and the other events.
func (q eventQueue) take(n int) (b []byte, rest eventQueue) {
	for ; len(q) > 0 && len(b)+q[0].size() <= n; q = q[1:] {
		e := q[0]
		name := make([]byte, e.size()-unix.SizeofInotifyEvent)
		copy(name, e.name)
		for _, v := range [...]uint32{uint32(e.id), e.mask, e.cookie, uint32(len(name))} {
			b = le.AppendUint32(b, v)
		}
		b = append(b, name...)
	}
	return b, q
}

func (q eventQueue) size() (n int) {
	for _, e := range q {
		n += e.size()
	}
	return n
}

// notifier is an inotify instance.
type notifier struct {
	inert
	f         *file
	observers []*observer
	lastID    int32
	queue     eventQueue
}

// observer is a watch of inotify.
type observer struct {
	of   *notifier
	in   *inode
	id   int32
	mask uint32
}

func (n *notifier) events() uint32 { return when[uint32](len(n.queue) > 0, unix.POLLIN) }

func (n *notifier) read(size int, peek bool) ([]byte, unix.Errno) {
	if len(n.queue) == 0 {
		return nil, unix.EAGAIN
	}
	b, rest := n.queue.take(size)
	if !peek {
		n.queue = rest
	}
	return b, when(len(b) == 0, unix.EINVAL)
}

func (n *notifier) close() {
	for _, o := range n.observers {
		o.in.observers = without(o.in.observers, o)
	}
}

func (n *notifier) add(e fileEvent) {
	n.queue.add(e)
	n.f.changed()
}

func (o *observer) end() {
	o.in.observers, o.of.observers = without(o.in.observers, o), without(o.of.observers, o)
	o.of.add(fileEvent{id: o.id, mask: unix.IN_IGNORED})
}

func (in *inode) dirFlag() uint32 { return when[uint32](in.isDir(), unix.IN_ISDIR) }

// tell gives an event to the observers of an inode. In a directory, name is the entry that it is about. With IN_EXCL_UNLINK
// in the mask that entry is deleted.
func (in *inode) tell(mask, cookie uint32, name string) {
	for _, o := range slices.Clone(in.observers) {
		if o.mask&mask&unix.IN_ALL_EVENTS == 0 || o.mask&mask&unix.IN_EXCL_UNLINK != 0 {
			continue
		}
		o.of.add(fileEvent{o.id, mask &^ unix.IN_EXCL_UNLINK, cookie, name})
		if o.mask&unix.IN_ONESHOT != 0 {
			o.end()
		}
	}
}

// notify gives an event to the observers of an inode and of its directory.
func (in *inode) notify(mask uint32) {
	if in.parent != nil {
		in.parent.tell(mask|in.dirFlag(), 0, in.name)
	}
	in.tell(mask|in.dirFlag(), 0, "")
}

func (d *diskFile) isObserved() bool {
	has := func(in *inode) bool { return in != nil && len(in.observers) > 0 }
	return has(d.inode) || has(d.dir) || has(d.inode.parent)
}

// notify is inode.notify for the entry by which a file was opened.
func (d *diskFile) notify(mask uint32) {
	if !d.isObserved() || d.inode.kind() == unix.S_IFCHR {
		return
	}
	dir, name, exists := d.entry()
	mask |= d.inode.dirFlag() | when[uint32](!exists, unix.IN_EXCL_UNLINK)
	if dir != nil {
		dir.tell(mask, 0, name)
	}
	d.inode.tell(mask, 0, "")
}

// endObservers is called when an inode has neither a name nor a descriptor.
func (in *inode) endObservers() {
	in.tell(unix.IN_DELETE_SELF, 0, "")
	for len(in.observers) > 0 {
		in.observers[0].end()
	}
}

func (t *thread) newNotifier(flags uint64) int64 {
	if uint32(flags)&^(unix.IN_NONBLOCK|unix.IN_CLOEXEC) != 0 {
		return fail(unix.EINVAL)
	}
	n := new(notifier)
	n.f = &file{object: n, noWrite: true}
	return t.descriptor(n.f, flags)
}

func (t *thread) addObserver(f *file) int64 {
	const merges = unix.IN_MASK_ADD | unix.IN_MASK_CREATE
	const known = unix.IN_ALL_EVENTS | merges | unix.IN_ONLYDIR | unix.IN_DONT_FOLLOW | unix.IN_EXCL_UNLINK | unix.IN_ONESHOT | unix.IN_ISDIR |
		unix.IN_UNMOUNT | unix.IN_Q_OVERFLOW | unix.IN_IGNORED
	n, ok := objectOf[*notifier](f)
	mask := uint32(t.arg[2])
	if !ok || mask == 0 || mask&^known != 0 || mask&merges == merges {
		return fail(unix.EINVAL)
	}
	return t.on(t.cwd(1), mask&unix.IN_DONT_FOLLOW == 0, func(in *inode) int64 {
		i := slices.IndexFunc(in.observers, func(o *observer) bool { return o.of == n })
		switch {
		case mask&unix.IN_ONLYDIR != 0 && !in.isDir():
			return fail(unix.ENOTDIR)
		case in.denies(t, unix.R_OK):
			return fail(unix.EACCES)
		case i >= 0 && mask&unix.IN_MASK_CREATE != 0:
			return fail(unix.EEXIST)
		case i >= 0:
			o := in.observers[i]
			o.mask = mask | when(mask&unix.IN_MASK_ADD != 0, o.mask)
			return int64(o.id)
		case len(n.observers) == mostObservers:
			return fail(unix.ENOSPC)
		}
		n.lastID++
		o := &observer{of: n, in: in, id: n.lastID, mask: mask}
		in.observers, n.observers = append(in.observers, o), append(n.observers, o)
		return int64(o.id)
	})
}

func (t *thread) removeObserver(f *file) int64 {
	if n, ok := objectOf[*notifier](f); ok {
		if i := slices.IndexFunc(n.observers, func(o *observer) bool { return int(o.id) == t.int(1) }); i >= 0 {
			n.observers[i].end()
			return 0
		}
	}
	return fail(unix.EINVAL)
}
