package simtest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"trial/clock"
	"trial/faults"
	"trial/internal/escape"
	"trial/internal/xslices"
	"trial/sim/cluster/where"
	"trial/sim/service"
	"trial/sim/service/verdict"
)

// The lists for Config.Situations.
const (
	LikelySituations = service.LikelyList
	AllSituations    = service.WholeList
)

// searchSituations runs the situations of a test of Live, and its seeds. It returns nil without a map.
func (r *runner) searchSituations(t *testing.T, each subtests) *situationSearch {
	t.Helper()
	seed, withSeeds := r.inputOf(r.seeds.seed(0)), r.cfg.Faults != NoFaults
	seed.must(t)
	s := &situationSearch{r: r, base: seed}
	s.Seed, s.Selection = seed.plan.Seed, strings.Fields(strings.ReplaceAll(r.cfg.Situations, ",", " "))
	if err := s.Selection.Check(); err != nil {
		t.Fatalf("Config.Situations: %v", err)
	}
	calm := seed.withRound(verdict.WithoutFaults, nil)
	calm.judge = s.begin
	each(t, []input{calm})
	if s.Map == nil { // that run has failed, or -run selects a seed
		if withSeeds {
			r.searchSeeds(t, each)
		}
		return nil
	}
	for stage := range s.Stages() {
		each(t, xslices.Map(stage.Situations, s.inputOf))
		if stage.History && withSeeds {
			r.searchSeeds(t, each)
		}
		if r.over {
			break
		}
	}
	return s
}

// situationSearch runs each situation as a subtest.
type situationSearch struct {
	service.Search
	r        *runner
	base     input          // of the first seed
	warnings []string       // of the first run that has any
	start    clock.Duration // of each situation in its run
}

// begin takes the map from the run without faults.
func (s *situationSearch) begin(o *outcome) (report bool) {
	isBlind := slices.ContainsFunc(o.Claims, func(x claim) bool { return x.Status == verdict.Unreadable })
	if o.key() != "" || o.survey == nil || isBlind {
		s.r.over = true
		return true
	}
	s.Map, s.start = &service.Map{Services: o.survey.Services, Events: o.survey.Events, Inputs: feedInputs()}, clock.Duration(o.survey.Healthy)
	s.Setting = service.SettingOf(&s.base.plan)
	s.Setting.Executor, s.Setting.Kinds = where.Live, []string{service.AllFaults}
	if kind := string(s.r.cfg.Faults); slices.Contains(service.FaultKinds, kind) {
		s.Setting.Kinds = []string{kind}
	}
	hasOwnFaults := o.script.count > 0
	s.Setting.Possible = func(f faults.Fault) bool {
		if service.Stays(f) && hasOwnFaults { // Kafka need not survive both
			return false
		}
		return f.Action != faults.Deny || !s.base.plan.Audited()
	}
	for _, v := range s.Map.Services {
		s.Setting.Machines = append(s.Setting.Machines, v.Machines...)
	}
	return true
}

func (s *situationSearch) inputOf(x service.Situation) input {
	in := s.base.withRound(x.Name, x.Round.Shifted(s.start))
	in.judge = func(o *outcome) (report bool) {
		switch {
		case o.skipped || o.key() == clientLock:
			s.Passed(x, "its run was skipped", nil)
		case o.key() != "":
			x.Advisory = (x.Advisory || o.Known) && o.key() != unsimulated && o.key() != timedOut
			headline, story, _ := strings.Cut(o.fails[0].text, "\n") // a test may fail with any message
			s.Failed(x, headline, story, s.r.line(in.replay))
			s.r.over = s.r.over || s.Selection.Requires(x)
			return s.Selection.Requires(x)
		default:
			s.Passed(x, o.survey.Missed, &service.Map{Services: o.survey.Services})
			if why := o.unchecked(); why != "" {
				s.Unchecked(x, why)
			}
			if s.warnings == nil {
				s.warnings = xslices.Map(o.survey.Misplaced, func(text string) string { return text + "\n  Replay: " + s.r.line(in.replay) })
			}
		}
		return true
	}
	return in
}

// conclude says what a test without a failure has covered.
func (s *situationSearch) conclude(t *testing.T) {
	t.Helper()
	if t.Failed() {
		return
	}
	text := s.Coverage.Text(s.Map, func(name string) string { return fmt.Sprintf("Situations: %q", name) })
	for _, warning := range s.warnings {
		text += "warning:  " + warning + "\n"
		s.r.showText(warning, true)
	}
	t.Log("\n" + escape.Text(text))
	if gap := s.Coverage.Gap(); gap != "" {
		gap += ": start a service, and send records for some seconds, as with SendEvery"
		s.r.showText(gap, false)
		t.Error(gap)
	}
}
