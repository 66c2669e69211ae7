package memory

import (
	"fmt"
	"path"
	"runtime"
	"slices"
	"strings"
	"unsafe"

	"trial/sim/internal/process"
)

// Origin says whose code a function or a variable is.
type Origin int

// The origins.
const (
	Standard Origin = iota
	Simulator
	Library
	Own
)

// Heap reads the memory of this process.
type Heap struct {
	originOf  func(name, file string) Origin
	variables variables
	sites     map[uintptr]*site // by the address of their stack, which the runtime never frees
	habits    *habits           // nil until the present examination needs them
}

// New reads the symbols of the binary. Call it outside the bubble. originOf gets no file for a variable.
func New(originOf func(name, file string) Origin) *Heap {
	return &Heap{originOf: originOf, variables: readVariables(), sites: map[uintptr]*site{}}
}

// begin begins an examination. Its own objects stay out of the profile, as those of the driver of the bubble always do.
func (h *Heap) begin() (end func()) {
	h.habits = nil
	if process.Current() == 0 {
		return func() {}
	}
	process.Uninterrupted(true)
	return func() { process.Uninterrupted(false) }
}

type frame struct {
	runtime.Frame
	origin Origin
}

func (f frame) isIn(prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(f.Function, p) })
}

func (f frame) isOwn() bool { return f.origin == Own }

// site is a stack at which objects were made. The innermost frame is the first one.
type site struct {
	frames []frame
	closed bool // the objects belong to the simulator, the runtime or package testing
}

func (h *Heap) siteOf(stack []uintptr) *site {
	key := uintptr(unsafe.Pointer(unsafe.SliceData(stack)))
	if s := h.sites[key]; s != nil {
		return s
	}
	s := &site{}
	for frames, more := runtime.CallersFrames(stack), len(stack) > 0; more; {
		var f runtime.Frame
		f, more = frames.Next()
		s.frames = append(s.frames, frame{f, h.originOf(f.Function, f.File)})
	}
	maker := s.first(func(f frame) bool { return !f.isIn("runtime.", "internal/runtime/") })
	s.closed = maker.Function == "" || maker.isIn("testing.", "testing/", "os.", "time.", "internal/poll.", "internal/synctest.") ||
		s.has("runtime.acquireSudog") || s.caller().origin == Simulator
	h.sites[key] = s
	return s
}

func (s *site) first(is func(frame) bool) frame {
	if i := slices.IndexFunc(s.frames, is); i >= 0 {
		return s.frames[i]
	}
	return frame{}
}

func (s *site) has(prefixes ...string) bool {
	return slices.ContainsFunc(s.frames, func(f frame) bool { return f.isIn(prefixes...) })
}

// caller returns the innermost frame outside the standard library.
func (s *site) caller() frame { return s.first(func(f frame) bool { return f.origin != Standard }) }

// isDirect reports whether the user's code has made the object itself. The buffer of a connection or of a logger is not direct.
func (s *site) isDirect() bool {
	return s.first(func(f frame) bool {
		return !f.isIn("runtime.", "internal/", "slices.", "maps.", "sync.", "sync/", "container/", "bytes.", "strings.")
	}).isOwn()
}

// isOfSetUp reports whether the start of a package or a function that the simulator calls has made the object. A server has not.
func (s *site) isOfSetUp() bool {
	return s.has("runtime.doInit") || slices.ContainsFunc(s.frames, func(f frame) bool { return f.origin == Simulator })
}

// line returns the innermost line of the user's code, or "".
func (s *site) line() string {
	if f := s.first(frame.isOwn); f.File != "" {
		return fmt.Sprintf("%s:%d", path.Base(f.File), f.Line)
	}
	return ""
}

// object is a block of memory, with the way on which a walk has reached it.
type object struct {
	bytes    []byte
	inStatic bool   // the way begins at a package variable
	variable string // its name, or ""
	ofTest   bool   // the test has made an object on the way
	// site is that of the first object on the way that a process has made, or else that of this object. It is nil for static memory.
	site      *site
	ofProcess bool
}

// walk visits each object of the heap once.
type walk struct {
	*Heap
	seen map[uintptr]bool
	todo []object
}

func (h *Heap) newWalk() *walk { return &walk{Heap: h, seen: map[uintptr]bool{}} }

func (w *walk) follow(from object, p unsafe.Pointer) {
	bytes, stack, ofProcess := objectAt(p)
	at := uintptr(unsafe.Pointer(unsafe.SliceData(bytes)))
	if bytes == nil || w.seen[at] || w.siteOf(stack).closed {
		return
	}
	next := from
	next.bytes, w.seen[at] = bytes, true
	if !from.ofProcess {
		next.site, next.ofProcess = w.siteOf(stack), ofProcess
		next.ofTest = from.ofTest || !ofProcess && slices.ContainsFunc(next.site.frames, frame.isOfTest)
	}
	w.todo = append(w.todo, next)
}

// rest returns the objects that are to do, and all that they lead to.
func (w *walk) rest() []object {
	for i := 0; i < len(w.todo); i++ {
		eachPointer(w.todo[i].bytes, func(_ uintptr, to unsafe.Pointer, _ string) { w.follow(w.todo[i], to) })
	}
	found := w.todo
	w.todo = nil
	return found
}
