package supervisor

import (
	"path"
	"regexp"
	"slices"
	"strings"
)

// FixedPaths shows programs the project at the same path in every checkout. Even the length of a path changes what a program allocates,
// and so its schedule.
//
// The real path is the same directory, as with a bind mount, so it keeps working. A command's arguments and variables get the fixed
// path, and Trial's reports show the real one. Programs also search parent directories, as Node does for node_modules.
// So each parent of the fixed path lists the entries of the real parent.
//
// A nil *FixedPaths changes no path.
type FixedPaths struct {
	moved   []Mount // the longest Source first
	mirrors []Mount // show the entries of a folder that stays: the parents of the project, the nearest first, and the home directory
	home    string  // the value of HOME that becomes fixedHome
	links   []Mount // further spellings of paths in moved folders
}

// fixedRoot has all fixed paths. Static file servers refuse a path with a leading dot in any part.
const fixedRoot = "/_trial"

const fixedHome = fixedRoot + "/home"

// fixedParents is the number of parents of the project. A deeper checkout gets a multiple of it, and so another path.
const fixedParents = 8

// NewFixedPaths returns the paths for a project, whose path must have no links. It returns nil for a folder that machines need where it is.
func NewFixedPaths(project string) *FixedPaths {
	if !path.IsAbs(project) || slices.Contains([]string{"/", "/tmp", "/var", "/var/tmp", "/run", "/dev", "/dev/shm", fixedRoot}, project) {
		return nil
	}
	depth := strings.Count(project, "/")
	at := fixedRoot + strings.Repeat("/_", (depth+fixedParents-1)/fixedParents*fixedParents)
	p := &FixedPaths{moved: []Mount{{project, at + "/_project"}}}
	for dir := project; dir != "/"; at = path.Dir(at) {
		dir = path.Dir(dir)
		p.mirrors = append(p.mirrors, Mount{dir, at})
	}
	return p
}

// Fixed returns the path that programs have for a real one.
func (p *FixedPaths) Fixed(file string) string {
	if p == nil {
		return file
	}
	for _, m := range p.moved {
		if rest, ok := strings.CutPrefix(file, m.Source); ok && (rest == "" || rest[0] == '/') {
			return m.Target + rest
		}
	}
	return file
}

// searchPath matches the variables that have only paths of files.
var searchPath = regexp.MustCompile(`^(PWD|VIRTUAL_ENV|(PYTHON|NODE_|CLASS|LD_LIBRARY_)?PATH)=`)

// fixedText replaces the real paths in an argument, a variable or output. In doubt a path stays, because the real one works too.
func (p *FixedPaths) fixedText(text string) string {
	if p == nil {
		return text
	} else if p.home != "" && text == "HOME="+p.home {
		return "HOME=" + fixedHome
	}
	isWhole := func(before, after string) bool {
		return precedesPath(before) && (after == "" || strings.Contains("/:\"\n", after[:1]))
	}
	for _, m := range slices.Concat(p.links, p.moved) {
		if mayBeURL := path.Dir(m.Source) == "/"; !mayBeURL || searchPath.MatchString(text) { // as in CONTEXT_PATH=/app
			text = replaceWhere(text, m.Source, m.Target, isWhole)
		}
	}
	return text
}

func precedesPath(text string) bool {
	return text == "" || strings.Contains(" \t\n=:,;\"'@(", text[len(text)-1:])
}

// Message is Real for what a program says. A message that has both forms of a path stays, because it may be about their difference.
func (p *FixedPaths) Message(text string) string {
	if strings.Contains(text, fixedRoot) && p.fixedText(text) != text {
		return text
	}
	return p.Real(text)
}

var continuesName = regexp.MustCompile(`^\w`)

// Real replaces the fixed paths in a text by the real ones.
func (p *FixedPaths) Real(text string) string {
	if p == nil || !strings.Contains(text, fixedRoot) {
		return text
	}
	isWhole := func(_, after string) bool { return !continuesName.MatchString(after) }
	for _, m := range slices.Concat(p.moved, p.mirrors) {
		if m.Source == "/" {
			text = strings.ReplaceAll(text, m.Target+"/", "/")
		}
		text = replaceWhere(text, m.Target, m.Source, isWhole)
	}
	return text
}

// replaceWhere is strings.ReplaceAll for the matches whose surroundings a function accepts.
func replaceWhere(text, old, with string, accepts func(before, after string) bool) string {
	var b strings.Builder
	done := 0
	for end := 0; ; {
		i := strings.Index(text[end:], old)
		if i < 0 {
			return b.String() + text[done:]
		}
		begin := end + i
		end = begin + len(old)
		if accepts(text[:begin], text[end:]) {
			b.WriteString(text[done:begin] + with)
			done = end
		}
	}
}
