package memory

import (
	"bytes"
	"slices"
	"strings"
	"unsafe"
)

// Snapshot has the content of package variables, and of all that they lead to.
type Snapshot struct {
	heap      *Heap
	variables []variable
	objects   []object
	contents  [][]byte
	alive     []unsafe.Pointer // the collector sees no pointer in contents
}

// registries are the variables of the standard library in which a program registers names at its start. The simulator uses the others.
var registries = []string{"net/http.defaultServeMux", "net/http.DefaultServeMux", "flag.CommandLine", "expvar.vars", "database/sql.drivers"}

// Snapshot copies the variables of some origins. The registries count as Library.
func (h *Heap) Snapshot(origins []Origin) *Snapshot {
	defer h.begin()()
	s := &Snapshot{heap: h}
	for _, v := range h.variables {
		origin := h.originOf(v.name, "")
		if slices.Contains(registries, v.name) {
			origin = Library
		}
		if isGenerated := strings.Contains(v.name, "..") || strings.Contains(v.name, ":"); v.size > 0 && !isGenerated && slices.Contains(origins, origin) {
			s.variables = append(s.variables, v)
		}
	}
	s.objects = s.reached()
	for _, o := range s.objects {
		s.contents = append(s.contents, bytes.Clone(o.bytes))
		eachPointer(o.bytes, func(_ uintptr, to unsafe.Pointer, _ string) { s.alive = append(s.alive, to) })
	}
	return s
}

func (s *Snapshot) reached() []object {
	w := s.heap.newWalk()
	for _, v := range s.variables {
		w.todo = append(w.todo, v.object())
	}
	return w.rest()
}

// Restore gives the variables their old content, except those that lead to a fake. It returns the names of those that had changed.
// It can break a process that is running, so such a run only serves for a comparison.
func (s *Snapshot) Restore() (changed []string) {
	return s.RestoreSome(func(string, bool) bool { return true })
}

// RestoreSome is Restore for the wanted parts of variables. An object that a library has made may belong to a database.
func (s *Snapshot) RestoreSome(wanted func(variable string, ofLibrary bool) bool) (changed []string) {
	defer s.heap.begin()()
	hasFake := map[string]bool{}
	for _, o := range s.reached() {
		hasFake[o.variable] = hasFake[o.variable] || s.heap.isFake(o)
	}
	for i, o := range s.objects {
		if wanted(o.variable, o.site != nil && !o.site.isDirect()) && !hasFake[o.variable] && !bytes.Equal(o.bytes, s.contents[i]) {
			overwrite(o.bytes, s.contents[i])
			changed = append(changed, o.variable)
		}
	}
	slices.Sort(changed)
	return slices.Compact(changed)
}
