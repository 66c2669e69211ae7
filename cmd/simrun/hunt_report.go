package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"trial/checks"
	"trial/cmd/simrun/explore"
	"trial/cmd/simrun/internal/hunt"
	"trial/internal/cli"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/situation"
	"trial/sim/service/digest"
	"trial/sim/service/failure"
)

// huntReport prints what a hunt finds, as text or as JSON.
type huntReport struct {
	*huntCommand
	hunt     *hunt.Hunt
	screen   *cli.Screen
	progress *cli.Progress
}

// progressEvery is the number of runs between two progress objects.
const progressEvery = 100

// The objects that "hunt --json" prints in addition to one for each run. Their field names must not
// change, because users parse them.
type (
	// startJSON is the first object of a shard.
	startJSON struct {
		Type  string `json:"type"` // start
		Shard string `json:"shard"`
		Host  string `json:"host,omitempty"`
	}
	// passJSON is a passing run of a shard. It is short, because Kubernetes starts a new log file after 10 MiB by default.
	passJSON struct {
		Shard   string `json:"shard"`
		Seed    string `json:"seed"`
		Hash    string `json:"hash"`
		Verdict string `json:"verdict"`
		Changed bool   `json:"changed,omitempty"`
		New     int    `json:"new,omitempty"`
		Hunt    bool   `json:"hunt,omitempty"` // only without a shard
	}
	progressJSON struct {
		Type       string  `json:"type"` // progress
		Runs       int     `json:"runs"`
		Seeds      uint64  `json:"seeds"` // runs of new seeds
		Plans      int     `json:"plans"` // in the corpus
		Situations int     `json:"situations"`
		Failures   int     `json:"failures"`
		CPUSeconds float64 `json:"cpuSeconds"`
		Shard      string  `json:"shard,omitempty"`
	}
	failureJSON struct {
		Type       string           `json:"type"` // failure, when it is found and again when it is shrunk
		Kind       string           `json:"kind"` // equal for failures of the same rule and situation
		Rule       string           `json:"rule"`
		Reason     string           `json:"reason"`
		Runs       int              `json:"runs"`
		CPUSeconds float64          `json:"cpuSeconds"` // until it was found
		Known      bool             `json:"known"`      // from an earlier hunt with this corpus
		File       string           `json:"file"`
		Plan       string           `json:"plan"`
		Shrunk     string           `json:"shrunk,omitempty"`   // the shrunk plan
		Logs       string           `json:"logs,omitempty"`     // the directory with the output of other engines and of services
		Try        *hunt.ServiceRun `json:"try,omitempty"`      // in place of a plan
		Occurred   []string         `json:"occurred,omitempty"` // the situations of a derived plan
		Weakness   string           `json:"weakness,omitempty"` // of an older release
		*hunt.Tier                  // nil for services

		// Only for a described engine.
		Story  string `json:"story,omitempty"`
		Accept string `json:"accept,omitempty"`
	}
	summaryJSON struct {
		progressJSON
		Kinds     map[string]int    `json:"kinds"` // failures with the number of runs that had them
		Unreached []string          `json:"unreached"`
		Unchecked []string          `json:"unchecked"`
		Undone    []string          `json:"undone,omitempty"` // what is missing of the least work
		Broken    []failure.Feature `json:"broken,omitempty"`
		// Interrupted is true if a signal ended the hunt before its time or its runs were used up.
		Interrupted bool   `json:"interrupted,omitempty"`
		Engine      string `json:"engine,omitempty"`

		Covered *situation.Summary `json:"covered,omitempty"`
		Digest  *digest.Digest     `json:"digest,omitempty"` // of a shard
		failure.Summary
	}
)

func (r *huntReport) object(o any) {
	b, _ := json.Marshal(o) // cannot fail: the types have only strings and numbers
	r.progress.Clear()
	_, _ = fmt.Fprintf(r.screen.W, "%s\n", b) // as for other output
}

func (r *huntReport) start() {
	if r.shards.shard != "" && r.json {
		host, _ := os.Hostname() // without a name the field is missing
		r.object(startJSON{"start", r.shards.shard, host})
	}
}

// Ran prints the object of a run.
func (r *huntReport) Ran(t *explore.Trial, res *run.Result, wall time.Duration, found int) {
	if !r.json {
		return
	}
	s := newSeedJSON(&timed{Result: *res, wall: wall})
	s.Changed, s.New, s.Shard, s.Hunt = t.Origin != explore.Seed, found, r.shards.shard, true
	if s.Shard != "" && !res.Failed() {
		r.object(passJSON{s.Shard, s.Seed, s.Hash, s.Verdict, s.Changed, s.New, false})
		return
	}
	r.object(s)
}

// Progress updates the progress bar, and sometimes prints a progress object.
func (r *huntReport) Progress() {
	h := r.hunt
	done := h.Runs
	note := fmt.Sprintf("%d coverage points, %d plans kept", h.Search.Features(), len(h.Search.Kept()))
	if r.seeds == 0 {
		done = int(min(time.Since(h.Start), r.time) / time.Second)
		note = fmt.Sprintf("%d runs, %s", h.Runs, note)
	}
	if n := len(h.Failures); n > 0 {
		note += fmt.Sprintf(", %d failures", n)
	}
	r.progress.Set(done, note)
	if r.json && h.Runs%progressEvery == 0 {
		r.object(r.progressJSON("progress"))
	}
}

func (r *huntReport) progressJSON(kind string) progressJSON {
	h := r.hunt
	o := progressJSON{Type: kind, Runs: h.Runs, Seeds: uint64(h.Fresh), Failures: len(h.Failures) + len(h.Broken), CPUSeconds: h.CPUSeconds(), Shard: r.shards.shard}
	if s := h.Search; s != nil {
		o.Seeds, o.Plans, o.Situations = s.Seeds(), len(s.Kept()), s.Features()
	}
	return o
}

// exit returns the error that gives a hunt its exit code.
func (r *huntReport) exit(cmd *cobra.Command, interrupted bool) error {
	if interrupted {
		return cli.ErrInterrupted
	}
	return conclude(cmd, r.hunt.Facts())
}

// Found prints a failure when it occurs for the first time.
func (r *huntReport) Found(f *hunt.Failure) {
	if r.json {
		r.object(newFailureJSON(f))
		return
	}
	r.progress.Clear()
	when := "after " + times(f.Runs, "run")
	if f.Known {
		when = "again"
	}
	r.screen.Say(4, when+"  "+r.screen.Verdict(f.Reason))
	if f.Others != nil {
		r.screen.Say(4, "  the run also violates "+phrase.List(f.Others, "and"))
	}
	r.screen.Command(2, "replay", replayOf(f))
}

func replayOf(f *hunt.Failure) string { return replayFile(f.File, f.Plan.Engine) }

func newFailureJSON(f *hunt.Failure) failureJSON {
	o := failureJSON{"failure", f.Kind, f.Rule, f.Reason, f.Runs, f.CPUSeconds, f.Known, f.File, f.Plan.String(), "", f.Logs, nil, timedNames(f.Occurred), f.Weakness, f.Tier(), "", ""}
	if f.Report != nil {
		o.Story = f.Report.Story
		o.Accept, _ = acceptLine(f.Report) // without its file there is no line
	}
	if f.Shrunk != nil {
		o.Shrunk = f.Shrunk.String()
	}
	return o
}

// Shrinking updates the progress line.
func (r *huntReport) Shrinking(f *hunt.Failure, runs int, best *plan.Plan) {
	r.progress.Does(fmt.Sprintf("shrinking %s: %d of %d faults left after %s", f.Rule, len(best.Faults), len(f.Plan.Faults), times(runs, "run")))
}

// Shrunk prints the smaller plan of a failure.
func (r *huntReport) Shrunk(f *hunt.Failure) {
	if r.json {
		r.object(newFailureJSON(f))
		return
	}
	r.progress.Clear()
	if f.Report != nil {
		show(r.screen, 2, shrunkJSON{Replay: replayOf(f), Accept: newFailureJSON(f).Accept, Logs: f.Logs}.lines(f.Report.Brief()))
		return
	}
	if f.Shrunk == nil {
		r.screen.Say(4, fmt.Sprintf("%s: the plan passed on a rerun, so the run is not deterministic", f.Rule))
		return
	}
	r.screen.Say(4, fmt.Sprintf("%s: %d faults shrunk to %d in %d runs", f.Rule, len(f.Plan.Faults), len(f.Shrunk.Faults), f.Attempts))
	r.screen.Plan(faultLines(f.Shrunk))
	if f.Limited {
		r.screen.Say(4, "shrinking reached its limit: simrun shrink may find a smaller plan")
	}
	r.screen.Command(2, "replay", replayOf(f))
}

// summary prints the result of the hunt first, then the failures, and then how much no run has tested.
func (r *huntReport) summary(interrupted bool) {
	h := r.hunt
	probes, rules := h.Missing()
	if r.json {
		s := summaryJSON{r.progressJSON("summary"), map[string]int{}, []string{}, []string{}, h.Facts().Undone, h.Broken, interrupted, r.engine, h.Search.Covered(), r.shards.digest, h.Summary}
		for _, f := range h.Failures {
			s.Kinds[f.Kind] = f.Times
		}
		for _, f := range h.Broken {
			s.Kinds[f.Kind()] = 1
		}
		for _, p := range probes {
			s.Unreached = append(s.Unreached, p.Name)
		}
		for _, x := range rules {
			s.Unchecked = append(s.Unchecked, x.Code)
		}
		r.object(s)
		return
	}
	w := r.screen
	weak := xslices.Count(h.Failures, func(f *hunt.Failure) bool { return f.Weakness != "" })
	result := fmt.Sprintf("%s in %s", capital(kinds(h.Failing()-weak)), times(h.Runs, "run"))
	if r.service != "" { // each failure was printed in full
		w.Say(0, result+", with the brokers of "+cmp.Or(r.engine, "Trial")+".")
		if !r.oneSearch {
			w.Say(0, boundText(h.Failed, h.Fresh))
		}
		return
	} else if interrupted {
		result += " until the hunt was interrupted"
	}
	if n := xslices.Count(h.Summary.Accepted, func(a failure.Row) bool { return a.Runs > 0 }); n > 0 {
		result += ", apart from " + times(n, "accepted failure")
	}
	if weak > 0 {
		result += fmt.Sprintf(", apart from %d of the release's known weaknesses", weak)
	}
	w.Say(0, "\n"+result+".")
	covered := h.Search.Covered()
	if covered == nil || h.Fresh > 0 { // derived plans are no independent samples
		w.Say(0, boundText(h.Failed, h.Fresh))
	}
	for _, f := range h.Ranked() {
		if f.Fixed {
			w.Say(4, fmt.Sprintf("  %s passes now: the bug is fixed, or needs another plan to reproduce", f.File))
			continue
		}
		what := f.Rule + ": " + strings.TrimPrefix(f.Kind, f.Rule+" ")
		if f.Weakness != "" {
			what = "a known weakness: " + f.Weakness
		}
		w.Say(4, "  "+times(f.Times, "time")+" "+what)
		if e := f.Plan.Engine; f.Weakness == "" && (e == nil || !e.Described) { // the gate says nothing about another design
			w.Say(6, "    "+tierText(f.Tier()))
		}
		if w.Command(4, "replay", replayOf(f)); f.Logs != "" {
			w.Say(8, "    logs: "+f.Logs)
		}
	}
	printFeatures(w, h.Broken)
	show(w, 0, h.Summary.Lines(true))
	w.Say(0, "")
	if h.Before > 0 {
		w.Say(0, fmt.Sprintf("The hunt resumed from %s saved by earlier hunts.", times(h.Before, "plan")))
	}
	if covered != nil {
		r.covered(covered)
	}
	r.untested(probes, rules)
}

// tierText says how far a failure can be trusted.
func tierText(t *hunt.Tier) string {
	switch {
	case len(t.Unsafe) > 0:
		return "The settings allow this loss: " + strings.Join(t.Unsafe, ". ") + "."
	case t.Unconfirmed != "":
		return "Unconfirmed: the run had " + t.Unconfirmed + ". Over half of all false alarms follow such an event."
	case t.Gate:
		return "The default simrun run covers plans like this one, and rarely raises a false alarm."
	}
	const named = 4
	list := t.Outside
	if len(list) > named {
		list = append(list[:named:named], fmt.Sprintf("%d more", len(list)-named))
	}
	return "Unlike the plans of the default simrun run, this one includes " + phrase.List(list, "and") + "."
}

// untested says how much no run has tested.
func (r *huntReport) untested(probes []explore.Probe, rules []checks.RuleInfo) {
	w := r.screen
	if r.engine != "" && len(rules) == 0 {
		return
	}
	if r.engine != "" {
		w.Say(4, fmt.Sprintf("Rules not checked on %s: %s", r.engine, phrase.Ranges(xslices.Map(rules, func(x checks.RuleInfo) string { return x.Code }))))
		return
	}
	all := xslices.Count(checks.Rules(), func(x checks.RuleInfo) bool { return run.Applies(x, nil) })
	text := fmt.Sprintf("Not tested: %d of %s, %d of %s.", len(probes), times(len(explore.Probes()), "rare code path"), len(rules), times(all, "rule"))
	groups := slices.ContainsFunc(rules, func(x checks.RuleInfo) bool { return x.Code[0] == 'T' || x.Code[0] == 'G' })
	if groups && r.hunt.Search.Covered() == nil && !slices.Contains(r.scenarios, plan.All) {
		text += " With --scenario all the hunt also covers transactions and consumer groups (rules T and G)."
	}
	if !r.unreached {
		w.Say(0, text+" --unreached lists them.")
		return
	}
	w.Say(0, text)
	r.list(probes, rules)
}

// describedProbes is the largest number of probes that are printed with their descriptions.
const describedProbes = 30

// list prints the probes that no run has reached, and the rules that none has checked.
func (r *huntReport) list(probes []explore.Probe, rules []checks.RuleInfo) {
	w := r.screen
	if len(probes) > 0 {
		w.Say(4, "\nrare code paths in the engine and clients that no run reached:")
	}
	for i := 0; i < len(probes); {
		if len(probes) <= describedProbes {
			w.Say(6, "  "+probes[i].Name+": "+probes[i].Doc)
			i++
			continue
		}
		area, _, _ := strings.Cut(probes[i].Name, ".")
		var names []string
		for ; i < len(probes) && strings.HasPrefix(probes[i].Name, area+"."); i++ {
			names = append(names, strings.TrimPrefix(probes[i].Name, area+"."))
		}
		w.Say(6, "  "+area+": "+strings.Join(names, ", "))
	}
	if len(rules) > 0 {
		codes := xslices.Map(rules, func(x checks.RuleInfo) string { return x.Code })
		w.Say(2, "\nrules that no run checked: "+strings.Join(codes, ", "))
	}
}

// kinds returns a number of failures in words.
func kinds(n int) string {
	switch n {
	case 0:
		return "no failure"
	case 1:
		return "1 kind of failure"
	}
	return fmt.Sprintf("%d kinds of failures", n)
}
