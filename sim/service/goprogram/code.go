package goprogram

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/linux"
	"trial/sim/linux/exits"
	"trial/sim/report"
	"trial/sim/service/blame"
	"trial/sim/service/promise"
)

// Handle leads to the code of a program in a run. A bubble.Program embeds one. It exports nothing, so it adds nothing to that API.
type Handle struct {
	world   *linux.World
	service *linux.Service
	built   Result
}

// Watch prepares a service that runs the result of a build. It must be called before World.Add.
func Watch(w *linux.World, s *linux.Service, built Result) Handle {
	if built.Path != "" && built.Unwatched == "" {
		s.Code = &linux.CodeSetting{}
	}
	return Handle{w, s, built}
}

func (h Handle) handle() Handle { return h }

// Holder is a type that embeds a Handle.
type Holder interface{ handle() Handle }

// CrashesInStops returns the defects with which a program has ended after its stop signal. The world must stand still.
func CrashesInStops(p Holder) []exits.Exit {
	h := p.handle()
	return xslices.Filter(h.world.Endings, func(e exits.Exit) bool { return e.Service == h.service.Name && e.Stopping && e.Counts() })
}

// LastCommit is blame.LastCommit for a machine of a program. The world must stand still.
func LastCommit(p Holder, machine string, by time.Duration) string {
	return blame.LastCommit(p.handle().world.CodeEvents(), machine, by)
}

// Explain returns the lines of a report about the code of a program, and corrects the cause of the failure by them.
// Each line begins with a line feed. The world must stand still.
func Explain(p Holder, failure *promise.Failure, saw *promise.Witness, crashes []promise.Crash) (l report.Lines) {
	h := p.handle()
	if why := h.built.Unwatched; why != "" {
		return report.Lines{{Label: "code", Text: fmt.Sprintf("%s is not watched: %.300s", h.service.Name, strings.Join(strings.Fields(why), " "))}}
	} else if h.service.Code == nil {
		return nil
	}
	run := blame.Run{Events: h.world.CodeEvents(), Machines: map[string]blame.Machine{}, Crashes: crashes, Now: h.world.Now(), Hide: h.world.Hide}
	machines := map[string]*linux.Machine{}
	for _, m := range h.service.Machines() {
		machines[m.Name()], run.Machines[m.Name()] = m, blame.MachineOf(m, saw.Tap)
	}
	for _, f := range run.Explain(failure) {
		m := machines[f.Machine]
		if m == nil || f.Aside {
			continue
		}
		holds := f.Behaviour == nil || f.Locate(projectOf(m))
		if shown, isShown := f.Shown(); holds && isShown {
			l.Add("code", shown.Text)
			l.AddIndented(xslices.Map(shown.Places, h.describe)...)
		}
	}
	return l
}

// describe names a line as go test does, by its path from the folder of the test.
func (h Handle) describe(p blame.Place) string {
	file, err := filepath.Rel(h.service.Dir, p.Path)
	if err != nil {
		file = p.Path
	}
	return strings.TrimSuffix(fmt.Sprintf("%s at %s:%d in %s", p.Role, file, p.Line, p.Function), " in ")
}

// projectOf returns the lines that may have chosen a setting of a machine's client.
func projectOf(m *linux.Machine) blame.Project {
	p, unreached := blame.Project{Others: func(func(string) bool) []blame.File { return nil }}, m.Unreached()
	for _, name := range m.CodeFiles() {
		text, _ := os.ReadFile(name) // no line of a missing file is named
		p.Load(name, strings.Split(string(text), "\n"), unreached[name])
	}
	return p
}
