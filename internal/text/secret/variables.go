package secret

import (
	"os"
	"regexp"
	"strings"
)

// Secrecy says how much of a variable the files of a run may show.
type Secrecy int

const (
	// Plain values are words, numbers, paths and addresses. Replay lines have them, and run.json has their checksums.
	Plain Secrecy = iota
	// Doubtful values are not in run.json and in no stored replay line, but the output of programs may show them.
	Doubtful
	// Secret values are hidden everywhere.
	Secret
)

var (
	secretName = regexp.MustCompile(`(?i)PASSW|PASSPHRASE|SECRET|TOKEN|CREDENTIAL|JAAS|(API|ACCESS|PRIVATE)_?KEY|USER[._]INFO|[._-]PWD$|` +
		`(^|[._-])(PASS|PW|KEY|AUTH|AUTHORIZATION|PAT|PIN|SALT|DSN|COOKIE)([._-]?\d*|[._-](B64|BASE64|HEX))$`)
	// settingName matches the names of settings about secrets, such as TOKEN_URL.
	settingName = regexp.MustCompile(`(?i)[._-](FILE|PATH|DIR|LOCATION|UR[LI]|ENDPOINT|HOST|NAME|TYPE|SOURCE|PROVIDER|TOPIC|TTL|TIMEOUT|MS|SECONDS)$`)
	switchValue = regexp.MustCompile(`^(?i:true|false|yes|no|on|off|none|null|)$`)

	// secretPart matches a secret within a value: the password of a URL, a parameter or a JAAS option, a token, or a private key.
	secretPart = regexp.MustCompile(`(?i)(?://|^)([^\s:/@]*):([^\s/]+)@|` +
		`([\w.-]*(?:password|passwd|pwd|secret|token|key))"?\s*[=:]\s*(?:"([^"]+)"|'([^']+)'|([^\s&;,"']+))|` +
		`\b(?:bearer|basic) (\S{8,})|PRIVATE KEY-----([^-]+)|jdbc:oracle:\w+:\w+/([^\s@]+)@`)
	longWord = regexp.MustCompile(`[A-Za-z0-9]{16,}`)

	variableName = regexp.MustCompile(`^[A-Za-z_]\w*$`)
	envName      = regexp.MustCompile(`^[A-Z_][A-Z\d_]*$`)

	plainName  = regexp.MustCompile(`^(LANG|LANGUAGE|LC_\w+|TZ|\w*PATH|\w+_VERSION)$`)
	plainValue = regexp.MustCompile(`^([A-Za-z]{0,12}|[\d.]{1,5}[a-z]{0,2}|([\w.-]+:\d+,?)+|(\.{0,2}/|https?://|-[XD-]).*|.*\{\{.*\}\}.*)$`)
)

// Classify returns the secrecy of a variable.
func Classify(name, value string) Secrecy {
	named := secretName.MatchString(name) && !settingName.MatchString(name) && !switchValue.MatchString(value) && !isFile(value)
	switch {
	case named || len(partsOfVariable(name, value)) > 0:
		return Secret
	case plainName.MatchString(name) || plainValue.MatchString(value):
		return Plain
	}
	return Doubtful
}

// part is a secret with its context.
type part struct {
	name      string // of the option or setting, or the user in a URL
	text      string
	after     string // "@" in a URL
	isSetting bool   // it is written as name=text
}

// partsOfVariable returns the secrets within the value of a variable.
func partsOfVariable(name, value string) []part {
	if strings.HasPrefix(value, "/") && !strings.ContainsAny(value, "+=") || plainName.MatchString(name) { // paths have checksums in them
		return partsOf(value)
	}
	return append(partsOf(value), randomWords(value)...)
}

// partsOf returns the matches of secretPart.
func partsOf(value string) (parts []part) {
	for _, m := range secretPart.FindAllStringSubmatch(value, -1) {
		p := part{name: m[3], text: strings.Join(m[4:], ""), isSetting: m[3] != ""}
		if m[2] != "" {
			p = part{name: m[1], text: m[2], after: "@"}
		}
		if !switchValue.MatchString(p.text) && !isFile(p.text) {
			parts = append(parts, p)
		}
	}
	return parts
}

// randomWords returns the words that look like generated tokens.
func randomWords(value string) (parts []part) {
	for _, word := range longWord.FindAllString(value, -1) {
		if looksRandom(word) {
			parts = append(parts, part{text: word})
		}
	}
	return parts
}

// isFile reports whether a value is the path of a file, which may hold a secret but is none.
func isFile(value string) bool {
	if !strings.ContainsAny(value, `/\`) {
		return false
	}
	_, err := os.Stat(value)
	return err == nil
}

var digitsBeforeLetter = regexp.MustCompile(`\d[A-Za-z]`)

// looksRandom reports whether letters and digits alternate as in a generated token, and not as in the name of a class.
func looksRandom(word string) bool { return len(digitsBeforeLetter.FindAllString(word, 2)) == 2 }

// loginOption matches the short options with which clients take a password, as in -p sesame, -psesame and -u shop:sesame.
var loginOption = regexp.MustCompile(`(^|\s)(-[pPaw]\s*\d*[^\s\d]|(-u|--user)[\s=]*\S+:)`)

// Suspects reports whether a command line or a template may have a secret, even one that is too uncertain to hide. It judges
// NAME=VALUE and --name VALUE as variables.
func (r Redaction) Suspects(text string) bool {
	option := ""
	for _, word := range strings.Fields(text) {
		name, value, assigns := strings.Cut(word, "=")
		if !assigns {
			name, value = option, word
		}
		s := Classify(name, value)
		if s == Secret || s == Doubtful && assigns && variableName.MatchString(name) {
			return true
		}
		option = ""
		if value = strings.Trim(value, `"'`); strings.HasPrefix(value, "-") || strings.HasSuffix(value, ":") {
			option = strings.Trim(value, `:"'`)
		}
	}
	return r.Text(text) != text || HideInSource(text) != text || secretPart.MatchString(text) || loginOption.MatchString(text)
}
