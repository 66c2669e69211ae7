package sasl

import (
	"errors"
	"slices"
	"strconv"
	"strings"
)

// JAAS is the login module of a JAAS config: its class and its options.
type JAAS struct {
	Class   string
	Options map[string]string
}

// ParseJAAS reads the value of a sasl.jaas.config: class, control flag, and options, with a semicolon at the end
// (JaasConfig). The errors do not quote the value, which contains passwords.
func ParseJAAS(text string) (JAAS, error) {
	words, err := jaasWords(text)
	if err != nil {
		return JAAS{}, err
	}
	end := slices.Index(words, jaasWord{text: ";", mark: true})
	switch {
	case end < 2 || words[0].mark:
		return JAAS{}, errors.New(`write a login module with its options, as in org.apache.kafka.common.security.plain.PlainLoginModule required username="broker" password="secret";`)
	case end < len(words)-1:
		return JAAS{}, errors.New("there must be only one login module")
	case !slices.Contains([]string{"REQUIRED", "REQUISITE", "SUFFICIENT", "OPTIONAL"}, strings.ToUpper(words[1].text)):
		return JAAS{}, errors.New("after the class of the login module there must be required, requisite, sufficient or optional")
	}
	j := JAAS{Class: words[0].text, Options: map[string]string{}}
	for o := range slices.Chunk(words[2:end], 3) {
		if len(o) < 3 || o[0].mark || o[0].text == "" || !o[1].mark || o[2].mark {
			return JAAS{}, errors.New(`an option of the login module is not of the form name="value"`)
		}
		j.Options[o[0].text] = o[2].text
	}
	return j, nil
}

// jaasWord is a word without its quotes, or one of the marks = and ;.
type jaasWord struct {
	text string
	mark bool
}

// jaasWords splits a JAAS config as Java's StreamTokenizer does, and drops comments. Unlike there, a word without quotes
// may contain any character except spaces, quotes and the marks.
func jaasWords(text string) (words []jaasWord, err error) {
	for text != "" {
		switch c := text[0]; {
		case c <= ' ':
			text = text[1:]
		case strings.HasPrefix(text, "//"):
			_, text, _ = strings.Cut(text, "\n")
		case strings.HasPrefix(text, "/*"):
			_, text, _ = strings.Cut(text[2:], "*/")
		case c == '=' || c == ';':
			words, text = append(words, jaasWord{text: text[:1], mark: true}), text[1:]
		case c == '"' || c == '\'':
			var value string
			if value, text, err = jaasQuoted(text); err != nil {
				return nil, err
			}
			words = append(words, jaasWord{text: value})
		default:
			n := strings.IndexFunc(text+" ", func(c rune) bool { return c <= ' ' || strings.ContainsRune(`=;"'`, c) })
			words, text = append(words, jaasWord{text: text[:n]}), text[n:]
		}
	}
	return words, nil
}

// jaasQuoted reads the quoted value at the beginning of a text.
func jaasQuoted(text string) (value, rest string, err error) {
	var out []byte
	for i := 1; i < len(text); i++ {
		switch c := text[i]; {
		case c == text[0]:
			return string(out), text[i+1:], nil
		case c == '\\' && i+1 < len(text):
			escaped, n := jaasEscape(text[i+1:])
			out, i = append(out, escaped...), i+n
		default:
			out = append(out, c)
		}
	}
	return "", "", errors.New("a quoted value has no end")
}

// jaasEscape reads the n bytes after a backslash: a letter for a control character, an octal number up to 377, or any other
// character, which stands for itself.
func jaasEscape(text string) (value string, n int) {
	if i := strings.IndexByte("abfnrtv", text[0]); i >= 0 {
		return "\a\b\f\n\r\t\v"[i : i+1], 1
	}
	for n = min(3, len(text)); n > 0; n-- {
		if code, err := strconv.ParseUint(text[:n], 8, 8); err == nil {
			return string(rune(code)), n
		}
	}
	return text[:1], 1
}

// Users returns the passwords of PLAIN by user: an option user_alice has the password of alice.
func (j *JAAS) Users() map[string]string {
	users := map[string]string{}
	for name, value := range j.Options { // unordered: they go into a map
		if user, ok := strings.CutPrefix(name, "user_"); ok {
			users[user] = value
		}
	}
	return users
}
