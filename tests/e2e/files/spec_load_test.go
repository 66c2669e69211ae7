package files

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/sim/service/ledger"
	"trial/sim/service/spec"
)

// loadOf returns the load of a file, and the notes about it.
func loadOf(t *testing.T, text string) (*spec.Load, []string, error) {
	s, l := twoServices(), &spec.Load{Topic: "orders", File: "load.jsonl"}
	s.Dir, s.Loads = t.TempDir(), []*spec.Load{l}
	if err := os.WriteFile(filepath.Join(s.Dir, l.File), []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	err := s.Complete()
	return l, s.Notes, err
}

// shown returns the key, the value and the headers of a record, as they are sent.
func shown(x spec.Template) string {
	show := func(p spec.Part) string {
		if p.Bytes() == nil {
			return "null"
		}
		return "<" + string(p.Bytes()) + ">"
	}
	text := show(x.Key) + " " + show(x.Value)
	for _, h := range x.Headers {
		text += " " + h.Name + "=" + show(h.Value)
	}
	return text
}

func TestALineThatIsAValueIsSentWhole(t *testing.T) {
	for _, line := range []string{
		`{"id": 7, "value": 3}`, `{"order":"o1"}`, `"text"`, `21.5`, `null`, `{}`, `{"key":"k"}`, `{"key":"k","payload":1}`,
		`{"id":1,"timestamp":2,"value":3}`, `{"Id":1,"Value":3}`, `{"headers":{"a":"b"},"body":"x"}`, `{"a":{"key":"k","value":1}}`, "{\"name\":\"Ren\xe9\"}",
	} {
		l, remarks, err := loadOf(t, line)
		if err != nil {
			t.Errorf("%s: %v", line, err)
		} else if got := shown(l.Record(0, 5, spec.DefaultDate)); got != "<rec-5> <"+line+">" || remarks != nil {
			t.Errorf("%s is sent as %s, with the remarks %q", line, got, remarks)
		}
	}
}

func TestALineDescribesARecord(t *testing.T) {
	for line, want := range map[string]string{
		`{"value":21.5}`:                                     `<rec-5> <21.5>`,
		`{"key":"k{{n}}","value":{"n":{{n}}}}`:               `<k5> <{"n":5}>`,
		`{ "key" : {{ n }} , "value" : [1, {{n}}] }`:         `<5> <[1, 5]>`,
		`{"key":null,"value":"a\nb","headers":{"a":"b"}}`:    "null <a\nb> a=<b>",
		`{"key":12,"value":"{{id}} at {{time}}","offset":3}`: `<12> <rec-5 at 2026-01-01T00:00:00.000Z>`,
		`{"key":"{{n}}","value":7301942856000}`:              `<5> <7301942856000>`,
		`{"value":{"key":"k","value":1,"timestamp":2}}`:      `<rec-5> <{"key":"k","value":1,"timestamp":2}>`,

		`{"key":"k","value":null}`:        `<k> null`,
		`{"key":"k","value_base64":null}`: `<k> null`,
		`{"key":"","value":""}`:           `<> <>`,
		`{"key":"k","value":"null"}`:      `<k> <null>`,

		`{"topic":"t","offset":1,"value_base64":"AAEC"}`:  "<rec-5> <\x00\x01\x02>",
		`{"key_base64":"/wA=","value_base64":"e3tufX0="}`: "<\xff\x00> <{{n}}>",

		`{"value":1,"headers":{"b":null,"a":2}}`:                                        `<rec-5> <1> a=<2> b=null`,
		`{"value":1,"headers":[{"key":"b","value":"{{n}}"},{"name":"a","value":null}]}`: `<rec-5> <1> b=<5> a=null`,
		`{"value":1,"headers":[["a","x"],["a","y"],{"key":"b","value_base64":"AA=="}]}`: "<rec-5> <1> a=<x> a=<y> b=<\x00>",
		`{"value":1,"headers":[]}`:                                                      `<rec-5> <1>`,
		`{"topic":"t","key":"k","value":"v","timestamp":1,"partition":0,"offset":9}`:    `<k> <v>`,
		`{"topic":"t","partition":0,"offset":1,"tstype":"create","ts":2,"broker":1,` + `"headers":["url","http://x","b",null],"key":"k","payload":null}`: `<k> null url=<http://x> b=null`,
	} {
		l, _, err := loadOf(t, line)
		if err != nil {
			t.Errorf("%s: %v", line, err)
		} else if got := shown(l.Record(0, 5, spec.DefaultDate)); got != want {
			t.Errorf("%s is sent as %q, want %q", line, got, want)
		}
	}
}

func TestAnUnclearLineIsRefusedWithItsCause(t *testing.T) {
	const both = `To send the whole line as the value, write {"value": LINE}. To describe a record`
	for line, want := range map[string]string{
		`{"timestamp":1767225600,"value":21.5}`:         `it has "timestamp" in addition to the fields of a record. ` + both,
		`{"topic":"home/temp","value":21.5}`:            `it has "topic" in addition to`,
		`{"key":"k","value":1,"partition":2}`:           `it has "partition" in addition to`,
		`{"key":"k","value":1,"headers":{},"note":"x"}`: `it has "note" in addition to`,
		`{"value_base64":"AA==","schema":1}`:            `it has "schema" in addition to`,
		`{"Key":"a1","Value":"big"}`:                    "with capital letters. " + both,
		`{"key":"k","headers":{}}`:                      `a tombstone has "value": null`,
		`{"value":1,"value":2}`:                         `"value" appears twice`,
		`{"value":1,"value_base64":"AA=="}`:             "write one of them",
		`{"key_base64":"{{id}}","value":1}`:             "key_base64 is not valid base64",
		`{"value_base64":1234}`:                         "value_base64 is not valid base64",
		`{"value":1,"headers":["a=1","b=2"]}`:           `"headers" has an unknown format`,
		`{"value":1,"headers":["a"]}`:                   `"headers" has an unknown format`,
		`{"value":1,"headers":"a:1"}`:                   `"headers" has an unknown format`,
		`{"value":1,"headers":[{"a":"1"}]}`:             `"headers" has an unknown format`,
		`{"value":1,"headers":[1,2]}`:                   `"headers" has an unknown format`,
		"{\"value\":\"Ren\xe9\"}":                       "not UTF-8",
		`{"n":{{number}}}`:                              "not JSON",
		`{"a":1} {"a":2}`:                               "not JSON",
		`{`:                                             "jq -c",
	} {
		if _, _, err := loadOf(t, "{}\n\n"+line); err == nil || !strings.HasPrefix(err.Error(), "load.jsonl:3: ") || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", line, err, want)
		}
	}
}

func TestALineThatAUserMayMeanOtherwiseGetsOneRemark(t *testing.T) {
	for text, want := range map[string]string{
		strings.Repeat(`{"key":"k","value":1,"unit":"C"}`+"\n", 2): `load.jsonl:1: the whole line is sent as the value, because it has "unit" in addition to`,
		`{"key":"k","value":1,"offset":3}`:                         "not its topic, partition, offset or time",
		"1\n" + `{"text":"Dear {{name}}"}`:                         "load.jsonl:2: {{name}} is sent as it is",
		`[{"a":1},{"a":2}]`:                                        "the list is sent as the value of one record",
	} {
		if l, remarks, err := loadOf(t, text); err != nil || len(remarks) != 1 || !strings.Contains(remarks[0], want) || !l.Finite {
			t.Errorf("%s: %v, finite: %v, remarks %q, want %q", text, err, l.Finite, remarks, want)
		}
	}
}

func TestFilesOfOtherSystemsHaveTheSameRecords(t *testing.T) {
	const a, b = `{"key":"a","value":1}`, `{"order":"b"}`
	wide := "\xff\xfe" + strings.Join(strings.Split(a+"\r\n"+b, ""), "\x00") + "\x00"
	for _, text := range []string{a + "\n" + b, "\ufeff" + a + "\r\n\r\n  " + b + " \r\n", a + "\r" + b, "\ufeff" + a + "\n\ufeff" + b, wide} {
		l, _, err := loadOf(t, text)
		if err != nil {
			t.Fatalf("%q: %v", text, err)
		}
		got := []string{shown(l.Record(0, 1, spec.DefaultDate)), shown(l.Record(1, 2, spec.DefaultDate))}
		if !slices.Equal(got, []string{"<a> <1>", "<rec-2> <" + b + ">"}) || l.Size() != 2 || l.Lines() != 2 {
			t.Errorf("%q: %d records: %q", text, l.Size(), got)
		}
	}
	if _, _, err := loadOf(t, "\ufeff\r\n"); err == nil || !strings.Contains(err.Error(), "has no records") {
		t.Errorf("an empty file: %v", err)
	}
}

func TestAFileWithPlaceholdersRepeats(t *testing.T) {
	l, _, err := loadOf(t, `{"a":"{{id}}"}`+"\n"+`{"b":{{n}}}`)
	if got := shown(l.Record(3, 9, spec.DefaultDate)); err != nil || l.Finite || l.Lines() != 2 || got != `<rec-9> <{"b":9}>` {
		t.Errorf("%v, %+v, %s", err, l, got)
	}
}

func TestHeadersOfALineReplaceThoseOfTheLoad(t *testing.T) {
	like := spec.Template{Headers: []spec.Header{{Name: "a", Value: spec.TextPart("load")}, {Name: "c", Value: spec.TextPart("load")}}}
	x, _, err := spec.ParseLine(`{"value":1,"headers":{"b":"line","a":"line"}}`, like)
	if got := shown(x); err != nil || got != "<> <1> a=<line> b=<line> c=<load>" || like.Headers[0].Value.Text != "load" {
		t.Errorf("%v, %s", err, got)
	}
}

func TestTheDefaultIDTellsRecordsApart(t *testing.T) {
	for text, want := range map[string][]string{
		`{"key":"a","value":1}` + "\n" + `{"key":"b","value":1}`:                        {"a", "b"},
		`{"key":"a","value":1}` + "\n" + `{"key":"a","value":null}`:                     {"1", "a"},
		`{"key":"a","value":"x {{id}}"}` + "\n" + `{"key":"a","value":{"id":"{{id}}"}}`: {"rec-1", "rec-2"},
	} {
		l, _, err := loadOf(t, text)
		if err != nil {
			t.Fatal(err)
		}
		by := (&spec.Spec{Loads: []*spec.Load{l}}).IDOf(&spec.Promise{From: "orders"})
		for i := range want {
			x := l.Record(i, i+1, time.Time{})
			if got := by.ID(ledger.Text(0, x.Key.Text, x.Value.Text, nil)); got != want[i] {
				t.Errorf("%s: record %d has the id %q, want %q", text, i, got, want[i])
			}
		}
	}
}

func FuzzParseLine(f *testing.F) {
	for _, line := range []string{`{"key":{{n}},"value":"\u00e4","headers":[["a",null]]}`, `{"{{id}}":1}`, `{"value":1,"headers":{"h{{n}}":1}}`, `[{{n}}]`} {
		f.Add(line)
	}
	f.Fuzz(func(t *testing.T, line string) {
		if line = strings.TrimSpace(line); line == "" {
			return
		}
		if _, _, err := spec.ParseLine(line, spec.Template{}); err != nil {
			return
		}
		// The way that messages recommend must work for each line.
		if x, _, err := spec.ParseLine(fmt.Sprintf(`{"value": %s}`, line), spec.Template{}); line[0] == '{' && (err != nil || x.Value.Text != line) && strings.ToValidUTF8(line, "") == line {
			t.Errorf("%q, %v", x.Value.Text, err)
		}
	})
}
