package simdisk

import (
	"strconv"

	"trial/clock"
	"trial/clock/virtual"
	"trial/engine"
)

// Sink is the machine of a volume.
type Sink interface {
	// DiskDone is called when an operation has completed.
	DiskDone(op *engine.DiskOp)
	// BeforeTruncate is called before a file is truncated to size. Regions of it above size must not
	// be sent any more.
	BeforeTruncate(v *Volume, file engine.FileID, size int64)
}

// Cost is the distribution of the time that one kind of operation takes:
// Base + PerKiB·size, plus up to Jitter, plus up to Slow in Rare of 1,000 cases.
type Cost struct {
	Base, PerKiB, Jitter clock.Duration
	Rare                 int64
	Slow                 clock.Duration
}

// Climate is the timing profile of a volume.
type Climate struct {
	Write Cost // append, writeAt, truncate, preallocate, close: they only change the page cache
	Read  Cost
	Sync  Cost // its size is the number of unsynced bytes
	Name  Cost // operations on names
}

// DefaultClimate is an ordinary solid-state disk behind a page cache.
func DefaultClimate() Climate {
	const us = clock.Microsecond
	return Climate{
		Write: Cost{Base: 6 * us, PerKiB: 100, Jitter: 4 * us},
		Read:  Cost{Base: 6 * us, PerKiB: 100, Jitter: 6 * us, Rare: 5, Slow: 500 * us},
		Sync:  Cost{Base: 400 * us, PerKiB: 500, Jitter: 600 * us, Rare: 10, Slow: 20 * clock.Millisecond},
		Name:  Cost{Base: 15 * us, Jitter: 15 * us, Rare: 5, Slow: 500 * us},
	}
}

// Config is the configuration of a volume.
type Config struct {
	Index   engine.VolumeID // position among the volumes of its node
	Name    string          // names its streams; unique within a run
	Seed    uint64
	Climate Climate
	Bytes   int64 // capacity; 0 for no limit
}

// Volume is one disk of a node. It outlives the processes of the node.
type Volume struct {
	cfg  Config
	tl   *virtual.Timeline
	sink Sink

	delays, crashes, faults *engine.Stream

	root        *inode
	inodes      []*inode // every file and directory that has a name or a handle, or may get its name back
	orphaned    bool     // an inode may have neither a name nor a handle
	keptInodes  int      // their number after forget has looked at them
	unshared    int      // bytes written to large files since ShareEqual
	nameChanges []nameChange
	names       queue

	handles   []*inode // by FileID of this incarnation; nil when closed
	firstFile engine.FileID
	life      uint64 // number of crashes and stops so far
	freeReads *readTask
	mounted   bool // see Mount

	room      int64          // bytes left; negative: no limit
	full      bool           // other data uses the rest of the space, except for rest bytes
	rest      int64          // bytes left while full
	slow      int64          // all costs are multiplied by it
	delay     clock.Duration // added to every operation
	delayed   clock.Duration // added to every sync in addition
	offline   bool
	plan      faultPlan
	misdirect func(Write) (Place, bool) // set by Misdirect, otherwise nil
	watcher   Watcher                   // set by Watch, otherwise nil
	striking  FaultKind                 // the failure that the watcher chose for the current operation
	blocked   *queue                    // the queue of an operation that the watcher sees before its effect

	refuse    func(op *engine.DiskOp) error // set by Refuse, otherwise nil
	onRename  func(from, to string)         // set by OnRename, otherwise nil
	onWritten func(path string)             // set by OnWritten, otherwise nil
	onCut     func(path string)             // set by OnCut, otherwise nil

	retired      [][]byte // chunks of forgotten files, see retire
	retiredBytes int

	numChanges int64    // changes of metadata so far; nameChanges is sorted by their numbers
	journal    *journal // set by UseJournal, otherwise nil
}

// unlimited is the free space that OpFree returns for a volume without a limit.
const unlimited = 1 << 40

// New returns an empty volume.
func New(tl *virtual.Timeline, sink Sink, cfg Config) *Volume {
	stream := func(what string) *engine.Stream { return engine.NewStream(cfg.Seed, "disk."+cfg.Name+"."+what) }
	v := &Volume{
		cfg: cfg, tl: tl, sink: sink, root: newDir(), slow: 1, room: -1,
		delays: stream("delay"), crashes: stream("crash"), faults: stream("fault"),
		firstFile: engine.FileID(uint64(cfg.Index)<<40 + 1),
	}
	if cfg.Bytes > 0 {
		v.room = cfg.Bytes
	}
	v.root.links = 1
	v.names.v = v
	return v
}

// Diverge changes all random choices from now on: delays, and what a crash or a failing operation leaves.
func (v *Volume) Diverge(salt uint64) {
	for _, s := range []*engine.Stream{v.delays, v.crashes, v.faults} {
		s.Diverge(salt)
	}
}

// VolumeOf returns the volume of a file. File ids are unique within a node.
func VolumeOf(file engine.FileID) engine.VolumeID { return engine.VolumeID(file >> 40) }

// file returns the open file of a handle, or nil.
func (v *Volume) file(id engine.FileID) *inode {
	if id < v.firstFile || id-v.firstFile >= engine.FileID(len(v.handles)) {
		return nil
	}
	return v.handles[int(id-v.firstFile)]
}

// SameFile reports whether two open handles refer to the same file.
func (v *Volume) SameFile(a, b engine.FileID) bool {
	f := v.file(a)
	return f != nil && f == v.file(b)
}

func (v *Volume) addHandle(ino *inode) engine.FileID {
	ino.open++
	ino.queue.v = v
	v.handles = append(v.handles, ino)
	return v.firstFile + engine.FileID(len(v.handles)-1)
}

// charge reduces the free space by bytes. A negative number frees space.
func (v *Volume) charge(bytes int64) {
	if v.room >= 0 {
		v.room = max(0, v.room-bytes)
	}
	if v.full {
		v.rest = max(0, v.rest-bytes)
	}
}

// free returns how many bytes can still be written; negative: no limit.
func (v *Volume) free() int64 {
	if v.full && (v.room < 0 || v.rest < v.room) {
		return v.rest
	}
	return v.room
}

// grow reserves space so that ino can be end bytes long. It returns the possible length.
func (v *Volume) grow(ino *inode, end int64) int64 {
	if end <= ino.alloc {
		return end
	}
	if free := v.free(); free >= 0 {
		end = min(end, ino.alloc+free)
	}
	v.charge(end - ino.alloc)
	ino.alloc = end
	return end
}

// draw returns a random duration for an operation on n bytes.
func (v *Volume) draw(c *Cost, n int64) clock.Duration {
	d := c.Base + c.PerKiB*clock.Duration(n)/1024
	if c.Jitter > 0 {
		d += clock.Duration(v.delays.N(int64(c.Jitter)))
	}
	if c.Rare > 0 && v.delays.Chance(c.Rare, 1000) {
		d += clock.Duration(v.delays.N(int64(c.Slow) + 1))
	}
	if c == &v.cfg.Climate.Sync {
		return d*clock.Duration(v.slow) + v.delay + v.delayed
	}
	return d*clock.Duration(v.slow) + v.delay
}

// String names the volume in traces.
func (v *Volume) String() string { return v.cfg.Name + "/" + strconv.Itoa(int(v.cfg.Index)) }

// OpenFile is a handle that is not closed.
type OpenFile struct {
	ID      engine.FileID
	Path    string // the latest one
	Deleted bool
}

// OpenFiles returns the handles that the running process has on a volume.
func OpenFiles(v *Volume) (list []OpenFile) {
	for i, f := range v.handles {
		if f != nil {
			list = append(list, OpenFile{v.firstFile + engine.FileID(i), f.path(), f.links == 0})
		}
	}
	return list
}
