package wiretap

import (
	"crypto/sha1"
	"fmt"
	"regexp"
	"strings"
)

// scriptCall matches a command in a Lua script.
var scriptCall = regexp.MustCompile(`\b(?:redis|server)\.call\s*\(\s*["'](\w+)`)

// mostScripts limits the memory for a client that puts its values into the text of its scripts.
const mostScripts = 10_000

// firstWriteOf returns the form of the first command of a script that writes, or 0. Redis fails a script there or not at all.
func firstWriteOf(script string) form {
	for _, call := range scriptCall.FindAllStringSubmatch(script, -1) {
		if f := commandForm(strings.ToUpper(call[1])); f&writing != 0 {
			return f
		}
	}
	return 0
}

// followScripts remembers the scripts that write, and marks a command that runs one.
func (all *Stores) followScripts(s *Statement) {
	switch {
	case s.Text == "EVAL" && len(s.Args) > 0:
		s.script = all.addScript(s.Args[0])
	case s.Text == "EVALSHA" && len(s.Args) > 0:
		s.script = all.scripts[strings.ToLower(s.Args[0])]
	case s.Text == "SCRIPT" && len(s.Args) > 1 && strings.EqualFold(s.Args[0], "LOAD"):
		all.addScript(s.Args[1])
	}
}

func (all *Stores) addScript(text string) form {
	if all.scripts == nil {
		all.scripts = map[string]form{}
	}
	f := firstWriteOf(text)
	if f != 0 && len(all.scripts) < mostScripts {
		all.scripts[fmt.Sprintf("%x", sha1.Sum([]byte(text)))] = f
	}
	return f
}
