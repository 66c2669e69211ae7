package effect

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
	"trial/try/internal/load"
	"trial/try/internal/world"
)

// following returns a tracker without a world that follows some promises. Each topic of theirs has a load.
func following(promises ...*spec.Promise) *Tracker {
	s := &spec.Spec{Promises: promises}
	r := &Tracker{w: &world.World{Config: world.Config{Spec: s}}, traffic: &load.Traffic{Tried: map[string]promise.Records{}, Acked: map[string]promise.Records{}}}
	for _, p := range promises {
		s.Loads = append(s.Loads, &spec.Load{Topic: p.From, OwnKeys: true})
		r.flows = append(r.flows, newFlow(s, p))
	}
	return r
}

// loaded adds acknowledged records with these keys.
func (t *Tracker) loaded(topic string, keys ...string) {
	for _, key := range keys {
		x := promise.Record{Topic: topic, Offset: int64(t.traffic.Sent), Key: key}
		t.traffic.Tried[topic], t.traffic.Acked[topic] = append(t.traffic.Tried[topic], x), append(t.traffic.Acked[topic], x)
		t.traffic.Sent++
	}
}

func (t *Tracker) wrote(topic string, keys ...string) {
	for _, key := range keys {
		t.read(promise.Record{Topic: topic, Key: key})
	}
}

// missed updates all flows, and returns the ids that the first one misses.
func (t *Tracker) missed() string {
	for _, f := range t.flows {
		f.update(t.traffic)
	}
	return strings.Join(slices.Sorted(maps.Keys(t.flows[0].missing)), " ")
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
	r.read(letter)
	if got := r.missed(); got != "rec-4" {
		t.Errorf("after two dead letters: %s", got)
	}
	r.wrote("invoices", "rec-1")
	if f := r.flows[0]; f.update(r.traffic) || len(f.unmatched) > 0 {
		t.Errorf("a repetition counts as progress, or these have no record: %v", f.unmatched)
	}
}

func TestARowThatDisappearsIsMissingAgain(t *testing.T) {
	r := following(&spec.Promise{Kind: promise.AtLeastOnce, From: "orders", Rows: []string{"psql"}})
	f := r.flows[0]
	r.loaded("orders", "rec-1", "rec-2")
	f.setRows(5, []string{" rec-1 ", "", "rec-2", "(2 rows)"})
	if got := r.missed(); got != "" {
		t.Errorf("missing: %s", got)
	}
	f.setRows(9, []string{"rec-2", "(1 row)"})
	if got := r.missed(); got != "rec-1" || f.lastRow["rec-1"] != 5 || len(f.log.Effects) != 2 || len(f.unmatched) != 1 {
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
	n, notes := r.strays()
	if n != 3 || len(notes) != 1 || !strings.HasPrefix(notes[0], "3 outputs in out ") || !strings.Contains(notes[0], `key "ghost"`) {
		t.Errorf("%d: %q", n, notes)
	}
	r.w.Spec.Loads = append(r.w.Spec.Loads, &spec.Load{Topic: "without-promise"})
	if n, notes := r.strays(); n != 2 {
		t.Errorf("with a load that no promise follows, %d: %q", n, notes)
	}
}

func TestLinesAreEffectsOfTheirService(t *testing.T) {
	r := following(&spec.Promise{Kind: promise.Once, From: "orders", Lines: regexp.MustCompile(`billed (\S+)`), On: "app"})
	r.loaded("orders", "rec-1", "rec-2", "rec-3")
	machine := func(service string) *linux.Machine {
		return &linux.Machine{Service: &linux.Service{Name: service}}
	}
	r.printed(machine("app"), linux.Line{Text: "billed rec-1 after rec-2"})
	r.printed(machine("app"), linux.Line{Text: "got rec-2"})
	r.printed(machine("db"), linux.Line{Text: "billed rec-3"})
	if got := r.missed(); got != "rec-2 rec-3" || r.flows[0].printed != len("rec-1")+lineCost {
		t.Errorf("missing: %s; %d bytes are kept", got, r.flows[0].printed)
	}
}

func TestEffectsAreMatchedByWholeIDs(t *testing.T) {
	f := &flow{Promise: &spec.Promise{}, by: spec.Selector{ID: promise.Key}, known: map[string]bool{"rec-1": true, "rec-12": true, "7": true}}
	for effect, want := range map[[2]string]string{
		{"rec-1", "after rec-12"}:         "rec-1 rec-12",
		{"", "rec-1_rec-12"}:              "rec-1 rec-12",
		{"invoice-rec-12", ""}:            "rec-12",
		{"", `["rec-12","rec-1"]`}:        "rec-12 rec-1",
		{"", "charged rec-123, amount 7"}: "charged rec-123, amount 7",
		{"", "7"}:                         "7",
	} {
		if got := strings.Join(f.ids(ledger.Text(0, effect[0], effect[1], nil)), " "); got != want {
			t.Errorf("%q: %q, want %q", effect, got, want)
		}
	}
}

func TestOnlyPromisesThatAllowALossEndTheWaitEarly(t *testing.T) {
	for kind, want := range map[promise.Kind]bool{promise.AtMostOnce: true, promise.InOrderByKey: true, promise.AtLeastOnce: false, promise.Once: false, promise.Within: false} {
		r := following(&spec.Promise{Kind: promise.AtMostOnce, From: "a", Topic: "b"}, &spec.Promise{Kind: kind, From: "a", Topic: "b"})
		r.loaded("a", "rec-1")
		r.missed()
		if r.tolerates() != want {
			t.Errorf("%s: %v", kind, !want)
		}
	}
}
