package report

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/internal/text/escape"
	"trial/internal/text/phrase"
	"trial/sim/linux"
	"trial/sim/service/spec"
	"trial/sim/verdict"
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
func (r *Report) addCode(c linux.Coverage) {
	sources, files := NewSources(r.spec), map[string]linux.FileCoverage{}
	for _, v := range r.spec.Services {
		for path, lines := range c[v.Name] {
			name := cmp.Or(sources.Find(v.Name, path), path)
			if files[name] == nil {
				files[name] = linux.FileCoverage{}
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

// noteUninstrumented names the code of each service that has run without instrumentation, and gives the best known reason.
func (r *Report) noteUninstrumented() {
	c, hasEnded := &r.coverage, r.Verdict != Stuck && r.Verdict != Interrupted
	for _, v := range r.spec.Services {
		files, wanted := c.code[v.Name]
		leftOut := xslices.Filter(c.leftOut, func(x linux.Uninstrumented) bool { return x.Service == v.Name })
		switch {
		case len(leftOut) > 0:
			r.noteLeftOut(v, leftOut)
		case !wanted || len(files) > 0 || v.IsGoPackage(): // the build of a Go package has its own note
		case v.IsGoExecutable():
			if !r.spec.Promised(spec.Linearizable) { // that guarantee blames no line
				r.Notes = append(r.Notes, verdict.Notef(notInstrumented, "%s is not instrumented, so Trial can't see which of its lines run; run its Go package instead of the binary, as in go run ./cmd/app", v.Name))
			}
		case !hasEnded: // the service may not have reached its code yet
		case len(v.Code) == 0 && v.Container == nil && !c.hasRuntime:
			if !r.spec.Promised(spec.Linearizable) {
				r.Notes = append(r.Notes, verdict.Notef(notInstrumented, "%s is not instrumented: that needs a JVM, Python, Node, or a command that only runs a Go package, as in go run ./cmd/app", v.Name))
			}
		default:
			r.Notes = append(r.Notes, verdict.Notef(notInstrumented, "%s is not instrumented: it loaded no code of yours, its runtime did not load Trial's agent, or --code must name its folders or packages", v.Name))
		}
	}
}

// noteLeftOut adds one note for each reason.
func (r *Report) noteLeftOut(v *spec.Service, all []linux.Uninstrumented) {
	const mostNames = 3
	sources := NewSources(r.spec)
	for len(all) > 0 {
		reason := all[0].Reason
		hasReason := func(x linux.Uninstrumented) bool { return x.Reason == reason }
		names := xslices.Map(xslices.Filter(all, hasReason), func(x linux.Uninstrumented) string { return cmp.Or(sources.Find(v.Name, x.Code), x.Code) })
		verb := map[bool]string{true: "is", false: "are"}[len(names) == 1]
		if more := len(names) - mostNames; more > 0 {
			names = append(names[:mostNames], fmt.Sprint(more, " more"))
		}
		r.Notes = append(r.Notes, verdict.Notef(notInstrumented, "%s: %s %s not instrumented: %s", v.Name, phrase.List(names, "and"), verb, reason))
		all = slices.DeleteFunc(all, hasReason)
	}
}

// summarize returns the counts of some files, and their LCOV. It has each handler also as a branch, which tools show on a line that has run.
func summarize(files map[string]linux.FileCoverage) (*Code, []byte) {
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
				c.NeverRun = append(c.NeverRun, fmt.Sprint(linux.ShortestPath(name, names), ":", n))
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
