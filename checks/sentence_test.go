package checks

import (
	"fmt"
	"testing"

	"trial/checks/history"
)

func TestASentenceKeepsItsValues(t *testing.T) {
	isr := []int32{1, 2}
	s := Say("%v sent %v to %s (100%%), but %v", Client(501), history.RecordID(7), "client 3", Say("n%d lacks %q in %v%v; n%[1]d leads", 2, "a\x00", isr, (*Sentence)(nil)))
	isr[0] = 9 // checkers reuse their slices
	if want := `client 501 sent record 0/7 to client 3 (100%), but n2 lacks "a\x00" in [1 2]; n2 leads`; s.String() != want {
		t.Errorf("got %s, want %s", s, want)
	}
	got := s.With(func(value any, _ string) string { return fmt.Sprintf("<%T %[1]v>", value) })
	if want := "<checks.Client 501> sent <history.RecordID 7> to client 3 (100%), but n2 lacks <string a\x00> in <[]int32 [1 2]>; n2 leads"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTheWordingOfAViolationHasNoValues(t *testing.T) {
	wording := func(format string, args ...any) string {
		var v Violation
		v.Say(format, args...)
		return v.Wording()
	}
	for _, c := range [][2]string{
		{wording("n%d truncated %s from %d to %d", 2, "t-0", 235, 214), "# truncated # from # to #"},
		{wording("group %s has no member", "billing"), "group # has no member"},
		{wording("%v got %v, but %v", Client(1), Words("NOT_CONTROLLER"), Say("n%d leads", 2)), "client # got NOT_CONTROLLER, but # leads"},
		{Violation{Reason: "index out of range [3] with length 3"}.Wording(), "index out of range # with length #"},
	} {
		if c[0] != c[1] {
			t.Errorf("got %q, want %q", c[0], c[1])
		}
	}
}
