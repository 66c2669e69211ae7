package memory

import (
	"slices"
	"unsafe"
)

// Holder is shared memory that has a text.
type Holder struct {
	Variable string // the package variable that leads to it, or ""
	Line     string // of the user's code that has made it, or ""
	// Fake says that it is meant to outlive processes. Direct says that it is a container of the user's own code.
	Fake, Direct bool
	// OfTest says that only the code of the test has it. It is a fake, or the buffer of a service that is written in the test.
	OfTest bool
	// OfProcess says that a process has made it or the text, and not a server of the test.
	OfProcess bool
}

// Holders searches the strings and byte slices that package variables and roots lead to. The result has a list for each of the functions
// in wanted. hasFakes says that a process has written anything to a fake.
func (h *Heap) Holders(roots []unsafe.Pointer, wanted []func(text string) bool) (found [][]Holder, hasFakes bool) {
	defer h.begin()()
	found = make([][]Holder, len(wanted))
	for _, o := range h.shared(roots) {
		hasFakes = hasFakes || h.isWrittenFake(o)
		eachPointer(o.bytes, func(_ uintptr, to unsafe.Pointer, text string) {
			for i, matches := range wanted {
				if text == "" || !matches(text) {
					continue
				}
				x := h.holderOf(o, to)
				if (x.Line != "" || x.Direct) && !slices.Contains(found[i], x) {
					found[i] = append(found[i], x)
				}
			}
		})
	}
	return found, hasFakes
}

// holderOf describes an object that points to a text. No line has made static memory, so that gets the line of the text.
func (h *Heap) holderOf(o object, text unsafe.Pointer) Holder {
	const tiny = 16 // the runtime packs small texts into blocks of this size, so their maker is not known
	block, stack, ofProcess := objectAt(text)
	switch isTiny := len(block) <= tiny; {
	case o.site == nil && isTiny:
		return Holder{Variable: o.variable, Direct: true, OfProcess: true}
	case o.site == nil && ofProcess:
		o.site, o.ofProcess = h.siteOf(stack), true
		return Holder{Variable: o.variable, Line: o.site.line(), Fake: h.isFake(o), Direct: true, OfProcess: true}
	case o.site == nil:
		return Holder{}
	case isTiny:
		ofProcess = o.site.isOfSetUp()
	}
	return Holder{Variable: o.variable, Line: o.site.line(), Fake: h.isFake(o), OfTest: o.isLocalOfTest(), OfProcess: o.ofProcess || ofProcess,
		Direct: o.site.isDirect() && (o.ofProcess || o.inStatic || o.site.has("runtime.makechan"))}
}

// shared returns the objects that outlive a process. If several ways lead to one, the user's variables come first, and then the roots.
func (h *Heap) shared(roots []unsafe.Pointer) []object {
	w := h.newWalk()
	fromVariables := func(own bool) []object {
		eachPointer(nil, func(slot uintptr, to unsafe.Pointer, _ string) {
			if v := h.variables.at(slot); v == nil {
				w.follow(object{inStatic: true}, to)
			} else if origin := h.originOf(v.name, ""); origin != Simulator && (origin == Own) == own {
				w.follow(object{inStatic: true, variable: v.name}, to)
			}
		})
		return w.rest()
	}
	all := fromVariables(true)
	for _, v := range h.variables {
		if v.size > 0 && h.originOf(v.name, "") == Own {
			all = append(all, v.object())
		}
	}
	for _, p := range roots {
		w.follow(object{}, p)
	}
	all = append(all, w.rest()...)
	return append(all, fromVariables(false)...)
}
