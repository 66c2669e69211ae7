package unittests_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/linux"
	"trial/sim/service/blame"
	"trial/sim/service/identity"
	"trial/sim/service/promise"
)

// step adds a step with the record at an offset among its variables, unless that is negative.
func (s *codeScene) step(seconds, line int, offset int64) *linux.CodeStep {
	step := &linux.CodeStep{CodeEvent: *newCodeScene().add(seconds, line, offset, event{}), Of: &linux.FollowedLine{}}
	for _, earlier := range s.Steps {
		if earlier.Place.Line == line {
			step.Of = earlier.Of
		}
	}
	s.Steps, step.Of.Steps = append(s.Steps, step), append(step.Of.Steps, step)
	return step
}

func TestThePathOfARecordIsComparedWithThoseOfHealthyRecords(t *testing.T) {
	for _, c := range []struct {
		name, places, text string
		play               func(*codeScene)
	}{
		{"alone", "unusual:5 further:6", "never for a record that succeeded", func(s *codeScene) { s.step(21, 5, 7); s.step(21, 6, 7); s.step(22, 5, 8) }},
		{"shared retry", "unusual:6", "never for a record that succeeded", func(s *codeScene) { s.step(21, 5, 7); s.step(21, 6, 7); s.step(22, 5, 2) }},
		{"long", "unusual:1 further:4 further:6 further:9", "", func(s *codeScene) {
			for _, line := range []int{1, 2, 3, 4, 20, 6, 20, 8, 9} {
				s.step(21, line, 7)
			}
		}},
		{"only shared", "unusual:5", "but it did for others", func(s *codeScene) { s.step(21, 5, 7); s.step(22, 5, 2) }},
		{"not all steps", "unusual:5", "not seen to run", func(s *codeScene) { s.step(21, 5, 7).Of.Cut = true }},
		{"frequent from the start", "", "^$", func(s *codeScene) { s.step(1, 5, -1); s.step(21, 5, 7).Of.Cut = true }},
		{"no variables", "unusual:5", "while it held the record.* 7 successful", func(s *codeScene) { s.step(21, 5, -1) }},
		{"a line of the start", "", "^$", func(s *codeScene) { s.step(21, 5, -1).Of.AtStart = true }},
		{"mixed batch", "unusual:5", "while it held the record", func(s *codeScene) { s.step(21, 5, -1).Values = "rec-6 rec-7" }},
		{"outside its work", "", "^$", func(s *codeScene) { s.step(19, 5, -1); s.step(31, 6, 7) }},
		{"after a restart", "", "^$", func(s *codeScene) { s.step(25, 5, -1); s.trail.Ended = 24 * time.Second }},
		{"other machine", "", "^$", func(s *codeScene) { s.step(21, 5, -1).Machine = "app-2" }},
		{"nothing healthy", "", "^$", func(s *codeScene) { s.step(21, 5, 7); s.trail.Healthy = func() []identity.Healthy { return nil } }},
		{"standstill", "unusual:6", "ran this line\\. It never", func(s *codeScene) { s.step(12, 5, 2); s.step(15, 6, 3); s.trail.Release, s.trail.Kept = nil, true }},
	} {
		s := newCodeScene()
		s.trail.Release.Blamed = false
		s.trail.Healthy = func() (all []identity.Healthy) {
			for n := range int64(7) {
				all = append(all, identity.Healthy{Record: promise.Record{Topic: "orders", Offset: n}, ID: fmt.Sprint("rec-", n), Finished: time.Minute})
			}
			return all
		}
		c.play(s)
		if places, text := describe(s.Story(s.trail), blame.Project{}); strings.TrimSpace(places) != c.places || !regexp.MustCompile(c.text).MatchString(text) {
			t.Errorf("%s: %q with %q", c.name, text, places)
		}
	}
}

func TestOnlyTheDeliveryThatLostTheRecordCounts(t *testing.T) {
	for _, c := range []struct {
		name, shown, compared string
		play                  func(*codeScene)
	}{
		{"it also skips redelivered records", "unusual:5", "unusual:5", func(s *codeScene) { s.step(20, 5, 2); s.step(21, 5, 7) }},
		{"it also runs in first deliveries", "", "", func(s *codeScene) { s.step(9, 5, 2); s.step(19, 5, 2); s.step(19, 5, 7) }},
		{"an earlier shutdown", "", "unusual:9", func(s *codeScene) { s.step(15, 9, 7) }},
		{"an earlier shutdown, and a skip", "unusual:5", "unusual:9 further:5", func(s *codeScene) { s.step(15, 9, 7); s.step(21, 5, 7) }},
	} {
		s := newCodeScene()
		s.trail.Release.Blamed = false
		s.trail.Healthy = func() []identity.Healthy {
			h := identity.Healthy{Record: promise.Record{Topic: "orders", Offset: 2}, ID: "rec-2", Finished: 10 * time.Second, Again: 18 * time.Second}
			return slices.Repeat([]identity.Healthy{h}, 3)
		}
		c.play(s)
		all := s.Story(s.trail)
		shown, _ := describe(xslices.Filter(all, func(f blame.Finding) bool { return !f.Weak }), blame.Project{})
		compared, _ := describe(xslices.Filter(all, func(f blame.Finding) bool { return !f.OnlyShown }), blame.Project{})
		if shown != c.shown || compared != c.compared {
			t.Errorf("%s: a report has %q, and a baseline %q", c.name, shown, compared)
		}
	}
}

func TestALineBeforeAFailedAttemptIsNoLead(t *testing.T) {
	for attempt, want := range map[time.Duration]bool{20 * time.Second: false, 22 * time.Second: true} {
		s := newCodeScene()
		s.trail.Acts = []identity.Act{{Machine: "app-1", At: attempt, Refused: true}}
		s.trail.Healthy = func() []identity.Healthy {
			return slices.Repeat([]identity.Healthy{{ID: "rec-1", Finished: time.Minute}}, 3)
		}
		s.step(21, 5, 7)
		if f := xslices.Find(s.Story(s.trail), func(f *blame.Finding) bool { return f.ForRecord }); f == nil || f.Weak != want {
			t.Errorf("attempt at %v: %+v, want weak: %v", attempt, f, want)
		}
	}
}
