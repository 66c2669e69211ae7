// Package stacks reads the thread dumps of JVMs, Go, Python and Node, and shortens them to the threads that tell most.
//
// # Invariants
//
//   - any text is accepted; what is no thread is left out
//
// Not here: how a program is made to print its dump (package sim/linux/supervisor).
package stacks

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
)

// Thread is a thread or a goroutine.
type Thread struct {
	Name, State string
	Blocked     bool    // it waits for a lock
	Runs        bool    // it does not wait
	Frames      []Frame // the innermost first
}

// Frame is a call that has not returned.
type Frame struct {
	Text   string
	Origin Origin
}

// Origin says whose code a frame is, as far as its name tells.
type Origin int

// The origins, from the least telling one on.
const (
	Runtime Origin = iota // with the standard library
	Library
	Own
)

// A summary has all threads in the program's own code, and others among the first mostThreads. It has so many frames of each, and so
// many more from within a library.
const mostThreads, mostFrames, mostInner = 3, 4, 3

// origin returns the most telling origin of the frames.
func (t Thread) origin() (o Origin) {
	for _, f := range t.Frames {
		o = max(o, f.Origin)
	}
	return o
}

// The weights of threads, from the least telling one on.
const (
	inRuntime = iota
	inLibrary
	awaitsWork // in the program's own code
	inOwnCode
	blockedInLibrary
	inHandler // a library has called the program's own code
	blockedInOwnCode
	running
)

// idleCall matches the calls in which a healthy thread waits for work, or for the end of its program.
var idleCall = regexp.MustCompile(`(?i)(^|\.)(poll\w*|consume|(fetch|read)message|get(one|many)|run(_\w+)?|\w*serve\w*|accept|selectgo|sleep|join|\(\*WaitGroup\)\.Wait) \(`)

// weight orders the threads of a summary, so that the stuck one is first.
func (t Thread) weight() int {
	own := slices.IndexFunc(t.Frames, func(f Frame) bool { return f.Origin == Own })
	switch {
	case t.origin() == Runtime:
		return inRuntime
	case t.Runs:
		return running
	case t.Blocked && own >= 0:
		return blockedInOwnCode
	case t.Blocked:
		return blockedInLibrary
	case own < 0:
		return inLibrary
	case own > 0 && idleCall.MatchString(t.Frames[own-1].Text):
		return awaitsWork
	case slices.ContainsFunc(t.Frames[own:], isLibrary):
		return inHandler
	}
	return inOwnCode
}

func isLibrary(f Frame) bool { return f.Origin == Library }

// depth orders threads of equal weight. One that is stuck in its work has more frames than one that waits for work.
func (t Thread) depth() int {
	return xslices.Count(t.Frames, func(f Frame) bool { return f.Origin != Runtime })
}

// telling returns the innermost frames of the most telling origin, after the call that they wait in, and where that call
// waits within its library.
func (t Thread) telling() []Frame {
	origin := t.origin()
	tells := func(f Frame) bool { return f.Origin == origin }
	first := slices.IndexFunc(t.Frames, tells)
	call := max(first-1, 0)
	inner := xslices.Filter(t.Frames[:call], isLibrary)
	frames := slices.Concat(t.Frames[call:first], xslices.Filter(t.Frames, tells))
	return append(inner[:min(len(inner), mostInner)], frames[:min(len(frames), mostFrames)]...)
}

// group has threads that wait at one place.
type group struct {
	Thread
	count int
}

// Summary returns indented lines about the threads that run, wait for locks or are in the program's own code. Without such threads
// it shows those in libraries.
func Summary(threads []Thread) (lines []string) {
	threads = xslices.Filter(threads, func(t Thread) bool { return len(t.Frames) > 0 })
	var groups []group
	for _, t := range threads {
		same := func(g *group) bool { return g.State == t.State && slices.Equal(g.Frames, t.Frames) }
		xslices.FindOrAdd(&groups, group{Thread: t}, same).count++
	}
	slices.SortStableFunc(groups, func(a, b group) int {
		return cmp.Or(cmp.Compare(b.weight(), a.weight()), cmp.Compare(b.depth(), a.depth()))
	})
	left := len(threads)
	for i, g := range groups {
		if g.origin() != Own && (i >= mostThreads || g.weight() < min(groups[0].weight(), awaitsWork)) {
			continue
		}
		name := g.Name
		if g.count > 1 {
			name += fmt.Sprintf(" and %d more", g.count-1)
		}
		lines = append(lines, strings.TrimSuffix("  "+name+": "+g.State, ": "))
		for _, f := range g.telling() {
			lines = append(lines, "    "+f.Text)
		}
		left -= g.count
	}
	if left > 0 {
		lines = append(lines, "  and "+phrase.Count(left, "other thread"))
	}
	return lines
}
