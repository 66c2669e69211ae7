package spec

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// The lengths of {{n:08}} and {{hex:32}}. The shortest {{hex}} has a letter, a digit and the number of the record.
const (
	numberInHex = 6 // digits, for 16 million records
	shortestHex = 2 + numberInHex
	longestID   = 64
)

// sizedValue returns a placeholder with a length, such as hex:32, for the n-th record of a run.
func sizedValue(name string, n int) (string, bool) {
	form, digits, _ := strings.Cut(name, ":")
	length, err := strconv.Atoi(digits)
	switch {
	case err != nil || length < 1 || length > longestID:
	case form == "n":
		return fmt.Sprintf("%0*d", length, n), true
	case form == "hex" && length >= shortestHex:
		// With a letter and a digit, an id in an output is taken neither for an amount nor for a word.
		sum := sha256.Sum256(fmt.Append(nil, "hex", n))
		start := fmt.Sprintf("%c%d%x", 'a'+sum[0]%6, sum[1]%10, sum[2:])
		return fmt.Sprintf("%s%0*x", start[:length-numberInHex], numberInHex, n), true
	}
	return "", false
}

// sizedValuesIn returns the values of the placeholders with a length in a template, for the n-th record of a run.
func sizedValuesIn(template string, n int) (values []string) {
	for _, m := range Placeholder.FindAllStringSubmatch(template, -1) {
		if value, ok := sizedValue(m[1], n); ok {
			values = append(values, value)
		}
	}
	return values
}

func isLoadPlaceholder(text string) bool {
	name := strings.Trim(text, "{} \t")
	_, isSized := sizedValue(name, 0)
	return isSized && Placeholder.MatchString(text) || slices.Contains(loadPlaceholders, name)
}

// inBraces also matches the placeholders of other tools, such as {{uuid | hex}} and {{$random}}. Its group is the first word.
var inBraces = regexp.MustCompile(`\{\{\s*\$?([a-zA-Z]\w*)[^{}]*\}\}`)

// misspelt returns the parts of a text that begin as a placeholder of the load, but that Placeholder does not match.
func (l *Load) misspelt(text string) (found []string) {
	for _, m := range inBraces.FindAllStringSubmatch(text, -1) {
		isKnown := m[1] == "hex" || slices.Contains(l.placeholders(), m[1])
		if isKnown && !Placeholder.MatchString(m[0]) {
			found = append(found, m[0])
		}
	}
	return found
}

// unfilled returns what looks like a placeholder in a text, but would be sent as it is.
func (l *Load) unfilled(text string) (found []string) {
	for _, m := range Placeholder.FindAllStringSubmatch(text, -1) {
		if !isLoadPlaceholder(m[0]) && !slices.Contains(l.taken, m[1]) {
			found = append(found, m[0])
		}
	}
	return append(found, l.misspelt(text)...)
}

// checkPlaceholders returns an error for the first placeholder that the load does not have.
func (l *Load) checkPlaceholders(texts ...string) error {
	return l.refuse(l.unfilled(strings.Join(texts, " ")))
}

func (l *Load) refuse(placeholders []string) error {
	if len(placeholders) == 0 {
		return nil
	}
	return l.Errorf("there is no placeholder %s here; there are %s", placeholders[0], l.placeholderList())
}

func (l *Load) placeholderList() string {
	return fmt.Sprintf("{{%s}}, and with a length {{n:08}} and {{hex:%d}} to {{hex:%d}}", strings.Join(l.placeholders(), "}}, {{"), shortestHex, longestID)
}
