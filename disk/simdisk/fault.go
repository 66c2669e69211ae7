package simdisk

import (
	"trial/clock"
	"trial/engine"
	"trial/internal/must"
)

// FaultKind is a way in which a volume fails.
type FaultKind uint8

// The faults. All except BadRead and ShortRead affect operations that write.
const (
	FailAppend  FaultKind = iota + 1 // an append or writeAt fails with ErrIO and writes nothing
	ShortAppend                      // an append or writeAt writes only a part, without an error
	FailSync                         // a syncFile or syncDir fails with ErrIO
	BadRead                          // a read fails with ErrIO
	ShortRead                        // a read returns fewer bytes than there are, but at least one
	FailOp                           // any other operation fails with ErrIO and has no effect; only for a Watcher
	numFaults
)

// faultPlan has the faults that will occur.
type faultPlan struct {
	armed   bool
	times   [numFaults]int // how many more times; negative: until Repair
	skipped [numFaults]int // number of operations that succeed before
}

// Fail makes the next operations of a kind fail, after skip successful ones. times is their number;
// if it is negative, all operations fail until Repair.
func (v *Volume) Fail(kind FaultKind, skip, times int) {
	v.plan.armed = true
	v.plan.times[kind] = times
	v.plan.skipped[kind] = skip
}

// Repair ends all faults of the volume. It is online and has its normal speed. Limit ends if the
// volume has no configured capacity.
func (v *Volume) Repair() {
	v.plan = faultPlan{}
	v.offline, v.full, v.misdirect, v.refuse = false, false, nil, nil
	v.slow, v.delay, v.delayed = 1, 0, 0
	if v.cfg.Bytes == 0 {
		v.room = -1
	}
}

// applies reports whether the fault affects this operation.
func (p *faultPlan) applies(kind FaultKind) bool {
	switch {
	case !p.armed || p.times[kind] == 0:
		return false
	case p.skipped[kind] > 0:
		p.skipped[kind]--
		return false
	case p.times[kind] > 0:
		p.times[kind]--
	}
	return true
}

// fails reports whether a fault affects the current operation in this way.
func (v *Volume) fails(kind FaultKind) bool { return v.striking == kind || v.plan.applies(kind) }

// writable returns how many of n bytes an append or writeAt writes.
func (v *Volume) writable(n int) (int, error) {
	switch {
	case n == 0:
	case v.fails(FailAppend):
		return 0, engine.ErrIO
	case v.fails(ShortAppend):
		if n = int(v.faults.N(int64(n))); v.mounted {
			n = max(n, 1)
		}
	}
	return n, nil
}

// readable returns how many of n bytes a read returns.
func (v *Volume) readable(n int) (int, error) {
	switch {
	case n == 0:
	case v.fails(BadRead):
		return 0, engine.ErrIO
	case n > 1 && v.fails(ShortRead): // zero bytes would mean the end of the file
		return int(v.faults.Between(1, int64(n)-1)), nil
	}
	return n, nil
}

// Refuse sets a function that is called before each operation takes effect, until Repair. If it
// returns an error, the operation fails with that error and has no effect.
func (v *Volume) Refuse(f func(op *engine.DiskOp) error) { v.refuse = f }

// SetOffline makes every operation fail with ErrOffline, or ends that.
func (v *Volume) SetOffline(offline bool) { v.offline = offline }

// Slow multiplies the time of every operation that starts from now on; 1 is the normal speed.
func (v *Volume) Slow(factor int64) { v.slow = max(1, factor) }

// Delay adds a time to every operation that starts from now on, and another one to every sync;
// zeros are the normal speed. Unlike with Slow, the additional time of one operation is known.
func (v *Volume) Delay(all, syncs clock.Duration) { v.delay, v.delayed = max(0, all), max(0, syncs) }

// Limit sets the free space to bytes; negative: no limit.
func (v *Volume) Limit(bytes int64) { v.room = max(-1, bytes) }

// Fill simulates that other data uses all space except for rest bytes, until Vacate is called. When
// nothing is left, new files and directories fail, too.
func (v *Volume) Fill(rest int64) { v.full, v.rest = true, rest }

// Vacate ends Fill.
func (v *Volume) Vacate() { v.full = false }

// Rot flips the bits of mask in the byte at pos of a file, durably. It returns false if there is no
// such byte.
func (v *Volume) Rot(path string, pos int64, mask byte) bool {
	f := v.lookup(path)
	if f == nil || f.dir || pos < 0 || pos >= f.data.size {
		return false
	}
	var b [1]byte
	f.data.read(pos, b[:])
	v.corrupt(f, pos, []byte{b[0] ^ mask})
	return true
}

// Wipe replaces the disk by an empty one. No process may use it at that time.
func (v *Volume) Wipe() {
	must.Hold(len(v.handles) == 0, "simdisk: %v is wiped while files are open", v)
	v.root = newDir()
	v.root.links = 1
	v.inodes, v.nameChanges = nil, nil
	if v.room >= 0 {
		v.room = v.cfg.Bytes
	}
	v.Repair()
}
