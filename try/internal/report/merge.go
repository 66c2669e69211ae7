package report

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"trial/internal/data/xslices"
	"trial/internal/file/yamlfile"
	"trial/sim/linux"
	"trial/sim/linux/exits"
	"trial/sim/report"
	"trial/sim/service"
	"trial/sim/service/baseline"
	"trial/sim/service/overview"
	"trial/sim/service/promise"
	"trial/sim/service/search"
	"trial/sim/verdict"
)

// Merge returns the report of a whole trial from those of its shards, as JSON has them. problems are sentences about shards that are
// missing or unfit; with any, the trial cannot pass. The result has no spec.
func Merge(shards []*Report, problems []string, verbose bool) *Report {
	r := &Report{Verdict: Pass, options: Options{Verbose: verbose}, took: new(time.Duration), lines: map[string]linux.FileCoverage{},
		Harms: map[string]promise.Harm{}, causes: map[string]cause{}}
	for _, s := range shards {
		s.readNotes()
		r.mergeRuns(s)
		r.mergeSituations(s)
		r.mergeMemory(s)
		r.mergeWarnings(s)
		r.mergeCoverage(s)
	}
	if len(shards) > 0 {
		r.Page = r.Page.With(xslices.Map(shards, func(s *Report) *overview.Evidence { return s.Page })...)
	}
	r.Families, r.Pairs = r.Situations.Tallies(), r.Situations.Pairs()
	r.Exits = r.coverage.exits
	r.mergeFailures(shards)
	r.addProblems(problems)
	r.mergeUndone(shards)
	if r.Verdict == Pass && len(r.Undone) == 0 {
		r.concludeMerged(shards)
	} else {
		r.Compared, r.LeftOut, r.LoadFiles, r.Undescribed = nil, nil, nil, nil
	}
	r.readAccount()
	r.isStrict = slices.ContainsFunc(shards, func(s *Report) bool { return s.Part.Strict })
	r.decide()
	return r
}

// joined appends the texts that a list lacks, except some.
func joined(list, more []string, except ...string) []string {
	for _, text := range more {
		if !slices.Contains(except, text) {
			list = xslices.AppendNew(list, text)
		}
	}
	return list
}

func (r *Report) mergeRuns(s *Report) {
	if r.Promises != nil && !slices.Equal(r.Promises, s.Promises) { // only the failure of such a shard is shown
		return
	}
	r.Engine, r.Promises, r.Runs, r.Rounds = s.Engine, s.Promises, append(r.Runs, s.Runs...), r.Rounds+s.Rounds
	r.SkippedFaults, *r.took = append(r.SkippedFaults, s.SkippedFaults...), max(*r.took, s.Part.Values.Took)
	r.account.Merge(s.Account, s.RoundsPassed)
	if s.Standstill.Seconds > r.Standstill.Seconds {
		r.Standstill = s.Standstill
	}
	if x := s.Search; x != nil { // the shards do not say which triples and reactions they have in common
		sum := cmp.Or(r.Search, &search.Tally{})
		r.Search = &search.Tally{Runs: sum.Runs + x.Runs, Seconds: max(sum.Seconds, x.Seconds), NewReactions: max(sum.NewReactions, x.NewReactions)}
	}
}

// weights orders the results of one situation in several shards.
var weights = []string{service.NotTried, service.NotReached, service.Unchecked, service.Occurred, service.Accepted, service.Failed}

func (r *Report) mergeSituations(s *Report) {
	if r.Map == nil || s.Map != nil && s.Map.Reactions() > r.Map.Reactions() {
		r.Map = s.Map
	}
	for _, x := range s.Situations {
		sum := xslices.FindOrAdd((*[]service.Result)(&r.Situations), x, func(old *service.Result) bool { return old.Name == x.Name })
		if slices.Index(weights, x.Result) > slices.Index(weights, sum.Result) || x.Result == service.Failed && !x.Apart() {
			*sum = x
		}
	}
}

func (r *Report) mergeMemory(s *Report) {
	r.Kept, r.Reused, r.Untried, r.BudgetEnded = append(r.Kept, s.Kept...), r.Reused+s.Reused, r.Untried+s.Untried, r.BudgetEnded || s.BudgetEnded
	if r.NotRun < 0 || s.NotRun < 0 {
		r.NotRun = -1
	} else {
		r.NotRun += s.NotRun
	}
	var offers baseline.Offer
	_, _ = yamlfile.Decode(s.Part.Values.Offers, &offers) // without them, the shard's own commands stay
	r.entries, r.OfferGap = append(r.entries, offers.All...), cmp.Or(r.OfferGap, offers.Gap)
	for _, own := range append([]*Report{s}, s.Others...) {
		for i, o := range own.Offers {
			own.Offers[i].entry = *cmp.Or(r.entryOfShards(o.ID), &baseline.Entry{})
		}
	}
	for _, a := range s.Accepted {
		unseen := a
		unseen.Runs = 0
		sum := xslices.FindOrAdd(&r.Accepted, unseen, func(old *report.Accepted) bool { return old.ID == a.ID })
		sum.Runs, sum.Passed = sum.Runs+a.Runs, sum.Passed || a.Passed
		sum.Scenarios = joined(slices.Clip(sum.Scenarios), a.Scenarios)
	}
}

func (r *Report) mergeWarnings(s *Report) {
	repairs := s.Part.Values.Repairs
	r.addRepairs(xslices.Map(slices.Sorted(maps.Keys(repairs)), func(i int) exits.Warning { return repairs[i] }))
	r.InCode = append(r.InCode, xslices.Filter(s.InCode, func(f Finding) bool {
		_, isKnown := r.Harms[f.Situation]
		return f.Situation != "" && !isKnown
	})...)
	maps.Copy(r.Harms, s.Harms)
	maps.Copy(r.causes, s.Part.Values.Causes)
	for _, o := range xslices.Filter(s.Offers, func(o Offer) bool { return o.Warning }) {
		xslices.FindOrAdd(&r.Offers, o, func(old *Offer) bool { return cmp.Or(old.ID, old.Accept) == cmp.Or(o.ID, o.Accept) })
	}
}

// mergeCoverage takes the values of a shard, and those of its sentences that concludeMerged does not make again.
func (r *Report) mergeCoverage(s *Report) {
	v := s.Part.Values
	derived := s.uncompared(v.SameResult)
	for i, l := range s.LoadFiles {
		derived = append(derived, l.assumption())
		if i == len(r.LoadFiles) {
			r.LoadFiles = append(r.LoadFiles, l)
		}
		sum := &r.LoadFiles[i]
		sum.Sent, sum.InRounds = max(sum.Sent, l.Sent), max(sum.InRounds, l.InRounds)
	}
	for _, gap := range v.Gaps {
		r.account.LeaveOut(gap)
	}
	r.Assumptions, r.quiet = joined(r.Assumptions, s.Assumptions, derived...), joined(r.quiet, v.MinorNotes)
	r.LeftOut = joined(r.LeftOut, s.LeftOut, derived...)
	for _, n := range s.Notes {
		if n.Code != exits.ExitsNote && !v.Notes.Covers(n.Text) {
			r.Notes = xslices.AppendNew(r.Notes, n)
		}
	}
	r.Compared, r.Undescribed = joined(r.Compared, s.Compared), joined(r.Undescribed, s.Undescribed)
	r.kills.Join(v.Kills)
	r.Windows.Join(s.Windows)
	r.home = v.Home
	r.coverage.notes.Merge(v.Notes)
	r.coverage.exits.Merge(s.Exits)
	for name, lines := range v.Lines {
		if r.lines[name] == nil {
			r.lines[name] = linux.FileCoverage{}
		}
		r.lines[name].Add(lines.unpack())
	}
}

// concludeMerged says what all shards together have left out.
func (r *Report) concludeMerged(shards []*Report) {
	r.judgeSituations()
	for _, l := range r.LoadFiles {
		r.judgeLoad(l, true)
	}
	r.readAccount()
	r.LeftOut = append(r.LeftOut, r.uncompared(shards[0].Part.Values.SameResult)...)
	r.Notes = append(r.Notes, r.coverage.notes.OfAll()...)
	r.noteExits(r.coverage.exits)
	if len(r.lines) > 0 {
		r.Code, r.lcov = summarize(r.lines)
	}
}

// mergeFailures gives the report the first failure of the shards, and adds the others that have further mistakes.
func (r *Report) mergeFailures(shards []*Report) {
	var all []*Report
	for _, s := range xslices.Filter(shards, func(s *Report) bool { return !s.HasPassedRuns() && s.Verdict != Interrupted }) {
		r.KeptGoing = r.KeptGoing || s.KeptGoing
		for i, x := range slices.Concat([]*Report{s}, s.Others) {
			f := &Report{options: r.options}
			f.takeFailure(x)
			if !s.KeptGoing {
				f.FoundBy = s.Situations.With(service.Failed)
			} else if list := s.Part.Values.FoundBy; i < len(list) {
				f.FoundBy = list[i]
			}
			if k := slices.IndexFunc(all, f.failsLike); k >= 0 {
				all[k].FoundBy = append(all[k].FoundBy, f.FoundBy...)
			} else {
				all = append(all, f)
			}
		}
	}
	isFailure := func(f *Report) bool { return f.Facts().Failed }
	if slices.ContainsFunc(all, isFailure) { // a shard that is stuck takes no verdict away, and is no further mistake
		all = xslices.Filter(all, isFailure)
	}
	if len(all) > 0 {
		r.takeFailure(all[0])
		r.Others = all[1:]
	}
}

func (r *Report) takeFailure(s *Report) {
	r.Verdict, r.Headline, r.Broken, r.Promise, r.Failure, r.Should = s.Verdict, s.Headline, s.Broken, s.Promise, s.Failure, s.Should
	r.Seed, r.Hash, r.Faults, r.Before, r.ShrinkRuns, r.FoundBy = s.Seed, s.Hash, s.Faults, s.Before, s.ShrinkRuns, s.FoundBy
	r.FaultSentences = s.FaultSentences
	r.Output, r.Stacks, r.Refused, r.Notes, r.Confirmations = s.Output, s.Stacks, s.Refused, s.Notes, s.Confirmations
	r.Replay, r.Rerun, r.Look, r.Debug, r.Confirm = s.Replay, s.Rerun, s.Look, s.Debug, s.Confirm
	r.InCode = append(xslices.Filter(s.InCode, func(f Finding) bool { return f.Situation == "" }), r.InCode...)
	r.Offers = append(xslices.Filter(s.Offers, func(o Offer) bool { return !o.Warning }), r.Offers...)
	r.Artifacts = maps.Clone(s.Artifacts)
	delete(r.Artifacts, "situations") // that page has only one shard
}

func (r *Report) failsLike(other *Report) bool {
	if r.Broken != nil && other.Broken != nil && r.Broken.Code.DiffersFrom(other.Broken.Code) {
		return false
	} else if len(r.Offers) == 0 {
		return r.Verdict == other.Verdict && r.Headline == other.Headline
	}
	return slices.EqualFunc(r.Offers, other.Offers, func(a, b Offer) bool { return a.Mistake == b.Mistake && a.ID == b.ID })
}

// ofShards is the Breach.Kind of a trial that fails because of its shards, and not in a run.
const ofShards = "shards"

func (r *Report) addProblems(problems []string) {
	if r.Verdict != Pass {
		r.Notes = slices.Concat(verdict.Note{Code: ofShards}.Each(problems...), r.Notes)
	} else if len(problems) > 0 {
		r.Verdict, r.Headline, r.Failure = Fail, problems[0], strings.Join(problems, "\n  ")
		r.Broken = &Breach{Kind: ofShards, Headline: r.Headline, Events: []Event{}}
	}
}

// mergeUndone adds the work that the shards lack. Beside a failure, its sentences are only notes.
func (r *Report) mergeUndone(shards []*Report) {
	var undone []string
	for _, s := range shards {
		switch {
		case s.Verdict == Interrupted:
			undone = append(undone, fmt.Sprintf("shard %v was interrupted: %s", s.Part.Shard, s.Headline))
		case !s.HasPassedRuns():
			undone = append(undone, fmt.Sprint("shard ", s.Part.Shard, " did not pass"))
		}
		for _, text := range s.Undone {
			undone, r.lacksTime = append(undone, fmt.Sprintf("shard %v: %s", s.Part.Shard, text)), r.lacksTime || s.BudgetEnded
		}
	}
	if r.Verdict == Pass && len(undone) == 0 && r.BudgetEnded && r.account.Passed+r.Situations.Tried() == 0 {
		undone, r.lacksTime = []string{"the time budget ran out before any fault was injected"}, true
	}
	if r.Verdict == Pass {
		r.Undone = undone
	} else {
		r.Notes = slices.Concat(verdict.Note{Code: ofShards}.Each(undone...), r.Notes)
	}
}

// hasFailedRun reports whether a run has broken a promise.
func (r *Report) hasFailedRun() bool {
	return r.Verdict == Fail && !r.Strict && (r.Broken == nil || r.Broken.Kind != ofShards)
}

// WriteMerged saves the page and the coverage of a merged report in a folder.
func (r *Report) WriteMerged(dir, title string) error {
	html, err := r.overview(title).HTML()
	r.Page = nil // only the page needs it
	if err == nil {
		err = r.addArtifact(dir, situationsFile, html)
	}
	if err == nil && r.lcov != nil {
		err = r.addArtifact(dir, lcovFile, r.lcov)
	}
	return err
}
