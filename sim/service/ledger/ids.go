package ledger

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"trial/checks/wiretap"
)

// HasID reports whether one of some texts has an id, also as a part of a name such as done:rec-7. An id without a letter could be
// an amount, so no text has it.
func HasID(id string, texts ...string) bool {
	inWord := func(r rune, _ int) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }
	if !strings.ContainsFunc(id, unicode.IsLetter) {
		return false
	}
	for _, text := range texts {
		for from := 0; ; from++ {
			i := strings.Index(text[from:], id)
			if i < 0 {
				break
			}
			from += i
			if !inWord(utf8.DecodeLastRuneInString(text[:from])) && !inWord(utf8.DecodeRuneInString(text[from+len(id):])) {
				return true
			}
		}
	}
	return false
}

// Names reports whether the client has put an id into a statement.
func Names(x *wiretap.Statement, id string) bool { return HasID(id, x.Text) || HasID(id, x.Args...) }

// WholeWord matches a name unless it is part of a longer one.
func WholeWord(text string) *regexp.Regexp {
	return regexp.MustCompile(`(^|[^\w-])` + regexp.QuoteMeta(strings.ToValidUTF8(text, "\uFFFD")) + `($|[^\w-])`)
}

// ServiceOf returns the name of the service of a replica.
func ServiceOf(machine string) string {
	if service, number, _ := strings.CutLast(machine, "-"); number != "" && strings.Trim(number, "0123456789") == "" {
		return service
	}
	return machine
}
