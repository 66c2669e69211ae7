package simtest

import (
	"cmp"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/internal/escape"
	"trial/internal/phrase"
	"trial/internal/service"
	"trial/internal/service/exits"
	"trial/internal/service/promise"
	"trial/internal/service/search"
	"trial/internal/xslices"
)

// warning is a finding that fails only a strict test.
type warning struct {
	cause    search.WarningCause
	harm     promise.Harm
	run      string // the name of its subtest, or ""
	headline string
	details  []string
	replay   string
}

// warningOfFailure returns the warning for a failed run of a scenario that a correct service need not survive.
func (x *executor) warningOfFailure(judged *search.Outcome) warning {
	run, e := ranOf(judged), judged.Mistake
	w := warning{run: run.in.name, replay: x.replayLine(run.in)}
	_ = w.harm.UnmarshalText([]byte(e.Harm)) // it accepts any name
	w.cause = search.WarningCause{Code: string(e.Kind), Service: e.Service, Subject: e.Subject, Proven: e.Cause, Known: e.Known}
	if run.Broken == "" { // a panic or a failed check, which its key locates
		w.cause.Raised = run.key()
	}
	w.headline, w.details = promise.Lines(run.printed(0).text)
	return w
}

func (x *executor) warningOfRepair(in input, repair exits.Warning) warning {
	w := warning{run: in.name, headline: repair.Headline, details: repair.Stack, replay: x.replayLine(in)}
	w.cause, w.harm = search.CauseOfRepair(repair)
	return w
}

func (w warning) line() string {
	text := strings.TrimPrefix(service.Title(w.run)+": "+w.headline, ": ")
	if w.isFinding() {
		text = "a finding about Kafka, not about your service: " + text
	} else if w.cause.Known != "" {
		text = "a known problem outside your service: " + text
	}
	return text
}

// text returns the line of the warning, followed by its details and its replay command.
func (w warning) text() string {
	return strings.Join(append([]string{w.line()}, w.details...), "\n  ") + "\nreplay: " + w.replay
}

// addWarning notes a warning for the end of the test.
func (r *runner) addWarning(w warning) {
	r.warnings = append(r.warnings, w)
	r.facts.Warnings++
}

// tellWarning is addWarning for a run that passed. With -v it prints the details next to that run.
func (r *runner) tellWarning(t testing.TB, w warning) {
	t.Helper()
	r.addWarning(w)
	r.showFinding(w.text(), w.cause.Code, w.cause.Subject, true)
	if testing.Verbose() {
		t.Log(escape.Text(w.text()))
	}
}

// groupWarnings returns warnings by their causes. The most harmful one leads each group, and its group comes first.
func groupWarnings(all []warning) (groups [][]warning) {
	for _, w := range slices.SortedStableFunc(slices.Values(all), func(a, b warning) int { return cmp.Compare(a.harm, b.harm) }) {
		own := xslices.FindOrAdd(&groups, nil, func(g *[]warning) bool { return (*g)[0].cause.Shares(w.cause) })
		*own = append(*own, w)
	}
	return groups
}

// printWarnings prints one warning for each cause.
func (r *runner) printWarnings(t testing.TB) {
	t.Helper()
	for _, group := range groupWarnings(r.warnings) {
		text := group[0].line()
		if len(group) > 1 {
			text += " (and " + phrase.Count(len(group)-1, "similar case") + ")"
		}
		if !testing.Verbose() { // -v has printed all details beside the run
			text = strings.Join(append([]string{text}, group[0].pointers()...), "\n  ")
		}
		r.printWarning(t, text)
	}
}

// pointers returns the lines of a warning that say why it occurred, where, and how to reproduce it.
func (w warning) pointers() []string {
	isShown := func(line string) bool {
		return causeOrPlace.MatchString(line) || w.isFinding() && strings.HasPrefix(line, "fix: ")
	}
	return append(xslices.Filter(w.details, isShown), "replay: "+w.replay)
}

var causeOrPlace = regexp.MustCompile(`^cause: |^ +\w+ at \S+:\d+`)

// printWarning prints a line once. Without -v, go test drops the log of a test that passes.
func (r *runner) printWarning(t testing.TB, text string) {
	t.Helper()
	if slices.Contains(r.warned, text) {
		return
	}
	r.warned = append(r.warned, text)
	if testing.Verbose() {
		t.Log("warning: " + escape.Text(text))
	} else {
		fmt.Fprintf(os.Stderr, "warning: %s: %s\n", r.name, escape.Text(text))
	}
}
