package supervisor

import (
	"path"
	"slices"
	"strings"
	"unicode"
)

// NoProgramError says that a machine lacks the program of a command, or one that the command starts.
type NoProgramError string

func (e NoProgramError) Error() string { return string(e) }

// NotFound is the exit status of a shell for a program that does not exist.
const NotFound = 127

// Lookups has the programs that a command and its descendants have looked for. The exit status of a script does not show a
// missing one in a pipe, in a loop, or before its last line. Recording them does not change a run.
type Lookups struct {
	dirs []string // These are the directories of the command's PATH.
	list []*lookup
}

// lookup is the search for one name.
type lookup struct {
	name     string
	missedIn []string // A process has looked in these directories of PATH in vain.
	executed bool     // A process has tried to execute the name at a path that has no program.
	found    bool
	errors   int // So many writes to a standard error have contained the name.
}

// mostLookups limits the work for a program that examines all files of a directory.
const mostLookups = 256

// Missing returns the programs that were found nowhere, and that at least so many writes to a standard error have named since.
// With 0 it includes those that a script can do without.
func (l *Lookups) Missing(errors int) (names []string) {
	for _, x := range l.list {
		if l.isMissing(x) && x.errors >= errors {
			names = append(names, x.name)
		}
	}
	return names
}

// isMissing requires two directories, because a runtime looks for its own files in the one that contains it.
func (l *Lookups) isMissing(x *lookup) bool {
	return !x.found && (x.executed || len(x.missedIn) >= min(len(l.dirs), 2))
}

// Lacked returns the missing programs that may have caused an exit status.
func (l *Lookups) Lacked(s Status) []string {
	if s.OK() {
		return nil
	} else if named := l.Missing(1); len(named) > 0 || s.Code != NotFound {
		return named
	}
	return l.Missing(0)
}

// begin takes the directories from a command. Like the following methods, it does nothing for nil.
func (l *Lookups) begin(c Command) {
	if l == nil {
		return
	}
	for _, dir := range c.searchPath() {
		l.dirs = append(l.dirs, path.Clean(dir))
	}
	l.dirs = slices.Compact(slices.Sorted(slices.Values(l.dirs)))
}

// looked notes a look at a file, or an attempt to execute it.
func (l *Lookups) looked(file string, isProgram, executes bool) {
	if l == nil {
		return
	}
	dir, name := path.Dir(file), path.Base(file)
	inPath := slices.Contains(l.dirs, dir)
	i := slices.IndexFunc(l.list, func(x *lookup) bool { return x.name == name })
	if i < 0 {
		if !inPath && !executes || len(l.list) == mostLookups {
			return
		}
		i, l.list = len(l.list), append(l.list, &lookup{name: name})
	}
	switch x := l.list[i]; {
	case isProgram:
		x.found = true
	case executes:
		x.executed = true
	case inPath && !slices.Contains(x.missedIn, dir):
		x.missedIn = append(x.missedIn, dir)
	}
}

// wroteError notes a write to a standard error, wherever that leads. It reads the bytes only if a program is missing.
func (l *Lookups) wroteError(read func() []byte) {
	if l == nil || !slices.ContainsFunc(l.list, l.isMissing) {
		return
	}
	words := strings.FieldsFunc(string(read()), func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(`/:,'"‘’`, r) })
	for _, x := range l.list {
		if l.isMissing(x) && slices.Contains(words, x.name) {
			x.errors++
		}
	}
}
