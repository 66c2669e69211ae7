package report

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"trial/internal/data/xslices"
	"trial/internal/file/input"
	"trial/internal/text/phrase"
	clusterrun "trial/sim/cluster/run"
	"trial/sim/linux"
	"trial/sim/linux/exits"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/coverage"
	"trial/sim/service/digest"
	"trial/sim/service/overview"
	"trial/sim/service/promise"
	"trial/sim/service/search"
	"trial/sim/service/spec"
	"trial/sim/verdict"
	"trial/try/internal/ruling"
	"trial/try/internal/world"
)

// Verdict is the result of a trial.
type Verdict string

// The verdicts.
const (
	Pass   Verdict = "pass"
	Fail   Verdict = "fail"   // a promise is broken
	Broken Verdict = "broken" // the service does not work even without faults
	Stuck  Verdict = "stuck"  // no verdict about the service: the simulation cannot continue, or the least work was not done
	// Interrupted says that the trial was ended from outside before any run had failed.
	Interrupted Verdict = "interrupted"
)

// Report is the result of a trial, as in the JSON of simrun try.
type Report struct {
	Verdict      Verdict   `json:"verdict"`
	RealTime     bool      `json:"realTime"`
	Engine       string    `json:"engine,omitempty"`
	Promises     []string  `json:"promises"`
	Runs         []Summary `json:"runs"`
	Rounds       int       `json:"rounds"` // that were asked for
	RoundsPassed int       `json:"roundsPassed"`

	// Account says where and how each promise was checked.
	Account []coverage.PromiseAccount `json:"account,omitempty"`
	// Shortfalls say what a pass has not checked or tried, such as a suspended promise or a given fault.
	Shortfalls    []string             `json:"shortfalls,omitempty"`
	SkippedFaults []world.SkippedFault `json:"skippedFaults,omitempty"`
	LoadFiles     []LoadFile           `json:"loadFiles,omitempty"` // of a pass
	Artifacts     map[string]string    `json:"artifacts,omitempty"`

	// Only of a pass with the promise same-result: the parts of the result, and what was not compared.
	Compared []string `json:"compared,omitempty"`
	LeftOut  []string `json:"leftOut,omitempty"`

	// Windows counts the commits and the windows of the runs that have passed.
	Windows service.WindowCount `json:"windows,omitzero"`

	// Standstill is the longest one under a tolerable fault, in the runs that have passed.
	Standstill service.LongestStandstill `json:"longestStandstill,omitzero"`

	// Undescribed has, for a pass, the parts of production that the trial lacks, each with the key that adds it.
	Undescribed []string `json:"undescribed,omitempty"`
	// Code says, for a pass, which parts of the watched code have run.
	Code *Code `json:"code,omitempty"`

	// Only with situations.
	Map        *service.Map     `json:"map,omitempty"`
	Situations service.Coverage `json:"situations,omitempty"`
	Families   []service.Tally  `json:"families,omitempty"`
	// OnlyRounds says that the trial has run random rounds. Situations then has only those that have ended at a weakness of Kafka.
	OnlyRounds bool            `json:"-"`
	Pairs      *service.Tuples `json:"pairs,omitempty"`  // of the values of dense rounds
	Search     *search.Tally   `json:"search,omitempty"` // that has gone on after them

	// Undone says why runs that have passed give no verdict: each sentence is about a part of the least work.
	Undone []string `json:"undone,omitempty"`

	// Only unless the verdict is Pass.
	Headline   string   `json:"headline,omitempty"` // the first line of Failure
	Broken     *Breach  `json:"broken,omitempty"`
	Promise    string   `json:"promise,omitempty"`
	Failure    string   `json:"failure,omitempty"` // with its story
	Should     string   `json:"should,omitempty"`
	Seed       uint64   `json:"seed,omitempty"`
	Hash       string   `json:"hash,omitempty"`
	Faults     []string `json:"faults,omitempty"`       // that have happened, with their times
	Before     int      `json:"faultsBefore,omitempty"` // shrinking
	ShrinkRuns int      `json:"shrinkRuns,omitempty"`
	Output     []string `json:"output,omitempty"` // the last lines of the programs that matter
	Replay     string   `json:"replay,omitempty"`
	Rerun      string   `json:"rerun,omitempty"`        // how a test of another framework replays it
	Look       string   `json:"look,omitempty"`         // the replay line that opens a shell at the failure
	Debug      string   `json:"debug,omitempty"`        // the replay line that waits for a debugger before the failure
	Stacks     []string `json:"stacks,omitempty"`       // of a service that stands still, in short
	Refused    []string `json:"refusedCalls,omitempty"` // by the simulation, before a program has failed

	// FaultSentences describes Faults in English.
	FaultSentences []string `json:"faultSentences,omitempty"`

	// InCode has the lines and settings of a failure, and those of warnings.
	InCode []Finding `json:"inCode,omitempty"`

	// Confirm is the replay line that repeats a failure in other settings. Its report has Confirmations instead.
	Confirm       string         `json:"confirm,omitempty"`
	Confirmations []Confirmation `json:"confirmations,omitempty"`

	// RecordedOn is the architecture of a replayed failure, if it is another one. OccurredAgain is set if a replay has differed from
	// the recorded run and Trial has looked for its failure, and for a run with a debugger.
	RecordedOn    string `json:"recordedOn,omitempty"`
	OccurredAgain *bool  `json:"occurredAgain,omitempty"`

	// Only if the search has gone on after a failure. Others has a report for each further mistake.
	KeptGoing bool      `json:"keptGoing,omitempty"`
	Others    []*Report `json:"others,omitempty"`
	// FoundBy has the situations that have shown the mistake of this report.
	FoundBy service.Coverage `json:"-"`

	// Harms ranks the warnings in Situations, by their names.
	Harms map[string]promise.Harm `json:"harms,omitempty"`

	Memory

	// Exits counts, for a pass, the ends of programs that no fault has caused.
	Exits exits.Tally `json:"exits,omitempty"`

	Notes []verdict.Note `json:"-"`
	// Published sets these three. Remarks has each warning, coverage gap and note with its code.
	Warnings    []string `json:"warnings,omitempty"` // of runs that passed; those of advisory scenarios are in Situations
	NoteTexts   []string `json:"notes,omitempty"`
	Remarks     []Remark `json:"remarks,omitempty"`
	Assumptions []string `json:"assumptions"`

	// Page is what simrun collect needs for its page. Only the report of a shard has it.
	Page *overview.Evidence `json:"page,omitempty"`

	spec                 *spec.Spec
	options              Options
	account              ruling.Account
	kills                service.Kills
	acceptedRounds       int                 // among RoundsPassed
	unaccepted           []verdict.Shortfall // the values of Shortfalls
	isCompared           bool                // see CompareNow
	isStrict             bool                // see ApplyStrict
	checkedNothing       bool                // see checkedAnything
	lacksVirtualTime     bool
	lacksTime            bool          // the budget of a merged shard has left work undone
	home                 string        // the folder of the trial
	entries              baseline.List // that the merged shards offer
	coverage             omissions
	evidence             evidence
	quiet                []string         // the assumptions that a short report leaves out
	causes               map[string]cause // of the warnings in Situations, by their names
	columns              int              // see ForTerminal
	repairs              exits.Told
	lcov                 []byte
	lines                map[string]linux.FileCoverage
	replay               *Line          // the value of Replay
	look, debug, confirm []Flag         // what their commands add to it
	saved                bool           // its record has that line
	onTerminal           bool           // see ForTerminal
	took                 *time.Duration // see End
	last                 *Run           // see Conclude
}

// Options say how a trial has run, and what its report writes.
type Options struct {
	RealTime bool
	// NoShortcuts gives each wait its exact length; see linux.NoShortcuts.
	NoShortcuts bool
	// Verbose makes Text print all details and commands.
	Verbose bool
	// Artifacts is the folder for the files of a run that fails or is interrupted; "" for none.
	Artifacts string
	// KeepOutput saves the output of the last run also if the trial passes.
	KeepOutput bool
	// Recorded is the file with the Record of the run that this one replays, or "".
	Recorded string
	// Digest, unless it is nil, returns Record.Digest for a run.
	Digest func(*Run) *digest.Digest
	// Replays says that the trial only repeats the faults of a failure or a warning.
	Replays bool
	// Line is the replay line of any run of the trial, without its seed and its faults.
	Line Line
	// Rerun returns how the test that has started the trial repeats a run. It is nil without a test.
	Rerun func(seed uint64, faults string) string
	// Begun is when the trial has begun. It does not replace files that another trial has written since.
	Begun time.Time
}

// LeastRoundRecords is the number of lines of a finite load that a round should have.
const LeastRoundRecords = 50

// The assumptions of a default trial.
const (
	ownBrokers    = "the brokers are Trial's own, and a pass does not prove that the service is correct"
	freeComputing = "CPU work takes no virtual time"
	slowHost      = "idle programs wake late and busy loops slow down, as on a slow host"
	clockJumps    = "long periods are simulated by moving all clocks forward at once"
)

// assumeQuietly adds assumptions that hold for every trial, or that the user has asked for. A short report leaves them out.
func (r *Report) assumeQuietly(texts ...string) {
	r.Assumptions, r.quiet = joined(r.Assumptions, texts), joined(r.quiet, texts)
}

// New returns a report without runs. The caller adds them, and ends with Conclude.
func New(s *spec.Spec, o Options) *Report {
	rep := &Report{Verdict: Pass, RealTime: o.RealTime, Promises: xslices.Map(s.Promises, (*spec.Promise).String), Runs: []Summary{}, Rounds: s.Rounds,
		spec: s, home: s.Dir, options: o, account: ruling.NewAccount(s.Promises)}
	for _, doubt := range s.Doubts {
		rep.account.LeaveOut(doubt)
	}
	if len(s.Situations) > 0 { // the first run decides their number
		rep.Rounds = 0
	}
	if s.LoadedEngine == nil {
		rep.assumeQuietly(ownBrokers)
	} else {
		rep.Engine = s.Engine
		rep.assumeQuietly("the brokers are those"+s.OfEngine()+", and a pass does not prove that the service is correct",
			"these broker invariants are not checked: "+phrase.Ranges(clusterrun.Unchecked(s.LoadedEngine)))
	}
	rep.Assumptions = append(rep.Assumptions, s.ProjectAssumptions()...)
	switch {
	case o.RealTime:
		rep.assumeQuietly("the seed determines the faults, but the run is not exactly reproducible", "a power failure is only a kill")
	case o.NoShortcuts:
		rep.assumeQuietly(freeComputing)
	default:
		rep.assumeQuietly(freeComputing, slowHost)
	}
	if left := xslices.Filter(service.FaultKinds, func(k string) bool { return k != service.AllFaults && !s.Setting(false).Has(k) }); s.Schedule == nil && len(left) > 0 {
		rep.Assumptions = append(rep.Assumptions, "these kinds of faults were not injected: "+strings.Join(left, ", "))
	}
	if s.AllowsCrashLoops {
		rep.assumeQuietly("crash loops are allowed")
	}
	for _, l := range s.Loads {
		if l.Finite && l.Size() < LeastRoundRecords {
			rep.Assumptions = append(rep.Assumptions, fmt.Sprintf("%s has only %s, so faults may miss them; put {{id}} in them, and Trial sends them repeatedly", l.File, phrase.Count(l.Size(), "record")))
		}
	}
	for _, text := range s.SettingNotes() {
		rep.Notes = append(rep.Notes, verdict.Notef("setting-ignored", "%s", text))
	}
	if differences := s.Differences(); len(differences) > 0 {
		rep.assumeQuietly(differences.Assumption())
	}
	return rep
}

// NotStarted returns the report of a trial that was interrupted before its first run.
func NotStarted() *Report {
	return &Report{Verdict: Interrupted, Headline: "no run had started", Failure: "no run had started", Promises: []string{}, Runs: []Summary{}, Assumptions: []string{}}
}

// WithoutVirtualTime returns the report of a trial that has started no service, because the supervisor cannot run here.
func WithoutVirtualTime(why error) *Report {
	r := NotStarted()
	r.Verdict, r.Undone = Stuck, []string{fmt.Sprint("virtual time is unavailable, so the service was not started: ", why)}
	r.lacksVirtualTime = true
	r.decide()
	return r
}

// Add adds a run.
func (r *Report) Add(o *Run) {
	r.Runs = append(r.Runs, o.Summary())
	r.acceptedRounds += min(o.AcceptedRounds, r.passedOf(o))
	r.Cover(o)
	r.noteRun(o, overview.Failed)
	if o.Verdict() == Pass && o.Effects.Standstill.Longest > 0 {
		r.Standstill.Add(cmp.Or(o.Summary().Situation, o.FaultsText()), o.Effects.Standstill)
	}
	r.warnOfPassed(o, xslices.Map(o.Effects.Misplaced, search.Misplaced)...)
	if o.Jumps {
		r.assumeQuietly(clockJumps)
	}
}

// passedOf returns the rounds of a run that are known to have passed. The checks at its end belong to its last round, and the
// comparison of the result to all.
func (r *Report) passedOf(o *Run) int {
	switch {
	case o.Verdict() == Pass:
		return o.Passed
	case r.spec.SameResult() != nil:
		return 0
	}
	return max(min(o.Passed, len(o.Schedule)-1), 0)
}

// Cover adds a run to the account and to the notes, but not to Runs.
func (r *Report) Cover(o *Run) {
	r.account.Add(o.listedAs(), o.Ruling, r.passedOf(o))
	r.coverage.add(o)
	r.readAccount()
}

// AddWarning adds a run whose failure is only a warning to the account.
func (r *Report) AddWarning(o *Run) {
	r.noteRun(o, overview.Known) // without situations, only an accepted failure gets here
	r.account.Add(o.listedAs(), ruling.Ruling{Failure: o.Failure}, 0)
	r.readAccount()
}

// onlyReplayed is the shortfall of a replay. After any change of a program the same faults hit other moments, and may miss its mistake.
const onlyReplayed = "a replay tests only one timing of its faults; to verify a fix, run the whole test again"

// Conclude completes a report with the last run. An error means that the spec is wrong.
func (r *Report) Conclude(o *Run) error {
	if errors.As(o.Err, new(input.Error)) {
		return o.Err
	}
	defer r.hideSecrets()
	r.Verdict, r.last = o.Verdict(), o
	if r.Verdict != Pass {
		r.Undone = nil
	}
	r.Notes = append(r.Notes, r.coverage.notesWith(o)...)
	if o.Unrepeated != "" {
		r.Notes = append(r.Notes, verdict.Note{Code: "timing-dependent", Text: o.Unrepeated, Verbose: true})
	}
	r.coverage.report(r)
	r.writeOffers()
	if r.options.Replays && r.RecordedOn == "" {
		r.LeaveOut(verdict.Shortfall{Code: "replay", Subject: "replay", Text: onlyReplayed})
	}
	r.readAccount()
	if r.options.Recorded != "" && !r.options.RealTime && !o.Interrupted && !r.isCompared {
		r.Notes = append(r.Notes, r.compare(o)...)
	}
	for i := range r.Runs {
		if r.options.RealTime || r.Runs[i].Interrupted {
			r.Runs[i].Hash = ""
		}
	}
	if r.Verdict != Pass {
		r.describeEnd(o)
	}
	if o.Failed() || o.Interrupted && len(o.Output) > 0 || r.Verdict == Pass && (r.options.KeepOutput || r.Map != nil || r.Code != nil || len(r.repairs)+len(r.Undone) > 0) {
		r.writeArtifacts(o)
		r.saved = r.replay != nil && r.replay.isSaved(r.spec)
		r.addLook(o)
		r.addDebug(o)
		r.addConfirm()
	}
	r.decide()
	return nil
}

// hideSecrets hides the secrets in a report, from which the text, the JSON and the JUnit file are made. The replay lines have
// none.
func (r *Report) hideSecrets() {
	if p := r.Part; p != nil { // a checksum or a packed timeline may have the characters of a secret by chance
		sums, page := p.Digest, r.Page
		p.Digest, r.Page = nil, nil
		defer func() { p.Digest, r.Page = sums, page }()
	}
	verdict, artifacts := r.Verdict, r.Artifacts
	r.Artifacts = nil
	data, _ := json.Marshal(r)
	if safe := r.spec.Redaction.JSON(data); !bytes.Equal(safe, data) {
		_ = json.Unmarshal(safe, r)
	}
	for i, n := range r.Notes {
		r.Notes[i].Text = r.spec.Hide(n.Text)
	}
	r.Verdict, r.Artifacts = verdict, artifacts
	r.spellCommands()
}

// hidden returns a copy of a value without secrets.
func hidden[T any](s *spec.Spec, value T) (safe T) {
	data, _ := json.Marshal(value) // it has only strings and numbers
	_ = json.Unmarshal(s.Redaction.JSON(data), &safe)
	return safe
}
