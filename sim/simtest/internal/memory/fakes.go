package memory

import (
	"path"
	"slices"
	"strings"
)

// A fake database and a buffer both keep records beyond a kill. Only the code that writes them tells them apart.

func (f frame) isOfTest() bool { return f.isOwn() && strings.HasSuffix(f.File, "_test.go") }

func (f frame) isOfService() bool { return f.isOwn() && !f.isOfTest() }

// isFake reports whether an object belongs to something that stands for a server.
func (h *Heap) isFake(o object) bool {
	s := o.site
	if !o.ofProcess || !s.isDirect() || !o.ofTest && !s.caller().isOfTest() {
		return false
	}
	test := slices.IndexFunc(s.frames, frame.isOfTest)
	isCallback := test >= 0 && slices.ContainsFunc(s.frames[test:], frame.isOfService)
	return isCallback || h.isSlowCall(s)
}

// isWrittenFake reports whether a process has made an object for a fake, or for what may be one.
func (h *Heap) isWrittenFake(o object) bool { return h.isFake(o) || o.ofProcess && o.isLocalOfTest() }

// isLocalOfTest reports whether the code of the test has made an object that no package variable leads to.
func (o object) isLocalOfTest() bool {
	return !o.inStatic && o.site.isDirect() && o.site.caller().isOfTest() && !o.site.has("runtime.makechan")
}

// receiver identifies the type of a method with a pointer receiver, also for its closures. It is "" for other functions.
func (f frame) receiver() string {
	i := strings.LastIndex(f.Function, "(*")
	if i < 0 {
		return ""
	}
	name, _, _ := strings.Cut(f.Function[i:], ")")
	return path.Dir(f.File) + name
}

// habits is what the code of the user has done in processes so far.
type habits struct {
	waits map[string]bool // functions that wait for a time, by themselves or through others of their file
	// active has the types that run a goroutine, call a library or are called by one. They are parts of the service.
	active map[string]bool
}

// isSlowCall reports whether the allocating method looks like a fake store: it sleeps, and its type does no background work.
func (h *Heap) isSlowCall(s *site) bool {
	receiver := s.caller().receiver()
	if receiver == "" {
		return false
	}
	if h.habits == nil {
		h.habits = &habits{map[string]bool{}, map[string]bool{}}
		for _, stack := range stacksOfProcesses() {
			h.habits.add(h.siteOf(stack))
		}
	}
	return !h.habits.active[receiver] && slices.ContainsFunc(s.frames, func(f frame) bool { return f.receiver() == receiver && h.habits.waits[f.Function] })
}

func (b *habits) add(s *site) {
	frames := slices.DeleteFunc(slices.Clone(s.frames), func(f frame) bool { return f.origin == Standard })
	waits := s.has("time.Sleep", "time.NewTimer")
	for i, f := range frames {
		waits = waits && f.File == frames[0].File
		if waits {
			b.waits[f.Function] = true
		}
		if f.isOwn() && (i+1 == len(frames) || frames[i+1].origin == Library || i > 0 && frames[i-1].origin == Library) {
			b.active[f.receiver()] = true
		}
	}
}
