package trytest

import (
	"regexp"
	"strings"
	"unicode/utf8"
)

var printedCommand = regexp.MustCompile(`^ *(replay|shrink|try|play): `)

// TooWide returns the first line that has more than 80 columns. Commands to replay are on one line
// without a terminal, so that scripts can read them.
func TooWide(text string) string {
	for _, l := range strings.Split(text, "\n") {
		if utf8.RuneCountInString(l) > 80 && !printedCommand.MatchString(l) {
			return l
		}
	}
	return ""
}
