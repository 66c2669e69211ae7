package command

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"trial/internal/data/xslices"
	"trial/internal/file/input"
	"trial/internal/text/escape"
	"trial/internal/text/phrase"
	"trial/sim/service/baseline"
	"trial/sim/service/spec"
	"trial/try/internal/report"
	"trial/try/internal/runner"
)

// Keep returns the command keep.
func Keep() *cobra.Command {
	return &cobra.Command{
		Use:   "keep FILE",
		Short: "Save a failure of simrun try as a regression case",
		Long: `keep adds a regression case to ` + baseline.FileName + `, which you commit. From then
on, simrun try runs that failure's scenario first, with several timings, and
fails if the bug is back. simrun try -v prints the keep command for a failure.`,
		Example: "  simrun keep simrun-try/mistakes/5c1e0a77.yaml",
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) != 1 {
				return input.Errorf("keep needs one file; copy the keep: command that simrun try -v prints for a failure")
			}
			e, file, err := baseline.ReadOffer(args[0])
			if err != nil {
				return err
			} else if e.FailsNoRun() {
				return input.Errorf("this warning violates no guarantee, so it cannot be a regression case; use simrun try --strict to fail on it")
			}
			return addMistakes(cmd, file, e)
		},
	}
}

// Accept returns the command accept.
func Accept() *cobra.Command {
	return &cobra.Command{
		Use:   "accept FILE... REASON",
		Short: "Add known failures to the baseline, so that a check passes",
		Long: `accept adds known failures and your reason to the baseline, ` + baseline.FileName + `,
which you commit. Copy the accept: command from a report. simrun try prints one
for each failure and coverage gap (INCOMPLETE), and with --strict for each
warning. simrun run and hunt print one when they test an engine description.

To accept all current failures, run simrun try --keep-going, and pass accept the
artifacts folder, or the folders of all shards.

A baseline entry lists the fault scenarios in which its failure occurs. The same
failure in another scenario still fails the test, unless a later release of
Trial added that scenario, or the run goes wrong at the same call in the same
function. A commit call does not count, because it can cover any work that the
code defers. A different symptom or code location always fails the test.`,
		Example: `  simrun accept simrun-try 'present when we added the check'
  simrun accept simrun-try/mistakes/5c1e0a77.yaml 'known client bug'`,
		RunE: accept,
	}
}

func accept(cmd *cobra.Command, args []string) error {
	n := min(len(args), 1)
	for n < len(args) && namesOffers(args[n]) {
		n++
	}
	reason := strings.ToValidUTF8(strings.TrimSpace(strings.Join(args[n:], " ")), "?")
	if !baseline.IsReason(reason) {
		return input.Errorf("accept needs a file and a reason; copy the accept: command from a report, and replace %s with why the failure is acceptable", baseline.ReasonPlaceholder)
	}
	var files, gaps []string
	entries := map[string]baseline.List{}
	for _, name := range args[:n] {
		offers, err := baseline.ReadOffers(name)
		if err != nil {
			return err
		}
		for _, o := range offers {
			files, entries[o.File()] = xslices.AppendNew(files, o.File()), append(entries[o.File()], o.Entries(reason)...)
			if o.Gap != "" {
				gaps = xslices.AppendNew(gaps, o.Gap)
			}
		}
	}
	if len(files) == 0 {
		return input.Errorf("there are no new failures in %s; run simrun try --keep-going, and then the accept command that it prints last", strings.Join(args[:n], ", "))
	}
	for _, file := range files {
		err := addMistakes(cmd, file, entries[file]...)
		if err != nil {
			return err
		}
	}
	for _, gap := range gaps {
		fmt.Fprintln(cmd.OutOrStdout(), "note:", escape.Text(gap))
	}
	return nil
}

// namesOffers tells a further file or folder from the first word of a reason, which may be the name of any folder, such as legacy.
func namesOffers(arg string) bool {
	offers, err := baseline.ReadOffers(arg)
	_, missing := os.Stat(arg)
	isPath := missing == nil && (filepath.Base(arg) != arg || exists(report.OutputIn(arg)))
	return err == nil && len(offers) > 0 || isPath || filepath.Ext(arg) == ".yaml" && !strings.Contains(arg, " ")
}

// addMistakes adds entries to the file of their trial, and names them.
func addMistakes(cmd *cobra.Command, file string, entries ...baseline.Entry) error {
	err := baseline.Add(file, entries...)
	if err != nil {
		return err
	}
	var distinct []baseline.Entry
	indexes := map[string]int{}
	for _, e := range entries {
		if i, isKnown := indexes[e.ID()]; isKnown { // several shards may have one mistake
			distinct[i].Join(e)
		} else {
			indexes[e.ID()], distinct = len(distinct), append(distinct, e)
		}
	}
	names := xslices.Map(distinct, func(e baseline.Entry) string {
		if e.Accepted == "" || !e.IsExact() {
			return escape.Text(e.Title())
		}
		return escape.Text(e.Title()) + ", in " + phrase.Count(len(e.Situations), "scenario")
	})
	what, list := names[0], ""
	if len(names) > 1 {
		what, list = fmt.Sprint("these ", len(names), " failures"), "\n  "+strings.Join(names, "\n  ")
	}
	fmt.Fprintf(cmd.OutOrStdout(), "%s now %ss %s; commit that file%s\n", file, cmd.Name(), what, list)
	return nil
}

// offerShortfalls lets the user accept what a pass has left out. The remedy for a replay is the whole trial, so a replay has offers
// only if --strict fails it, and leaves the file with all mistakes of that trial alone.
func (t *TryCommand) offerShortfalls(rep *report.Report) {
	isReplay := t.Replays || t.test.replayed || t.look.debugs()
	if isReplay && !rep.Strict {
		return
	}
	offered := rep.OfferGaps(t.Name)
	if offered && !isReplay {
		rep.OfferAll(t.Shard, t.KeepGoing)
	}
}

// trialName tells the trials of a folder apart: by their files, or by the topics of their commands. Names of tests, paths of
// interpreters and versions of jars differ between a computer and CI.
func (t *TryCommand) trialName(cmd *cobra.Command, args []string) string {
	if cmd.ArgsLenAtDash() != 0 || len(args) == 0 {
		return filepath.Base(cmp.Or(t.file, strings.Join(args, ""), defaultFile(t.Trial)))
	}
	from := cmp.Or(strings.Join(xslices.Union(t.In), ", "), "load")
	return t.Trial.Hide(from + " to " + cmp.Or(t.Out, t.Calls, t.Lines, "result"))
}

func defaultFile(trial *spec.Spec) string {
	if exists(defaultTrial) || len(trial.ComposeFiles) == 0 {
		return defaultTrial
	}
	return trial.ComposeFiles[0]
}

// readMistakes gives options the name of their trial, and its mistakes.
func readMistakes(trial *spec.Spec, name string, o *runner.Options) error {
	all, err := baseline.Read(mistakesOf(trial))
	o.Name, o.Mistakes = name, all.For(name)
	for i := range o.Mistakes {
		e, stored := &o.Mistakes[i], trial.Redaction.Stored
		e.Promise, e.Subject, e.Situation = stored(e.Promise), stored(e.Subject), stored(e.Situation)
		for k, name := range e.Situations {
			e.Situations[k] = stored(name)
		}
	}
	o.Others = xslices.Filter(all, func(e baseline.Entry) bool { return e.Trial != "" && e.Trial != name })
	if len(all) > 0 && len(o.Mistakes) == 0 {
		trial.Notes = append(trial.Notes, fmt.Sprintf("no baseline entry or regression case belongs to this test; if it used to be named %q, %s", all[0].Trial, baseline.Repair(name)))
	}
	return err
}
