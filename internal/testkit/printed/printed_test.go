package printed

import (
	"strings"
	"testing"

	"trial/internal/cli"
)

func TestOnlyACommandMayBeTooWide(t *testing.T) {
	full := strings.Repeat("x", cli.LineWidth)
	for text, want := range map[string]string{full: "", "a\n" + full + "y": full + "y", "replay: " + full: ""} {
		if got := TooWide(text); got != want {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
	}
}
