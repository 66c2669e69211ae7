package simdisk

import (
	"math"
	"slices"
)

// damage is a range of a file that a fault has changed, with the bytes that belong there. It is a part of the
// content, so it follows the file through renames, truncations and power failures.
type damage struct {
	pos    int64
	intact []byte
}

// within returns the parts of the damage in the range [from, to).
func within(list []damage, from, to int64) (parts []damage) {
	for _, d := range list {
		if from, to := max(from, d.pos), min(to, d.pos+int64(len(d.intact))); from < to {
			parts = append(parts, damage{from, d.intact[from-d.pos : to-d.pos]})
		}
	}
	return parts
}

// forgetDamage ends the damage in the range [from, to).
func (c *content) forgetDamage(from, to int64) {
	if len(c.damage) > 0 {
		c.damage = append(within(c.damage, 0, from), within(c.damage, to, math.MaxInt64)...)
	}
}

// piece is a copy of a range of a file, with its damage.
type piece struct {
	pos    int64
	data   []byte
	damage []damage
}

// piece returns a copy of the range [from, to), which must exist.
func (c *content) piece(from, to int64) *piece {
	return &piece{from, c.bytes(from, to), within(c.damage, from, to)}
}

// part returns the range [from, to) of the file, which the piece must contain.
func (p *piece) part(from, to int64) *piece {
	return &piece{from, p.data[from-p.pos : to-p.pos], within(p.damage, from, to)}
}

func (p *piece) end() int64 { return p.pos + int64(len(p.data)) }

// restore writes a piece back.
func (c *content) restore(p *piece) {
	c.write(p.pos, p.data)
	c.damage = append(c.damage, p.damage...)
}

// overwrite is write for a program. If the program writes back damaged bytes that it has read, the damage stays.
func (c *content) overwrite(pos int64, b []byte) {
	if len(c.damage) == 0 {
		c.write(pos, b)
		return
	}
	kept := slices.DeleteFunc(within(c.damage, pos, pos+int64(len(b))), func(d damage) bool {
		end := d.pos + int64(len(d.intact))
		return string(c.bytes(d.pos, end)) != string(b[d.pos-pos:end-pos])
	})
	c.restore(&piece{pos, b, kept})
}

// corrupt overwrites existing bytes with wrong ones.
func (c *content) corrupt(pos int64, wrong []byte) {
	c.restore(&piece{pos, wrong, []damage{{pos, c.intact(pos, pos+int64(len(wrong)))}}})
}

// corrupt damages a file, also for the programs that have it open.
func (v *Volume) corrupt(f *inode, pos int64, wrong []byte) {
	f.data.corrupt(pos, wrong)
	v.cacheWrite(f, pos, wrong)
}

// intact returns a copy of the range [from, to) without its damage.
func (c *content) intact(from, to int64) []byte {
	b := c.bytes(from, to)
	for _, d := range within(c.damage, from, to) {
		copy(b[d.pos-from:], d.intact)
	}
	return b
}

// intactView is view without the damage.
func (c *content) intactView(from, to int64) []byte {
	if len(c.damage) == 0 {
		return c.view(from, to)
	}
	return c.intact(from, to)
}

// ReadIntact returns the bytes that a file would have without Rot and Misdirect. If the file has no such damage now, it
// returns nil.
func (v *Volume) ReadIntact(path string) []byte {
	if f := v.lookup(path); f != nil && len(f.data.damage) > 0 {
		return f.data.intact(0, f.data.size)
	}
	return nil
}
