//go:build linux && (amd64 || arm64)

package supervisor

import (
	"context"
	"slices"
)

// Snapshots whose runs differ only shortly before their points share a base, which is a snapshot at an earlier point. The run that
// records one of them is a branch of the base up to there, so it starts no programs. Its images use the files and the parent thread
// of the base. So that branch ends only when they are freed. A later run replays both tapes.

// BasePoint is Point for the base of Snapshot.RunOn. A run calls it once, before Point. It does nothing without a base.
func (b *Branch) BasePoint(hash uint64) error {
	if b == nil || !b.inBase {
		return nil
	}
	b.inBase = false
	if b.records {
		b.recordFromBase(hash)
	} else {
		b.changeTapes(hash)
	}
	return b.spoiled
}

func (b *Branch) recordFromBase(hash uint64) {
	hasObstacle := func(s *Supervisor) bool { return s.tape.broken || s.Obstacle() != nil }
	if b.base.records && slices.ContainsFunc(b.supervisors, hasObstacle) { // the tapes are whole, so they can become its own
		_ = b.base.end(context.Background()) // nothing has spoiled it
		b.base = nil
		return
	}
	b.spoiled = b.base.Point(hash)
	for _, s := range b.supervisors {
		s.tape = tape{mode: tapeRecords}
	}
}

func (b *Branch) changeTapes(hash uint64) {
	if hash != b.base.of.hash || !slices.EqualFunc(b.supervisors, b.base.worlds, (*Supervisor).hasReached) {
		b.spoiled = errLeftTape
		return
	}
	for i, s := range b.supervisors {
		s.tape = tape{mode: tapeReplays, answers: b.worlds[i].answers}
		copy(s.shared.mem, b.base.worlds[i].shared) // the rest is what thaw has changed in the run that has recorded
		for _, p := range s.living() {
			p.forgetFaults()
		}
	}
}

// endBase ends the branch of the base after a run that has taken no images. If that run is void, the next one does without the base.
func (b *Branch) endBase(ctx context.Context) {
	void := b.base.end(ctx)
	if b.spoiled == nil {
		b.spoiled = void
	}
	b.base.of.refuse(b.spoiled)
}
