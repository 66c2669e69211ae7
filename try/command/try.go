package command

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"trial/internal/cli"
	"trial/internal/data/xslices"
	"trial/internal/file/input"
	"trial/internal/machine/parallel"
	"trial/internal/text/escape"
	"trial/internal/text/secret"
	"trial/sim/brokers"
	"trial/sim/cluster/plan"
	simprogram "trial/sim/linux"
	"trial/sim/service/search"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/relaunch"
	"trial/try/internal/report"
	"trial/try/internal/runner"
)

// defaultTrial is the file that simrun try reads without a command.
const defaultTrial = "trial.yaml"

// The defaults of simrun try, which hunt --try has, too.
const tryShrinkRuns, tryPatience, tryArtifacts = 20, 10 * time.Second, spec.DefaultArtifacts

// TryCommand has the flags of simrun try, and the trial that they describe.
type TryCommand struct {
	trialFlags
	runner.Options
	look                             lookFlags
	confirm                          confirmFlag
	file, faults, seed, date, engine string
	junit                            cli.JUnitFile
	summary                          jobSummary
	test                             frameworkTest
	artifacts                        string // the flag; a test has a folder in it
	Trial                            *spec.Spec
	shard                            string
	strict                           bool
	rounds                           int
	json, init                       bool
	situations                       []string
	replayed                         []string            // the names of the flags that a replay line has
	found                            []string            // the names of those for which short runs have found a value
	Dropped                          []verdict.Shortfall // what the user has asked for and does not get, such as the first value of a flag
}

// Try returns the command try.
func Try() *cobra.Command {
	t := &TryCommand{Options: runner.Options{PreferSituations: true}}
	return t.Command()
}

// Command returns the command whose flags fill t.
func (t *TryCommand) Command() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "try [flags] {-- COMMAND... | FILE}",
		Short: "Test a service in any language with fault injection",
		Long: `try runs your service against a simulated Kafka cluster and injects faults. It
reports which record was lost, duplicated or stalled, and the events behind it.`,
		Example: tryExamples,
		PreRunE: func(*cobra.Command, []string) error { return relaunch.BecomeUser() },
		RunE:    func(cmd *cobra.Command, args []string) error { return t.redact(args, t.run(cmd, args)) },
	}
	f := cmd.Flags()
	f.SortFlags = false
	t.trialFlags.flags(f)
	f.StringVarP(&t.file, "file", "f", "", "trial.yaml or Compose `FILE` that describes the services")
	f.StringVar(&t.engine, "engine", "", brokers.FlagUsage)
	f.BoolVar(&t.RealTime, "real-time", false, "run the service as ordinary processes in real time, as on systems other than Linux; runs are then not exactly reproducible")
	f.DurationVar(&t.Patience, "patience", tryPatience, "CPU time that a thread may use without making a system call")
	f.BoolVar(&t.NoShortcuts, "no-shortcuts", false, "don't lengthen short waits or slow down busy loops to skip idle time; exact, but slower")
	f.BoolVar(&t.RealPaths, "real-paths", false, "don't move the project and HOME to fixed paths; runs may then not replay in another checkout")
	f.StringVar(&t.date, "date", "", "start `date` of the virtual clock (default 2026-01-01)")
	f.StringVar(&t.artifacts, "artifacts", tryArtifacts, "`folder` for the HTML report, and for a failure's timeline and logs; \"\" for none")
	f.BoolVar(&t.KeepOutput, "keep-output", false, "save the last run's logs in the --artifacts folder even after a pass")
	f.VisitAll(func(f *pflag.Flag) { t.replayed = append(t.replayed, f.Name) }) // the flags so far describe the trial, and the others the search
	t.replayed = append(t.replayed, "test")
	f.BoolVar(&t.init, "init", false, "generate a starter trial.yaml from the Compose file and a short run")
	f.StringVar(&t.faults, "faults", "", "`kinds` of faults to inject: deployments, crashes, network, brokers, all (the default) or none; or an explicit schedule for one run, as in '3s kill app-1 for 1s'. Repeatable")
	f.IntVar(&t.rounds, "rounds", 0, "run this many rounds of random faults instead of fault scenarios, ten per seed (default in real time: 4)")
	f.Var(nameList{&t.situations}, "situations", "fault `scenarios` to run: quick, likely (the default), all, a family such as pairs, or a scenario's name from a report or --list")
	t.scopeFlags(f)
	f.Var(cli.TimeFlag(&t.For), "for", "after the fault scenarios, keep searching for this `time`, as in 10m or 8h")
	f.StringVar(&t.Corpus, "corpus", "", "with --for: `folder` in which to save the most useful runs, so that the next search builds on them")
	f.BoolVar(&t.KeepGoing, "keep-going", false, "continue after a failure, and report each distinct bug once")
	f.StringVar(&t.seed, "seed", "1", "`seed` for fault timing and thread scheduling")
	f.IntVar(&t.Jobs, "jobs", runtime.GOMAXPROCS(0), "number of parallel runs")
	f.IntVar(&t.ShrinkRuns, "shrink-runs", tryShrinkRuns, "maximum number of runs for shrinking a failure to the faults that it needs; with --keep-going, set it to shrink every failure")
	f.BoolVar(&t.Verify, "verify", false, "check determinism: repeat each run with freshly started programs, and report the first difference")
	f.BoolVar(&t.Cold, "cold", false, "start the programs from scratch for each run and restart, instead of from a snapshot")
	f.StringVar(&t.Recorded, "recorded", "", "replay the failure saved in this run.json `FILE`, and report what has changed since; without --faults, it also supplies the flags and the command")
	t.confirm.add(f)
	t.look.flags(f)
	f.BoolVarP(&t.Verbose, "verbose", "v", false, "also print coverage, assumptions, debugging commands, and each warning's event history and replay command")
	f.BoolVar(&t.json, "json", false, "print the result as JSON")
	t.junit.Add(cmd)
	t.summary.add(cmd, &t.test)
	t.test.flags(f)
	cli.AddAttached(cmd)
	voidFirst(cmd)
	groupFlags(cmd, tryFlagGroups, tryDetails)
	return cmd
}

// redact hides the secrets in an error, which also goes to the JUnit file and the job summary. It may precede the spec.
func (t *TryCommand) redact(args []string, err error) error {
	if t.Trial != nil {
		return t.Trial.Redaction.Error(err)
	}
	public := slices.Concat(t.In, []string{t.Out})
	return secret.Find(secret.Sources{Variables: slices.Concat(os.Environ(), t.Env), Commands: [][]string{args, {t.LoadCommand}}, Public: public}).Error(err)
}

func (t *TryCommand) run(cmd *cobra.Command, args []string) error {
	started := time.Now()
	ctx, stop := cli.Interruptible(cmd)
	defer stop()
	err := t.SettleRepeats(cmd)
	if err != nil {
		return err
	}
	args, err = t.takeRecorded(cmd.Flags(), args)
	if err != nil {
		return err
	}
	if trial := t.projectToRelaunch(cmd, args); trial != nil {
		return t.relaunch(ctx, cmd, args, trial)
	}
	if t.init {
		return t.writeDraft(ctx, cmd, args)
	}
	if !t.RealTime && !runner.FallsBack {
		if why := simprogram.VirtualTime(); why != nil {
			return t.print(cmd, report.WithoutVirtualTime(why), 0)
		}
	}
	return t.runHere(ctx, cmd, args, started)
}

// runHere reads the trial, runs it in this process, and prints its report.
func (t *TryCommand) runHere(ctx context.Context, cmd *cobra.Command, args []string, started time.Time) error {
	question, err := t.look.question(cmd.Flags())
	if err != nil {
		return err
	}
	debugging, err := t.look.debugging(cmd, args)
	if err != nil {
		return err
	}
	err = t.read(ctx, cmd, args)
	if errors.Is(err, cli.ErrInterrupted) {
		return t.print(cmd, report.NotStarted(), 0)
	} else if err != nil {
		return err
	}
	trial := t.Trial
	isReplayLine := t.Recorded != "" && (trial.Schedule != nil || len(trial.Kinds) == 0) || trial.Brief && cmd.Flags().Changed("seed")
	t.Replays = isReplayLine && !t.test.replayed // a test has its own words for that
	t.Reruns = t.test.replayed
	err = t.confirm.check(cmd.Flags(), trial)
	if err != nil {
		return err
	}
	rounds, why := runner.Prepare(trial, &t.Options)
	if err := t.CheckVirtualTime(cmd.Flags(), why); err != nil {
		return err
	}
	if question != nil {
		return t.ask(ctx, cmd, *question)
	}
	t.noteUnusedRounds(rounds)
	err = cmp.Or(t.checkOutputs(), t.checkSearch(), t.checkScope(cmd.Flags(), started))
	if err != nil {
		return err
	}
	begun := time.Now()
	t.NoteFallback(why)
	t.announce(cmd, why)
	status := t.showProgress(cmd, rounds)
	rep, err := t.runTrial(ctx, cmd, debugging, status)
	if err != nil {
		return err
	}
	if t.List && rep.Verdict == report.Pass {
		return t.printList(cmd, rep)
	}
	if t.confirm.wanted {
		t.confirmFailure(ctx, cmd, args, rep)
	}
	return t.print(cmd, rep, time.Since(begun))
}

// CheckVirtualTime refuses whatever needs virtual time if the test runs in real time. why is nil if the user asked for real time.
func (t *TryCommand) CheckVirtualTime(f *pflag.FlagSet, why error) error {
	if !t.RealTime {
		return nil
	}
	why = cmp.Or(why, errors.New("leave out --real-time"))
	flags := []string{"debug", "at", "verify"}
	if !t.test.replayed { // a replay ignores the flags of the search
		flags = append(flags, "shard", "list", "for")
	}
	for _, name := range flags {
		if flag := f.Lookup(name); flag.Value.String() != flag.DefValue {
			return input.Errorf("--%s needs virtual time: %v", name, why)
		}
	}
	if t.Trial.ComposeFiles != nil {
		return input.Errorf("host names from a Compose file work only in virtual time: %v", why)
	} else if err := t.Trial.CheckRealTime(); err != nil {
		return input.Errorf("%w. Virtual time is off: %v", err, why)
	}
	return nil
}

// noteUnusedRounds says if --rounds is not the number of rounds that the trial has.
func (t *TryCommand) noteUnusedRounds(rounds int) {
	if t.rounds > 0 && t.rounds != rounds && !t.test.replayed {
		t.Trial.Notes = append(t.Trial.Notes, fmt.Sprintf("--rounds %d has no effect, because it applies only to random faults", t.rounds))
	}
}

// NoteFallback makes a pass incomplete if its faults run in real time, and the user has not asked for that.
func (t *TryCommand) NoteFallback(why error) {
	if why != nil && t.Trial.Rounds > 0 {
		t.Dropped = append(t.Dropped, verdict.Shortfall{Code: "no-virtual-time", Subject: "virtual time",
			Text: fmt.Sprintf("virtual time is unavailable on this computer (%v), and real time finds fewer bugs; pass --real-time to accept that", why)})
	}
}

// announce says what will be tried. why is the reason for real time, if the user has not asked for that.
func (t *TryCommand) announce(cmd *cobra.Command, why error) {
	out, trial := cmd.OutOrStdout(), t.Trial
	if t.json || t.List {
		out = cmd.ErrOrStderr()
	}
	text := trial.DescribeProject()
	if !t.Verbose { // one line
		text = strings.ReplaceAll(strings.Replace(text, "\n  ", ": ", 1), "\n  ", "; ")
	}
	text += fmt.Sprintf("%s, in %s\n", trial.Describe(), map[bool]string{true: "real time", false: "virtual time"}[t.RealTime])
	if why != nil {
		text += fmt.Sprintln(why)
	}
	if t.RealTime {
		text += "The seed determines the faults, but the run is not exactly reproducible. Each round can take a few minutes.\n"
	}
	fmt.Fprint(out, text)
}

// showProgress begins to report the progress of the trial. The caller ends that.
func (t *TryCommand) showProgress(cmd *cobra.Command, rounds int) *cli.Progress {
	status := cli.StartStatus(cmd.ErrOrStderr(), rounds, map[bool]string{true: "scenarios", false: "rounds"}[len(t.Trial.Situations) > 0])
	t.Expect = status.Expect
	t.Progress = func(rounds int, doing string) {
		status.Set(rounds, "")
		status.Does(doing)
	}
	return status
}

// checkSearch checks --for and --corpus. The replay of a test keeps the flags of that test, and ignores these two.
func (t *TryCommand) checkSearch() error {
	switch {
	case t.test.replayed:
	case t.For < 0:
		return input.Errorf("--for must be above 0, as in --for 10m")
	case t.For > 0 && len(t.Trial.Situations) == 0:
		return input.Errorf("--for continues the search after the fault scenarios, so it needs virtual time, and cannot be combined with --rounds or explicit faults")
	case t.Corpus != "" && t.For == 0:
		return input.Errorf("--corpus saves the runs of a longer search, so it needs --for, as in --for 10m")
	case t.Corpus != "":
		if err := search.CheckCorpus(t.Corpus); err != nil {
			return input.Errorf("--corpus needs a folder: %v", err)
		}
	}
	return nil
}

// read sets the trial and its options from the command line.
func (t *TryCommand) read(ctx context.Context, cmd *cobra.Command, args []string) error {
	err := t.joinTest(os.Getenv(replayVariable))
	if err != nil {
		return err
	}
	err = t.findTopics(ctx, cmd, args)
	if err != nil {
		return err
	}
	t.Trial, err = cli.UnlessInterrupted(ctx, func() (*spec.Spec, error) { return t.spec(cmd, args) })
	if err != nil {
		return err
	}
	return cmp.Or(t.options(cmd, args), readMistakes(t.Trial, t.trialName(cmd, args), &t.Options))
}

// findTopics completes --in and --out for a command without them.
func (t *TryCommand) findTopics(ctx context.Context, cmd *cobra.Command, args []string) error {
	needsOut := t.Calls+t.Lines == "" && !slices.Equal(t.Promises, []string{spec.Name(spec.SameResult)})
	if t.LoadCommand != "" || cmd.ArgsLenAtDash() != 0 || len(args) == 0 || len(t.In) > 0 && (t.Out != "" || !needsOut) {
		return nil
	} else if err := t.options(cmd, args); err != nil {
		return err
	}
	found, err := runner.FindTopics(ctx, runner.Topics{In: t.In, Out: t.Out}, needsOut, t.Options, func(x runner.Topics) (*spec.Spec, error) {
		probe := *t
		probe.Previous = ""
		probe.In, probe.Out, probe.Topics, probe.faults, probe.situations = x.In, x.Out, slices.Concat(t.Topics, x.Other), "none", nil
		return cli.UnlessInterrupted(ctx, func() (*spec.Spec, error) { return probe.spec(cmd, args) })
	})
	if ctx.Err() != nil {
		return cli.ErrInterrupted
	} else if err != nil {
		return err
	}
	var flags []string
	show := func(name string, values ...string) {
		for _, value := range values {
			flags, t.found = append(flags, "--"+name, value), append(t.found, name)
		}
	}
	show("in", found.In[len(t.In):]...)
	if t.Out != found.Out {
		show("out", found.Out)
	}
	show("topic", found.Other...)
	t.In, t.Out, t.Topics = found.In, found.Out, append(t.Topics, found.Other...)
	fmt.Fprintf(cmd.ErrOrStderr(), "detected topics: %s\n", escape.ShellLine(flags))
	return nil
}

// StatusOf returns the error with the exit status of a verdict.
func StatusOf(v verdict.Verdict) error {
	switch {
	case v.IsGreen():
		return nil
	case v == verdict.None:
		return cli.ExitError(cli.ExitStuck)
	}
	return cli.ErrVerdict
}

// statusOfReport returns the error with the exit status of a trial. That is 130 after an interrupt.
func statusOfReport(rep *report.Report) error {
	if rep.Verdict == report.Interrupted {
		return cli.ErrInterrupted
	}
	return StatusOf(verdict.Decide(rep.Facts()))
}

// print writes the file first, because the terminal may be gone.
func (t *TryCommand) print(cmd *cobra.Command, rep *report.Report, took time.Duration) error {
	for _, s := range t.Dropped {
		rep.LeaveOut(s)
	}
	rep.End(took)

	t.test.conclude(rep)
	if t.strict {
		rep.ApplyStrict()
	}
	t.offerShortfalls(rep)
	rep.WritePage(cmp.Or(t.test.name, t.Name, "simrun try"))
	t.test.save(rep, t.Artifacts)
	unshared := t.saveShard(rep)
	t.summary.report = rep
	unsaved := t.junit.Write(func(w io.Writer) error { return rep.WriteJUnit(w, took) })
	var err error
	if t.json {
		out := json.NewEncoder(cmd.OutOrStdout())
		out.SetEscapeHTML(false)
		err = out.Encode(newReportJSON(rep))
	} else {
		_, err = fmt.Fprint(cmd.OutOrStdout(), rep.ForTerminal(cli.Columns(cmd.OutOrStdout())).Text())
	}
	return cmp.Or(unsaved, unshared, statusOfReport(rep), err)
}

// describe returns the trial of the command or of the file, with the changes of the flags that describe it.
func (t *TryCommand) describe(cmd *cobra.Command, args []string) (trial *spec.Spec, err error) {
	dash, given := cmd.ArgsLenAtDash(), t.trialFlags.given(cmd.Flags())
	isCommand := len(args) > 1 || len(args) == 1 && (t.file != "" || given != "" && !mayBeTrialFile(args[0]))
	switch {
	case dash > 0 || dash < 0 && isCommand:
		return nil, input.Errorf("write -- before the command, as in: simrun try --in orders --out invoices -- %s", escape.ShellLine(args))
	case dash == 0 && len(args) > 0 && t.file != "":
		return nil, input.Errorf("give either a file or a command")
	case dash == 0 && len(args) > 0:
		trial, err = spec.OfCommand(args)
	case given != "" && t.file == "" && len(args) == 0 && !exists(defaultTrial) && len(spec.ComposeFiles()) == 0:
		return nil, input.Errorf("--%s needs a command after --, or a file, as in: simrun try --in orders --out invoices -- java -jar billing.jar", given)
	default:
		trial, err = readTrial(cmp.Or(t.file, strings.Join(args, "")))
	}
	if err != nil {
		return nil, err
	}
	return trial, t.trialFlags.apply(cmd.Flags(), trial)
}

// mayBeTrialFile tells a file from a program whose -- is missing.
func mayBeTrialFile(name string) bool {
	info, err := os.Stat(name)
	isPlain := err == nil && filepath.Ext(name) == "" && info.Mode()&0o111 == 0
	return isPlain || slices.Contains([]string{".yaml", ".yml", ".json"}, strings.ToLower(filepath.Ext(name)))
}

// spec returns the complete trial.
func (t *TryCommand) spec(cmd *cobra.Command, args []string) (trial *spec.Spec, err error) {
	trial, err = t.describe(cmd, args)
	if err != nil {
		return nil, err
	}
	if cmd.Flags().Changed("rounds") && (t.rounds < 1 || t.rounds > spec.MostRounds) {
		return nil, input.Errorf("--rounds must be from 1 to %d; use --faults none for a fault-free run", spec.MostRounds)
	}
	if len(t.situations) > 0 { // flags replace the choice of a file
		trial.Situations, trial.SituationsPlace, trial.Rounds = t.situations, "--situations", 0
	} else if t.rounds > 0 || t.faults != "" {
		trial.Situations = nil
	}
	trial.Rounds = cmp.Or(t.rounds, trial.Rounds)
	if t.faults != "" {
		trial.Faults, trial.FaultsPlace = t.faults, "--faults"
	}
	if err := chooseEngine(trial, t.engine, t.RealTime); err != nil {
		return nil, err
	}
	t.HideOutputs(trial)
	return trial, trial.Complete()
}

// chooseEngine lets --engine replace the engine of the file.
func chooseEngine(trial *spec.Spec, flag string, realTime bool) error {
	if flag != "" {
		trial.Engine, trial.EnginePlace = flag, "--engine"
	}
	if realTime && trial.OtherEngine() {
		return input.Errorf("%s: other engines run only in virtual time; leave out --real-time, or give --engine trial", trial.EnginePlace)
	}
	return nil
}

func (t *TryCommand) options(cmd *cobra.Command, args []string) (err error) {
	if t.FirstSeed, err = plan.ParseSeed(t.seed); err != nil {
		return input.Errorf("--seed: %v", err)
	}
	if t.date != "" {
		if t.Date, err = time.Parse(time.DateOnly, t.date); err != nil || t.Date.Year() < 1971 || t.Date.Year() > 2099 {
			return input.Errorf("--date %q is not a date from 1971 to 2099; write one such as 2027-03-01", t.date)
		}
	}
	if t.Jobs < 1 || t.ShrinkRuns < 0 || t.Patience <= 0 {
		return input.Errorf("--jobs and --patience must be above 0, and --shrink-runs at least 0")
	}
	t.ShrinksAll = t.ShrinkRuns > 0 && cmd.Flags().Changed("shrink-runs")
	t.Artifacts = t.test.folder(t.artifacts)
	if t.KeepOutput && t.Artifacts == "" {
		return input.Errorf("--keep-output needs a folder; leave out --artifacts, or name one")
	}
	t.Jobs, t.Outputs = parallel.Workers(t.Jobs), []string{t.junit.Name, t.summary.file(), t.artifacts}
	t.Line = t.replayLine(cmd, args)
	return nil
}

// replayLine returns the flags that describe the trial, with the topics that short runs have found, and the arguments.
func (t *TryCommand) replayLine(cmd *cobra.Command, args []string) report.Line {
	line := report.Line{Command: cli.Command("simrun try"), Args: args}
	if cmd.ArgsLenAtDash() >= 0 {
		line.Args = append([]string{"--"}, args...)
	}
	for _, name := range t.replayed {
		if f := cmd.Flags().Lookup(name); f != nil && (f.Changed || slices.Contains(t.found, name)) {
			line.Flags = append(line.Flags, flagsOf(f)...)
		}
	}
	return line
}

// flagsOf returns a flag as a command line has it. A list has one for each value.
func flagsOf(f *pflag.Flag) []report.Flag {
	like := report.Flag{Name: f.Name, Value: f.Value.String()}
	switch {
	case f.Name == "env":
		like.Form = report.Variable
	case f.NoOptDefVal != "" && like.Value == f.NoOptDefVal:
		like.Form = report.Bare
	case f.NoOptDefVal != "":
		like.Form = report.Joined
	}
	if list, isList := f.Value.(pflag.SliceValue); isList {
		return xslices.Map(list.GetSlice(), func(value string) report.Flag { return report.Flag{Name: f.Name, Value: value, Form: like.Form} })
	}
	return []report.Flag{like}
}
