package files

import (
	"slices"
	"strings"
	"testing"
	"time"

	"trial/faults"
	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/spec"
)

var orderFiles = []string{
	"order.avsc", `{"type": "record", "name": "Order", "fields": [{"name": "id", "type": ["null", "string"]}, {"name": "note", "type": ["null", "string"]},
		{"name": "count", "type": "int"}, {"name": "at", "type": {"type": "long", "logicalType": "timestamp-millis"}},
		{"name": "hash", "type": {"type": "fixed", "name": "H", "size": 4}}, {"name": "price", "type": {"type": "bytes", "logicalType": "decimal", "precision": 6, "scale": 2}},
		{"name": "items", "type": {"type": "array", "items": {"type": "record", "name": "Item", "fields": [{"name": "gift", "type": ["null", "boolean"]}]}}}]}`,
	"order.proto", `syntax = "proto3"; import "google/protobuf/timestamp.proto";
		message Order { string id = 1; optional string note = 2; int64 count = 3; google.protobuf.Timestamp sent = 4; }`,
	"order.json", `{"required": ["id", "count", "address"], "properties": {"id": {"type": "string"}, "note": {"type": ["string", "null"]},
		"count": {"type": "integer", "minimum": 1, "maximum": 5000}, "address": {"$ref": "#/definitions/a"}}, "definitions": {"a": {"properties": {"zip": {"type": "integer"}}}}}`,
	"orders.jsonl", `{"order": "a", "at": "2024-05-01 10:00:00"}` + "\n" + `{"order": "b", "tip": 2}`,
}

func withLoad(t *testing.T, load string) *spec.Spec {
	t.Helper()
	s, err := readTrial(t, "services: {app: {command: sleep 1, port: 80}}\nload: "+load+"\n", orderFiles...)
	if err == nil {
		err = s.Complete()
	}
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestVariationsFollowTheTemplateAndTheSchema(t *testing.T) {
	// A variation has ! if it is valid, and ? if it is rare.
	for load, c := range map[string]struct{ has, lacks string }{
		`{topic: t}`: {"with amount=0; with amount=2147483648; ?without amount; with (timestamp) 32m ahead", "id|key| n=|2147483647|!"},
		`{topic: t, value: {order: "{{id}}", at: {{ms}}, who: {name: Ann}, currency: EUR, tags: [a]}}`: {
			`with at 2h ahead; with at 4s late; with who.name="Zoë 東京 🙂"; without who.name; with who=null; with tags=[]; ?without currency`, `order|at=0|currency="Z|!`},
		`{topic: t, value: "{{id}},{{time}},{{random}}"}`: {"with {{time}} 2h ahead; with {{random}}=0", "without"},
		`{request: "POST /pay/{{id}}?cents={{random}}"}`:  {"with {{random}}=0; with amount=0", "timestamp"},
		`[{topic: a}, {topic: b, value: {tip: 3}}]`:       {"in a with amount=0; in b without tip", "in a with tip"},
		`{topic: t, file: orders.jsonl}`:                  {"with at 28h late; with tip=null", "!"},
		`{topic: t, schema: order.avsc}`:                  {"!with note=null; !with items.0.gift=null; with count=2147483647; with at 2h ahead; with price=0", "id=|without|count=null|count=2147483648"},
		`{topic: t, schema: order.proto}`:                 {"!without note; with count=0; with sent 2h ahead; ?without sent", "null|without count"},
		`{topic: t, schema: order.json}`:                  {"!without note; !with note=null; !with count=1; !with count=5000; ?without address.zip", "count=0|count=2|without count"},
		`{topic: t, schema: order.json}` + whereNoteIsSet: {"?without note; !with count=1", "!without note"},
	} {
		s := withLoad(t, load)
		list := xslices.Map(s.Variations(), func(x service.Input) string {
			_, err := service.ParseSchedule("1s varied-record "+x.Variation.String(), s.CheckFault)
			if err != nil {
				t.Errorf("%s: %v", load, err)
			}
			return map[bool]string{true: "!"}[x.Valid] + map[bool]string{true: "?"}[x.Rare] + x.Variation.String()
		})
		all := strings.Join(list, "; ")
		for want := range strings.SplitSeq(c.has, "; ") {
			if !slices.Contains(list, want) {
				t.Errorf("%s lacks %s: %s", load, want, all)
			}
		}
		for unwanted := range strings.SplitSeq(c.lacks, "|") {
			if strings.Contains(all, unwanted) {
				t.Errorf("%s has %s: %s", load, unwanted, all)
			}
		}
	}
}

const whereNoteIsSet = "\n" + `promises: [at-least-once: {topic: out, where: 'value.note != ""'}]`

func TestAVariationChangesOnlyItsField(t *testing.T) {
	const load = `{topic: t, value: {z: "{{id}}", at: "{{time}}", ms: "{{ms}}", list: [{a: 1}, {a: 2}]}}`
	for how, want := range map[string]string{
		"with at 2h ahead":     `{"z":"rec-1","at":"2026-01-01T02:00:00.000Z","ms":"1767225600000","list":[{"a":1},{"a":2}]}`,
		"with ms 1s late":      `{"z":"rec-1","at":"2026-01-01T00:00:00.000Z","ms":"1767225599000","list":[{"a":1},{"a":2}]}`,
		`with list.0.a="a;/b"`: `{"z":"rec-1","at":"2026-01-01T00:00:00.000Z","ms":"1767225600000","list":[{"a":"a;/b"},{"a":2}]}`,
		"without at":           `{"z":"rec-1","ms":"1767225600000","list":[{"a":1},{"a":2}]}`,
		"with {{ms}}=7":        `{"z":"rec-1","at":"2026-01-01T00:00:00.000Z","ms":"7","list":[{"a":1},{"a":2}]}`,
		"without note":         "the workload has no field note; it has (timestamp), at, list",
		"with z 1h late":       "z is not a timestamp",
		"in u without at":      `there is no workload for "u"; write "t"`,
	} {
		s := withLoad(t, load)
		schedule, err := service.ParseSchedule("1s varied-record "+how, s.CheckFault)
		if err != nil {
			if !strings.Contains(err.Error(), want) {
				t.Errorf("%s: %v", how, err)
			}
			continue
		}
		c, _ := s.ChangeFor(service.VariationOf(schedule[0][0]))
		l := c.Part
		if x := c.Apply(l, l.RecordWith(0, c.Values(l, l.Values(0, 1, spec.DefaultDate))), 0, 1, spec.DefaultDate); x.Value.Text != want {
			t.Errorf("%s: %s", how, x.Value.Text)
		}
	}
}

func TestAGeneratedRecordIsEncodedAgainAsItWas(t *testing.T) {
	for _, file := range []string{"order.avsc", "order.proto", "order.json"} {
		l := withLoad(t, "{topic: t, schema: "+file+"}").Loads[0]
		x := l.Record(0, 1, spec.DefaultDate)
		want, _ := l.Encoded(x, 0, 1, spec.DefaultDate)
		x.Value.Text = l.WithGenerated("", 0, 1, spec.DefaultDate)
		got, err := l.Encoded(x, 0, 2, spec.DefaultDate.Add(time.Hour))
		if err != nil || got.Value != want.Value {
			t.Errorf("%s: %s is encoded as %q, want %q: %v", file, x.Value.Text, got.Value.Text, want.Value.Text, err)
		}
	}
}

func TestEventsOfInputFollowTheDescription(t *testing.T) {
	for load, want := range map[string][]faults.Action{
		"{topic: t}":          nil,
		"{topic: t, keys: 3}": {service.HotKey},
		"[{topic: t, entity: e}, {topic: u, entity: e}]":                           {service.ReversedParts},
		"{request: POST /pay}\npromises: [once: {topic: out}]":                     {service.ConcurrentCopies},
		"{topic: t, keys: 3}\npromises: [at-least-once: {topic: out}, within: 9s]": {service.HotKey},
	} {
		got := xslices.Filter([]faults.Action{service.HotKey, service.ConcurrentCopies, service.ReversedParts}, func(event faults.Action) bool {
			return slices.Contains(withLoad(t, load).HarmlessEvents(), event)
		})
		if !slices.Equal(got, want) {
			t.Errorf("%s: %v, want %v", load, got, want)
		}
	}
}
