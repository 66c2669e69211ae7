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
}

// Holders searches the strings and byte slices that package variables and roots lead to. The result has a list for each of the functions
// in wanted. hasFakes says that a process has written anything to a fake.
func (h *Heap) Holders(roots []unsafe.Pointer, wanted []func(text string) bool) (found [][]Holder, hasFakes bool) {
	defer h.begin()()
	found = make([][]Holder, len(wanted))
	for _, o := range h.shared(roots) {
		hasFakes = hasFakes || h.isFake(o) || o.ofProcess && o.isLocalOfTest()
		eachPointer(o.bytes, func(_ uintptr, _ unsafe.Pointer, text string) {
			for i, matches := range wanted {
				if text == "" || !matches(text) {
					continue
				}
				x := Holder{Variable: o.variable, Line: o.site.line(), Fake: h.isFake(o), OfTest: o.isLocalOfTest()}
				x.Direct = o.site.isDirect() && (o.ofProcess || o.inStatic || o.site.has("runtime.makechan"))
				if x.Line != "" && !slices.Contains(found[i], x) {
					found[i] = append(found[i], x)
				}
			}
		})
	}
	return found, hasFakes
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
	for _, p := range roots {
		w.follow(object{}, p)
	}
	all = append(all, w.rest()...)
	return append(all, fromVariables(false)...)
}
