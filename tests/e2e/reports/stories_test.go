package reports

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"trial/checks/history"
	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/lessons/play"
	"trial/sim/lessons/stories"
	"trial/sim/testkit/sweep"
)

// What a story teaches must not depend on the seed or on the latency of the network.
func TestEveryStoryHoldsWithOtherSeedsAndLatencies(t *testing.T) {
	seeds := sweep.Seeds(t, 0, 1)
	for k, s := range stories.All() {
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
	for _, s := range stories.All() {
		if s.Title == "" || s.Question == "" || s.Lesson == "" || len(s.Settings) == 0 || len(s.Hints) == 0 || len(s.Captions()) == 0 || stories.Find(s.Name) != s {
			t.Errorf("%s lacks something: %+v", s.Name, s)
		}
		last := clock.Instant(0)
		for _, c := range s.Captions() {
			if c.At < last || c.At >= clock.Instant(s.Plan().For) {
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
		s := stories.Find(c.story)
		p, err := s.PlanWith(1, []plan.Setting{{Key: c.key, Value: c.value}})
		if err != nil {
			t.Fatal(err)
		}
		if text := fmt.Sprint(s.Run(p).Captions()); !strings.Contains(text, c.want) {
			t.Errorf("%s with %s=%s: captions %s; want %q", c.story, c.key, c.value, text, c.want)
		}
	}
	for _, s := range stories.All() {
		if strings.ContainsAny(s.Text(), "{}[]") {
			t.Errorf("%s has a placeholder without a value:\n%s", s.Name, s.Text())
		}
	}
}

func TestAPersonCanPlayEveryStory(t *testing.T) {
	if _, err := play.New(stories.Menu()); err != nil {
		t.Fatal(err)
	}
	for _, e := range stories.Menu()[1:] {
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
	s := stories.Find("delivery")
	r := s.Run(xslices.Find(stories.Menu(), func(e *play.Entry) bool { return e.Name == s.Name }).Plan)
	for _, name := range []string{"most", "least"} {
		if !slices.ContainsFunc(r.Recording.Worked, func(e history.Event) bool { return r.Recording.Name(e.Client) == name && e.At < s.Captions()[2].At }) {
			t.Errorf("%s has processed no record", name)
		}
	}
	if _, groups := r.Totals(); groups["most"][0] == 0 || groups["least"][1] == 0 {
		t.Errorf("skipped and repeated: %v", groups)
	}
}
