package classfile

import (
	"errors"
	"math"
	"slices"
)

// errTooLarge is the error for a method that has no room for the inserted code.
var errTooLarge = errors.New("it is too large")

// Call is a call of a static method without a result. Its last parameter is an int.
type Call struct {
	Class, Method string
	// WithException gives the method the exception on the top of the stack as its first parameter, of the type Object.
	WithException bool
	// WithLocals then gives it an Object[] with the first local variables that are known to be references at the position.
	WithLocals bool
	Number     int
}

const (
	callStack  = 6 // the room that a call needs on the stack
	mostLocals = 16
)

func (c *Class) assemble(call Call, locals []int) (code []byte) {
	descriptor := "("
	if call.WithException {
		descriptor, code = descriptor+"Ljava/lang/Object;", append(code, opDup)
	}
	if call.WithLocals {
		descriptor += "[Ljava/lang/Object;"
		code = u2(append(code, opPushByte, byte(len(locals)), opNewArray), c.addClass("java/lang/Object"))
		for i, slot := range locals {
			code = append(code, opDup, opPushByte, byte(i), opLoadReference, byte(slot), opStoreInArray)
		}
	}
	code = u2(append(code, opLoadConstant), c.add(be.AppendUint32([]byte{tagInteger}, uint32(call.Number))))
	nameAndType := c.add(u2([]byte{tagNameAndType}, c.addText(call.Method), c.addText(descriptor+"I)V")))
	return u2(append(code, opInvokeStatic), c.add(u2([]byte{tagMethod}, c.addClass(call.Class), nameAndType)))
}

// Insert puts a call before the instruction at a position, and after the earlier calls there. Jumps to the position reach the calls.
func (m *Method) Insert(at int, call Call) {
	var locals []int
	if call.WithLocals {
		locals = m.referencesAt(at)
	}
	m.before[at] = append(m.before[at], m.class.assemble(call, locals)...)
}

// InsertAtThrow makes a call when an exception leaves the method. Its locals are parameters. It does nothing in a constructor, where
// one handler cannot cover the code before and after the call of super.
func (m *Method) InsertAtThrow(call Call) {
	if m.Name != "<init>" {
		m.atThrow = append(m.class.assemble(call, m.lastingReferences()), opThrow)
	}
}

// layout has the new positions by the old ones. The position after the last instruction is among them.
type layout struct {
	calls        map[int]int // where the inserted calls begin
	instructions map[int]int
	failed       bool // a position was not that of an instruction
}

func (l *layout) label(at int) int {
	moved, ok := l.calls[at]
	l.failed = l.failed || !ok
	return moved
}

func (m *Method) layout() *layout {
	l, at := &layout{calls: map[int]int{}, instructions: map[int]int{}}, 0
	for _, i := range m.Code {
		l.calls[i.At] = at
		at += len(m.before[i.At])
		l.instructions[i.At] = at
		if i.isSwitch() {
			at += padding(at) - padding(i.At)
		}
		at += len(i.bytes)
	}
	l.calls[m.size] = at
	return l
}

// rewritten returns the attribute Code.
func (m *Method) rewritten() ([]byte, error) {
	l := m.layout()
	end := l.label(m.size)
	if end+len(m.atThrow) > math.MaxInt16 || m.stack+callStack > math.MaxUint16 { // so each jump keeps its size
		return nil, errTooLarge
	}
	out := be.AppendUint32(u2(nil, m.stack+callStack, m.locals), uint32(end+len(m.atThrow)))
	for _, i := range m.Code {
		out = append(append(out, m.before[i.At]...), l.moved(i)...)
	}
	out = append(out, m.atThrow...)

	var catches []byte
	for _, c := range m.Catches {
		catches = u2(catches, l.label(c.From), l.label(c.To), l.label(c.Handler), c.index)
	}
	if m.atThrow != nil {
		catches = u2(catches, 0, end, end, 0)
	}
	out = append(u2(out, len(catches)/8), catches...)

	attributes := m.movedAttributes(l)
	out = u2(out, len(attributes))
	for _, a := range attributes {
		out = append(be.AppendUint32(u2(out, a.index), uint32(len(a.data))), a.data...)
	}
	if l.failed {
		return nil, errMalformed
	}
	return out, nil
}

// moved returns an instruction for its new position.
func (l *layout) moved(i Instruction) []byte {
	if len(i.Targets) == 0 {
		return i.bytes
	}
	at := l.instructions[i.At]
	offset := func(n int) int { return l.label(i.Targets[n]) - at }
	switch {
	case i.Op == opGotoWide || i.Op == opJsrWide:
		return be.AppendUint32([]byte{i.Op}, uint32(offset(0)))
	case !i.isSwitch():
		return u2([]byte{i.Op}, offset(0))
	}
	operands := slices.Clone(i.bytes[1+padding(i.At):])
	be.PutUint32(operands, uint32(offset(0)))
	const firstCase = 12
	step := 4
	if i.Op == opLookupSwitch {
		step = 8
	}
	for n := range len(i.Targets) - 1 {
		be.PutUint32(operands[firstCase+n*step:], uint32(offset(n+1)))
	}
	return slices.Concat([]byte{i.Op}, make([]byte, padding(at)), operands)
}

// movedAttributes returns the attributes of the code that JVMs and debuggers read. It leaves out the others, such as annotations
// of types, because their positions would be wrong.
func (m *Method) movedAttributes(l *layout) (moved []attribute) {
	for _, a := range m.codeAttributes {
		r := &reader{b: a.data}
		out := slices.Clone(a.data[:min(2, len(a.data))])
		switch a.name {
		case "LineNumberTable":
			r.each(func() { out = u2(out, l.label(r.u2()), r.u2()) })
		case "LocalVariableTable", "LocalVariableTypeTable":
			r.each(func() {
				from, size := r.u2(), r.u2()
				out = append(u2(out, l.label(from), l.label(from+size)-l.label(from)), r.bytes(6)...)
			})
		default:
			continue
		}
		l.failed = l.failed || r.failed
		moved = append(moved, attribute{index: a.index, data: out})
	}
	const firstWithFrames = 50 // Java 6
	if m.class.major >= firstWithFrames {
		moved = append(moved, attribute{index: m.class.addText("StackMapTable"), data: m.movedFrames(l)})
	}
	return moved
}
