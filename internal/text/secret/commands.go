package secret

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"
)

var (
	// secretOption matches the options and settings whose value is a secret. It is stricter than secretName, because hiding the
	// value of --max-tokens would spoil the replay command.
	secretOption = regexp.MustCompile(`(?i)(passw(or)?d|passphrase|(^|[._-]|db|require|store|key)(pass|pwd?)|masterauth|secret|token|credentials?|` +
		`jaas[._-]?config|(api|access|private|secret|signing|encryption|license|master)[._-]?key|authorization|user[._-]?info|cookie)[._-]?\d*$`)
	// ambiguousOption matches those that may also take the name of a field or a mechanism, as in --key order_id.
	ambiguousOption = regexp.MustCompile(`(?i)(^|[._-])(key|auth|pin|salt)$`)
	fieldName       = regexp.MustCompile(`^([A-Za-z_.$]*|[A-Z\d-]*)$`)
	// switchOption matches options without a value.
	switchOption = regexp.MustCompile(`^--?(no|skip|use|ask|prompt|with|without|enable|disable)-`)

	// scriptWord matches a word of a shell script, and quotedPart the quotes in it.
	scriptWord = regexp.MustCompile(`(?:\\.|"(?:[^"\\]|\\.)*"|'[^']*'|[^\s;|&()])+`)
	quotedPart = regexp.MustCompile(`\\(.)|"((?:[^"\\]|\\.)*)"|'([^']*)'`)
	// reference matches a variable of a shell, with its default.
	reference = regexp.MustCompile(`^\$(?:(\w+)|\{(\w+)(?::?-(.*)|:?\?.*)?\})$`)
	header    = regexp.MustCompile(`^([\w-]+): +(.+)$`)
	login     = regexp.MustCompile(`^([^:]*[^:\d][^:]*):(.+)$`)
	number    = regexp.MustCompile(`^[\d:.]+$`)
)

// passwordOptions has the short options with which well-known clients take a password.
var passwordOptions = map[string]string{"mysql": "-p", "mariadb": "-p", "mysqladmin": "-p", "mysqldump": "-p", "sshpass": "-p",
	"redis-cli": "-a", "valkey-cli": "-a", "sqlcmd": "-P", "mosquitto_pub": "-P", "mosquitto_sub": "-P"}

// addCommand adds the secrets in the words of a command, and in the scripts among them.
func (f *finder) addCommand(words []string) {
	short := ""
	if slices.ContainsFunc(words, isUserOption) {
		short = "-p"
	}
	for i, word := range words {
		own := passwordOptions[path.Base(word)]
		short = cmp.Or(own, short)
		next := ""
		if i+1 < len(words) && !strings.HasPrefix(words[i+1], "-") {
			next = words[i+1]
		}
		name, value, assigns := strings.Cut(word, "=")
		switch m := header.FindStringSubmatch(word); {
		case m != nil:
			name, value = m[1], m[2]
		case word == short:
			name, value = "", ""
			if !number.MatchString(next) && !strings.Contains(next, "/") { // -p also takes ports and folders
				f.addValue(word, next)
			}
		case short != "" && strings.HasPrefix(word, short) && slices.ContainsFunc(words[:i], isKnownClient):
			name, value = "", ""
			f.addValue(short, word[len(short):])
			f.found = append(f.found, hidden{text: word[len(short):], label: short, beside: &part{name: short}}) // here it is no word of its own
		case assigns && !strings.ContainsAny(name, " \t\n:"):
		case strings.HasPrefix(word, "-") && !switchOption.MatchString(word):
			name, value = word, next
		default:
			name, value = "", word
		}
		f.addSetting(name, value)
		f.addParts(word)
		f.addScript(word)
	}
}

func isUserOption(word string) bool {
	name, _, _ := strings.Cut(word, "=")
	return slices.Contains([]string{"-u", "-U", "--user", "--username"}, name)
}

func isKnownClient(word string) bool { return passwordOptions[path.Base(word)] != "" }

// addScript adds the secrets in a text that may have several words, such as the argument of sh -c or the value of JAVA_OPTS.
func (f *finder) addScript(text string) {
	words := scriptWord.FindAllString(text, -1)
	if len(words) < 2 {
		return
	}
	for i, word := range words {
		words[i] = quotedPart.ReplaceAllString(word, "$1$2$3")
	}
	f.addCommand(words)
}

// addSetting adds the value of an option if it is a secret. name is "" for a positional argument.
func (f *finder) addSetting(name, value string) {
	if m := login.FindStringSubmatch(value); m != nil && isUserOption(name) && m[1] != m[2] {
		f.addPart(name, part{name: m[1], text: m[2]})
	}
	if isSecretOption(name, value) || envName.MatchString(name) && Classify(name, value) == Secret {
		f.addValue(name, value)
	}
	if !strings.ContainsAny(value, `/\ `) || strings.HasPrefix(value, "http") { // paths have checksums in them
		for _, p := range randomWords(value) {
			f.addPart(cmp.Or(name, "token"), p)
		}
	}
	f.addParts(value)
}

func isSecretOption(name, value string) bool {
	return secretOption.MatchString(name) || ambiguousOption.MatchString(name) && !fieldName.MatchString(value)
}

// addParts adds the passwords in the URLs, DSNs and JAAS configs of a word.
func (f *finder) addParts(word string) {
	for _, p := range partsOf(word) {
		if !p.isSetting {
			f.addPart("password", p)
		} else if isSecretOption(p.name, p.text) {
			f.addPart(p.name, p)
		}
	}
}

// addValue adds the whole value of an option.
func (f *finder) addValue(name, value string) {
	if !switchValue.MatchString(value) && !isFile(value) {
		f.addPart(name, part{name: name, text: value})
	}
}

// addPart adds a secret of a command. If a shell or Trial fills it in later, the secret is the value of that variable.
func (f *finder) addPart(label string, p part) {
	m := reference.FindStringSubmatch(p.text)
	switch {
	case m != nil && f.values[m[1]+m[2]] != "":
		f.add(m[1]+m[2], part{p.name, f.values[m[1]+m[2]], p.after, false}, true)
	case m != nil && (m[2] != "" || envName.MatchString(m[1])):
		f.add(label, part{p.name, m[3], p.after, false}, false)
	case p.text != "$" && !strings.HasPrefix(p.text, "$(") && !strings.Contains(p.text, "{{"):
		f.add(label, p, false)
	}
}
