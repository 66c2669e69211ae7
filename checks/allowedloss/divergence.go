package allowedloss

import (
	"math"
	"slices"

	"trial/checks"
	"trial/checks/bytes"
)

// dirStarts has the lowest start offset of each leader epoch in one log, on any disk, at any fault and
// before any truncation. An unclean election may restore a version of the log that an earlier election
// had removed. So the final logs alone do not show where the versions diverge.
type dirStarts struct {
	dir    string
	epochs []bytes.EpochStart // sorted by epoch, lowest offset each
	// divergence is the lowest offset at which the logs of two replicas ever differed; math.MaxInt64
	// if they never did.
	divergence int64
}

// readEpochStarts notes where leader epochs begin in the logs of topics that allow unclean elections, and
// where the logs of their replicas diverge.
func (l *Tracker) readEpochStarts(d checks.Disk) {
	l.readEpochStartsOf(d, "")
}

// readEpochStartsOf is readEpochStarts for the log in one directory, or for all logs if `only` is
// empty.
func (l *Tracker) readEpochStartsOf(d checks.Disk, only string) {
	if d == nil || only == "" && !l.anyUnclean() { // most clusters allow no unclean election: do not list their disks
		return
	}
	var seen []outline
	for _, n := range l.cfg.Brokers {
		dirs := []string{only}
		if only == "" {
			dirs = bytes.Dirs(d, n)
		}
		for _, dir := range dirs {
			if !l.mayElectUncleanly(dir) {
				continue
			}
			o := outline{dir: dir}
			for _, s := range bytes.Segments(d, n, dir) {
				o.Add(s.Data)
			}
			l.note(dir, o.Epochs)
			for i := range seen {
				if at, differ := seen[i].Divergence(&o.Outline); differ && seen[i].dir == dir {
					s := l.startsOf(dir)
					s.divergence = min(s.divergence, at)
				}
			}
			seen = append(seen, o)
		}
	}
}

// anyUnclean reports whether any topic may allow unclean elections.
func (l *Tracker) anyUnclean() bool {
	return l.cfg.Default.Unclean || l.cfg.Later != nil || slices.ContainsFunc(l.cfg.Topics, func(t checks.Topic) bool { return t.Unclean })
}

type outline struct {
	dir string
	bytes.Outline
}

func (l *Tracker) mayElectUncleanly(dir string) bool {
	topic, _, ok := bytes.SplitDir(dir)
	return ok && dir != bytes.MetadataDir && l.cfg.Topic(topic).Unclean
}

func (l *Tracker) startsOf(dir string) *dirStarts {
	k := slices.IndexFunc(l.starts, func(s dirStarts) bool { return s.dir == dir })
	if k < 0 {
		k = len(l.starts)
		l.starts = append(l.starts, dirStarts{dir: dir, divergence: math.MaxInt64})
	}
	return &l.starts[k]
}

func (l *Tracker) note(dir string, list []bytes.EpochStart) {
	s := l.startsOf(dir)
	for _, e := range list {
		i, found := slices.BinarySearchFunc(s.epochs, e.Epoch, func(x bytes.EpochStart, epoch int32) int { return int(x.Epoch) - int(epoch) })
		if found {
			s.epochs[i].Base = min(s.epochs[i].Base, e.Base)
		} else {
			s.epochs = slices.Insert(s.epochs, i, e)
		}
	}
}

// start returns the lowest offset at which a leader epoch ever began on any disk.
func (l *Tracker) start(dir string, epoch int32) (base int64, seen bool) {
	for i := range l.starts {
		if l.starts[i].dir != dir {
			continue
		}
		for _, e := range l.starts[i].epochs {
			if e.Epoch == epoch {
				return e.Base, true
			}
		}
	}
	return 0, false
}

// began is like startOf, for a log whose first records may have been deleted by retention or
// DeleteRecords. If the log now starts with this leader epoch, began returns the lowest start offset
// that the epoch had on any disk, or 0 if no lower one is known.
func (l *Tracker) began(dir string, log []bytes.Batch, epoch int32) int64 {
	at := startOf(log, epoch)
	if l.compacted(dir) {
		return lowestStart(log, at)
	}
	if len(log) == 0 || at > log[0].Base || at == 0 {
		return at
	}
	if base, seen := l.start(dir, epoch); seen && base < at {
		return base
	}
	return 0
}

// divergence returns the lowest offset at which the log after an unclean election can differ from the
// log before it. The election is the i-th change of the partition. The search goes back over the
// earlier leader epochs. If the final log has such an epoch, the logs diverge where the epoch ends. If
// not, the election removed the epoch, and the logs diverge at its start or below.
func (l *Tracker) divergence(p *Partition, i int, log []bytes.Batch) int64 {
	c := &p.Changes[i]
	at := l.began(p.Name(), log, c.LeaderEpoch)
	if base, seen := l.start(p.Name(), c.LeaderEpoch); seen && !hasEpoch(log, c.LeaderEpoch) {
		at = min(at, base)
	}
	known := false
	for k := i - 1; k >= 0; k-- {
		before := &p.Changes[k]
		if before.Leader < 0 || before.LeaderEpoch == c.LeaderEpoch || k+1 < i && before.LeaderEpoch == p.Changes[k+1].LeaderEpoch {
			continue
		}
		if hasEpoch(log, before.LeaderEpoch) {
			if known {
				at = min(at, l.skippedBefore(p.Name(), log, before.LeaderEpoch))
			}
			return min(at, l.began(p.Name(), log, before.LeaderEpoch+1))
		}
		if base, seen := l.start(p.Name(), before.LeaderEpoch); seen {
			at, known = min(at, base), true
		}
		// Else no disk ever had a record of that leader.
	}
	if !known {
		return 0
	}
	return at
}

// skippedBefore looks at the leader epochs below the given one, back to the first that the log contains. Other replicas had
// records of these epochs, and later leaders may have built on them. It returns the lowest start offset of these epochs, or
// math.MaxInt64 if there are none.
func (l *Tracker) skippedBefore(dir string, log []bytes.Batch, epoch int32) int64 {
	at := int64(math.MaxInt64)
	for _, e := range slices.Backward(l.startsOf(dir).epochs) {
		switch {
		case e.Epoch >= epoch:
		case hasEpoch(log, e.Epoch) || e.Base < log[0].Base:
			return at
		default:
			at = min(at, e.Base)
		}
	}
	return at
}

func hasEpoch(log []bytes.Batch, epoch int32) bool {
	return slices.ContainsFunc(log, func(b bytes.Batch) bool { return b.LeaderEpoch == epoch })
}
