package escape

import (
	"fmt"
	"strings"

	"al.essio.dev/pkg/shellescape"
)

// ShellWord quotes an argument for a POSIX shell if necessary. The result is safe to print: [Text] would change a control
// character or a byte that is not UTF-8, so the shell makes those with printf.
func ShellWord(s string) string {
	if Text(s) == s {
		return shellescape.Quote(s)
	}
	text := strings.TrimRight(s, "\n") // a command substitution would drop these
	var format strings.Builder
	for _, c := range []byte(text) {
		if c < ' ' || c > '~' || strings.IndexByte(`%\'-`, c) >= 0 {
			fmt.Fprintf(&format, `\%03o`, c)
		} else {
			format.WriteByte(c)
		}
	}
	word := `"$(printf '` + format.String() + `')"`
	if text != s {
		word += shellescape.Quote(s[len(text):])
	}
	return word
}

// ShellLine returns the command line for some arguments.
func ShellLine(words []string) string {
	quoted := make([]string, len(words))
	for i, word := range words {
		quoted[i] = ShellWord(word)
	}
	return strings.Join(quoted, " ")
}
