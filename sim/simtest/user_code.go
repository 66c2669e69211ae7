package simtest

import (
	"cmp"
	"path"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"

	"trial/internal/xslices"
	"trial/sim/simtest/internal/memory"
)

// userCode tells the code of a test and its services from that of libraries and of Trial.
type userCode struct {
	dirs []string // with the source of the test
}

// where returns the line of the test that has called Trial. This is the innermost line in the directories of the test, so that
// assertion libraries are skipped.
func (c userCode) where() string {
	frames := xslices.Filter(callers(), func(f frame) bool { return !c.isHarness(f) })
	if len(frames) == 0 {
		return ""
	}
	return frames[max(slices.IndexFunc(frames, c.isInTest), 0)].at()
}

func (c userCode) isInTest(f frame) bool { return slices.Contains(c.dirs, path.Dir(f.file)) }

// ownModules are the modules whose source is the user's: the main module, and those that it replaces by
// directories.
var ownModules = func() (own []string) {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return nil
	}
	for _, m := range append([]*debug.Module{&info.Main}, info.Deps...) {
		local := m.Version == "(devel)" || m.Replace != nil && m.Replace.Version == "" || m.Replace != nil && m.Replace.Version == "(devel)"
		if m.Path != "" && m.Path != simulator && local {
			own = append(own, m.Path)
		}
	}
	return own
}()

// simulator is the module of this package. Of its packages, only the examples are like the code of users.
const simulator = "trial"

// owns reports whether a frame is in the test's packages or in the user's modules.
func (c userCode) owns(f frame) bool {
	pkg := packagePath(f.fn)
	if c.isInTest(f) || strings.HasPrefix(pkg, simulator+"/examples/") {
		return true
	}
	return slices.ContainsFunc(ownModules, func(m string) bool { return pkg == m || strings.HasPrefix(pkg, m+"/") })
}

// isHarness reports whether a frame belongs to package simtest or to one of its parts, and not to their tests.
func (c userCode) isHarness(f frame) bool {
	pkg := packagePath(f.fn)
	return (pkg == simulator+"/sim/simtest" || strings.HasPrefix(pkg, simulator+"/sim/internal/")) && !strings.HasSuffix(f.file, "_test.go")
}

func (c userCode) originOf(name, file string) memory.Origin {
	f, pkg := frame{fn: name, file: file}, strings.ReplaceAll(packagePath(name), "%2e", ".")
	switch host, _, _ := strings.Cut(pkg, "/"); {
	case c.owns(f) && !c.isHarness(f):
		return memory.Own
	case strings.HasPrefix(pkg, simulator+"/"):
		return memory.Simulator
	case strings.Contains(host, "."):
		return memory.Library
	}
	return memory.Standard
}

// relevant is the number of lines of a stack in a report.
const relevant = 4

// shorten returns the position of the innermost frame of the user's code, and the first frames of
// this code. If there are none, it returns those of the stack itself.
func (c userCode) shorten(frames []frame) (at string, stack []string) {
	own := slices.DeleteFunc(slices.Clone(frames), func(f frame) bool { return !c.owns(f) || c.isHarness(f) })
	if len(own) == 0 {
		own = slices.DeleteFunc(slices.Clone(frames), func(f frame) bool { return strings.HasPrefix(f.fn, "runtime.") || f.fn == "panic" })
	}
	for _, f := range own[:min(len(own), relevant)] {
		stack = append(stack, f.String())
	}
	if len(own) == 0 {
		return "", nil
	}
	return own[0].at(), stack
}

// callOfUser returns the innermost call in the current stack that the user's code, or else a library, has made into other code.
func (c userCode) callOfUser() (at, callee string) {
	frames := xslices.Filter(callers(), func(f frame) bool { return !c.isHarness(f) })
	i := slices.IndexFunc(frames, c.owns)
	if i < 1 {
		i = slices.IndexFunc(frames, func(f frame) bool { return c.originOf(f.fn, f.file) == memory.Library })
	}
	i = max(i, 1)
	return frames[i].at(), path.Base(frames[i-1].fn)
}

// blame returns the goroutine that causes a failure, if possible one that runs the user's code.
func (c userCode) blame(all []goroutine, guilty func(goroutine) bool) goroutine {
	all = slices.DeleteFunc(all, func(g goroutine) bool { return !guilty(g) })
	for _, g := range all {
		if slices.ContainsFunc(g.frames, c.owns) {
			return g
		}
	}
	if len(all) == 0 {
		return goroutine{}
	}
	return all[0]
}

// stacksBelow tells where a goroutine waits, and those in the user's code that it has started.
func (c userCode) stacksBelow(main string) (lines []string) {
	const mostGoroutines = 12
	all := allStacks()
	family := xslices.Filter(all, func(g goroutine) bool { return strconv.Itoa(g.ID) == main })
	for i := 0; i < len(family) && len(lines) < mostGoroutines; i++ {
		g := family[i]
		family = append(family, xslices.Filter(all, func(child goroutine) bool { return child.Parent() == g.ID })...)
		if i == 0 || slices.ContainsFunc(g.frames, c.owns) {
			_, stack := c.shorten(g.frames)
			lines = xslices.AppendNew(lines, g.Status()+" at "+strings.Join(stack, ", called from "))
		}
	}
	return lines
}

// likeliest returns a few variables: those of the packages in the stack of a panic, and the user's own, unless there are only others.
func (c userCode) likeliest(variables []string, stack []frame) []string {
	const most = 4
	var list []string
	add := func(fits func(string) bool) {
		list = append(list, xslices.Filter(variables, func(v string) bool { return fits(v) && !slices.Contains(list, v) })...)
	}
	for _, f := range stack {
		add(func(v string) bool { return packagePath(v) == packagePath(f.fn) })
	}
	add(func(v string) bool { return c.originOf(v, "") == memory.Own })
	n := min(cmp.Or(len(list), len(variables)), most)
	return xslices.Map(append(list, variables...)[:n], path.Base)
}
