package escape

import (
	"encoding/json"
	"strings"
	"testing"
	"unicode"
)

func TestControlCharactersAreEscaped(t *testing.T) {
	for text, want := range map[string]string{
		"a\tb\nGrüße 日本 👩\u200d💻 \ufffd": "a\tb\nGrüße 日本 👩\u200d💻 \ufffd",
		"\x1b]0;title\a\r\x00\x7f":       `\u001b]0;title\u0007\u000d\u0000\u007f`,
		"\u009b2J \u202egpj \u2066":      `\u009b2J \u202egpj \u2066`,
		"\x9b2J \xe2\x80":                `\x9b2J \xe2\x80`,
	} {
		if got := Text(text); got != want {
			t.Errorf("Text(%q) = %q, want %q", text, got, want)
		}
		for size := 1; size <= 5; size++ { // a buffer may end within a character
			var b strings.Builder
			w := NewWriter(&b)
			for i := 0; i < len(text); i += size {
				part := text[i:min(i+size, len(text))]
				if n, err := w.Write([]byte(part)); n != len(part) || err != nil {
					t.Fatal(n, err)
				}
			}
			if w.Flush(); b.String() != want {
				t.Errorf("%q in parts of %d: %q, want %q", text, size, b.String(), want)
			}
		}
	}
}

func TestJSONKeepsItsValues(t *testing.T) {
	var all []rune
	for r := range rune(unicode.MaxRune) {
		if unicode.In(r, unicode.Cc, unicode.Cf) {
			all = append(all, '\\', r)
		}
	}
	text, _ := json.MarshalIndent([]string{string(all)}, "", "\t")
	var got []string
	if err := json.Unmarshal([]byte(Text(string(text))), &got); err != nil || got[0] != string(all) {
		t.Errorf("%v: %q", err, got)
	}
}

func TestOnlyOwnColoursPass(t *testing.T) {
	var b strings.Builder
	w := NewWriter(&b)
	_, _ = w.Write([]byte(w.Paint("1;31", "fail \x1b[32m") + NewWriter(nil).Paint("8", "")))
	if got, want := b.String(), "\x1b[1;31mfail \\u001b[32m\x1b[0m\\u001b["; !strings.HasPrefix(got, want) || strings.Count(got, "\x1b") != 2 {
		t.Errorf("got %q, want %q…", got, want)
	}
}
