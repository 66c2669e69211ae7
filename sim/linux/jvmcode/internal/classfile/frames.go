package classfile

import (
	"math"
	"slices"
	"strings"
)

// frame is an entry of the StackMapTable: the types that the verifier expects at a position.
type frame struct {
	at            int
	kind          int         // in the form with a position of two bytes
	locals, stack []valueType // as the entry lists them
}

type valueType struct{ kind, operand int }

// The kinds of frames and of their types.
const (
	frameOneItem         = 64
	frameReserved        = 128
	frameOneItemExtended = 247
	frameSameExtended    = 251 // lower kinds remove local variables, and higher ones add some
	frameFull            = 255

	typeTop           = 0
	typeDouble        = 3
	typeLong          = 4
	typeObject        = 7
	typeUninitialized = 8
)

func (m *Method) readFrames(r *reader) {
	types := func(n int) (all []valueType) {
		for ; n > 0 && !r.failed; n-- {
			t := valueType{kind: r.u1()}
			if t.kind >= typeObject {
				t.operand = r.u2()
			}
			all = append(all, t)
		}
		return all
	}
	at := -1
	r.each(func() {
		f := frame{kind: r.u1()}
		switch {
		case f.kind < frameOneItem:
			f.kind, at = frameSameExtended, at+1+f.kind
		case f.kind < frameReserved:
			f.kind, at = frameOneItemExtended, at+1+f.kind-frameOneItem
		default:
			at += 1 + r.u2()
		}
		switch f.at = at; f.kind {
		case frameOneItemExtended:
			f.stack = types(1)
		case frameFull:
			f.locals = types(r.u2())
			f.stack = types(r.u2())
		default:
			f.locals = types(f.kind - frameSameExtended)
		}
		m.frames = append(m.frames, f)
	})
}

// movedFrames returns the StackMapTable. Inserted calls change no type, so only the positions change.
func (m *Method) movedFrames(l *layout) []byte {
	frames := m.frames
	if m.atThrow != nil {
		f := frame{at: m.size, kind: frameFull, stack: []valueType{{typeObject, m.class.addClass("java/lang/Throwable")}}}
		for _, slot := range m.lastingReferences() {
			f.locals = append(f.locals, make([]valueType, slot-len(f.locals))...)
			f.locals = append(f.locals, valueType{typeObject, m.class.addClass("java/lang/Object")})
		}
		frames = append(slices.Clip(frames), f)
	}
	out, last := u2(nil, len(frames)), -1
	for _, f := range frames {
		out = u2(append(out, byte(f.kind)), l.label(f.at)-last-1)
		last = l.label(f.at)
		for _, types := range [][]valueType{f.locals, f.stack} {
			if f.kind == frameFull {
				out = u2(out, len(types))
			}
			for _, t := range types {
				out = append(out, byte(t.kind))
				switch t.kind {
				case typeObject:
					out = u2(out, t.operand)
				case typeUninitialized: // it names the instruction new itself
					out = u2(out, l.instructions[t.operand])
				}
			}
		}
	}
	return out
}

// parameters returns the local variables at the beginning. It tells only references and sizes apart.
func (m *Method) parameters() (locals []valueType) {
	switch {
	case m.Name == "<init>":
		locals = append(locals, valueType{kind: typeTop})
	case m.Flags&static == 0:
		locals = append(locals, valueType{kind: typeObject})
	}
	rest := strings.TrimPrefix(m.Descriptor, "(")
	for rest != "" && rest[0] != ')' {
		t := valueType{kind: typeTop}
		switch rest[0] {
		case 'L', '[':
			t.kind = typeObject
		case 'J', 'D':
			t.kind = typeLong
		}
		locals, rest = append(locals, t), strings.TrimLeft(rest, "[")
		if strings.HasPrefix(rest, "L") {
			_, rest, _ = strings.Cut(rest, ";")
		} else if rest != "" {
			rest = rest[1:]
		}
	}
	return locals
}

// eachFrame calls f with the slots that have references: at the beginning, and then at each frame.
func (m *Method) eachFrame(f func(at int, references []int)) {
	locals := m.parameters()
	f(0, referencesIn(locals))
	for _, next := range m.frames {
		switch {
		case next.kind == frameFull:
			locals = next.locals
		case next.kind > frameSameExtended:
			locals = slices.Concat(locals, next.locals)
		case next.kind > frameOneItemExtended:
			locals = locals[:max(0, len(locals)-(frameSameExtended-next.kind))]
		}
		f(next.at, referencesIn(locals))
	}
}

func referencesIn(locals []valueType) (slots []int) {
	slot := 0
	for _, t := range locals {
		if t.kind == typeObject && slot <= math.MaxUint8 {
			slots = append(slots, slot)
		}
		slot++
		if t.kind == typeLong || t.kind == typeDouble {
			slot++
		}
	}
	return slots
}

// referencesAt returns the slots with references. They are known only at the beginning, and at the targets of jumps and exceptions.
func (m *Method) referencesAt(position int) (slots []int) {
	m.eachFrame(func(at int, references []int) {
		if at == position {
			slots = references
		}
	})
	return slots[:min(len(slots), mostLocals)]
}

// lastingReferences returns the slots that have references in the whole method.
func (m *Method) lastingReferences() []int {
	slots := m.referencesAt(0)
	m.eachFrame(func(_ int, references []int) {
		slots = slices.DeleteFunc(slots, func(slot int) bool { return !slices.Contains(references, slot) })
	})
	for _, i := range m.Code {
		if a, ok := i.access(); ok && a.store && a.kind != kindReference {
			size := 1 + a.kind%2
			slots = slices.DeleteFunc(slots, func(slot int) bool { return slot >= a.slot && slot < a.slot+size })
		}
	}
	return slots
}
