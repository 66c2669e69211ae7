package secret

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"trial/internal/text/escape"
)

// Redaction hides a set of secrets. Its methods for texts also hide whatever has the shape of a credential.
type Redaction []hidden

// hidden is one spelling of a secret.
type hidden struct {
	text, label string
	isVariable  bool  // text is the value of the variable label
	beside      *part // not nil: text is common, so it is hidden only in this context
}

// index returns the position of the first occurrence of h in a text, or -1.
func (h hidden) index(text string) int {
	inWord := func(i int) bool {
		return i >= 0 && i < len(text) && (text[i] >= '0' && text[i] <= '9' || text[i]|0x20 >= 'a' && text[i]|0x20 <= 'z')
	}
	for from := 0; ; from++ {
		i := strings.Index(text[from:], h.text)
		if i < 0 {
			return -1
		}
		from += i
		switch end := from + len(h.text); {
		case h.beside != nil:
			if !inWord(end) && h.beside.surrounds(text[:from], text[end:]) {
				return from
			}
		case len(h.text) >= distinctSecret || !inWord(from-1) && !inWord(end):
			return from
		}
	}
}

// wordEnd separates the words of a command in ShellLine. No argument can contain it.
const wordEnd = "\x00"

// surrounds reports whether the texts around a value show that it is this secret, however a program quotes its arguments.
func (p *part) surrounds(before, after string) bool {
	if p.after != "" { // the password of a URL
		return strings.HasSuffix(before, p.name+":") && strings.HasPrefix(after, p.after)
	}
	name := strings.TrimRight(before, `=:, "'\`+wordEnd)
	isJoined, isShortOption := name == before, len(p.name) == 2 && p.name[0] == '-'
	isProse := before[len(name):] == " " && !strings.HasPrefix(p.name, "-")
	return p.name != "" && strings.HasSuffix(name, p.name) && (!isJoined || isShortOption) && !isProse
}

// split passes the parts of a text in order: the secrets to found, and the rest to other.
func (r Redaction) split(text string, other func(string), found func(hidden)) {
	if len(r) == 0 {
		other(text)
		return
	}
	for i := r[0].index(text); i >= 0; i = r[0].index(text) {
		r[1:].split(text[:i], other, found)
		found(r[0])
		text = text[i+len(r[0].text):]
	}
	r[1:].split(text, other, found)
}

// markStart begins the text that replaces a secret.
const markStart = "[hidden "

func (h hidden) mark() string { return markStart + h.label + "]" }

// Text returns a text without secrets.
func (r Redaction) Text(text string) string {
	if len(r) == 0 {
		return hideShapes(text)
	}
	var b strings.Builder
	r.split(text, func(s string) { b.WriteString(s) }, func(h hidden) { b.WriteString(h.mark()) })
	return hideShapes(r.cutOff(b.String()))
}

// cutOff hides the beginning of a secret where a report has shortened a text with three dots.
func (r Redaction) cutOff(text string) string {
	const dots = "..."
	if !strings.Contains(text, dots) {
		return text
	}
	parts := strings.Split(text, dots)
	for i := range parts[:len(parts)-1] {
		for _, h := range r {
			for n := min(len(h.text)-1, len(parts[i])); n >= shortestNumber && h.beside == nil; n-- {
				if rest, found := strings.CutSuffix(parts[i], h.text[:n]); found {
					parts[i] = rest + h.mark()
					break
				}
			}
		}
	}
	return strings.Join(parts, dots)
}

// jsonString matches a string of JSON, with the colon that makes it a key.
var jsonString = regexp.MustCompile(`"(?:[^"\\]|\\.)*":?`)

// JSON hides secrets in the values of JSON, and keeps its structure.
func (r Redaction) JSON(data []byte) []byte {
	return jsonString.ReplaceAllFunc(data, func(literal []byte) []byte {
		var text string
		if json.Unmarshal(literal, &text) != nil { // a key
			return literal
		}
		if safe := r.Text(text); safe != text {
			literal, _ = json.Marshal(safe)
		}
		return literal
	})
}

// Error returns an error whose message has no secrets. errors.Is and errors.As see the original.
func (r Redaction) Error(err error) error {
	if err == nil || r.Text(err.Error()) == err.Error() {
		return err
	}
	return redactedError{r.Text(err.Error()), err}
}

type redactedError struct {
	text  string
	cause error
}

func (e redactedError) Error() string { return e.text }
func (e redactedError) Unwrap() error { return e.cause }

// Stored returns a text that an earlier release has stored, as Text would write it today. Those releases hid common values
// everywhere, and the secrets of commands nowhere.
func (r Redaction) Stored(text string) string {
	for _, h := range r {
		if h.beside != nil && h.isVariable {
			text = strings.ReplaceAll(text, h.mark(), h.text)
		}
	}
	return r.Text(text)
}

// ShellLine returns words as a line for a shell. The shell takes the secrets in them from its variables, where they have one.
func (r Redaction) ShellLine(words []string) string {
	if len(words) == 0 {
		return ""
	}
	line := []string{""}
	r.split(strings.Join(words, wordEnd), func(text string) {
		for i, piece := range strings.Split(text, wordEnd) {
			if i > 0 {
				line = append(line, "")
			}
			if piece != "" {
				line[len(line)-1] += escape.ShellWord(piece)
			}
		}
	}, func(h hidden) {
		if h.isVariable && variableName.MatchString(h.label) {
			line[len(line)-1] += `"$` + h.label + `"`
		} else {
			line[len(line)-1] += escape.ShellWord(h.mark())
		}
	})
	for i := slices.Index(line, ""); i >= 0; i = slices.Index(line, "") {
		line[i] = escape.ShellWord("")
	}
	return strings.Join(line, " ")
}

var mark = regexp.MustCompile(regexp.QuoteMeta(markStart) + `[^\]\s]+\]`)

// Marks returns the different placeholders that stand for secrets in a text.
func Marks(text string) []string {
	return slices.Compact(slices.Sorted(slices.Values(mark.FindAllString(text, -1))))
}
