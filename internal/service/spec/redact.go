package spec

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"trial/internal/escape"
	"trial/sim/cluster/scenario"
)

// Redaction hides the secrets of variables in all that a trial prints and writes. It works on the results, so that programs
// and promises still see the values.
type Redaction []hidden

// hidden is one spelling of a secret.
type hidden struct {
	text, variable string
	whole          bool // text is the value of the variable
}

const (
	// shortestSecret is the least length of a text that is hidden. A shorter one is a part of too many others.
	shortestSecret = 4
	// A secret below distinctSecret is hidden only where it is a word of its own, and a number only from shortestNumber on.
	distinctSecret, shortestNumber = 8, 6
)

// newRedaction takes variables as NAME=VALUE. It does not hide the public words: a gap in their place would give them away.
// The declared variables are secrets whatever their names and values are.
func newRedaction(variables, public []string, declared ...string) (r Redaction) {
	add := func(h hidden) {
		_, err := strconv.Atoi(h.text)
		known := slices.Contains(public, h.text) || slices.ContainsFunc(r, func(o hidden) bool { return o.text == h.text })
		if !known && len(h.text) >= shortestSecret && (err != nil || len(h.text) >= shortestNumber) {
			r = append(r, h)
		}
	}
	for _, v := range slices.Concat(declared, variables) {
		name, value, _ := strings.Cut(v, "=")
		s, parts := classify(name, value)
		if slices.Contains(declared, v) {
			parts = append(parts, strings.TrimSpace(value))
		} else if s != secret {
			continue
		}
		add(hidden{value, name, true})
		for _, text := range append(parts, value) {
			for _, spelling := range spellings(text) {
				add(hidden{spelling, name, false})
			}
		}
	}
	slices.SortStableFunc(r, func(a, b hidden) int { return cmp.Compare(len(b.text), len(a.text)) })
	return r
}

// spellings returns the usual forms in which programs and reports print a text.
func spellings(text string) []string {
	inJSON, _ := json.Marshal(text)
	quoted, ascii := strconv.Quote(text), strconv.QuoteToASCII(text)
	decoded, _ := url.PathUnescape(text)
	all := []string{text, decoded, escape.Text(text), string(inJSON[1 : len(inJSON)-1]), quoted[1 : len(quoted)-1], url.QueryEscape(text), url.PathEscape(text),
		ascii[1 : len(ascii)-1], escapedBytes(text)}
	if len(text) >= distinctSecret {
		all = append(all, base64.RawStdEncoding.EncodeToString([]byte(text)))
	}
	for line := range strings.Lines(text) { // the output has a time before each line
		if line = strings.TrimSpace(line); len(line) >= distinctSecret {
			all = append(all, line)
		}
	}
	return all
}

// escapedBytes returns a text as Python prints its bytes.
func escapedBytes(text string) string {
	var b strings.Builder
	for _, c := range []byte(text) {
		if c < utf8.RuneSelf {
			b.WriteByte(c)
		} else {
			fmt.Fprintf(&b, `\x%02x`, c)
		}
	}
	return b.String()
}

// findSecrets collects the secrets of all variables that programs, commands or the file may have got.
func (s *Spec) findSecrets() {
	var public, variables []string
	for _, v := range s.releases() {
		public, variables = append(public, v.Name, filepath.Base(v.Command[0])), append(variables, v.Env...)
	}
	for _, t := range s.Topics {
		public = append(public, t.Name)
	}
	if s.variables == nil { // a program may read .env itself
		s.variables = newVariables(s.Dir)
	}
	s.Redaction = newRedaction(slices.Concat(os.Environ(), variables, s.variables.ofFiles), public, s.declaredSecrets()...)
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
		if len(h.text) >= distinctSecret || !inWord(from-1) && !inWord(from+len(h.text)) {
			return from
		}
	}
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

func (h hidden) mark() string { return "[hidden " + h.variable + "]" }

// Text returns a text without secrets.
func (r Redaction) Text(text string) string {
	var b strings.Builder
	r.split(text, func(s string) { b.WriteString(s) }, func(h hidden) { b.WriteString(h.mark()) })
	return r.cutOff(b.String())
}

// cutOff hides the beginning of a secret where a report has shortened a text with three dots.
func (r Redaction) cutOff(text string) string {
	const dots = "..."
	if len(r) == 0 || !strings.Contains(text, dots) {
		return text
	}
	parts := strings.Split(text, dots)
	for i := range parts[:len(parts)-1] {
		for _, h := range r {
			for n := min(len(h.text)-1, len(parts[i])); n >= shortestNumber; n-- {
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

// Hide returns a text without the secrets of variables.
func (s *Spec) Hide(text string) string { return s.Redaction.Text(text) }

// ShellLine returns words as a line for a shell. The shell takes the secrets in them from its variables.
func (s *Spec) ShellLine(words []string) string {
	var line []string
	for _, word := range words {
		var b strings.Builder
		s.Redaction.split(word, func(text string) {
			if text != "" || word == "" {
				b.WriteString(scenario.ShellWord(text))
			}
		}, func(h hidden) {
			if h.whole && variableName.MatchString(h.variable) {
				b.WriteString(`"$` + h.variable + `"`)
			} else {
				b.WriteString(scenario.ShellWord(h.mark()))
			}
		})
		line = append(line, b.String())
	}
	return strings.Join(line, " ")
}
