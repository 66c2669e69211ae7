//go:build linux && (amd64 || arm64)

package supervisor

import (
	"bytes"
	"fmt"
	"iter"
	"math/rand/v2"
	"path"
	"slices"

	"trial/disk/ext4"
)

// losePower undoes the end of the journal, and a part of the unsynced data.
func (m *Machine) losePower() []FileLoss {
	j := &m.journal
	m.commitOldChanges()
	m.commitThrough(j.assumed)
	kept := m.s.rand.IntN(len(j.changes) + 1)
	// A file that was being rewritten in place mostly stays truncated. That harms a cluster only if it hits most instances at once.
	if i := slices.IndexFunc(j.changes, func(c change) bool { return c.endsRewrite && c.at == m.s.now }); i >= 0 && m.s.rand.IntN(4) > 0 {
		kept = i
	}
	last := j.committed + int64(kept)
	losses := m.undoNames(j.changes[kept:])
	for _, in := range slices.Clone(j.files) {
		if effect := m.tear(in, last); effect != "" && in.links > 0 {
			losses = append(losses, FileLoss{in.path(), effect})
		}
		m.forget(in)
		m.space.measureFile(in)
		m.settle(in)
	}
	return append(losses, m.loseDropped()...)
}

// undoNames undoes the latest changes of the journal, and commits the others.
func (m *Machine) undoNames(changes []change) (losses []FileLoss) {
	var before []edit
	var touched []*inode
	seen := map[edit]bool{}
	for _, c := range slices.Backward(changes) {
		for _, e := range slices.Backward(c.undo) {
			was := e.dir.put(e.name, e.to)
			if place := (edit{dir: e.dir, name: e.name}); !seen[place] {
				seen[place], before = true, append(before, edit{e.dir, e.name, was})
			}
			touched = append(touched, was, e.to)
		}
	}
	for _, e := range slices.Backward(before) {
		name := path.Join(e.dir.path(), e.name)
		switch now := e.dir.entries[e.name]; {
		case now == e.to:
		case now == nil:
			losses = append(losses, FileLoss{name, "is gone"})
		case e.to == nil:
			losses = append(losses, FileLoss{name, "is back"})
		default:
			losses = append(losses, FileLoss{name, "is the earlier file again"})
		}
	}
	m.commitThrough(m.journal.latest())
	for _, in := range touched {
		m.settle(in)
	}
	return losses
}

// luck loses more than the brokers' disks do, because a service gets only a few power failures. Half of the files lose all they can.
type luck struct {
	*rand.Rand
	none bool
}

// Prefix implements ext4.Luck. Its bonus lets a short append survive in one of four cases.
func (l luck) Prefix(n int64) int64 { return when(!l.none, min(n, l.Int64N(n+1+min(n, 512)/3))) }

// KeepsPage implements ext4.Luck.
func (l luck) KeepsPage() bool { return !l.none && l.IntN(2) == 0 }

// survivors says which changes of a file are on the disk.
type survivors struct {
	changes []fileChange
	keptTo  map[int]int64 // by index; an append may survive in part
}

// Keep implements ext4.File.
func (s survivors) Keep(i int, _, to int64) { s.keptTo[i] = to }

// HasData implements ext4.File.
func (s survivors) HasData(i int, _ int64) bool {
	return !bytes.Equal(s.changes[i].Undo[0].data, zeroPage)
}

// undo yields the writes that turn the visible content of a file into the first size bytes on the disk. Each is within one page.
func (s survivors) undo(size int64) iter.Seq2[int64, []byte] {
	return func(yield func(int64, []byte) bool) {
		for i, c := range slices.Backward(s.changes) {
			to, kept := s.keptTo[i]
			if kept && c.Truncate {
				size = min(size, c.End) // the bytes that it has removed do not return
			}
			for _, old := range c.Undo {
				if !kept && old.at < size && !yield(old.at, old.data[:min(pageSize, size-old.at)]) {
					return
				}
			}
			for at := max(to, c.Pos); !c.Truncate && c.Undo == nil && at < min(c.End, size); at += pageSize - at%pageSize {
				if !yield(at, zeroPage[:min(c.End-at, size-at, pageSize-at%pageSize)]) {
					return
				}
			}
		}
	}
}

const lostWrites = "lost some writes"

// tear gives a file its content after a power failure that keeps the journal up to the change last. It describes the effect, if any.
func (m *Machine) tear(in *inode, last int64) (effect string) {
	m.recordFilledHoles(in)
	u, before := in.unsynced, in.size()
	if len(u.changes) == 0 {
		return ""
	}
	end := before
	for i := len(u.changes) - 1; i >= 0; i-- { // the kernel may have written less than a program asked for
		u.changes[i].End, end = min(u.changes[i].End, end), u.changes[i].OldSize
	}
	for i := range u.changes[:u.assumed] {
		u.changes[i].Entry = m.journal.assumed
	}
	s := survivors{u.changes, map[int]int64{}}
	size := ext4.Replay(s, u.changes, last, luck{m.s.rand, m.s.rand.IntN(2) == 0})
	for at, old := range s.undo(size) {
		if !bytes.HasPrefix(in.data.page(at), old) {
			in.data.write(old, at)
			effect = lostWrites
		}
	}
	in.data.truncate(size)
	if size != before {
		return fmt.Sprintf("has %d bytes instead of %d", size, before)
	}
	return effect
}
