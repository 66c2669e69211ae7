package secret

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// This file finds credentials by their shape, in texts whose secrets Trial was never given.

// span is a credential in a text.
type span struct {
	from, to int
	label    string
}

// hints has a part of every secret's name, in lower case and without separators. Most lines have none, which saves the regular
// expressions.
var hints = strings.Fields(`pass pw secret token credential authorization masterauth cookie userinfo
	apikey accesskey privatekey signingkey encryptionkey licensekey masterkey`)

// namelessShapes find credentials by their format, as in a URL. Only lines that contain anchor are searched; the first submatch is the credential.
var namelessShapes = []struct {
	label, anchor string
	pattern       *regexp.Regexp
}{
	{"password", "@", regexp.MustCompile(`://[^\s:/"]*:(?:([^\s/"]+)|(\d*[^\s\d/"?,;@][^\s"@]*))@`)}, // but no port before a path
	{"password", "@tcp(", regexp.MustCompile(`\w:([^\s"]+)@tcp\(`)},
	{"password", "@unix(", regexp.MustCompile(`\w:([^\s"]+)@unix\(`)},
	{"password", "@", regexp.MustCompile(`jdbc:oracle:\w+:\w+/([^\s@]+)@`)},
	{"password", "IDENTIFIED", regexp.MustCompile(`IDENTIFIED BY '([^']+)'`)},
	{"token", "@", regexp.MustCompile(`://([\w-]{20,})@`)},
	{"token", "earer ", regexp.MustCompile(`\b[Bb]earer +([\w.~+/=-]*[\d._=][\w.~+/=-]{4,}|[\w.~+/=-]{16,})`)},
	{"token", "eyJ", regexp.MustCompile(`\b(eyJ[\w-]{8,}\.[\w-]{8,}\.[\w-]*)`)},
	{"key", "PRIVATE", regexp.MustCompile(`PRIVATE KEY-----((?:\s|\\n)*[A-Za-z\d+/][^-]{15,})`)},
}

var (
	// afterName matches what is between a name and its value, as in name=, "name":, <name>, --name and name '.
	afterName = regexp.MustCompile(`^(?:\\?["']?\]?[ \t]*(?:=>|:=|[=:])[ \t]*|>|["']?,? +)`)
	// assigned matches a value. It may be in quotes, which JSON may have escaped.
	assigned = regexp.MustCompile(`^(?:Optional\[|Some\(|\[|b)??(?:\\"(.*?)\\"|"((?:[^"\\\n]|\\.)*)"|'([^'\n]*)')|^((?:(?i:bearer|basic|token) +)?[^\s"']+)`)
	// follower matches what ends a value without quotes: the next setting, a closing tag, or the end of the line.
	follower = regexp.MustCompile(`[&;,][\w. -]+[=:]|</|\\n|$`)
	// placeholder matches what stands for a value: a variable, a template, a mask, a mark, a type, or the start of a structure.
	placeholder = regexp.MustCompile(`^(?:\$\{|\$\(|\$[A-Z_][A-Z\d_]*$|\$\d$|\{\{|%\(|%\w$|\{\w*\}?$|<[\w -]*>?$|[*.?=|>\[(]+$|(?i:\[?(?:hidden|redacted)\b|(?:nil|undefined|str|string)$))`)
	// expression matches the source code in a traceback, as in password=read(file).
	expression = regexp.MustCompile(`^[A-Za-z_.]+[(\[].*[)\]]`)
	// sentence matches the prose in "invalid password: too short".
	sentence = regexp.MustCompile(`^[A-Za-z']+[:,]? +[^\s:=]+(?:\s|$)`)
	letters  = regexp.MustCompile(`^[A-Za-z_]{0,15}$`)
)

// credentialsIn returns the credentials in a line, in order and without overlaps.
func credentialsIn(text string) []span {
	all := namedIn(text)
	for _, shape := range namelessShapes {
		if !strings.Contains(text, shape.anchor) {
			continue
		}
		for _, m := range shape.pattern.FindAllStringSubmatchIndex(text, -1) {
			if s := firstGroup(m, 0, shape.label); !placeholder.MatchString(text[s.from:s.to]) {
				all = append(all, s)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b span) int { return cmp.Compare(a.from, b.from) })
	var merged []span
	for _, s := range all {
		if last := len(merged) - 1; last >= 0 && s.from < merged[last].to {
			merged[last].to = max(merged[last].to, s.to)
		} else {
			merged = append(merged, s)
		}
	}
	return merged
}

// namedIn returns the values that follow the names of secrets in a line.
func namedIn(text string) (all []span) {
	if !hasHint(text) {
		return nil
	}
	end := 0
	for name := range strings.FieldsFuncSeq(text, endsName) {
		end += strings.Index(text[end:], name) + len(name)
		if !hasHint(name) || !secretOption.MatchString(name) || switchOption.MatchString(name) {
			continue
		}
		if separator := afterName.FindString(text[end:]); separator != "" {
			if s, ok := valueAt(text, end+len(separator), name, separator); ok {
				all = append(all, s)
			}
		}
	}
	return all
}

func endsName(r rune) bool {
	return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '.' && r != '_' && r != '-'
}

func hasHint(text string) bool {
	text = strings.Map(func(r rune) rune {
		if r == '.' || r == '_' || r == '-' || r == ' ' {
			return -1
		}
		return unicode.ToLower(r)
	}, text)
	return slices.ContainsFunc(hints, func(hint string) bool { return strings.Contains(text, hint) })
}

// firstGroup returns the first group that has matched, in a part of a text that begins at offset.
func firstGroup(m []int, offset int, label string) span {
	i := 2 + slices.IndexFunc(m[2:], func(at int) bool { return at >= 0 })
	return span{offset + m[i], offset + m[i+1], label}
}

// valueAt returns the value that follows a secret's name and a separator, unless it is evidently no credential.
func valueAt(text string, at int, name, separator string) (span, bool) {
	rest, _, _ := strings.Cut(text[at:], "\n")
	m := assigned.FindStringSubmatchIndex(rest)
	if m == nil {
		return span{}, false
	}
	s, isQuoted := firstGroup(m, at, name), m[8] < 0
	if !isQuoted {
		end := min(m[1], follower.FindStringIndex(rest)[0])
		s.to = at + len(strings.TrimRight(rest[:end], `,;:)]}\`))
	}
	value, lower, isOption := text[s.from:s.to], strings.ToLower(name), name[0] == '-'
	switch sign := strings.Trim(separator, " \t\"'\\],"); {
	case switchValue.MatchString(value), placeholder.MatchString(value), isFile(value):
	case name == "PASS", strings.HasSuffix(lower, "config"): // a verdict; a JAAS config, whose password has a name too
	case sign == "" && (isOption && value[0] == '-' || !isOption && (!isQuoted || lower != "password" || strings.Contains(separator, ","))):
	case sign == ">" && !strings.HasPrefix(text[s.to:], "</"):
	case strings.HasSuffix(lower, "token") && (len(value) < distinctSecret || !isQuoted && sign != "=" && letters.MatchString(value)): // of a lock or a parser
	case number.MatchString(value) && !strings.Contains(lower, "passw"): // a counter or a port
	case !isQuoted && (expression.MatchString(rest) || strings.EqualFold(value[strings.LastIndex(value, ".")+1:], name)):
	case !isQuoted && separator == ": " && !strings.Contains(value, " ") && sentence.MatchString(rest):
	default:
		return s, true
	}
	return span{}, false
}

// hideShapes replaces the credentials that credentialsIn finds.
func hideShapes(text string) string {
	var b strings.Builder
	done, at := 0, 0
	for line := range strings.Lines(text) {
		for _, s := range credentialsIn(line) {
			b.WriteString(text[done:at+s.from] + hidden{label: s.label}.mark())
			done = at + s.to
		}
		at += len(line)
	}
	return b.String() + text[done:]
}
