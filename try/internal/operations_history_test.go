package internal_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"trial/internal/data/linsearch"
	"trial/internal/data/xslices"
	"trial/sim/linux"
	"trial/sim/service/promise"
	"trial/try/internal/operations"
)

// historyOf reads lines, one a millisecond. A line that isn't JSON stands for "PROCESS TYPE F KEY [VALUE]".
func historyOf(lines ...string) (*operations.History, error) {
	h := &operations.History{}
	for i, line := range lines {
		if w := strings.Fields(line); !strings.Contains(line, "{") {
			fields := map[string]any{"process": w[0], "type": w[1], "f": w[2], "key": w[3]}
			if len(w) > 4 {
				fields["value"] = json.RawMessage(w[4])
			}
			text, _ := json.Marshal(fields)
			line = string(text)
		}
		if _, err := h.Add(linux.Line{At: time.Duration(i) * time.Millisecond, Machine: "client", Text: line}); err != nil {
			return nil, err
		}
	}
	return h, nil
}

func TestHistories(t *testing.T) {
	const write1, write2 = "a invoke write x 1; a ok write x; ", "a invoke write x 2; a ok write x; "
	for _, c := range []struct {
		lines    string
		expected string   // "" if it is linearizable
		calls    []string // of the report, with the wrong one last
	}{
		{lines: write1 + `b invoke read x; b ok read x "1"; b invoke read y; b ok read y null`},
		{lines: write1 + `{"Type":"invoke","F":"read","Key":"x"}; {"Type":"ok","F":"read","Value":1.0}`},
		{write1 + `{"Type":"invoke","F":"read","Key":"x"}; {"Type":"ok","F":"read","Value":null}`, `"1"`, []string{"write [x 1]", "read [x ]"}},
		{lines: `a invoke write x 1e6; a ok write x; a invoke read x; a ok read x 1000000.00; a invoke read x; a ok read x "1.0E6"`},
		{lines: `a invoke write x [1.5]; a ok write x; a invoke cas x [[1.50],2.5]; a ok cas x; a invoke read x; a ok read x "2.50"`},
		{"a invoke write x 9007199254740993; a ok write x; a invoke read x; a ok read x 9007199254740992.0", `"9007199254740993"`,
			[]string{"write [x 9007199254740993]", "read [x 9007199254740992]"}},
		{lines: "a invoke write x 1; a info write x; b invoke read x; b ok read x null; b invoke read x; b ok read x 1"},
		{lines: "a invoke write x 1; a invoke read x; a ok read x 1"}, // the client has restarted
		{lines: write1 + "b invoke cas x [1,2]; b ok cas x; b invoke cas x [1,3]; b fail cas x; b invoke read x; b ok read x 2"},
		{write1 + write2 + "c invoke write x 3; b invoke read x; b ok read x 1; b invoke read x; b ok read x 7", `"3" or "2"`, []string{"write [x 1]", "write [x 2]", "write [x 3]", "read [x 1]"}},
		{write1 + "b invoke read x; b ok read x null", `"1"`, []string{"write [x 1]", "read [x ]"}},
		{"a invoke write x 1; a fail write x; b invoke read x; b ok read x 1", "null", []string{"write [x 1]", "read [x 1]"}},
		{write1 + "a invoke cas x [1,2]; b invoke cas x [1,3]; a ok cas x; b ok cas x", `"2"`, []string{"write [x 1]", "cas [x 1 2]", "cas [x 1 3]"}},
	} {
		h, err := historyOf(strings.Split(c.lines, "; ")...)
		if err != nil {
			t.Fatalf("%s: %v", c.lines, err)
		}
		if _, conflicts := errors.AsType[linsearch.Conflict](h.Search()); conflicts != (c.expected != "") {
			t.Errorf("%s: has a conflict: %v", c.lines, conflicts)
		} else if conflicts {
			f, _ := h.Explain()
			calls := xslices.Map(f.Events, func(e promise.Event) string { return fmt.Sprint(e.API, " ", e.Args) })
			if diff := cmp.Diff(c.calls, calls); diff != "" || f.Expected != c.expected || !f.Events[len(calls)-1].Wrong {
				t.Errorf("%s: expected %s, want %s; calls (-want +got):\n%s", c.lines, f.Expected, c.expected, diff)
			}
		}
	}
}

func TestALineThatLooksLikeAnOperationIsNeverIgnored(t *testing.T) {
	const invoke = `{"type":"invoke","f":"read"}`
	for _, lines := range []string{
		invoke + invoke, "INFO " + invoke, `{'type': 'invoke', 'f': 'read'}`, `{"type":"invoke","op":"read"}`,
		"a invoke add x 1", "a invoke write x", "a invoke cas x 1", "a ok read x 1",
		"a invoke read x; a unknown read x", "a invoke read x; a ok read x", "a invoke read x; a ok read y 1", "a invoke read x; b ok read x 1",
		invoke + `; .{"type":"ok","f":"read","value":1}`, invoke + `; {"type":"ok","value":1}`, invoke + `; {"process":null,"f":"read","value":1}`,
	} {
		if _, err := historyOf(strings.Split(lines, "; ")...); err == nil {
			t.Errorf("%s: no error", lines)
		}
	}
	var h operations.History
	for _, line := range []string{`{"level":"info","type":"ok","msg":"ready"}`, "{ type: invoke", invoke, `{"type":"ok","msg":"connected"}`} {
		if o, err := h.Add(linux.Line{Machine: "client", Text: line}); err != nil || (o != nil) != (line == invoke) {
			t.Errorf("%s was taken for the operation %v: %v", line, o, err)
		}
	}
}

func TestOnlyAReadOfAnEarlierWriteShowsThatItSurvivedACrash(t *testing.T) {
	const before = "a invoke write x 1; a ok write x; a invoke read x; a ok read x 1; "
	for after, want := range map[string]bool{
		"a invoke read x; a ok read x 1":                                     true,
		"a invoke cas x [1,2]; a ok cas x":                                   true,
		"a invoke write x 2; a info write x; a invoke read x; a ok read x 1": true,
		"a invoke write x 2; a ok write x; a invoke read x; a ok read x 2":   false,
		"a invoke write x 1; a ok write x; a invoke read x; a ok read x 1":   false,
		"a invoke read x; a info read x; a invoke read y; a ok read y null":  false,
	} {
		if h, _ := historyOf(strings.Split(before+after, "; ")...); h.ReadsAcross(4*time.Millisecond) != want {
			t.Errorf("%s: want %v", after, want)
		}
	}
}

func TestALossShowsOnlyWhileSomeKeyIsReadBeforeItsNextWrite(t *testing.T) {
	const writeX, readX, readY = "a invoke write x 1; a ok write x; ", "a invoke read x; a ok read x 1; ", "a invoke read y; a ok read y null; "
	for lines, want := range map[string]float64{
		readX + readX + readX:                                  0,
		writeX + writeX + readY:                                0,
		readX + writeX + readX:                                 0.5,
		readX + readX + writeX:                                 0.5,
		readX + writeX + writeX:                                1,
		readX + "a invoke write x 2; a info write x; " + readX: 0.5,
		readX + "a invoke write x 2; a fail write x; " + readX: 0,
		readX + "a invoke cas x [1,2]; a ok cas x; " + writeX:  0.5,
		readX + "a invoke read x; a info read x; " + writeX:    1,
	} {
		h, _ := historyOf(strings.Split(strings.TrimSuffix(lines, "; "), "; ")...)
		if got := h.BlindShare(0, 4*time.Millisecond); got != want {
			t.Errorf("%s: got %v, want %v", lines, got, want)
		}
	}
}

func TestAKindOfOperationThatNeverSucceedsIsAGap(t *testing.T) {
	h, _ := historyOf("a invoke write x 1", "a ok write x", "a invoke cas x [1,2]", "a fail cas x")
	if gaps := h.KindGaps(); len(gaps) != 2 || !gaps[0].Closed || gaps[1].Closed {
		t.Errorf("got %+v", gaps)
	}
}

func TestAProcessThatReplacesAnotherCountsOnce(t *testing.T) {
	for processes, want := range map[string]int{"abab": 2, "aabb": 1, "abacbc": 2, "abcabc": 3} {
		var lines []string
		for _, p := range strings.Split(processes, "") {
			lines = append(lines, p+" invoke write x 1", p+" ok write x")
		}
		if h, _ := historyOf(lines...); h.Concurrency(time.Hour) != want {
			t.Errorf("%s: got %d, want %d", processes, h.Concurrency(time.Hour), want)
		}
	}
}

func TestWhatStopsSucceedingHasLapsed(t *testing.T) {
	const before = "a ok write x 1; b ok write y 1; a ok read y 1; b ok read x 1; a ok cas x [1,2]"
	for _, c := range []struct{ before, after, want string }{
		{before, "a fail write x 3; a ok write x 3; b ok read x 3", ""},
		{before, "a ok write y 3; b fail write y 4; b ok read y 3", "write operations of client (process b)"},
		{before, "a ok read x 2; b ok read x 2; a info read y", "read operations on y"},
		{before, "a fail cas x [2,3]; b fail cas x [2,4]", "cas operations"},
		{before, "a fail cas x [1,3]", ""},                                                     // it expects an outdated value
		{before, "b info write x 3; b ok write x 4; b info write x 5; a fail cas x [4,6]", ""}, // it may do so
		{"a ok write x 1; b fail write x 2", "b ok write x 3; a fail write x 4", ""},           // only the leader accepts writes
	} {
		var lines []string
		for op := range strings.SplitSeq(c.before+"; "+c.after, "; ") {
			w := strings.Fields(op)
			lines = append(lines, w[0]+" invoke "+strings.Join(w[2:], " "), op)
		}
		h, err := historyOf(lines...)
		if err != nil {
			t.Fatal(err)
		}
		faults := time.Duration(2*len(strings.Split(c.before, ";"))) * time.Millisecond
		got := xslices.Map(h.Lapses(faults, faults), func(l operations.Lapse) string {
			_, what := l.Names()
			return what
		})
		if strings.Join(got, ", ") != c.want {
			t.Errorf("%s: %q, want %q", c.after, got, c.want)
		}
	}
}
