package faults_test

import (
	"strings"
	"testing"

	"trial/faults"
)

func TestMomentsOfProgramsAreWrittenAsTheyAreRead(t *testing.T) {
	for _, text := range []string{
		`kill app-1 before line billing.py:41 for 1s`,
		`stall app-1 before line "src/a b.py:7" 3 within 20s for 4s`,
		`stop n2 before request "EndTxn abort" of app-1 for 3s`,
		`reset app-1 | db after statement ROLLBACK`,
		`pause app-1 after output "a, b | \"c\" > d" for 53s`,
		`hold produce from app-1 for 308s until give-up within 1800s`,
		`clog db > app-1 until timeout db of app-1 within 60s`,
		`refuse call at endpoint with 503 until after commit of app-2`,
	} {
		f, err := faults.ParseFault("1s " + text)
		if err != nil || f.String() != text {
			t.Errorf("%s\nis read as\n%v, with the error %v", text, f, err)
		}
	}
}

func TestWrongMomentsSayWhatIsRight(t *testing.T) {
	for text, want := range map[string]string{
		`kill app-1 before line for 1s`:              "before line billing.py:41",
		`kill app-1 before line billing.py for 1s`:   "before line billing.py:41",
		`kill app-1 after line billing.py:4 for 1s`:  "before line billing.py:41",
		`kill app-1 after output "open for 1s`:       "double quotes",
		`cut app-1 | db until commit`:                "before commit",
		`cut app-1 | db until noon`:                  "is no moment",
		`stall app-1 for 3s until exit`:              "can end only",
		`cut app-1 | db until exit until after send`: "can end only",
	} {
		if _, err := faults.ParseFault("1s " + text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: the error is %v, want %q", text, err, want)
		}
	}
}

func TestAMomentSelectsByItsText(t *testing.T) {
	for _, c := range []struct {
		kind           faults.RequestKind
		wanted, actual string
		matches        bool
	}{
		{faults.NamedRequest, "Produce", "Produce orders", true}, {faults.NamedRequest, "Fetch", "OffsetFetch", false},
		{faults.LinePrinted, "failed", "send failed: 7", true},
		{faults.LineReached, "a.py:4", "/src/a.py:4", true}, {faults.LineReached, "a.py:4", "a.py:4", true}, {faults.LineReached, "./src/a.py:4", "/src/a.py:4", true},
		{faults.LineReached, "a.py:4", "/src/data.py:4", false}, {faults.LineReached, "a.py:4", "/src/a.py:41", false},
	} {
		if got := (faults.RequestFault{Kind: c.kind, Text: c.wanted}).Matches(faults.RequestFault{Kind: c.kind, Text: c.actual}); got != c.matches {
			t.Errorf("%s %q matches %q: %v", c.kind, c.wanted, c.actual, got)
		}
	}
}
