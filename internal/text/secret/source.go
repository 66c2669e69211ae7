package secret

import "regexp"

// The parts of the patterns for secrets.
const (
	quoted           = "(?:\"\"\".+?\"\"\"|'''.+?'''|\"(?:[^\"\\\\]|\\\\.)+\"|'(?:[^'\\\\]|\\\\.)+'|`[^`]+`)"
	secretWord       = `(?:passw|pwd|passphrase|(?:\b|_)pass\b|secret|token|(?:api|access|private|signing).?key|credential|jaas|authorization)`
	secretIdentifier = secretWord + `[\w.-]*["']?[\])]?`
	// typeName is between a name and its value, as in password: str | None = or var password string =.
	typeName = `(?:\??\s*:\s*[\w.&|?<>\[\], ]+?|\s+[\w\[\]]+)`
	// wrapper is the beginning of a call or a list around a value, as in SecretStr( or []byte(.
	wrapper = `(?:(?:new )?[\w.\[\]]*[(\[]\s*)?[a-z@$]{0,2}`
)

// writtenSecrets match the secrets in a line of source. The first group of each is what comes before the secret, and the second
// one what follows.
var writtenSecrets = []*regexp.Regexp{
	// The password after a user, as in auth=("shop", "sesame"), and after an address and a user.
	regexp.MustCompile(`(?i)((?:(?:auth(?:entication|enticate)?|login|credentials?|userpassword)["']?\s*[:=]?\s*[(\[]|getConnection\([^,]+,)[^,()]+,\s*[a-z]?)` + quoted),
	// The default of a variable, as in password = getenv("DB", "sesame").
	regexp.MustCompile(`(?i)(` + secretIdentifier + typeName + `?\s*[:=]+\s*[\w.]+\([^,()]+,\s*(?:default\s*=\s*)?)` + quoted),
	regexp.MustCompile(`(?i)(` + secretIdentifier + `\s*(?:\|\||\?[?:]|or)\s*)` + quoted),
	regexp.MustCompile(`(?i)(` + secretIdentifier + `(?:(?:` + typeName + `\s*=|\s*(?::=|=>|!?=+|:))\s*` + wrapper + `|\s*[,(]\s*[a-z]?))` + quoted),
	// The password in an address, and in one of Go's driver for MySQL.
	regexp.MustCompile(`(://[^\s:/@]*:)[^\s/"']+(@)`),
	regexp.MustCompile(`(\w:)[^\s"']+(@(?:tcp|unix)\()`),
	regexp.MustCompile(`(?i)((?:password=|[?&;][\w-]*` + secretWord + `=))[^\s&;"']+`),
	regexp.MustCompile("(?i)((?:[\"'`]|: )(?:bearer|basic) +)[\\w.~+/=-]+"),
}

// HideInSource returns a line of source without the secrets that are written in it.
func HideInSource(line string) string {
	for _, secret := range writtenSecrets {
		line = secret.ReplaceAllString(line, "${1}***${2}")
	}
	return line
}
