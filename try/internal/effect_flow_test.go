package internal_test

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/sim/linux"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
	"trial/try/internal/effect"
	"trial/try/internal/load"
	"trial/try/internal/world"
)

// tracked is a tracker without a cluster. The test plays the loads and the services.
type tracked struct {
	*effect.Tracker
	spec    *spec.Spec
	traffic *load.Traffic
}

// following follows some promises. Each topic of theirs has a load.
func following(promises ...*spec.Promise) *tracked {
	s := &spec.Spec{Promises: promises}
	for _, p := range promises {
		s.Loads = append(s.Loads, &spec.Load{Topic: p.From, OwnKeys: true})
	}
	t := &tracked{effect.New(&world.World{Config: world.Config{Spec: s}}), s, &load.Traffic{Tried: map[string]promise.Records{}, Acked: map[string]promise.Records{}}}
	t.Expect(t.traffic)
	return t
}

// loaded adds acknowledged records with these keys.
func (t *tracked) loaded(topic string, keys ...string) {
	for _, key := range keys {
		x := promise.Record{Topic: topic, Offset: int64(t.traffic.Sent), Key: key}
		t.traffic.Tried[topic], t.traffic.Acked[topic] = append(t.traffic.Tried[topic], x), append(t.traffic.Acked[topic], x)
		t.traffic.Sent++
	}
}

func (t *tracked) wrote(topic string, keys ...string) {
	for _, key := range keys {
		t.Read(promise.Record{Topic: topic, Key: key})
	}
}

// missed updates all flows, and returns the ids that the first one misses.
func (t *tracked) missed() string {
	for _, f := range t.Flows {
		f.Update(t.traffic)
	}
	return strings.Join(slices.Sorted(maps.Keys(t.Flows[0].Missing)), " ")
}

func TestARecordIsMissingUntilItHasAnEffect(t *testing.T) {
	r := following(&spec.Promise{Kind: promise.AtLeastOnce, From: "orders", Topic: "invoices", DeadLetter: "dead"})
	r.loaded("orders", "rec-1", "rec-2", "rec-3", "rec-4")
	r.wrote("invoices", "rec-1")
	r.wrote("other", "rec-2")
	if got := r.missed(); got != "rec-2 rec-3 rec-4" {
		t.Errorf("missing: %s", got)
	}
	r.wrote("dead", "rec-2")
	letter := ledger.Text(0, "", "", map[string]string{"__dlq.errors.topic": "orders", "__dlq.errors.partition": "0", "__dlq.errors.offset": "2"})
	letter.Topic = "dead"
	r.Read(letter)
	if got := r.missed(); got != "rec-4" {
		t.Errorf("after two dead letters: %s", got)
	}
	r.wrote("invoices", "rec-1")
	if r.Flows[0].Update(r.traffic) {
		t.Error("a repetition counts as progress")
	}
	if n, notes := r.Strays(); n > 0 {
		t.Error(notes)
	}
}

func TestARowThatDisappearsIsMissingAgain(t *testing.T) {
	r := following(&spec.Promise{Kind: promise.AtLeastOnce, From: "orders", Rows: []string{"psql"}})
	f := r.Flows[0]
	r.loaded("orders", "rec-1", "rec-2")
	f.SetRows(5, []string{" rec-1 ", "", "rec-2", "(2 rows)"})
	if got := r.missed(); got != "" {
		t.Errorf("missing: %s", got)
	}
	f.SetRows(9, []string{"rec-2", "(1 row)"})
	got := r.missed()
	if strays, _ := r.Strays(); got != "rec-1" || f.LastRow["rec-1"] != 5 || len(r.Logs()[0].Effects) != 2 || strays != 1 {
		t.Errorf("missing: %s; %+v", got, f)
	}
}

func TestEffectsWithoutARecordAreCounted(t *testing.T) {
	r := following(&spec.Promise{Kind: promise.AtLeastOnce, From: "orders", Topic: "out"}, &spec.Promise{Kind: promise.Once, From: "orders", Topic: "out"},
		&spec.Promise{Kind: promise.Once, From: "refunds", Topic: "out"})
	r.loaded("orders", "rec-1")
	r.loaded("refunds", "rec-2")
	r.traffic.Sent++ // rec-3 is of another load
	r.wrote("out", "rec-1", "refund-rec-2", "ghost", "rec-3", "rec-4")
	r.missed()
	n, notes := r.Strays()
	if n != 3 || len(notes) != 1 || !strings.HasPrefix(notes[0], "3 outputs in out ") || !strings.Contains(notes[0], `key "ghost"`) {
		t.Errorf("%d: %q", n, notes)
	}
	r.spec.Loads = append(r.spec.Loads, &spec.Load{Topic: "without-promise"})
	if n, notes := r.Strays(); n != 2 {
		t.Errorf("with a load that no promise follows, %d: %q", n, notes)
	}
}

func TestLinesAreEffectsOfTheirService(t *testing.T) {
	r := following(&spec.Promise{Kind: promise.Once, From: "orders", Lines: regexp.MustCompile(`billed (\S+)`), On: "app"})
	r.loaded("orders", "rec-1", "rec-2", "rec-3")
	machine := func(service string) *linux.Machine {
		return &linux.Machine{Service: &linux.Service{Name: service}}
	}
	r.Printed(machine("app"), linux.Line{Text: "billed rec-1 after rec-2"})
	r.Printed(machine("app"), linux.Line{Text: "got rec-2"})
	r.Printed(machine("db"), linux.Line{Text: "billed rec-3"})
	if got := r.missed(); got != "rec-2 rec-3" || r.Flows[0].Printed != len("rec-1")+effect.LineCost {
		t.Errorf("missing: %s; %d bytes are kept", got, r.Flows[0].Printed)
	}
}

func TestEffectsAreMatchedByWholeIDs(t *testing.T) {
	r := following(&spec.Promise{Kind: promise.Once, From: "orders", Topic: "out"})
	r.loaded("orders", "rec-1", "rec-12", "7")
	r.missed()
	for effect, want := range map[[2]string]string{
		{"rec-1", "after rec-12"}:         "rec-1 rec-12",
		{"", "rec-1_rec-12"}:              "rec-1 rec-12",
		{"invoice-rec-12", ""}:            "rec-12",
		{"", `["rec-12","rec-1"]`}:        "rec-12 rec-1",
		{"", "charged rec-123, amount 7"}: "charged rec-123, amount 7",
		{"", "7"}:                         "7",
	} {
		if got := strings.Join(r.Flows[0].Match(ledger.Text(0, effect[0], effect[1], nil)).IDs, " "); got != want {
			t.Errorf("%q: %q, want %q", effect, got, want)
		}
	}
}

func TestOnlyPromisesThatAllowALossEndTheWaitEarly(t *testing.T) {
	for kind, want := range map[promise.Kind]bool{promise.AtMostOnce: true, promise.InOrderByKey: true, promise.AtLeastOnce: false, promise.Once: false, promise.Within: false} {
		r := following(&spec.Promise{Kind: promise.AtMostOnce, From: "a", Topic: "b"}, &spec.Promise{Kind: kind, From: "a", Topic: "b"})
		r.loaded("a", "rec-1")
		r.missed()
		if r.Tolerates() != want {
			t.Errorf("%s: %v", kind, !want)
		}
	}
}
