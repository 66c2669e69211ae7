package spec

import (
	"os"
	"regexp"
	"strings"
)

// secrecy says how much of a variable the files of a run may show.
type secrecy int

const (
	// plain values are words, numbers, paths and addresses. Replay lines have them, and a Record has their checksums.
	plain secrecy = iota
	// doubtful values are in no Record and in no stored replay line, but the output of programs may show them.
	doubtful
	// secret values are hidden everywhere.
	secret
)

var (
	secretName = regexp.MustCompile(`(?i)PASSW|PASSPHRASE|SECRET|TOKEN|CREDENTIAL|JAAS|(API|ACCESS|PRIVATE)_?KEY|USER[._]INFO|[._-]PWD$|` +
		`(^|[._-])(PASS|PW|KEY|AUTH|AUTHORIZATION|PAT|PIN|SALT|DSN|COOKIE)([._-]?\d*|[._-](B64|BASE64|HEX))$`)
	// settingName matches the names of settings about secrets, such as TOKEN_URL.
	settingName = regexp.MustCompile(`(?i)[._-](FILE|PATH|DIR|LOCATION|UR[LI]|ENDPOINT|HOST|NAME|TYPE|SOURCE|PROVIDER|TOPIC|TTL|TIMEOUT|MS|SECONDS)$`)
	switchValue = regexp.MustCompile(`^(?i:true|false|yes|no|on|off|none|null|)$`)

	// secretPart matches a secret within a value: the password of a URL, a parameter or a JAAS option, or a private key.
	secretPart = regexp.MustCompile(`(?i)(?://|^)[^\s:/@]*:([^\s/]+)@|(?:password|passwd|pwd|secret|token|key)"?\s*[=:]\s*(?:"([^"]+)"|'([^']+)'|([^\s&;,"']+))|` +
		`\b(?:bearer|basic) (\S{8,})|PRIVATE KEY-----([^-]+)`)
	longWord = regexp.MustCompile(`[A-Za-z0-9]{16,}`)

	plainName  = regexp.MustCompile(`^(LANG|LANGUAGE|LC_\w+|TZ|\w*PATH|\w+_VERSION)$`)
	plainValue = regexp.MustCompile(`^([A-Za-z]{0,12}|[\d.]{1,5}[a-z]{0,2}|([\w.-]+:\d+,?)+|(\.{0,2}/|https?://|-[XD-]).*|.*\{\{.*\}\}.*)$`)
)

// classify returns the secrecy of a variable, and the secrets within its value.
func classify(name, value string) (s secrecy, parts []string) {
	for _, m := range secretPart.FindAllStringSubmatch(value, -1) {
		if part := strings.Join(m[1:], ""); !switchValue.MatchString(part) && !isFile(part) {
			parts = append(parts, part)
		}
	}
	isPath := strings.HasPrefix(value, "/") && !strings.ContainsAny(value, "+=") || plainName.MatchString(name)
	for _, word := range longWord.FindAllString(value, -1) {
		if !isPath && looksRandom(word) {
			parts = append(parts, word)
		}
	}
	named := secretName.MatchString(name) && !settingName.MatchString(name) && !switchValue.MatchString(value) && !isFile(value)
	switch {
	case named || len(parts) > 0:
		return secret, parts
	case plainName.MatchString(name) || plainValue.MatchString(value):
		return plain, nil
	}
	return doubtful, nil
}

// isFile reports whether a value is the path of a file, which may hold a secret but is none.
func isFile(value string) bool {
	_, err := os.Stat(value)
	return err == nil && strings.ContainsAny(value, `/\`)
}

var digitsBeforeLetter = regexp.MustCompile(`\d[A-Za-z]`)

// looksRandom reports whether letters and digits alternate as in a generated token, and not as in the name of a class.
func looksRandom(word string) bool { return len(digitsBeforeLetter.FindAllString(word, 2)) == 2 }

// ShowVariable reports whether a replay line may have the value of a variable: in a file, and on the user's terminal.
func ShowVariable(name, value string) (stored, onTerminal bool) {
	s, _ := classify(name, value)
	return s == plain, s != secret
}

// loginOption matches the short options with which clients take a password, as in -p sesame, -psesame and -u shop:sesame.
var loginOption = regexp.MustCompile(`(^|\s)(-[pPaw]\s*\d*[^\s\d]|(-u|--user)[\s=]*\S+:)`)

// MayHaveSecret reports whether a command line or a template may have a secret. It judges NAME=VALUE and --name VALUE as variables.
func MayHaveSecret(text string) bool {
	option := ""
	for _, word := range strings.Fields(text) {
		name, value, assigns := strings.Cut(word, "=")
		if !assigns {
			name, value = option, word
		}
		s, _ := classify(name, value)
		if s == secret || s == doubtful && assigns && variableName.MatchString(name) {
			return true
		}
		option = ""
		if value = strings.Trim(value, `"'`); strings.HasPrefix(value, "-") || strings.HasSuffix(value, ":") {
			option = strings.Trim(value, `:"'`)
		}
	}
	return secretPart.MatchString(text) || loginOption.MatchString(text)
}

// declaredSecrets returns the variables that the key secrets of a project names, as NAME=VALUE.
func (s *Spec) declaredSecrets() []string {
	values := map[string]string{}
	if s.Project != nil {
		for _, secret := range s.Project.Secrets() {
			if secret.Environment != "" {
				values[secret.Environment] = secret.Content
			}
		}
	}
	return assignments(values)
}
