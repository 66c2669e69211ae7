package reports

import (
	"fmt"
	"maps"
	"os"
	"strings"
	"testing"

	"trial/checks/history"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka"
	"trial/sim/brokers/inprocess"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/report/recording"
	"trial/sim/service/baseline"
	"trial/sim/service/failure"
)

const threeRounds = `plan 1
seed 1
mode unbounded
for 50s
brokers 1
net latency=2ms bytes.per.ms=100000 tcp.timeout=10s
disk sync=2ms bytes.per.ms=500000
set log.flush.interval.messages=1
topic t partitions=1 replicas=1
client c1 producer rate=4
client c2 consumer fetch.wait.ms=500
faults
6s pause c2 for 1s
22s power n1 for 1s
36s reset n1 | c1
`

// planWith returns a plan for Trial's broker as a described engine, which changes its configs at each start.
func planWith(t *testing.T, change func(settings map[string]string)) plan.Plan {
	p, err := plan.ParsePlan(threeRounds)
	if err != nil {
		t.Fatal(err)
	}
	p.SetEngine(&plan.Engine{Name: "mine", Described: true, Release: [2]int{4, 4}, Metadata: plan.FromRequests,
		Driver: inprocess.Driver(func(own kafka.Config, _ []kafka.Config) engine.Program {
			own.Settings = maps.Clone(own.Settings)
			change(own.Settings)
			return kafka.New(own)
		})})
	return p
}

func neverSyncs(settings map[string]string) { delete(settings, "log.flush.interval.messages") }

func wantIn(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(strings.Join(strings.Fields(text), " "), part) {
			t.Errorf("%q is not in:\n%s", part, text)
		}
	}
}

func readAccepted(t *testing.T, e *plan.Engine, text string) error {
	err := os.WriteFile(baseline.FileName, []byte(text), 0o644)
	if err != nil {
		t.Fatal(err)
	}
	return failure.ReadAccepted(e)
}

func TestALossIsShrunkToldAndAccepted(t *testing.T) {
	t.Chdir(t.TempDir())
	p := planWith(t, neverSyncs)
	sum := failure.Of(new(run.Run(p, run.RunOptions{})))
	if sum.Kinds() != 1 {
		t.Fatalf("%d kinds of failures, want the loss without its consequences", sum.Kinds())
	}
	r := sum.Shrink(failure.Options{})[0]
	wantIn(t, r.Text(), "L3 record lost", "before n1 lost power", "c1 sent Produce (t-0", "Response: offset", "Fault: power n1", "The final reader sent", "n1| ", "3 faults shrunk to 1")
	if again := failure.Stories(recording.Run(r.Plan), true); again != r.Story || r.Plan.For > 20*clock.Second {
		t.Errorf("the replay of %v tells:\n%s", r.Plan.For, again)
	}

	offer, _ := r.Offer("artifacts")
	entry, file, err := baseline.ReadOffer(offer)
	if err != nil {
		t.Fatal(err)
	}
	entry.Accepted = "no sync yet"
	text, _ := baseline.With(file, entry)
	for _, c := range []struct {
		old, new string
		fails    bool
	}{{"", "", false}, {"power", "disk", true}, {"record lost", "other words", false}, {"subject: missing", "subject: other", true}, {"trial: mine", "trial: other", true}} {
		err = readAccepted(t, p.Engine, strings.Replace(string(text), c.old, c.new, 1))
		res := run.Run(p, run.RunOptions{})
		if err != nil || res.Failed() != c.fails {
			t.Errorf("with %q: %s, %v", c.new, res.Sentence(), err)
		}
		if sum = failure.Of(&res); !c.fails {
			wantIn(t, sum.Lines(true).String(), "accepted: L3 record lost", "in 1 of 1 run, followed by", "no sync yet")
		}
	}
}

func TestAStandstillNamesTheRequestThatKeepsFailing(t *testing.T) {
	starts := 0
	p := planWith(t, func(settings map[string]string) {
		starts++
		if starts > 1 {
			settings["log.message.timestamp.before.max.ms"] = "0"
		}
	})
	rec := recording.Run(p)
	t.Log(rec.Result.Sentence())
	wantIn(t, failure.Stories(rec, false), "V5 ", "The deciding request: c1 sent Produce", "why: Produce has got INVALID_TIMESTAMP", "sent Metadata")
}

func TestDifferencesFailOnlyKafka(t *testing.T) {
	p := planWith(t, func(settings map[string]string) { settings["log.message.timestamp.type"] = "LogAppendTime" })
	var sum failure.Summary
	for p.Seed = 1; p.Seed <= 2; p.Seed++ {
		res := run.Run(p, run.RunOptions{})
		sum.Add(&res)
		if res.Failed() || res.Faults != 3 {
			t.Errorf("%s after %d faults", res.Sentence(), res.Faults)
		}
	}
	if d := sum.Differences; len(d) != 1 || d[0].Rule != "D4" || d[0].Runs != 2 {
		t.Errorf("differences: %+v", d)
	}
	p.Engine.Described = false
	res := run.Run(p, run.RunOptions{})
	if res.First() != "L9" {
		t.Error(res.Sentence())
	}
}

func TestAWideOrWrongEntryIsRefused(t *testing.T) {
	t.Chdir(t.TempDir())
	for entry, want := range map[string]string{
		"kind: L3":                            "whole rule",
		"kind: R5, subject: x":                "code of a guarantee",
		"kind: L3, subject: x, needs: [kill]": "crash, power",
	} {
		err := readAccepted(t, &plan.Engine{Name: "mine", Described: true}, "- {accepted: known, "+entry+"}")
		wantIn(t, fmt.Sprint(err), want)
	}
}

func TestARecordedFailureHasItsStoryWithoutFurtherRuns(t *testing.T) {
	var sum failure.Summary
	sum.AddRecorded(recording.Run(planWith(t, neverSyncs)))
	wantIn(t, sum.Shrink(failure.Options{Stop: func() bool { return true }})[0].Text(), "c1 sent Produce", "not shrunk")
}

func TestTheFirstKindIsShrunkWithoutTime(t *testing.T) {
	var sum failure.Summary
	sum.AddRecorded(recording.Run(planWith(t, neverSyncs)))
	text := sum.Shrink(failure.Options{Time: failure.ShrinkTimeAfter(failure.VerdictTime)})[0].Brief()
	wantIn(t, text, "3 faults shrunk to 1", "why: The record", "Fault: power n1")
	if strings.Count(text, "\n") > 17 || strings.Contains(text, "deciding") {
		t.Errorf("the report is long, or blames a request:\n%s", text)
	}
}

func TestAStopEndsTheRunOfASmallerPlan(t *testing.T) {
	starts := 0
	sum := failure.Of(new(run.Run(planWith(t, func(settings map[string]string) {
		starts++
		neverSyncs(settings)
	}), run.RunOptions{})))
	starts = 0
	r := sum.Shrink(failure.Options{Stop: func() bool { return starts > 1 }})[0] // the second plan has the power failure
	if starts != 2 || len(r.Plan.Faults) != 3 {
		t.Errorf("%d starts of the broker, and %d faults", starts, len(r.Plan.Faults))
	}
}

func TestACancelledRunKeepsItsViolations(t *testing.T) {
	p := planWith(t, neverSyncs)
	for at, want := range map[clock.Duration]run.Verdict{10 * clock.Second: run.Stuck, 40 * clock.Second: run.Failed} {
		var now clock.Instant
		res := run.Run(p, run.RunOptions{OnHistory: func(e history.Event) { now = e.At }, Cancelled: func() bool { return now > clock.Instant(at) }})
		if !res.Cancelled || res.Verdict != want || run.Undecided(&res) != (want == run.Stuck) {
			t.Errorf("cancelled at %v: %s", at, res.Sentence())
		}
	}
}
