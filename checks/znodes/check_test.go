package znodes

import (
	"fmt"
	"strings"
	"testing"

	"trial/checks"
	"trial/clock"
	"trial/internal/data/xslices"
)

// historyOf reads operations on one znode, which do not overlap: SESSION KIND DATA IF-VERSION OUTCOME VERSION MZXID ZXID. The
// outcome ? is Unknown. The line "elect" is a new leader.
func historyOf(t *testing.T, lines ...string) *History {
	h := &History{}
	for i, line := range lines {
		if line == "elect" {
			h.Epoch++
			continue
		}
		var session int
		var got Response
		r := Request{Path: "/a"}
		_, err := fmt.Sscan(line, &session, &r.Kind, &r.Data, &r.IfVersion, &got.Outcome, &got.Node.Version, &got.Node.Modified, &got.Zxid)
		if err != nil {
			t.Fatal(line, err)
		}
		switch r.Kind {
		case "sync":
			r.Kind = SyncRead
		case Connect:
			r.Path = ""
		}
		got.Node.Data = r.Data
		op := h.Begin(clock.Instant(i), int32(session), session, r)
		if got.Outcome != "?" {
			h.End(clock.Instant(i), op, got)
		}
	}
	return h
}

func rulesOf(f *checks.Findings) string {
	return strings.Join(xslices.Map(f.Violations(), func(v checks.Violation) string { return v.Rule }), " ")
}

const created, changed = "1 create x -1 ok 0 0 1", "1 set y -1 ok 1 2 2"

func TestViolationsAndTheNearestAllowedCases(t *testing.T) {
	for _, c := range []struct {
		name, want string
		then       []string
	}{
		{"a lost set", "Z1", []string{"2 set z -1 ok 1 3 3"}},
		{"a lost create", "Z1", []string{"2 create z -1 ok 0 0 3"}},
		{"compare-and-set", "", []string{"2 set z 0 BADVERSION 0 0 3", "2 set z 1 ok 2 4 4"}},
		{"an old version is accepted", "Z1", []string{"2 delete - 0 ok 0 0 3"}},
		{"the right version is refused", "Z1", []string{"2 set z 1 BADVERSION 0 0 3"}},
		{"a stale read", "", []string{"2 read x -1 ok 0 1 1"}},
		{"a stale read in a new session", "Z1", []string{"2 connect - -1 ok 0 0 0", "2 read x -1 ok 0 1 3"}},
		{"a stale read after a write", "Z1", []string{"2 create z -1 NODEEXISTS 0 0 3", "2 read x -1 ok 0 1 3"}},
		{"a stale read after a sync", "Z1", []string{"2 sync x -1 ok 0 1 1"}},
		{"the same at a deposed leader", "", []string{"elect", "2 sync x -1 ok 0 1 1"}},
		{"data that nobody wrote", "Z1", []string{"2 read q -1 ok 1 2 2"}},
		{"a write without a result has no effect", "", []string{"1 set z -1 ? 0 0 0", "2 sync y -1 ok 1 2 2"}},
		{"or a late one", "", []string{"1 set z -1 ? 0 0 0", "2 sync y -1 ok 1 2 2", "2 sync z -1 ok 2 3 3"}},
		{"but it stays once it was read", "Z1", []string{"1 set z -1 ? 0 0 0", "2 read z -1 ok 2 3 3", "3 sync y -1 ok 1 2 4"}},
		{"a session misses its own write", "Z2", []string{"1 read x -1 ok 0 1 2"}},
		{"its zxid goes back", "Z2", []string{"2 read y -1 ok 1 2 9", "2 read y -1 ok 1 2 8"}},
		{"it misses a znode that it has read", "Z2", []string{"2 read y -1 ok 1 2 2", "2 read - -1 NONODE 0 0 2"}},
		{"unless that may be deleted", "", []string{"2 read y -1 ok 1 2 2", "1 delete - -1 ? 0 0 0", "2 read - -1 NONODE 0 0 3"}},
	} {
		f, exhausted := Check(historyOf(t, append([]string{created, changed}, c.then...)...), nil, 0)
		if got := rulesOf(f); got != c.want || exhausted {
			t.Errorf("%s: %v, want %q", c.name, f.Violations(), c.want)
		}
	}
}

func TestAReportEndsWithTheFirstWrongResult(t *testing.T) {
	f, _ := Check(historyOf(t, created, changed, "2 set z -1 ok 1 3 3", "2 set q -1 ok 2 4 4"), nil, 0)
	if v := f.Violations()[0]; v.At != 2 || v.Node != 2 || len(v.Events) != 3 || !strings.Contains(v.Events[2], `set /a to "z": version 1`) {
		t.Error(v)
	}
}

func TestASearchAtItsLimitHasNoVerdict(t *testing.T) {
	var f checks.Findings
	exhausted := checkOrder(f.Rule("Z1"), historyOf(t, created, changed, changed), 1)
	if !exhausted || f.Failed() {
		t.Errorf("exhausted %v, %v", exhausted, f.Violations())
	}
}

func TestCopiesMustBeCompleteAndEqual(t *testing.T) {
	h := historyOf(t, created, "2 read x -1 ok 0 1 1", "3 read x -1 ok 0 1 5", "4 read x -1 ok 0 2 5")
	for want, other := range map[string]Copy{"": {3, h.Ops[2:3], true}, "Z3": {4, h.Ops[3:], true}, "Z4": {Server: 5}} {
		f, _ := Check(h, []Copy{other, {2, h.Ops[1:2], true}}, 9)
		if rulesOf(f) != want {
			t.Errorf("%v, want %q", f.Violations(), want)
		}
	}
}
