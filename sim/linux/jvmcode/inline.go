package jvmcode

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"

	"trial/sim/linux/jvmcode/internal/classfile"
)

// sourceMap translates the line numbers of a Kotlin class. The compiler gives the code of inline functions numbers beyond the end of
// the file, and explains them in the format of JSR 45. It is empty for other classes.
type sourceMap []lineRange

// lineRange says that count numbers from a number on stand for the lines of the class's own file from a line on.
type lineRange struct{ number, count, line int }

var (
	fileInfo = regexp.MustCompile(`\+ (\d+) (.+)\n([^$\n]+)`)
	lineInfo = regexp.MustCompile(`^(\d+)(?:#(\d+))?(?:,(\d+))?:(\d+)`)
)

// sourceOf returns the name of the file that a programmer has written for a class, or "". Kotlin copies the anonymous classes of an
// inline function to its caller. Such a copy names the file of that function, and only its map has the file of the caller.
func sourceOf(c *classfile.Class) (string, sourceMap) {
	if !strings.Contains(c.Name, "$$inlined$") {
		return c.Source, parseSourceMap(c.SourceMap, "1")
	}
	outer, _, _ := strings.Cut(c.Name, "$")
	for _, m := range fileInfo.FindAllStringSubmatch(c.SourceMap, -1) {
		if m[3] == outer {
			return m[2], parseSourceMap(c.SourceMap, m[1])
		}
	}
	return "", nil
}

// parseSourceMap returns the ranges of the file with a number.
func parseSourceMap(text, ownFile string) (ranges sourceMap) {
	_, text, _ = strings.Cut(text, "*S Kotlin\n")
	_, text, _ = strings.Cut(text, "*L\n")
	text, _, _ = strings.Cut(text, "*")
	number := func(digits string) int {
		n, _ := strconv.Atoi(cmp.Or(digits, "1"))
		return n
	}
	file := "1"
	for line := range strings.Lines(text) {
		m := lineInfo.FindStringSubmatch(line)
		if m == nil {
			continue
		}
		file = cmp.Or(m[2], file)
		if file == ownFile {
			ranges = append(ranges, lineRange{number(m[4]), number(m[3]), number(m[1])})
		}
	}
	return ranges
}

// line returns the line of the class's own file for a number, or 0.
func (s sourceMap) line(number int) int {
	if len(s) == 0 {
		return number
	}
	for _, r := range s {
		if number >= r.number && number < r.number+r.count {
			return r.line + number - r.number
		}
	}
	return 0
}
