package invariant

import (
	"slices"

	"trial/checks"
	"trial/checks/bytes"
	"trial/engine/kafka/view"
)

// onCorrupt notes corrupted files of a running node. The process has not noticed the damage and
// continues. When this incarnation or the next one finds it, all records from the damaged batch on may
// be removed.
func (c *Checker) onCorrupt(n int, e *checks.FaultEvent) {
	for i := range e.Lost {
		dir, base, ok := bytes.SplitPath(e.Lost[i].Path)
		if !ok {
			continue
		}
		from, any := FirstLost(base, &e.Lost[i])
		if !any {
			continue
		}
		if dir == bytes.MetadataDir {
			c.meta.rep(n).addDamage(from, base)
		} else if p := c.nodes[n].dirOf[dir]; p != nil {
			p.rep(n).addDamage(from, base)
			p.rep(n).corruptedBy = faultOf(e)
		}
	}
}

// damage is damage to one segment.
type damage struct {
	from int64 // the first offset that cannot be read any more
	file int64 // base offset of the segment
}

func (r *replica) addDamage(from, base int64) {
	r.damages = append(r.damages, damage{from, base})
	r.recovering = r.recovering || !r.open // the running recovery may find it
}

// damaged returns the lowest damaged offset; never if there is none.
func (r *replica) damaged() int64 {
	first := int64(never)
	for _, h := range r.damages {
		first = min(first, h.from)
	}
	return first
}

// dropDamage moves notes on damage to droppedDamages, because the broker removes the damaged bytes.
func (r *replica) dropDamage(removed func(damage) bool) {
	r.damages = slices.DeleteFunc(r.damages, func(h damage) bool {
		if !removed(h) {
			return false
		}
		r.droppedDamages = append(r.droppedDamages, h)
		return true
	})
}

// clearDamage drops all notes on damage: the log has restarted empty, or is on another disk.
func (r *replica) clearDamage() { r.dropDamage(func(damage) bool { return true }) }

// truncateDamage drops the notes on damage at and above the offset to which a log was truncated. Damage
// below it may be found later, or be deleted unnoticed from the front of the log.
func (r *replica) truncateDamage(to int64) {
	r.dropDamage(func(h damage) bool { return h.from >= to })
}

// updateDamage compares the notes on damage with the files of a node that starts. Its new incarnation cannot
// find damage in segments that were deleted from the front of a log. It can find damage whose removal
// was not durable yet.
func (c *Checker) updateDamage(n int) {
	for _, p := range c.parts {
		if c.disk == nil || n >= len(p.reps) || len(p.reps[n].damages)+len(p.reps[n].droppedDamages) == 0 {
			continue
		}
		r, list := &p.reps[n], bytes.Segments(c.disk, c.id(n), p.name)
		r.droppedDamages = slices.DeleteFunc(r.droppedDamages, func(h damage) bool {
			restored := h.isIn(list)
			if restored {
				r.damages = append(r.damages, h)
			}
			return restored
		})
		if !r.recovering { // else an interrupted recovery may have removed the segment because of the damage
			r.recovering = len(r.damages) > 0
			r.dropDamage(func(h damage) bool { return len(list) == 0 || h.file < list[0].Base })
		}
	}
}

// isIn reports whether the segment of the damage exists and cannot be read from the damaged offset on.
func (h damage) isIn(list []bytes.Segment) bool {
	i := slices.IndexFunc(list, func(s bytes.Segment) bool { return s.Base == h.file })
	if i < 0 {
		return false
	}
	log := bytes.DecodeLog(list[i : i+1])
	return log.Tail != nil && log.End(h.file) <= h.from
}

// removeDamaged notes that a replica has removed its records from an offset on because of damage, synced
// or not. It must fetch them from other replicas.
func (r *replica) removeDamaged(from int64) {
	r.lose(from, r.corruptedBy)
	r.wiped = true
}

// repairs reports whether a truncation removes damage. Intact records of the damaged segment may go
// with it, but none of an earlier segment.
func (r *replica) repairs(to int64) bool {
	return to < r.end && slices.ContainsFunc(r.damages, func(h damage) bool { return to >= h.file })
}

// repair holds the damage notes and the batches that the truncation of a damaged log took from the reference log.
type repair struct {
	damages []damage
	batches []view.Batch
}

// undoRepair restores the damage and the batches below the end of a recovered log: the process ended before
// the truncation had removed all their files.
func (r *replica) undoRepair(end int64, found []view.Batch) {
	if r.repair == nil || end <= r.end || len(r.repair.batches) == 0 || r.repair.batches[0].Base != r.end {
		return
	}
	if b, there := batchAt(found, r.end); there && b != r.repair.batches[0] {
		return // the truncation was complete, and the process ended before it reported the next append
	}
	r.damages = append(r.damages, r.repair.damages...)
	for _, b := range r.repair.batches[:at(r.repair.batches, end)] {
		r.log, r.end = append(r.log, b), b.Last+1
	}
}
