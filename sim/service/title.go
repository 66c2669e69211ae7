package service

import (
	"regexp"
	"strings"

	"trial/internal/data/xslices"
)

// Title returns the text to display for a fault scenario: "app: broker n2 unavailable, then graceful shutdown" for the name
// "app: n2 is away, and then the replica is stopped". Names cannot be reworded, because they seed the runs and are stored in users'
// files. Different names have different titles. A name that is already clear, or unknown, is its own title.
func Title(name string) string { return reword(name, toTitle) }

// storedName is the inverse of Title. It returns a name unchanged.
func storedName(nameOrTitle string) string {
	if name := reword(nameOrTitle, toName); Title(name) == nameOrTitle {
		return name
	}
	return nameOrTitle
}

// wording pairs the pattern of a name with the pattern of its title. Both have the same placeholders, each at most once:
//
//	{scenario}        a nested name, which is reworded, too
//	{values}          the values of a dense round, each of which is reworded
//	{node}            a broker, which a title calls "broker n2", or another machine
//	{service}         the name of a service
//	{step}            nothing, or an injection point such as " after commit"
//	{word}, {word2}   one word: a request class, an error, a topic or a line of code
//	{text}            anything, such as a statement or a path
type wording [2]string

// direction is the index of the pattern that reword fills in.
type direction int

const (
	toName direction = iota
	toTitle
)

// reword applies the first wording that matches the whole text.
func reword(text string, to direction) string {
	for _, w := range fixedTitles {
		if w[1-to] == text {
			return w[to]
		}
	}
	for _, table := range [][]wording{composedTitles, patternTitles} {
		for _, w := range table {
			if found, ok := matchPattern(w[1-to], text); ok {
				for i := 0; i < len(found); i += 2 {
					found[i+1] = rewordPart(found[i], found[i+1], to)
				}
				return strings.NewReplacer(found...).Replace(w[to])
			}
		}
	}
	return text
}

func rewordPart(placeholder, part string, to direction) string {
	switch {
	case placeholder == "{scenario}":
		return reword(part, to)
	case placeholder == "{values}":
		return strings.Join(xslices.Map(strings.Split(part, denseSeparator), func(value string) string { return reword(value, to) }), denseSeparator)
	case placeholder != "{node}" || !brokerInTitle.MatchString(part):
		return part
	case to == toTitle:
		return "broker " + part
	}
	return strings.TrimPrefix(part, "broker ")
}

var (
	brokerInTitle = regexp.MustCompile(`^(broker )?n\d+$`)
	nodeInTitle   = regexp.MustCompile(`^[^ :;,]+( \d+)?$`)
)

// matchPattern returns each placeholder of a pattern, followed by the text that it stands for.
func matchPattern(pattern, text string) (found []string, ok bool) {
	start, end := strings.IndexByte(pattern, '{'), strings.IndexByte(pattern, '}')+1
	if start < 0 {
		return nil, pattern == text
	}
	text, ok = strings.CutPrefix(text, pattern[:start])
	placeholder, rest := pattern[start:end], pattern[end:]
	next, _, _ := strings.Cut(rest, "{")
	if !ok || !strings.Contains(text, next) {
		return nil, false
	}
	for n := range len(text) + 1 {
		if found, ok := matchPattern(rest, text[n:]); ok && fitsPlaceholder(placeholder, text[:n]) {
			return append(found, placeholder, text[:n]), true
		}
	}
	return nil, false
}

// fitsPlaceholder is strict, so that no pattern matches within a user's statement or path.
func fitsPlaceholder(placeholder, part string) bool {
	switch placeholder {
	case "{node}":
		return nodeInTitle.MatchString(part) || brokerInTitle.MatchString(part)
	case "{service}":
		return nodeInTitle.MatchString(part) && part+": " != densePrefix
	case "{step}":
		return part == "" || strings.HasPrefix(part, " before ") || strings.HasPrefix(part, " after ")
	case "{word}", "{word2}":
		return part != "" && !strings.Contains(part, " ")
	}
	return part != ""
}
