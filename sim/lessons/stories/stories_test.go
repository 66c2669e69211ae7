package stories

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"trial/clock"
	"trial/internal/machine/lessgc"
	"trial/sim/cluster/plan"
	"trial/sim/lessons/play"
	"trial/sim/testkit/sweep"
)

func init() { lessgc.Set() }

// What a story teaches must not depend on the seed or on the latency of the network.
func TestEveryStoryHoldsWithOtherSeedsAndLatencies(t *testing.T) {
	seeds := sweep.Seeds(t, 0, 1)
	for k, s := range All() {
		for _, seed := range seeds {
			t.Run(s.Name, func(t *testing.T) {
				t.Parallel()
				p, err := s.PlanWith(uint64(k)+2+seed, nil)
				if err != nil {
					t.Fatal(err)
				}
				half := []clock.Duration{1, 2, 4, 6}[(uint64(k)+seed)%4]
				p.Net.Latency, p.Net.Jitter = p.Net.Latency*half/2, p.Net.Jitter*half/2
				for _, c := range s.Run(p).Answer.Claims {
					if !c.Holds {
						t.Errorf("seed %d (plan seed %d), latency %v: %s", seed, p.Seed, p.Net.Latency, c.Text)
					}
				}
			})
		}
	}
}

func TestStoriesAreComplete(t *testing.T) {
	for _, s := range All() {
		if s.Title == "" || s.Question == "" || s.Lesson == "" || len(s.Settings) == 0 || len(s.Hints) == 0 || len(s.Captions()) == 0 || Find(s.Name) != s {
			t.Errorf("%s lacks something: %+v", s.Name, s)
		}
		last := clock.Instant(0)
		for _, c := range s.Captions() {
			if c.At < last || c.At >= clock.Instant(s.length)*second {
				t.Errorf("%s: the caption at %v is not in order", s.Name, c.At)
			}
			last = c.At
		}
	}
}

// A caption must not contradict the settings of the run.
func TestCaptionsHaveTheSettingsOfTheRun(t *testing.T) {
	for _, c := range []struct{ story, key, value, want string }{
		{"slow-handler", "max.poll.records", "40", "max.poll.records=40"},
		{"slow-handler", "max.poll.interval.ms", "70000", "max.poll.interval.ms=70000"},
		{"acks", "acks", "1", "clicks with acks=1, logs with acks=1, and orders with acks=1"},
		{"acks", "broker.session.timeout.ms", "12000", "After 12 s without heartbeats"},
		{"min-insync-replicas", "min.insync.replicas", "2", "The topic logs has min.insync.replicas=2"},
		{"more-partitions", "keys", "a,b,c", "with 3 keys"},
		{"two-consumers", "time", "1500ms", "c1 needs 1500 ms"},
	} {
		s := Find(c.story)
		p, err := s.PlanWith(1, []plan.Setting{{Key: c.key, Value: c.value}})
		if text := fmt.Sprint(s.captions(p, nil)); err != nil || !strings.Contains(text, c.want) {
			t.Errorf("%s with %s=%s: %v, captions %s; want %q", c.story, c.key, c.value, err, text, c.want)
		}
	}
	for _, s := range All() {
		if strings.ContainsAny(s.Text(), "{}[]") {
			t.Errorf("%s has a placeholder without a value:\n%s", s.Name, s.Text())
		}
	}
}

func TestAPersonCanPlayEveryStory(t *testing.T) {
	if _, err := play.New(entries()); err != nil {
		t.Fatal(err)
	}
	for _, e := range entries() {
		if err := e.Plan.Validate(); err != nil {
			t.Errorf("%s: %v", e.Name, err)
		}
		for _, a := range e.Plan.Actions {
			if a.Value("rate", "") == "10" && a.Value("records", "") != "" {
				t.Errorf("%s: the producer stops: do %v", e.Name, a)
			}
		}
	}
}

func TestTheServicesOfTheLiveDeliveryStoryWorkBeforeTheirFirstCrash(t *testing.T) {
	r := delivery.Run(entries()[slices.Index(all, &delivery)].Plan)
	if most, least := r.before(2).member("most"), r.before(2).member("least"); len(most.worked) == 0 || len(least.worked) == 0 {
		t.Errorf("they have processed %d and %d records", len(most.worked), len(least.worked))
	}
	if _, groups := r.Totals(); groups["most"][0] == 0 || groups["least"][1] == 0 {
		t.Errorf("skipped and repeated: %v", groups)
	}
}
