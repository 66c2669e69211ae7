package spec

import (
	"archive/zip"
	"io"
	"iter"
	"os"
	"regexp"
	"slices"
	"strings"

	"trial/internal/file/textfile"
	"trial/internal/text/secret"
	"trial/sim/linux"
)

// users reads the key users of kafka. Such a user replaces the one of a Compose file.
func (v value) users(s *Spec) {
	v.pairs(func(name string, v value) {
		if v.text() == "" {
			v.failf("the user %s has no password; write it as in: users: {%[1]s: $KAFKA_PASSWORD}", name)
		}
		s.Users = append(s.Users, linux.User{Name: name, Password: v.text(), Plain: true, Scram: true})
	})
}

var (
	// passwordSetting matches a password in properties, YAML, JSON, a JAAS config, a URL or source code.
	passwordSetting = regexp.MustCompile(`(?i)(?:passw(?:or)?d|secret)\w*\\?["']?\]?[ \t]*[=:,][ \t]*(?:\\?"([^"]*?)\\?"|'([^']*)'|([^\s;,"']+))|//[^\s:/@]*:([^\s/]+)@`)
	// withDefault matches a variable of Spring or of a shell with its default.
	withDefault = regexp.MustCompile(`^\$\{[\w.]+:-?(.*)\}$`)
	ofLibrary   = regexp.MustCompile(`/(site-packages|dist-packages|node_modules|jvm|lib/python[\d.]*|\.m2)/|^/(usr/)?(lib|share)`)
	// settingsInJar matches the settings of an application in its archive.
	settingsInJar = regexp.MustCompile(`^((BOOT|WEB)-INF/classes/)?(config/)?[^/]+\.(properties|ya?ml|conf)$`)
)

// largestSettings is the size of the largest file that is searched for passwords.
const largestSettings = 64 << 10

// Passwords returns what may be the password of a service, the likeliest first. It has the service's arguments and variables, and
// returns the files that programs have read.
func Passwords(args, env []string, files func() []string) iter.Seq[string] {
	return func(yield func(string) bool) {
		var likely, others []string
		for _, word := range slices.Concat(env, args) {
			name, value, _ := strings.Cut(word, "=")
			likely = append(likely, passwordsIn(word)...)
			if secret.Classify(name, value) == secret.Secret {
				likely = append(likely, value)
			}
			others = append(others, value)
		}
		all := func(list []string) bool { return !slices.ContainsFunc(list, func(x string) bool { return !yield(x) }) }
		if !all(likely) {
			return
		}
		for _, name := range files() {
			if !ofLibrary.MatchString(name) && !all(passwordsInFile(name)) {
				return
			}
		}
		all(slices.Concat(args, others))
	}
}

func passwordsIn(text string) (list []string) {
	for _, m := range passwordSetting.FindAllStringSubmatch(text, -1) {
		list = append(list, withDefault.ReplaceAllString(strings.Join(m[1:], ""), "$1"))
	}
	return list
}

func passwordsInFile(name string) []string {
	if strings.HasSuffix(name, ".jar") {
		return passwordsInJar(name)
	}
	f, err := os.Open(name)
	if err != nil {
		return nil
	}
	defer f.Close()
	text := settingsOf(f)
	if word := strings.TrimSpace(text); word != "" && !strings.Contains(word, "\n") { // as the file of a secret has
		return append(passwordsIn(text), word)
	}
	return passwordsIn(text)
}

func passwordsInJar(name string) (list []string) {
	jar, err := zip.OpenReader(name)
	if err != nil {
		return nil
	}
	defer jar.Close()
	for _, entry := range jar.File {
		if !settingsInJar.MatchString(entry.Name) {
			continue
		}
		r, err := entry.Open()
		if err == nil {
			list = append(list, passwordsIn(settingsOf(r))...)
			_ = r.Close()
		}
	}
	return list
}

// settingsOf returns the content of a small file with text, and "" for other files.
func settingsOf(r io.Reader) string {
	data, err := io.ReadAll(io.LimitReader(r, largestSettings+1))
	if err != nil || len(data) > largestSettings {
		return ""
	}
	text, _ := textfile.CheckedText(string(data))
	return text
}
