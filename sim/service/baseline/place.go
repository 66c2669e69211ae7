package baseline

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// Place is a function and one of its calls, or a line with a setting.
type Place struct {
	Role     string `yaml:"role"` // as in a report
	Function string `yaml:"function,omitempty"`
	// File starts at the folder of the trial, or with Anywhere. It is "" for a setting whose line is not known.
	File string `yaml:"file,omitempty"`
	// Call is as in the source. A handler has the call that it guards, and an unusual line has its condition.
	Call string `yaml:"call,omitempty"`

	// WholeFile says that the place stands for every line of its file that has the role. An empty file or role matches any.
	WholeFile bool `yaml:"-"`

	// These say what the file does not have any more; see List.InSource.
	lacksFunction, lacksCall bool
}

// Anywhere stands for the folders of a path that differ between machines.
const Anywhere = ".../"

// roles are sorted by how precisely they locate a bug. One wrong setting or handler may serve the calls of many files.
var roles = []string{"handler", "setting", "acknowledgement", "commit", "exception", "send", "call", "statement"}

// The roles that have rules of their own.
const settingRole, unusualRole = "setting", "unusual"

func (p Place) String() string {
	if p.Role == settingRole && p.File == "" {
		return "a setting of its Kafka library"
	}
	var words []string
	if name := callee(p.Call); p.Role == settingRole && !p.WholeFile {
		words = append(words, "a setting")
	} else if name != "" {
		words = append(words, name+"()")
	}
	words = append(words, p.Function, p.File)
	return strings.Join(slices.DeleteFunc(words, func(word string) bool { return word == "" }), " in ")
}

// is reports whether a run blames this place. A part may differ only if the source has lost the old one. So a renamed file or an
// edited call is the same place, and a copy is another one.
func (p Place) is(seen Place) bool {
	sameFile := p.File == "" || standsFor(p.File, seen.File) || standsFor(seen.File, p.File)
	sameCall := compact(p.Call) == compact(seen.Call) || p.lacksCall && (p.Role == settingRole || callee(p.Call) == callee(seen.Call))
	switch {
	case p.WholeFile:
		return agree(p.Role, seen.Role) && (sameFile || seen.File == "")
	case p.Role != seen.Role || !sameCall:
		return false
	case sameFile:
		return unnumbered(p.Function) == unnumbered(seen.Function) || p.lacksFunction
	case strings.HasPrefix(p.File, Anywhere) && !strings.HasPrefix(seen.File, Anywhere):
		return false
	}
	// The name of a class or a package often changes with that of its file.
	return (p.lacksCall || p.lacksFunction) && ownName(p.Function) == ownName(seen.Function)
}

func standsFor(name, file string) bool {
	end, isOpen := strings.CutPrefix(name, Anywhere)
	return name == file || isOpen && strings.HasSuffix("/"+file, "/"+end)
}

// hasPlaces reports whether each place of a run is among the given ones.
func hasPlaces(own, seen []Place) bool {
	return !slices.ContainsFunc(seen, func(s Place) bool {
		return !slices.ContainsFunc(own, func(p Place) bool { return p.is(s) })
	})
}

var (
	// closure matches what compilers add to the name of a function for its closures. Their numbers change with any new closure.
	closure    = regexp.MustCompile(`lambda\$|\$\d+|\.(func|gowrap)?\d+\b`)
	identifier = regexp.MustCompile(`^[\pL_][\pL\d_]*$`)
	called     = regexp.MustCompile(`([\pL_][\pL\d_]*)\(`)
	spelling   = strings.NewReplacer(`'`, `"`, ",)", ")", ";", "")
)

func unnumbered(function string) string { return closure.ReplaceAllString(function, "") }

func ownName(function string) string {
	name := unnumbered(function)
	return name[strings.LastIndexByte(name, '.')+1:]
}

// callee returns the name of the first function that a statement calls, or "".
func callee(call string) string {
	for _, match := range called.FindAllStringSubmatch(call, -1) {
		if !slices.Contains([]string{"if", "while", "for", "return", "await", "try", "func"}, match[1]) {
			return match[1]
		}
	}
	return ""
}

// compact removes what a formatter changes.
func compact(call string) string { return spelling.Replace(strings.Join(strings.Fields(call), "")) }

// CallAt returns the statement with which some lines begin, in one line.
func CallAt(lines []string) (call string) {
	const mostLines = 4
	for _, line := range lines[:min(len(lines), mostLines)] {
		call += " " + line
		if strings.Count(call, "(") <= strings.Count(call, ")") {
			break
		}
	}
	return strings.Join(strings.Fields(call), " ")
}

// InSource returns the entries, after it has looked for their places in the present source. linesOf returns nil for a missing file.
func (l List) InSource(linesOf func(file string) []string) List {
	l = slices.Clone(l)
	for i := range l {
		l[i].At = slices.Clone(l[i].At)
		for k := range l[i].At {
			l[i].At[k].lookUp(linesOf)
		}
	}
	return l
}

func (p *Place) lookUp(linesOf func(file string) []string) {
	p.lacksCall = true
	if strings.HasPrefix(cmp.Or(p.File, Anywhere), Anywhere) { // only a run finds such a file
		return
	}
	lines, call := linesOf(p.File), compact(p.Call)
	for i := range lines {
		p.lacksCall = p.lacksCall && call != "" && compact(CallAt(lines[i:])) != call
	}
	if name := ownName(p.Function); identifier.MatchString(name) {
		p.lacksFunction = !slices.ContainsFunc(lines, regexp.MustCompile(`(^|[^\pL\d_])`+name+`\s*[(=:<\[]`).MatchString)
	}
}
