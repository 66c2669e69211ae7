package classfile

import (
	"cmp"
	"slices"
)

// Method is a method that has code. Positions in it are those before any insertion.
type Method struct {
	Name, Descriptor string
	Flags            int
	Code             []Instruction
	Lines            []Line // in the order of the code
	Catches          []Catch

	class          *Class
	attribute      attribute
	stack, locals  int
	size           int
	codeAttributes []attribute
	before         map[int][]byte
	frames         []frame
	atThrow        []byte
}

// Line says that the code of a line of source begins at a position.
type Line struct{ At, Number int }

// Catch is an entry of the exception table: the code at Handler gets the exceptions of the positions from From to before To.
type Catch struct {
	From, To, Handler int
	Type              string // "" for all exceptions
	index             int    // of Type
}

// Instruction is an instruction of a method.
type Instruction struct {
	At      int
	Op      byte
	Targets []int // of a jump or a switch
	bytes   []byte
}

// The opcodes that the package treats in their own way.
const (
	opPushByte       = 0x10
	opLoadConstant   = 0x13
	opLoadReference  = 0x19
	opFirstStore     = 0x36
	opStoreReference = 0x3a
	opStoreInArray   = 0x53
	opDup            = 0x59
	opIncrement      = 0x84
	opFirstIf        = 0x99
	opGoto           = 0xa7
	opJsr            = 0xa8
	opRet            = 0xa9
	opTableSwitch    = 0xaa
	opLookupSwitch   = 0xab
	opFirstReturn    = 0xac
	opLastReturn     = 0xb1
	opFirstInvoke    = 0xb6
	opInvokeStatic   = 0xb8
	opLastInvoke     = 0xb9
	opNew            = 0xbb
	opNewArray       = 0xbd
	opThrow          = 0xbf
	opWide           = 0xc4
	opIfNull         = 0xc6
	opIfNotNull      = 0xc7
	opGotoWide       = 0xc8
	opJsrWide        = 0xc9
)

// sizes has a digit for the size of each opcode, in rows of 32. A zero stands for a size that varies.
const sizes = "11111111111111112323322222111111" +
	"11111111111111111111112222211111" +
	"11111111111111111111111111111111" +
	"11111111111111111111111111111111" +
	"11113111111111111111111113333333" +
	"33333333320011111133333335532311" +
	"3311043355"

// access is a load or a store of a local variable.
type access struct {
	store bool
	kind  int // int, long, float, double or reference, from 0
	slot  int
}

const kindReference = opStoreReference - opFirstStore

func (i Instruction) access() (a access, ok bool) {
	const firstLoad, kinds = opLoadReference - kindReference, kindReference + 1
	op := int(i.Op)
	if op == opWide {
		op, a.slot = int(i.bytes[1]), int(be.Uint16(i.bytes[2:]))
	} else if len(i.bytes) == 2 {
		a.slot = int(i.bytes[1])
	}
	a.store, a.kind = op >= opFirstStore, op-firstLoad
	if a.store {
		a.kind = op - opFirstStore
	}
	if short := a.kind - kinds; short >= 0 { // each kind has four opcodes without an operand
		a.kind, a.slot = short/4, short%4
	}
	return a, a.kind >= 0 && a.kind < kinds
}

// Moves reports whether the instruction only loads a reference from a local variable, or stores one in it.
func (i Instruction) Moves() bool {
	a, ok := i.access()
	return ok && a.kind == kindReference
}

// Throws reports whether the instruction throws an exception.
func (i Instruction) Throws() bool { return i.Op == opThrow }

// Returns reports whether the instruction returns from the method.
func (i Instruction) Returns() bool { return i.Op >= opFirstReturn && i.Op <= opLastReturn }

// Continues reports whether the next instruction can follow.
func (i Instruction) Continues() bool {
	return !i.Throws() && !i.Returns() && i.Op != opGoto && i.Op != opGotoWide && i.Op != opRet && !i.isSwitch()
}

func (i Instruction) isSwitch() bool { return i.Op == opTableSwitch || i.Op == opLookupSwitch }

// Operand returns the class that an instruction instantiates, or the name of the method that it calls, or "".
func (m *Method) Operand(i Instruction) string {
	c := m.class
	switch {
	case i.Op == opNew:
		return c.className(int(be.Uint16(i.bytes[1:])))
	case i.Op >= opFirstInvoke && i.Op <= opLastInvoke:
		return c.text(c.field(c.field(int(be.Uint16(i.bytes[1:])), 1), 0))
	}
	return ""
}

// CallsOverload reports whether the method calls one of its own class and name.
func (m *Method) CallsOverload() bool {
	c := m.class
	return slices.ContainsFunc(m.Code, func(i Instruction) bool {
		return m.Operand(i) == m.Name && c.className(c.field(int(be.Uint16(i.bytes[1:])), 0)) == c.Name
	})
}

// Size returns the number of bytes of the code.
func (m *Method) Size() int { return m.size }

// From returns the instructions from a position on.
func (m *Method) From(at int) []Instruction {
	n, _ := slices.BinarySearchFunc(m.Code, at, func(i Instruction, at int) int { return cmp.Compare(i.At, at) })
	return m.Code[n:]
}

// LineAt returns the line of source of a position, or 0.
func (m *Method) LineAt(at int) (number int) {
	for _, l := range m.Lines {
		if l.At <= at {
			number = l.Number
		}
	}
	return number
}

func (c *Class) readMethod(r *reader) {
	m := &Method{class: c, Flags: r.u2(), Name: c.text(r.u2()), Descriptor: c.text(r.u2()), before: map[int][]byte{}}
	for _, a := range c.attributes(r) {
		if a.name == "Code" {
			m.attribute = a
			complete := m.readCode(&reader{b: a.data})
			r.failed = r.failed || !complete
			c.Methods = append(c.Methods, m)
		}
	}
}

func (m *Method) readCode(r *reader) (complete bool) {
	m.stack, m.locals, m.size = r.u2(), r.u2(), r.s4()
	code := &reader{b: r.bytes(m.size)}
	for code.at < len(code.b) {
		m.Code = append(m.Code, readInstruction(code))
	}
	r.each(func() {
		c := Catch{From: r.u2(), To: r.u2(), Handler: r.u2(), index: r.u2()}
		c.Type = m.class.className(c.index)
		m.Catches = append(m.Catches, c)
	})
	m.codeAttributes = m.class.attributes(r)
	for _, a := range m.codeAttributes {
		table := &reader{b: a.data}
		switch a.name {
		case "LineNumberTable":
			table.each(func() { m.Lines = append(m.Lines, Line{table.u2(), table.u2()}) })
		case "StackMapTable":
			m.readFrames(table)
		}
		r.failed = r.failed || table.failed
	}
	slices.SortStableFunc(m.Lines, func(a, b Line) int { return cmp.Compare(a.At, b.At) })
	return !r.failed && !code.failed && len(m.Code) > 0
}

func readInstruction(r *reader) Instruction {
	i := Instruction{At: r.at}
	i.Op = byte(r.u1())
	jump := func(offset int) { i.Targets = append(i.Targets, i.At+offset) }
	switch op := i.Op; {
	case int(op) >= len(sizes):
		r.bytes(-1)
	case op >= opFirstIf && op <= opJsr || op == opIfNull || op == opIfNotNull:
		jump(int(int16(r.u2())))
	case op == opGotoWide || op == opJsrWide:
		jump(r.s4())
	case op == opWide:
		if r.u1() == opIncrement {
			r.u2()
		}
		r.u2()
	case i.isSwitch():
		r.bytes(padding(i.At))
		jump(r.s4())
		n := r.s4()
		if op == opTableSwitch {
			n = r.s4() - n + 1
		}
		for ; n > 0 && !r.failed; n-- {
			if op == opLookupSwitch {
				r.s4()
			}
			jump(r.s4())
		}
	default:
		r.bytes(int(sizes[op]-'0') - 1)
	}
	i.bytes = r.b[i.At:r.at]
	return i
}

// padding returns the number of bytes between the opcode of a switch and its operands.
func padding(at int) int { return 3 - at%4 }
