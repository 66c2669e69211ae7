package escape

import (
	"regexp"
	"strings"
)

// colourCode also matches what tput and grep print with a colour: the choice of ASCII, and the erasure of the rest of a line.
var colourCode = regexp.MustCompile(`\x1b(\[[\d;:]*m|\[[012]?K|\(B)`)

// WithoutColours returns a program's output without its colour codes. Other control characters stay, for Text.
func WithoutColours(s string) string {
	if !strings.Contains(s, "\x1b") {
		return s
	}
	return colourCode.ReplaceAllString(s, "")
}
