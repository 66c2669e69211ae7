package unittests_test

import (
	"strings"
	"testing"
	"time"

	"trial/sim/service/promise"
)

func TestAResultWithOlderValuesTellsBothRecords(t *testing.T) {
	s := newScene(t, "acct old", "acct new", "other")
	s.fetch("app-1", 0)
	s.fault("pause app-1 for 53s", time.Second)
	s.fetch("app-2", 1)
	s.redis("app-2", "+OK", "SET", "acct", "new")
	s.redis("app-1", "+OK", "SET", "acct", "old")
	story := func(got, want string) *promise.Failure {
		b := &promise.Check{Title: "same-result", Records: s.w.Sent()[:len(s.keys)], Untimed: true, Got: []string{got}, Want: []string{want}}
		b.Sent = s.w.Sent
		return s.explainResult(b, []string{"acct"}, false)
	}
	tells(t, story("old", "new"), "why stale-overwrite: app-1 [^\n]* app-2", "The result has the values of in-0@0", "fault pause app-1")
	if text := story("new", "old").Text(); strings.Contains(text, "has the values") {
		t.Errorf("the last input cannot be outdated:\n%s", text)
	}
}
