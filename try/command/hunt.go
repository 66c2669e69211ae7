package command

import (
	"cmp"
	"context"
	"path/filepath"
	"strings"

	"trial/internal/cli"
	"trial/internal/data/xslices"
	"trial/internal/file/input"
	"trial/internal/machine/parallel"
	"trial/sim/cluster/plan"
	"trial/sim/service/baseline"
	"trial/sim/service/spec"
	"trial/try/internal/report"
	"trial/try/internal/runner"
)

// Hunt has the runs of simrun hunt --try. The caller chooses their seeds, and counts their failures.
type Hunt struct {
	*runner.Seeds // nil until Open
	Trial         *spec.Spec
	options       runner.Options
}

// HuntRun is one run of a hunt.
type HuntRun = runner.SeedRun

// HuntFlags are the flags of simrun hunt that concern a trial.
type HuntFlags struct {
	File, Engine, Corpus string
	FirstSeed            uint64
	Jobs                 int
}

// ReadHunt reads and checks the trial of a hunt.
func ReadHunt(f HuntFlags) (*Hunt, error) {
	trial, err := spec.ReadFile(f.File)
	if err != nil {
		return nil, err
	}
	trial.HideFromBuilds(f.Corpus, mistakesOf(trial))
	err = cmp.Or(chooseEngine(trial, f.Engine, false), trial.Complete())
	if err != nil {
		return nil, err
	}
	o := runner.Options{
		FirstSeed: f.FirstSeed, Jobs: parallel.Workers(f.Jobs), ShrinkRuns: tryShrinkRuns, Patience: tryPatience, PreferSituations: true, Corpus: f.Corpus,
		Options: report.Options{Artifacts: cmp.Or(f.Corpus, tryArtifacts), Line: huntLine(f.File, f.Engine)},
	}
	err = readMistakes(trial, filepath.Base(f.File), &o)
	if err != nil {
		return nil, err
	}
	if _, why := runner.Prepare(trial, &o); why != nil {
		return nil, input.Errorf("--try needs virtual time: %w", why)
	}
	return &Hunt{Trial: trial, options: o}, nil
}

// Open begins the runs. does learns what they do at the moment.
func (h *Hunt) Open(ctx context.Context, does func(string)) {
	h.options.Progress = func(_ int, doing string) { does(doing) }
	h.Seeds = runner.OpenSeeds(ctx, h.Trial, h.options)
}

// Close returns a report with the notes of all runs, and with the shortfalls that the user has not accepted.
func (h *Hunt) Close(ctx context.Context) (*report.Report, error) {
	rep, err := h.Seeds.Close(ctx)
	rep.ExpectAccepted(xslices.Filter(h.options.Mistakes.Accepted(), func(e baseline.Entry) bool { return e.Kind == baseline.Incomplete }))
	return rep, err
}

func huntLine(file, engine string) report.Line {
	line := report.Line{Command: cli.Command("simrun try"), Flags: []report.Flag{{Name: "file", Value: file}}, Hex: true}
	if engine != "" {
		line.Args = []string{"--engine", engine}
	}
	return line
}

// HuntReplay returns the replay line for a run in the output of a hunt, which has hidden the secrets.
func HuntReplay(file, engine, seed, faults string) string {
	line := huntLine(file, engine)
	line.Faults = faults
	line.Seed, _ = plan.ParseSeed(seed) // a hunt has written it
	return line.Text(new(spec.Spec))
}

// HuntNotes says what the runs have left out, and where an interrupt has found the hunt.
func HuntNotes(r *report.Report) string {
	text := r.RemarksText()
	switch {
	case r.Verdict == report.Interrupted:
		return r.Text()
	case len(r.Shortfalls) > 0:
		return "INCOMPLETE: " + strings.Join(r.Shortfalls, "; ") + "\n" + text
	}
	return text
}

// ReadFile reads the file of a trial, and does not complete it.
func ReadFile(name string) (*spec.Spec, error) { return spec.ReadFile(name) }
