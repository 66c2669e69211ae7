package secret

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// A file with more bytes or credentials has data, not a configuration. Each credential costs time for every printed line.
const largestConfig, mostInConfig = 256 << 10, 32

var (
	// codeFile matches programs and libraries, whose "token" and "password" are mostly the names of variables.
	codeFile = regexp.MustCompile(`\.(py[cid]?|[cm]?[jt]s|rb|php|pl|lua|java|class|jar|dll|so[.\d]*)$|/(node_modules|(site|dist)-packages|usr/(local/)?(lib\w*|share))/`)
	// ordinary matches a word or the name of a variable. Hiding those everywhere would garble the output.
	ordinary   = regexp.MustCompile(`^(.{0,5}|[A-Za-z][a-z]{0,10}|[A-Z]+(_[A-Z]+)*)$`)
	privateKey = regexp.MustCompile(`BEGIN [A-Z ]*PRIVATE KEY-----\s([A-Za-z\d+/=\s]+)`)
)

// InFile returns the redaction for the credentials in a file that a program has read, so that they are also hidden where it prints
// them without a name.
func InFile(path string) Redaction {
	if codeFile.MatchString(path) {
		return nil
	}
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || info.Size() > largestConfig {
		return nil
	}
	content, _ := os.ReadFile(path) // the program gets the error, too
	text := strings.TrimSpace(string(content))
	if strings.Contains(text, "\x00") {
		return nil
	}
	var found []span
	name := strings.TrimSuffix(filepath.Base(path), ".txt")
	if m := privateKey.FindStringSubmatchIndex(text); m != nil {
		found = append(found, firstGroup(m, 0, "key"))
	} else if (secretOption.MatchString(name) || filepath.Base(filepath.Dir(path)) == "secrets") && !strings.ContainsAny(text, "\n") {
		found = append(found, span{0, len(text), strings.ReplaceAll(name, " ", "_")})
	}
	at := 0
	for line := range strings.Lines(text) {
		for _, s := range credentialsIn(line) {
			found = append(found, span{at + s.from, at + s.to, s.label})
		}
		at += len(line)
	}
	f := &finder{public: strings.Fields(commonWords)}
	for _, s := range found[:min(len(found), mostInConfig)] {
		if value := text[s.from:s.to]; !ordinary.MatchString(value) {
			f.add(s.label, part{text: value}, false)
		}
	}
	return Redaction{}.With(f.found)
}
