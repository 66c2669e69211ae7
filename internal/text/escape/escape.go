// Package escape keeps control characters from a terminal. Names and messages come from files and from
// clients, and such characters could move the cursor, hide or reorder text, or set the clipboard.
//
// # Invariants
//
//   - line feeds, tabs and all printable text stay as they are
//   - JSON stays valid and keeps its values, because a character becomes \u001b, as in a JSON string
//
// Not here: quoting for shells and pages (the callers).
package escape

import (
	"fmt"
	"unicode"
	"unicode/utf8"
)

// Text returns a text with its control characters escaped: those of ASCII, C1 and the controls of
// bidirectional text. A byte that is not UTF-8 becomes \x9b, because it may be a C1 control for the terminal.
func Text(s string) string { return string(appendText(nil, []byte(s))) }

func appendText(out, text []byte) []byte {
	plain := 0 // start of the bytes that are not copied yet
	for i := 0; i < len(text); {
		if c := text[i]; c >= ' ' && c <= '~' || c == '\n' || c == '\t' {
			i++
			continue
		}
		switch r, size := utf8.DecodeRune(text[i:]); {
		case r == utf8.RuneError && size == 1:
			out = fmt.Appendf(append(out, text[plain:i]...), `\x%02x`, text[i])
			i++
			plain = i
		case unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r):
			out = fmt.Appendf(append(out, text[plain:i]...), `\u%04x`, r)
			i += size
			plain = i
		default:
			i += size
		}
	}
	return append(out, text[plain:]...)
}
