// Package classfile reads the class files of JVMs, and inserts calls into their methods.
//
// It knows only what that needs. It copies all other parts, so it also reads the classes of later versions of Java.
//
// Not here: which calls to insert, which is package jvmcode.
package classfile

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
)

var be = binary.BigEndian

// errMalformed is the error for bytes that are no class file.
var errMalformed = errors.New("the class file is malformed")

// Flags of classes and methods.
const (
	static    = 0x0008
	Bridge    = 0x0040
	Synthetic = 0x1000
)

// Class is a class file. Names of classes have slashes, as in java/lang/String.
type Class struct {
	Name, Super string
	Flags       int
	// Source is the name of the source file without its directory, or "".
	Source string
	// SourceMap is the attribute SourceDebugExtension, in which Kotlin describes the lines of inline functions.
	SourceMap string
	Methods   []*Method // those that have code

	data    []byte
	major   int
	pool    [][]byte // each constant with its tag
	poolEnd int
	added   map[string]int
}

// reader reads a class file. After the end it returns zeros, and sets failed.
type reader struct {
	b      []byte
	at     int
	failed bool
}

func (r *reader) bytes(n int) []byte {
	if n < 0 || n > len(r.b)-r.at {
		r.failed, r.at = true, len(r.b)
		return make([]byte, 4)
	}
	r.at += n
	return r.b[r.at-n : r.at : r.at]
}

func (r *reader) u1() int { return int(r.bytes(1)[0]) }
func (r *reader) u2() int { return int(be.Uint16(r.bytes(2))) }
func (r *reader) s4() int { return int(int32(be.Uint32(r.bytes(4)))) }

// each reads a count of two bytes, and calls f that often.
func (r *reader) each(f func()) {
	for n := r.u2(); n > 0 && !r.failed; n-- {
		f()
	}
}

func u2(b []byte, values ...int) []byte {
	for _, v := range values {
		b = be.AppendUint16(b, uint16(v))
	}
	return b
}

// The tags of constants.
const (
	tagText        = 1
	tagInteger     = 3
	tagLong        = 5
	tagDouble      = 6
	tagClass       = 7
	tagMethod      = 10
	tagNameAndType = 12
)

// constantSizes has the size of each kind of constant but text, without its tag.
var constantSizes = map[int]int{3: 4, 4: 4, 5: 8, 6: 8, 7: 2, 8: 2, 9: 4, 10: 4, 11: 4, 12: 4, 15: 3, 16: 2, 17: 4, 18: 4, 19: 2, 20: 2}

const poolAt = 10

// Parse reads a class file. The result refers to data.
func Parse(data []byte) (*Class, error) {
	r, c := &reader{b: data}, &Class{data: data, added: map[string]int{}}
	if string(r.bytes(4)) != "\xca\xfe\xba\xbe" {
		return nil, errMalformed
	}
	r.u2()
	c.major = r.u2()
	if err := c.readPool(r); err != nil {
		return nil, err
	}
	c.Flags, c.Name, c.Super = r.u2(), c.className(r.u2()), c.className(r.u2())
	r.bytes(2 * r.u2())
	r.each(func() { // fields
		r.bytes(6)
		c.attributes(r)
	})
	r.each(func() { c.readMethod(r) })
	for _, a := range c.attributes(r) {
		switch {
		case a.name == "SourceFile" && len(a.data) == 2:
			c.Source = c.text(int(be.Uint16(a.data)))
		case a.name == "SourceDebugExtension":
			c.SourceMap = string(a.data)
		}
	}
	if r.failed {
		return nil, errMalformed
	}
	return c, nil
}

func (c *Class) readPool(r *reader) error {
	count := r.u2()
	c.pool = [][]byte{nil}
	for len(c.pool) < count && !r.failed {
		from := r.at
		tag := r.u1()
		size, known := constantSizes[tag]
		if tag == tagText {
			size = r.u2()
		} else if !known {
			return fmt.Errorf("%w: it has a constant of the unknown kind %d", errMalformed, tag)
		}
		r.bytes(size)
		c.pool = append(c.pool, r.b[from:r.at])
		if tag == tagLong || tag == tagDouble {
			c.pool = append(c.pool, nil)
		}
	}
	c.poolEnd = r.at
	if r.failed || len(c.pool) != count {
		return errMalformed
	}
	return nil
}

type attribute struct {
	name  string
	index int // of the name
	data  []byte
	end   int // in the bytes of the reader
}

func (c *Class) attributes(r *reader) (all []attribute) {
	r.each(func() {
		index := r.u2()
		data := r.bytes(r.s4())
		all = append(all, attribute{c.text(index), index, data, r.at})
	})
	return all
}

func (c *Class) text(i int) string {
	if i >= len(c.pool) || len(c.pool[i]) == 0 || c.pool[i][0] != tagText {
		return ""
	}
	return string(c.pool[i][3:])
}

// field returns the n-th index that the constant i consists of, or 0.
func (c *Class) field(i, n int) int {
	if i >= len(c.pool) || len(c.pool[i]) < 3+2*n {
		return 0
	}
	return int(be.Uint16(c.pool[i][1+2*n:]))
}

func (c *Class) className(i int) string { return c.text(c.field(i, 0)) }

// add returns the index of a new constant.
func (c *Class) add(constant []byte) int {
	if c.added[string(constant)] == 0 {
		c.added[string(constant)] = len(c.pool)
		c.pool = append(c.pool, constant)
	}
	return c.added[string(constant)]
}

func (c *Class) addText(s string) int {
	return c.add(append(u2([]byte{tagText}, len(s)), s...))
}

func (c *Class) addClass(name string) int { return c.add(u2([]byte{tagClass}, c.addText(name))) }

// Bytes returns the class file with the inserted code.
func (c *Class) Bytes() ([]byte, error) {
	var rest []byte
	from := c.poolEnd
	for _, m := range c.Methods {
		if len(m.before) == 0 && m.atThrow == nil {
			continue
		}
		code, err := m.rewritten()
		if err != nil {
			return nil, fmt.Errorf("method %s: %w", m.Name, err)
		}
		rest = append(rest, c.data[from:m.attribute.end-len(m.attribute.data)-4]...)
		rest = append(be.AppendUint32(rest, uint32(len(code))), code...)
		from = m.attribute.end
	}
	if len(c.pool) > math.MaxUint16 {
		return nil, errors.New("the class has too many constants")
	}
	out := u2(append([]byte{}, c.data[:poolAt-2]...), len(c.pool))
	for _, constant := range c.pool {
		out = append(out, constant...)
	}
	return append(append(out, rest...), c.data[from:]...), nil
}
