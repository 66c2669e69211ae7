package trytest

import (
	"regexp"
	"strings"

	"trial/internal/cli"
)

var printedCommand = regexp.MustCompile(`^ *(replay|shrink|try|play): `)

// TooWide returns the first line that has more than 80 columns. Commands to replay are on one line
// without a terminal, so that scripts can read them.
func TooWide(text string) string {
	for _, l := range strings.Split(text, "\n") {
		if cli.Width(l) > cli.LineWidth && !printedCommand.MatchString(l) {
			return l
		}
	}
	return ""
}
