package runner

import (
	"cmp"
	"context"
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"trial/internal/file/textfile"
	"trial/sim/linux"
	"trial/sim/linux/supervisor"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/search"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/load"
	"trial/try/internal/report"
	"trial/try/internal/result"
	"trial/try/internal/world"
)

// Options say how a spec is tried.
type Options struct {
	report.Options
	FirstSeed  uint64
	Jobs       int
	Verify     bool
	Cold       bool // no run starts from a copy
	RealPaths  bool // see spec.Spec.UseRealPaths
	ShrinkRuns int
	// ShrinksAll says that the user has asked for shrinking, so a baseline examines each mistake as any other trial does.
	ShrinksAll bool
	Patience   time.Duration
	Date       time.Time // the wall clock at the start; zero for the default
	// Outputs are files that the caller writes. Programs see neither these nor Artifacts, so that they do not change a replay.
	Outputs []string
	// PreferSituations tries the likely situations in virtual time, unless the spec has rounds or faults of its own.
	PreferSituations bool
	// KeepGoing continues the search after a failure under faults, and reports each distinct mistake.
	KeepGoing bool
	// For is how long the search goes on after its situations.
	For time.Duration
	// Corpus is the folder in which that search keeps rounds for a later one, or "".
	Corpus string
	// Name tells the trials of a folder apart, and Mistakes has the kept and accepted ones of this trial.
	Name     string
	Mistakes baseline.List
	// Others has the entries of the same file for other trials.
	Others baseline.List
	// Budget, unless it is 0, is the time of the whole command, which ends at Deadline.
	Budget   time.Duration
	Deadline time.Time
	Shard    service.Shard
	// Reruns is search.Plan.Reruns.
	Reruns bool
	// List puts the selected situations into the report, and tries none.
	List bool
	// Progress gets the number of rounds that have passed, and what happens now. Several goroutines call it, one at a time.
	Progress func(rounds int, note string)
	// Expect, unless it is nil, gets the number of situations that a search plans, or 0. Its runs may change that. Progress then
	// counts the situations that were tried.
	Expect func(rounds int)
}

// The default numbers of rounds. A seed has at most seedRounds, so that the default uses two processors.
const defaultRounds, realTimeRounds, seedRounds = 20, 4, 10

// trial has what all runs share.
type trial struct {
	calmMap   *service.Map // nil until the fault-free run has passed
	spec      *spec.Spec
	o         Options
	epoch     time.Time
	cache     cache
	hidden    []string
	archives  map[string]world.Archive // by service
	archiving outcome                  // the run that has made them
	habits    map[int]load.Habit       // by load
	perSeed   int                      // rounds
	notes     []verdict.Note
	unwatched bool        // see unaidedIfBroken
	plan      search.Plan // without the runs; see planRuns

	// See aloneIfRepeated for these. The lists have names of services.
	watchesReplicas  atomic.Bool
	repeating, alone []string

	pace       keptPace
	profile    keptProfile
	interrupt  <-chan struct{} // of the whole trial
	reporter   reporter
	warm       warmStates
	spares     sparePlan
	references result.References
	journal    *journal
	read       readFiles
	// shapedReferences has the references of other shapes; see referencesFor.
	shapedReferences sync.Map
	// onRun, unless it is nil, gets each run before its world opens. Tests attach scripted services there.
	onRun func(*run)
}

func newTrial(ctx context.Context, s *spec.Spec, o Options) *trial {
	o.Begun = time.Now()
	if o.RealPaths {
		s.UseRealPaths()
	}
	t := &trial{spec: s, o: o, epoch: cmp.Or(o.Date, spec.DefaultDate), perSeed: seedRounds, interrupt: ctx.Done()}
	for _, name := range append(slices.Clone(o.Outputs), o.Artifacts, o.Corpus, filepath.Join(s.Dir, baseline.FileName)) {
		if dir, err := filepath.Abs(filepath.Dir(name)); err == nil && name != "" {
			dir, _ = filepath.EvalSymlinks(dir)
			t.hidden = append(t.hidden, filepath.Join(dir, filepath.Base(name)))
		}
	}
	if !o.RealTime && slices.ContainsFunc(s.Services, (*spec.Service).NeedsArchive) {
		t.cache = openCache()
		t.hidden = append(t.hidden, t.cache.dir)
	}
	for _, l := range s.Loads {
		t.perSeed = min(t.perSeed, max(l.Size()/report.LeastRoundRecords, 1))
	}
	if o.RealTime {
		t.o.Jobs = 1 // the programs of two runs would need the same ports
	}
	if was, err := report.ReadRecord(o.Recorded); err == nil {
		s.UseLocale(was.Locale)
	}
	t.o.Digest = t.digestOf
	t.prepareAccepted()
	t.plan = t.newPlan()
	return t
}

// FallsBack says that a trial runs in real time wherever virtual time is unavailable. On Linux, users rely on the supervisor to protect
// their files and local servers, so they must ask for real time.
const FallsBack = runtime.GOOS != "linux"

// Prepare decides whether a trial runs in real time, and returns the number of its rounds. why says why virtual time is unavailable.
func Prepare(s *spec.Spec, o *Options) (rounds int, why error) {
	if !o.RealTime {
		why = linux.VirtualTime()
		o.RealTime = why != nil && FallsBack
	}
	if o.RealTime {
		s.NoteShells()
	}
	switch {
	case s.Schedule != nil:
		s.Rounds = len(s.Schedule)
	case len(s.Kinds) == 0:
		s.Rounds = 0
	case o.RealTime:
		s.Rounds = cmp.Or(s.Rounds, realTimeRounds)
	default:
		if o.PreferSituations && s.Rounds == 0 && len(s.Situations) == 0 {
			s.Situations = service.Selection{service.LikelyList}
		}
		s.Rounds = cmp.Or(s.Rounds, defaultRounds)
	}
	if len(s.Situations) > 0 { // the first run decides their number
		return 0, why
	}
	return s.Rounds, why
}

// Run tries a spec that was completed and prepared. An error means that the spec is wrong. It returns within two seconds after
// the end of ctx, with a failure that it has found, or else with the verdict Interrupted.
func Run(ctx context.Context, s *spec.Spec, o Options) (*report.Report, error) {
	if o.RealTime {
		if err := s.CheckRealTime(); err != nil {
			return nil, err
		}
	} else {
		defer supervisor.RelaxTimers()()
	}
	ctx, cancel := o.withinBudget(ctx)
	defer cancel()
	t := newTrial(ctx, s, o)
	t.journal = t.openJournal()
	defer t.keepTelling()()
	defer t.warm.release()
	rep, _, err := t.findFailure(ctx)
	return rep, err
}

func (t *trial) newReport() *report.Report { return report.New(t.spec, t.o.Options) }

// conclude completes a report with its last run, and with the notes of the trial.
func (t *trial) conclude(rep *report.Report, last outcome) error {
	rep.Notes = slices.Concat(rep.Notes, verdict.Note{Code: "host-limit"}.Each(t.hostNotes()...), t.notes,
		verdict.Note{Code: "cold-start"}.Each(t.warm.coldNotes()...))
	if t.unwatched && !t.o.List {
		rep.LeaveUndone(report.BrokenByAgents)
	}
	if !t.o.List {
		rep.RemoveEarlier()
	}
	return rep.Conclude(&last.Run)
}

// adapted calls play, and again whenever its run without faults shows that the trial needs another set-up.
func (t *trial) adapted(ctx context.Context, play func() outcome) outcome {
	return t.unaidedIfBroken(ctx, func() outcome {
		return t.onValidDay(ctx, func() outcome { return t.aloneIfRepeated(ctx, play) })
	})
}

// onValidDay calls play. If the services fail without faults, and have read certificates of a later day, it calls play again then.
func (t *trial) onValidDay(ctx context.Context, play func() outcome) outcome {
	o := play()
	if o.Failure == nil || o.Rounds > 0 || !t.o.Date.IsZero() || ctx.Err() != nil {
		return o
	}
	date, certificate := firstValidDay(t.epoch, o.Files)
	if certificate == "" {
		return o
	}
	t.epoch, t.archives = date, nil
	t.notes = append(t.notes, verdict.Detailf("clock-moved", "the virtual clock starts at %s, because the certificate %s is not valid earlier", date.Format(time.DateTime), certificate))
	return play()
}

// prepare studies the load commands, and makes the archives. If that fails or is interrupted, so does the next run.
func (t *trial) prepare(ctx context.Context) {
	t.progress(0, "running without faults first")
	t.pace.measuredPace = nil
	t.studyCommands(ctx)
	if t.archives == nil && !t.o.RealTime && t.spec.Rounds > 0 && slices.ContainsFunc(t.spec.Services, (*spec.Service).NeedsArchive) {
		t.archives, t.archiving = t.makeArchives(ctx)
	}
}

// firstValidDay returns the first time from date on at which the certificates among some files are valid, and the latest of them.
// Its name is "" if all are valid at date.
func firstValidDay(date time.Time, files []string) (_ time.Time, name string) {
	for _, file := range files {
		if !slices.Contains([]string{".pem", ".crt", ".cert", ".cer"}, filepath.Ext(file)) {
			continue
		}
		text, _ := os.ReadFile(file)
		if block, _ := pem.Decode([]byte(textfile.Text(string(text)))); block != nil {
			if c, err := x509.ParseCertificate(block.Bytes); err == nil && c.NotBefore.After(date) {
				date, name = c.NotBefore.Truncate(time.Hour).Add(time.Hour), file
			}
		}
	}
	return date, name
}
