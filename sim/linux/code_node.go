package linux

import (
	"io/fs"
	"path"
	"regexp"
	"strings"
)

var (
	nodeEnvFile     = regexp.MustCompile(`\x00--env-file(?:-if-exists)?[=\x00]([^\x00]+)`)
	nodeConfigFile  = regexp.MustCompile(`\x00(--(?:experimental-(?:default-)?)?config-file)\b`)
	setsNodeOptions = regexp.MustCompile(`(?m)^[\s\x{feff}]*(export\s+)?NODE_OPTIONS\s*=`)
)

// whyNoNodeAgent returns why Node must start without the agent, or "". The agent is loaded through NODE_OPTIONS, and that variable
// makes Node ignore the options in its --env-file and its config file.
func whyNoNodeAgent(machine fs.FS, dir, program string, args, _ []string) string {
	if name := path.Base(program); name != "node" && name != "nodejs" {
		return ""
	}
	line := strings.Join(args, "\x00")
	if m := nodeConfigFile.FindStringSubmatch(line); m != nil {
		return "its option " + m[1] + " does not work with an agent"
	}
	for _, m := range nodeEnvFile.FindAllStringSubmatch(line, -1) {
		if text, _ := fs.ReadFile(machine, path.Clean(absolutePath(dir, m[1]))[1:]); setsNodeOptions.Match(text) { // Node reports a missing file
			return "an agent would override NODE_OPTIONS of " + m[1] + "; set that variable in the service's environment instead"
		}
	}
	return ""
}
