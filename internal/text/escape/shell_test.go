//go:build unix

package escape

import (
	"os/exec"
	"strings"
	"testing"
)

func TestAPrintedCommandKeepsItsArguments(t *testing.T) {
	words := []string{"", "plain", `it's "$HOME" é`, "caf\xe9", "-a\r1", "\x1b[2J %s \\n ' \u200f\n\n"}
	printed := Text(ShellLine(append([]string{"printf", "%s|"}, words...)))
	got, err := exec.Command("sh", "-c", printed).Output()
	if want := strings.Join(words, "|") + "|"; string(got) != want || err != nil {
		t.Errorf("%s prints %q, want %q; %v", printed, got, want, err)
	}
}
