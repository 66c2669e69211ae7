package yamlfile

import (
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"
)

// slip is what an editor, a web page or git leaves in a file, and YAML cannot read.
type slip struct {
	pattern        *regexp.Regexp
	repair, reason string
}

const noBreakSpace = "there is a no-break space (U+00A0), probably copied from a web page or a word processor; YAML requires ordinary spaces"

var conflict = slip{regexp.MustCompile(`(?m)^(<{7}|={7}|>{7}|\|{7})( |$)`), "#", "there is a marker of a merge conflict; keep the whole entries that you need of both sides, and remove the markers"}

var slips = []slip{
	conflict,
	{regexp.MustCompile("(?m)^```"), "#", "``` marks code in Markdown; remove such lines"},
	{regexp.MustCompile(`(?m)^ *\t[ \t]*`), "  ", "there is a tab before the first word; YAML requires spaces"},
	{regexp.MustCompile(`\x{a0}`), " ", noBreakSpace},
	{regexp.MustCompile(`[\x00-\x08\x0b\x0c\x0e-\x1f\x7f]`), "", "there is a control character, which an editor may not show; remove it"},
	{regexp.MustCompile(`[“”‘’]`), `"`, `there are typographic quotes, probably from a word processor; YAML requires " or '`},
}

func (s slip) find(text string) *Error {
	at := s.pattern.FindStringIndex(text)
	if at == nil {
		return nil
	}
	return &Error{strings.Count(text[:at[0]], "\n") + 1, s.reason}
}

// The parser gives the line of an error only in its text.
var parserLine = regexp.MustCompile(`^yaml: (?:unmarshal errors:\s*)?(?:line (\d+): )?`)

func ofParser(err error) *Error {
	reason, _, _ := strings.Cut(parserLine.ReplaceAllString(err.Error(), ""), "\n")
	e := &Error{Reason: "this is not valid YAML: " + reason}
	if found := parserLine.FindStringSubmatch(err.Error()); found != nil {
		e.Line, _ = strconv.Atoi(found[1]) // it may be empty
	}
	return e
}

// Explain describes an error of Documents. It names an odd character only if the error depends on it, because a comment may have any.
func Explain(text string, err error) *Error {
	n := 0
	for line := range strings.Lines(text) {
		n++
		if !utf8.ValidString(line) {
			return &Error{n, "there is a character in an old encoding; save the file as UTF-8"}
		}
	}
	e := ofParser(err)
	for _, s := range slips {
		found := s.find(text)
		if found == nil {
			continue
		}
		_, left := Documents(s.pattern.ReplaceAllString(text, s.repair))
		if left == nil || *ofParser(left) != *e && ofParser(left).Line >= e.Line {
			return found
		}
	}
	e.Reason += "; check the indentation, and put quotes around text that has ': ' or begins with {"
	return e
}
