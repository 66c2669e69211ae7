package usercode

import (
	"cmp"
	"path"
	"reflect"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"

	"trial/internal/data/xslices"
	"trial/sim/simtest/internal/memory"
)

// Code tells the code of a test and its services from that of libraries and of Trial.
type Code struct {
	Dirs []string // with the source of the test
}

// Where returns the line of the test that has called Trial. This is the innermost line in the directories of the test, so that
// assertion libraries are skipped.
func (c Code) Where() string {
	frames := xslices.Filter(Callers(), func(f Frame) bool { return !c.IsHarness(f) })
	if len(frames) == 0 {
		return ""
	}
	return frames[max(slices.IndexFunc(frames, c.IsInTest), 0)].At()
}

// IsInTest reports whether a frame is in the directories of the test.
func (c Code) IsInTest(f Frame) bool { return slices.Contains(c.Dirs, path.Dir(f.File)) }

// ownModules are the modules whose source is the user's: the main module, and those that it replaces by
// directories.
var ownModules = func() (own []string) {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return nil
	}
	for _, m := range append([]*debug.Module{&info.Main}, info.Deps...) {
		local := m.Version == "(devel)" || m.Replace != nil && m.Replace.Version == "" || m.Replace != nil && m.Replace.Version == "(devel)"
		if m.Path != "" && m.Path != Simulator && local {
			own = append(own, m.Path)
		}
	}
	return own
}()

// Simulator is Trial's module, whose path a release changes. Of its packages, only the examples are like the code of users.
var Simulator = strings.TrimSuffix(reflect.TypeFor[Code]().PkgPath(), "/sim/simtest/internal/usercode")

// Owns reports whether a frame is in the test's packages or in the user's modules.
func (c Code) Owns(f Frame) bool {
	pkg := PackagePath(f.Fn)
	if c.IsInTest(f) || strings.HasPrefix(pkg, Simulator+"/examples/") {
		return true
	}
	return slices.ContainsFunc(ownModules, func(m string) bool { return pkg == m || strings.HasPrefix(pkg, m+"/") })
}

// IsHarness reports whether a frame belongs to package simtest or to one of its parts, and not to their tests.
func (c Code) IsHarness(f Frame) bool {
	pkg := strings.TrimPrefix(PackagePath(f.Fn), Simulator)
	return (pkg == "/sim/simtest" || pkg == "/sim/internal/gotest" || strings.HasPrefix(pkg, "/sim/simtest/internal/")) && !strings.HasSuffix(f.File, "_test.go")
}

// OriginOf says whose function or variable a name is. file may be "".
func (c Code) OriginOf(name, file string) memory.Origin {
	f, pkg := Frame{Fn: name, File: file}, strings.ReplaceAll(PackagePath(name), "%2e", ".")
	switch host, _, _ := strings.Cut(pkg, "/"); {
	case c.Owns(f) && !c.IsHarness(f):
		return memory.Own
	case strings.HasPrefix(pkg, Simulator+"/"):
		return memory.Simulator
	case strings.Contains(host, "."):
		return memory.Library
	}
	return memory.Standard
}

// relevant is the number of lines of a stack in a report.
const relevant = 4

// Shorten returns the position of the innermost frame of the user's code, and the first frames of
// this code. If there are none, it returns those of the stack itself.
func (c Code) Shorten(frames []Frame) (at string, stack []string) {
	own := slices.DeleteFunc(slices.Clone(frames), func(f Frame) bool { return !c.Owns(f) || c.IsHarness(f) })
	if len(own) == 0 {
		own = slices.DeleteFunc(slices.Clone(frames), func(f Frame) bool { return strings.HasPrefix(f.Fn, "runtime.") || f.Fn == "panic" })
	}
	for _, f := range own[:min(len(own), relevant)] {
		stack = append(stack, f.String())
	}
	if len(own) == 0 {
		return "", nil
	}
	return own[0].At(), stack
}

// CallOfUser returns the innermost call in the current stack that the user's code, or else a library, has made into other code.
func (c Code) CallOfUser() (at, callee string) {
	frames := xslices.Filter(Callers(), func(f Frame) bool { return !c.IsHarness(f) })
	i := slices.IndexFunc(frames, c.Owns)
	if i < 1 {
		i = slices.IndexFunc(frames, func(f Frame) bool { return c.OriginOf(f.Fn, f.File) == memory.Library })
	}
	i = max(i, 1)
	return frames[i].At(), path.Base(frames[i-1].Fn)
}

// Blame returns the goroutine that causes a failure, if possible one that runs the user's code.
func (c Code) Blame(all []Goroutine, guilty func(Goroutine) bool) Goroutine {
	all = slices.DeleteFunc(all, func(g Goroutine) bool { return !guilty(g) })
	for _, g := range all {
		if slices.ContainsFunc(g.Frames, c.Owns) {
			return g
		}
	}
	if len(all) == 0 {
		return Goroutine{}
	}
	return all[0]
}

// StacksBelow tells where a goroutine waits, and those in the user's code that it has started.
func (c Code) StacksBelow(main string) (lines []string) {
	const mostGoroutines = 12
	all := AllStacks()
	family := xslices.Filter(all, func(g Goroutine) bool { return strconv.Itoa(g.ID) == main })
	for i := 0; i < len(family) && len(lines) < mostGoroutines; i++ {
		g := family[i]
		family = append(family, xslices.Filter(all, func(child Goroutine) bool { return child.Parent() == g.ID })...)
		if i == 0 || slices.ContainsFunc(g.Frames, c.Owns) {
			_, stack := c.Shorten(g.Frames)
			lines = xslices.AppendNew(lines, g.Status()+" at "+strings.Join(stack, ", called from "))
		}
	}
	return lines
}

// Likeliest returns a few variables: those of the packages in the stack of a panic, and the user's own, unless there are only others.
func (c Code) Likeliest(variables []string, stack []Frame) []string {
	const most = 4
	var list []string
	add := func(fits func(string) bool) {
		list = append(list, xslices.Filter(variables, func(v string) bool { return fits(v) && !slices.Contains(list, v) })...)
	}
	for _, f := range stack {
		add(func(v string) bool { return PackagePath(v) == PackagePath(f.Fn) })
	}
	add(func(v string) bool { return c.OriginOf(v, "") == memory.Own })
	n := min(cmp.Or(len(list), len(variables)), most)
	return xslices.Map(append(list, variables...)[:n], path.Base)
}
