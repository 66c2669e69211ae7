package invariant

import (
	"trial/checks"
	"trial/checks/bytes"
)

// damage is the first damage of a log that its broker may have noticed. It is read from the disk at a corruption, at a
// start, and when the log is opened. It outlasts the damaged bytes in two cases. Recovery removes them before it reports
// anything, and may be interrupted. And a running broker repairs its log even if retention has deleted them since.
type damage struct {
	from    int64 // offset of the damaged batch
	segment int64 // base offset of its segment
	keeps   int64 // end of the batch before it; compaction may have removed those in between
}

var noDamage = damage{never, never, never}

// onCorrupt notes the logs whose files a fault has corrupted. The process has not noticed the damage and continues.
// When this incarnation or a later one finds it, all records from the damaged batch on may be removed.
func (c *Checker) onCorrupt(n int, e *checks.FaultEvent) {
	for i := range e.Lost {
		dir, _, _ := bytes.SplitPath(e.Lost[i].Path)
		l := &c.meta.logModel
		if p := c.nodes[n].dirOf[dir]; p != nil {
			l = &p.logModel
		} else if dir != bytes.MetadataDir {
			continue
		}
		l.rep(n).corruptedBy = faultOf(e)
		c.readDamage(n, l)
	}
}

// storedDamage returns the damage that the files of a replica have now.
func (c *Checker) storedDamage(n int, l *logModel) []bytes.Damage {
	switch {
	case n >= len(l.reps) || l.reps[n].corruptedBy.kind == 0:
		return nil
	case l == &c.meta.logModel:
		return bytes.Damaged(c.rawDisk, c.id(n), bytes.MetadataDir)
	}
	return bytes.Damaged(c.rawDisk, c.id(n), l.name)
}

// readDamage lowers the first damage of a replica to that in its files.
func (c *Checker) readDamage(n int, l *logModel) {
	for _, h := range c.storedDamage(n, l) {
		r := l.rep(n)
		r.damage = damage{min(r.damage.from, h.Offsets.From), min(r.damage.segment, h.Segment), min(r.damage.keeps, c.endBefore(n, l, &h))}
	}
}

// endBefore returns the end of the last stored batch before a damage.
func (c *Checker) endBefore(n int, l *logModel, h *bytes.Damage) int64 {
	if l.cleaned == nil {
		return h.Offsets.From
	}
	return bytes.EndBefore(bytes.Segments(oneVolume{c.disk, h.File.Volume}, c.id(n), l.name), h.Offsets.From)
}

func (r *replica) damaged() bool { return r.damage != noDamage }

// truncateDamage ends the damage at and above the offset to which the broker truncates its log.
func (r *replica) truncateDamage(to int64) {
	if to <= r.damage.from {
		r.damage = noDamage
	}
}

// removeDamaged notes that a replica has removed its records from an offset on because of damage, synced
// or not. It must fetch them from other replicas.
func (r *replica) removeDamaged(from int64) {
	r.lose(from, r.corruptedBy)
	r.wiped = true
}

// repairs reports whether a truncation removes damage. Intact records of the damaged segment may go
// with it, but none of an earlier segment.
func (r *replica) repairs(to int64) bool { return to < r.end && to >= r.damage.segment }
