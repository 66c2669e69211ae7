package secret

import (
	"cmp"
	_ "embed"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"trial/internal/text/escape"
)

// Sources has everything in which a test may have been given a secret.
type Sources struct {
	// Variables and Declared are NAME=VALUE. The declared ones are secrets whatever their names and values are.
	Variables, Declared []string
	Commands            [][]string
	// Public has the names that reports need, such as those of services and topics.
	Public []string
}

// commonWords has well-known default passwords, and the words of faults, scenario names, codes and frequent messages.
//
//go:embed common_words.txt
var commonWords string

const (
	// A text below shortestSecret, or a number below shortestNumber, is a part of too many others.
	shortestSecret, shortestNumber = 4, 6
	// A secret below distinctSecret is hidden only where it is a word of its own.
	distinctSecret = 8
)

// publicName matches the name of a user, a database, a group or a program. Local setups often use it as the password, too.
var publicName = regexp.MustCompile(`(?i)[._-](?:user|username|db|database|group|group[._-]id|host)[= ]([\w-]+)(?: |$)|//([\w-]+):[^\s/]+@|([\w-]+)\.(?:py|[cm]?[jt]s|jar|go)\b`)

// finder collects the spellings of secrets.
type finder struct {
	values map[string]string // of the variables
	public []string
	found  Redaction
}

// Find returns the redaction for the secrets in the sources.
func Find(s Sources) Redaction {
	f := &finder{values: map[string]string{}, public: slices.Concat(s.Public, strings.Fields(commonWords))}
	variables := slices.Concat(s.Declared, s.Variables)
	for _, words := range append([][]string{s.Variables}, s.Commands...) {
		for _, m := range publicName.FindAllStringSubmatch(strings.Join(words, " "), -1) {
			f.public = append(f.public, strings.Join(m[1:], ""))
		}
	}
	for _, v := range variables {
		name, value, _ := strings.Cut(v, "=")
		f.values[name] = value
		if isDeclared := slices.Contains(s.Declared, v); isDeclared || Classify(name, value) == Secret {
			f.add(name, part{name: name, text: value}, true)
			f.add(name, part{name: name, text: strings.TrimSpace(value)}, false)
			for _, p := range partsOfVariable(name, value) {
				f.add(name, p, false)
			}
		}
	}
	for _, v := range variables {
		if _, value, _ := strings.Cut(v, "="); strings.HasPrefix(value, "-") { // options, as in JAVA_OPTS
			f.addScript(value)
		}
	}
	for _, words := range s.Commands {
		f.addCommand(words)
	}
	return Redaction{}.With(f.found)
}

// With returns a redaction that hides the secrets of both. A long secret goes first, because it may contain a short one.
func (r Redaction) With(other Redaction) Redaction {
	return slices.SortedStableFunc(slices.Values(slices.Concat(r, other)), func(a, b hidden) int { return cmp.Compare(len(b.text), len(a.text)) })
}

// add adds a secret in each spelling. isVariable says that it is the whole value of the variable label.
func (f *finder) add(label string, p part, isVariable bool) {
	if p.text == "" {
		return
	}
	for _, text := range spellings(p.text) {
		h := hidden{text: text, label: label, isVariable: isVariable && text == p.text}
		if f.isCommon(p.text) || f.isCommon(text) {
			h.beside = &p
		}
		isKnown := func(o hidden) bool {
			return o.text == text && (o.beside == nil || h.beside != nil && o.beside.name == p.name)
		}
		if text != "" && !slices.ContainsFunc(f.found, isKnown) {
			f.found = append(f.found, h)
		}
	}
}

// numbered matches the end of the name of an instance or a partition.
var numbered = regexp.MustCompile(`-\d{1,2}$`)

// isCommon reports whether a text also occurs where it is no secret.
func (f *finder) isCommon(text string) bool {
	_, err := strconv.Atoi(text)
	name := numbered.ReplaceAllString(text, "")
	return len(text) < shortestSecret || err == nil && len(text) < shortestNumber ||
		slices.ContainsFunc(f.public, func(word string) bool { return strings.EqualFold(word, text) || word == name })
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
