package report

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"trial/internal/escape"
	"trial/internal/phrase"
	"trial/internal/program"
	"trial/internal/service/spec"
	"trial/internal/verdict"
)

// Code says which parts of the user's code have run in any run of a trial. It counts the files that programs have loaded.
type Code struct {
	Lines       int      `json:"lines"`
	LinesRun    int      `json:"linesRun"`
	Handlers    int      `json:"handlers"`
	HandlersRun int      `json:"handlersRun"`
	NeverRun    []string `json:"handlersNeverRun"` // as in billing.py:41
	// CallHandlers counts the handlers whose guarded lines have made a request of Kafka, SQL, Redis or HTTP.
	CallHandlers    int `json:"callHandlers"`
	CallHandlersRun int `json:"callHandlersRun"`
}

// addCode completes the report of a pass with the coverage of its runs.
func (r *Report) addCode(c program.Coverage) {
	sources, files := NewSources(r.spec), map[string]program.FileCoverage{}
	for _, v := range r.spec.Services {
		own, wanted := c[v.Name]
		if wanted && len(own) == 0 && !v.IsGoPackage() && !v.IsGoExecutable() { // these have notes of their own
			r.noteUnwatched(v)
		}
		for path, lines := range own {
			name := cmp.Or(sources.Find(v.Name, path), path)
			if files[name] == nil {
				files[name] = program.FileCoverage{}
			}
			files[name].Add(lines)
		}
	}
	if len(files) > 0 {
		r.lines = files
		r.Code, r.lcov = summarize(files)
		r.noteHandlers(sources, files)
	}
}

// notInstrumented is the code of the notes about a service whose lines Trial cannot see.
const notInstrumented = "not-instrumented"

// noteGoExecutables says how the code of a Go program gets watched.
func (r *Report) noteGoExecutables() {
	for _, v := range r.spec.Services {
		if _, wanted := r.coverage.code[v.Name]; wanted && v.IsGoExecutable() && !r.spec.Promised(spec.Linearizable) { // that guarantee blames no line
			r.Notes = append(r.Notes, verdict.Notef(notInstrumented, "%s is not instrumented, so failures show no source lines; run its Go package instead of the binary, as in go run ./cmd/app", v.Name))
			return
		}
	}
}

// noteUnwatched adds a note. It is only a detail if no program has a runtime with an agent, because the user can change nothing then.
func (r *Report) noteUnwatched(v *spec.Service) {
	note := verdict.Notef(notInstrumented, "%s is not instrumented: its runtime did not load Trial's agent, or --code must name its folders or packages", v.Name)
	note.Verbose = len(v.Code) == 0 && v.Container == nil && !r.coverage.hasRuntime
	r.Notes = append(r.Notes, note)
}

// summarize returns the counts of some files, and their LCOV. It has each handler also as a branch, which tools show on a line that has run.
func summarize(files map[string]program.FileCoverage) (*Code, []byte) {
	var lcov bytes.Buffer
	c, names, count := &Code{NeverRun: []string{}}, slices.Sorted(maps.Keys(files)), map[bool]int{true: 1}
	for _, name := range names {
		lines, before, bypasses := files[name], *c, 0
		fmt.Fprintf(&lcov, "TN:\nSF:%s\n", escape.Text(name))
		for _, n := range slices.Sorted(maps.Keys(lines)) {
			l := lines[n]
			l.Reached = l.Reached || l.Handled
			c.Lines, c.LinesRun = c.Lines+1, c.LinesRun+count[l.Reached]
			c.Handlers, c.HandlersRun = c.Handlers+count[l.Handler], c.HandlersRun+count[l.Handled]
			c.CallHandlers, c.CallHandlersRun = c.CallHandlers+count[l.Guards], c.CallHandlersRun+count[l.Guards && l.Handled]
			fmt.Fprintf(&lcov, "DA:%d,%d\n", n, count[l.Reached])
			if l.Handler {
				fmt.Fprintf(&lcov, "BRDA:%d,0,0,%d\n", n, count[l.Handled])
			}
			if l.Handler && l.Reached && !l.Handled { // lcov requires a taken branch on a line that has run: the way past the handler
				fmt.Fprintf(&lcov, "BRDA:%d,0,1,1\n", n)
				bypasses++
			}
			if l.Handler && !l.Handled {
				c.NeverRun = append(c.NeverRun, fmt.Sprint(program.ShortestPath(name, names), ":", n))
			}
		}
		fmt.Fprintf(&lcov, "BRF:%d\nBRH:%d\nLF:%d\nLH:%d\nend_of_record\n",
			c.Handlers-before.Handlers+bypasses, c.HandlersRun-before.HandlersRun+bypasses, c.Lines-before.Lines, c.LinesRun-before.LinesRun)
	}
	return c, lcov.Bytes()
}

// mostHandlers is the number of handlers that the text of a report names.
const mostHandlers = 12

// text returns the summary for a verbose report.
func (c *Code) text() string {
	if c == nil {
		return ""
	}
	text := fmt.Sprintf("%d of %s ran; ", c.LinesRun, phrase.Count(c.Lines, "line"))
	if c.Handlers == 0 {
		return text + "there are no error handlers"
	}
	text += fmt.Sprintf("%d of %s ran", c.HandlersRun, phrase.Count(c.Handlers, "error handler"))
	if n := len(c.NeverRun); n > 0 {
		text += "; never ran: " + escape.Text(strings.Join(c.NeverRun[:min(n, mostHandlers)], ", "))
	}
	if more := len(c.NeverRun) - mostHandlers; more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}
