package tlsconf

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
)

// rules map the distinguished name of a certificate to the name of a principal, as ssl.principal.mapping.rules says
// (SslPrincipalMapper). The first rule that matches is used.
type rules []rule

type rule struct {
	whole, part *regexp.Regexp // nil: DEFAULT, which keeps the name
	end         *regexp.Regexp // its first group is a match that ends the text
	replacement string
	change      func(string) string // of case; nil: none
}

var errNoRule = errors.New("no rule of ssl.principal.mapping.rules applies to the name in the certificate")

// parseRules reads DEFAULT and RULE:pattern/replacement/[LU], separated by commas.
func parseRules(text string) (list rules, err error) {
	for rest := strings.TrimSpace(text); rest != ""; {
		if after, ok := strings.CutPrefix(rest, ","); ok { // Kafka ignores empty rules
			rest = strings.TrimSpace(after)
			continue
		}
		r := rule{}
		after, ok := strings.CutPrefix(rest, "DEFAULT")
		if !ok {
			if r, after, err = parseRule(rest); err != nil {
				return nil, fmt.Errorf("ssl.principal.mapping.rules has %q: %w", rest, err)
			}
		}
		next := strings.TrimSpace(after)
		if next != "" && next[0] != ',' {
			return nil, fmt.Errorf("ssl.principal.mapping.rules has %q: write a comma between two rules; after the last slash of a rule there may be L or U", rest)
		}
		list, rest = append(list, r), next
	}
	return list, nil
}

func parseRule(text string) (r rule, rest string, err error) {
	text, ok := strings.CutPrefix(text, "RULE:")
	pattern, text, closed := upToSlash(text)
	replacement, text, ended := upToSlash(text)
	if !ok || !closed || !ended {
		return r, "", errors.New("a rule is DEFAULT or RULE:pattern/replacement/, as in RULE:^CN=(.*?),.*$/$1/")
	}
	if r.part, err = regexp.Compile(pattern); err != nil {
		return r, "", fmt.Errorf("%w; patterns have the syntax of RE2, without lookahead and lookbehind", err)
	}
	if r.whole, err = regexp.Compile(`\A(?:` + pattern + `)\z`); err == nil {
		r.end, err = regexp.Compile(`\A(?s:.*)(` + pattern + `)\z`)
	}
	if err != nil {
		return r, "", errors.New(`the pattern is too large, or has a \Q without \E`)
	}
	r.replacement = replacement
	if after, ok := strings.CutPrefix(text, "L"); ok {
		r.change, text = strings.ToLower, after
	} else if after, ok := strings.CutPrefix(text, "U"); ok {
		r.change, text = strings.ToUpper, after
	}
	_, err = r.expand("", nil)
	return r, text, err
}

// upToSlash splits text at the first slash without a backslash before it.
func upToSlash(text string) (before, after string, found bool) {
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '\\':
			i++
		case '/':
			return text[:i], text[i+1:], true
		}
	}
	return text, "", false
}

// name returns the name of the principal for a distinguished name.
func (list rules) name(distinguished string) (string, error) {
	for _, r := range list {
		if r.whole == nil {
			return distinguished, nil
		}
		if r.whole.MatchString(distinguished) {
			return r.apply(distinguished)
		}
	}
	return "", errNoRule
}

// apply replaces every match of the pattern, as String.replaceAll does. Unlike Go, Java also replaces an empty match after
// one that ends the text, so that .* is replaced twice.
func (r *rule) apply(name string) (string, error) {
	matches, at := r.part.FindAllStringSubmatchIndex(name, -1), 0
	if n := len(matches); n > 0 && matches[n-1][1] == len(name) && matches[n-1][0] < len(name) {
		if last := r.end.FindStringSubmatchIndex(name); last != nil && last[2] == len(name) {
			matches = append(matches, last[2:])
		}
	}
	var b strings.Builder
	for _, m := range matches {
		b.WriteString(name[at:m[0]])
		at = m[1]
		with, err := r.expand(name, m)
		if err != nil {
			return "", err
		}
		b.WriteString(with)
	}
	b.WriteString(name[at:])
	if r.change != nil {
		return r.change(b.String()), nil
	}
	return b.String(), nil
}

// expand replaces $1 and so on in the replacement by the groups of a match. A number without a group is text, unless the
// pattern has no group at all, which is an error in Kafka, too. Without m it only checks the replacement.
func (r *rule) expand(name string, m []int) (string, error) {
	var b strings.Builder
	groups := r.part.NumSubexp()
	text := r.replacement
	for i := 0; i < len(text); i++ {
		switch {
		case text[i] == '\\' && i+1 < len(text):
			i++
			b.WriteByte(text[i])
		case text[i] != '$':
			b.WriteByte(text[i])
		case i+1 == len(text) || text[i+1] < '0' || text[i+1] > '9':
			return "", fmt.Errorf(`the replacement %q has a $ without the number of a group; write \$ for the character`, text)
		default:
			n, digits := int(text[i+1]-'0'), 1
			for k := i + 2; k < len(text) && text[k] >= '0' && text[k] <= '9' && n*10+int(text[k]-'0') <= groups; k++ {
				n, digits = n*10+int(text[k]-'0'), digits+1
			}
			switch {
			case n > groups && groups == 0:
				return "", fmt.Errorf("the replacement %q uses group %d, and the pattern has no group", text, n)
			case n > groups:
				b.WriteByte('$')
				continue // the digits are text
			case m != nil && m[2*n] >= 0:
				b.WriteString(name[m[2*n]:m[2*n+1]])
			}
			i += digits
		}
	}
	return b.String(), nil
}
