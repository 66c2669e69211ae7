package board

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// outcome is a verdict of the board.
type outcome string

const (
	found     outcome = "found"
	warned    outcome = "warned"
	missed    outcome = "missed"
	bothFail  outcome = "both fail"
	noVerdict outcome = "no verdict"
	cannotRun outcome = "can't run"

	passes         outcome = "passes"
	incomplete     outcome = "incomplete"
	fails          outcome = "FAILS"
	failsOtherwise outcome = "other bug"
	notRun         outcome = "-"
)

// row has the trials of one service. The twin is nil if it has not run.
type row struct {
	name         string
	bug          *bug
	faulty, twin *trial
}

// mistake says what the trial has made of the faulty service.
func (r row) mistake() (outcome, find) {
	var twin report
	if r.twin != nil {
		twin = r.twin.report
	}
	switch own := r.faulty.report; {
	case !r.canRun():
		return cannotRun, find{}
	case !own.decided():
		return noVerdict, find{}
	case r.bug != nil:
		return r.bug.outcome(own, twin)
	case own.failed() && twin.failed() && own.failure().situation == twin.failure().situation:
		return bothFail, own.failure()
	case own.failed():
		return found, own.failure()
	}
	warning, ok := r.faulty.report.ownWarning(twin)
	if ok {
		return warned, warning
	}
	return missed, find{}
}

// canRun reports whether both forms of the service work, or the faulty one doesn't because of its mistake.
func (r row) canRun() bool {
	switch own := r.faulty.report; {
	case r.twin != nil && !r.twin.report.works():
		return false
	case own.works():
		return true
	case r.bug != nil:
		return r.bug.isIn(own)
	default: // without a symptom, a crash at start-up can't be told from a missing package
		return own.Verdict == "broken" && own.Broken.Code != "exits-at-each-start"
	}
}

// needsTwin reports whether the faulty service alone proves nothing: most services get some warning, and a broken
// set-up fails without faults.
func (r row) needsTwin() bool {
	mistake, at := r.mistake()
	return mistake == warned || at.situation == withoutFaults
}

// correction says what the trial has made of the twin.
func (r row) correction() outcome {
	switch {
	case r.twin == nil:
		return notRun
	case !r.twin.report.works():
		return cannotRun
	case !r.twin.report.decided():
		return noVerdict
	case r.bug != nil && r.bug.isIn(r.twin.report):
		return fails
	case r.bug != nil && r.twin.report.failed():
		return failsOtherwise
	case r.twin.report.failed():
		return fails
	case len(r.twin.report.Shortfalls) > 0:
		return incomplete
	}
	return passes
}

func (r row) invalid() bool {
	return !r.decided() || r.correction() == fails
}

func (r row) decided() bool {
	mistake, _ := r.mistake()
	return mistake != cannotRun && mistake != noVerdict && r.correction() != noVerdict
}

const columns = "%-24s %-10s %8s %6s  %-10s %6s  %s\n"

func printHeader(w io.Writer) {
	fmt.Fprintf(w, columns, "service", "mistake", "position", "CPU s", "twin", "CPU s", "situation")
}

func (r row) print(w io.Writer) {
	mistake, at := r.mistake()
	position := "-"
	if at.situation != "" && at.position != noPosition {
		position = strconv.Itoa(at.position)
	}
	fmt.Fprintf(w, columns, printable(r.name), mistake, position, seconds(r.faulty), r.correction(), seconds(r.twin), printable(at.situation))
	if mistake == noVerdict || mistake == cannotRun {
		printIndented(w, cmp.Or(r.faulty.problem, r.faulty.report.Headline))
	}
	if mistake == missed && r.faulty.report.failed() {
		fmt.Fprintf(w, "  without the symptom: %s\n", printable(r.faulty.report.Headline))
	}
	if mistake == missed && r.faulty.report.BudgetEnded {
		fmt.Fprintf(w, "  the budget has ended the trial at run %d\n", len(r.faulty.report.Runs))
	}
	switch r.correction() {
	case noVerdict, cannotRun:
		printIndented(w, "twin: "+r.twin.problem)
	case fails, failsOtherwise:
		fmt.Fprintf(w, "  twin: %s: %s\n", printable(r.twin.report.failure().situation), printable(r.twin.report.Headline))
	}
}

func printIndented(w io.Writer, text string) {
	for line := range strings.Lines(text) {
		fmt.Fprintf(w, "  %s\n", printable(strings.TrimSuffix(line, "\n")))
	}
}

func seconds(t *trial) string {
	if t == nil {
		return "-"
	}
	return fmt.Sprintf("%.1f", t.Seconds)
}

// printable escapes the control characters of a text.
func printable(text string) string {
	quoted := strconv.QuoteToGraphic(text)
	return quoted[1 : len(quoted)-1]
}

func printTotals(w io.Writer, all []row) {
	var rows []row
	var unable []string
	for _, r := range all {
		if r.canRun() {
			rows = append(rows, r)
		} else {
			unable = append(unable, printable(r.name))
		}
	}
	mistakes, twins := map[outcome]int{}, map[outcome]int{}
	var faultySeconds, twinSeconds float64
	for _, r := range rows {
		mistake, _ := r.mistake()
		mistakes[mistake]++
		twins[r.correction()]++
		faultySeconds += r.faulty.Seconds
		if r.twin != nil {
			twinSeconds += r.twin.Seconds
		}
	}
	printParts(w, rows)
	fmt.Fprintf(w, "\n%d mistakes: %d found, %d warned of, %d missed, in %.0f CPU s\n",
		len(rows), mistakes[found], mistakes[warned], mistakes[missed], faultySeconds)
	fmt.Fprintf(w, "%d twins were tried: %d pass, %d are incomplete, %d fail, in %.0f CPU s\n",
		len(rows)-twins[notRun], twins[passes], twins[incomplete], twins[fails]+twins[failsOtherwise], twinSeconds)
	printSets(w, rows)
	if len(unable) > 0 {
		fmt.Fprintf(w, "%d of %d can't run, and aren't counted above: %s\n", len(unable), len(all), strings.Join(unable, ", "))
	}
}

// printSets gives the result of each set of bugs.
func printSets(w io.Writer, rows []row) {
	all, finds, warnings := map[string]int{}, map[string]int{}, map[string]int{}
	for _, r := range rows {
		if r.bug == nil {
			continue
		}
		all[r.bug.set]++
		switch mistake, _ := r.mistake(); mistake {
		case found:
			finds[r.bug.set]++
		case warned:
			warnings[r.bug.set]++
		}
	}
	for _, set := range slices.Sorted(maps.Keys(all)) {
		fmt.Fprintf(w, "set %s: %d of %d found, %d warned of\n", printable(set), finds[set], all[set], warnings[set])
	}
}

// printParts lists the parts of the search by their finds for a run. A part gets only the mistakes that the earlier runs
// of their trials have missed.
func printParts(w io.Writer, rows []row) {
	finds, runs := map[string]int{}, map[string]int{}
	for _, r := range rows {
		mistake, at := r.mistake()
		if mistake == found || mistake == warned {
			finds[at.part]++
		}
		r.faulty.report.countRuns(runs)
	}
	byYield := func(a, b string) int { return cmp.Or(finds[b]*runs[a]-finds[a]*runs[b], cmp.Compare(a, b)) }
	fmt.Fprintf(w, "\n%-24s %6s %6s\n", "part of the search", "finds", "runs")
	for _, part := range slices.SortedFunc(maps.Keys(runs), byYield) {
		fmt.Fprintf(w, "%-24s %6d %6d\n", printable(part), finds[part], runs[part])
	}
}
