package report_test

import (
	"strings"
	"testing"

	"trial/sim/report"
)

func TestStringNamesTheFirstFields(t *testing.T) {
	fields := strings.Split("abcdefghijklmn", "")
	for n, want := range map[int]string{0: "Text.", 1: "Text. See a.", 2: "Text. See a and b.", 13: "k, l and m.", 14: "k, l and 2 more."} {
		if got := (report.Assumption{Text: "Text.", Fields: fields[:n]}).String(); !strings.HasSuffix(got, want) {
			t.Errorf("%d fields: %q, want %q", n, got, want)
		}
	}
}
