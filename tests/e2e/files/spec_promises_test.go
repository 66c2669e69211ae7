package files

import (
	"cmp"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/internal/data/xslices"
	"trial/sim/service/ledger"
	"trial/sim/service/promise"
	"trial/sim/service/spec"
)

func promising(topics string, promises ...*spec.Promise) (*spec.Spec, error) {
	s := twoServices()
	s.Promises = promises
	for topic := range strings.FieldsSeq(topics) {
		s.Loads = append(s.Loads, &spec.Load{Topic: topic})
	}
	return s, s.Complete()
}

func TestATimeAloneAppliesToTheEffectsOfTheOtherPromises(t *testing.T) {
	s, err := promising("orders", &spec.Promise{Kind: promise.Once, Topic: "a"}, &spec.Promise{Kind: promise.InOrderByKey, Topic: "a"},
		&spec.Promise{Kind: promise.AtLeastOnce, Calls: new("/pay")}, &spec.Promise{Kind: promise.NoCrashLoop}, &spec.Promise{Kind: promise.Within, Within: time.Minute})
	want := []string{"once from orders to a", "in-order-by-key from orders to a", "at-least-once from orders to calls /pay", "no-crash-loop",
		"within 1m0s from orders to a", "within 1m0s from orders to calls /pay"}
	if got := xslices.Map(s.Promises, (*spec.Promise).String); err != nil || !slices.Equal(got, want) {
		t.Errorf("%v: %q, want %q", err, got, want)
	}
}

func TestAPromiseThatWouldCheckNothingIsRefused(t *testing.T) {
	for _, c := range []struct {
		topics string
		p      spec.Promise
		want   string
	}{
		{"a", spec.Promise{Kind: promise.Once}, "exactly one kind of output"},
		{"a", spec.Promise{Kind: promise.Once, Topic: "b", Lines: regexp.MustCompile("x")}, "exactly one kind of output"},
		{"a b", spec.Promise{Kind: promise.Once, Topic: "c"}, "needs from:"},
		{"a", spec.Promise{Kind: promise.Once, Topic: "b", DeadLetter: "a"}, "its own dead letter"},
		{"a", spec.Promise{Kind: promise.Once, Ends: []spec.Ending{{Topic: "b"}, {Topic: "a"}}}, "checks nothing"},
		{"a", spec.Promise{Kind: promise.Once, Topic: "a"}, "checks nothing"},
		{"a", spec.Promise{Kind: promise.Once, From: spec.Requests, Topic: "b"}, "the workload has no requests"},
		{"a", spec.Promise{Kind: promise.Within, Topic: "b"}, "needs a time"},
		{"a", spec.Promise{Kind: promise.Within, Within: time.Second}, "within needs an output"},
		{"a", spec.Promise{Kind: promise.Once, Rows: []string{"psql"}}, "rows needs on:"},
		{"a", spec.Promise{Kind: promise.Once, Rows: []string{"psql"}, On: "bd"}, `no service "bd"`},
	} {
		if _, err := promising(c.topics, &c.p); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: %v, want %q", c.p, err, c.want)
		}
	}
}

func TestRequestsNeedAKeyForTheirOrder(t *testing.T) {
	for load, hasKey := range map[string]bool{
		`request: POST /a`:                                      true,
		`request: "GET /a/{{ key }}"`:                           true,
		`request: POST /a, body: x, headers: {To: "{{key}}"}`:   true,
		`request: POST /a, body: "{{id}}", key: all`:            true,
		`steps: [{request: POST /a, body: "{{id}} {{key}}"}]`:   true,
		`request: GET /a`:                                       false,
		`request: POST /a, body: "{{id}}", key: "{{key}}"`:      false,
		`steps: [{request: POST /a, body: "{{id}}"}]`:           false,
		`service: app, sql: "insert into a values ('{{key}}')"`: true,
		`service: app, sql: "insert into a values ('{{id}}')"`:  false,
	} {
		file := t.TempDir() + "/trial.yaml"
		text := fmt.Appendf(nil, "services: {app: {command: [%q], port: 80}}\nload: {%s}\npromises: [in-order-by-key: {topic: b}]", os.Args[0], load)
		err := os.WriteFile(file, text, 0o666)
		s, unread := spec.ReadFile(file)
		if err := cmp.Or(err, unread); err != nil {
			t.Fatal(err)
		}
		if err := s.Complete(); (err == nil) != hasKey || err != nil && !strings.Contains(err.Error(), "no key") {
			t.Errorf("%s: %v", load, err)
		}
	}
}

func TestNamesOfPromisesAndSelectorsAreParsed(t *testing.T) {
	for _, kind := range spec.Kinds {
		for _, name := range []string{spec.Name(kind), string(kind)} {
			if got, err := spec.ParseKind(name); got != kind {
				t.Errorf("%s: %q, %v", name, got, err)
			}
		}
	}
	x := ledger.Text(0, "k", `{"a":{"b":7}}`, map[string]string{"trace": "t"})
	for text, want := range map[string]string{"key": "k", "value": x.Value, "header trace": "t", "header:trace": "t", "field $.a.b": "7", "field": "", "key a": "", "id": ""} {
		if s, err := spec.ParseSelector(text); (err != nil) != (want == "") || err == nil && s.ID(x) != want {
			t.Errorf("%s: %v, want %q", text, err, want)
		}
	}
}
