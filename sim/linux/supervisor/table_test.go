//go:build linux && (amd64 || arm64)

package supervisor

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

func TestEachSystemCallHasOneRow(t *testing.T) {
	rows := map[string]int{}
	for _, r := range callRows() {
		for name := range strings.FieldsSeq(r.names) {
			rows[name]++
		}
	}
	for _, name := range slices.DeleteFunc(callNamesOf("amd64"), func(name string) bool { return name == "" }) { // arm64 has no others
		if rows[name] != 1 {
			t.Errorf("%s has %d rows", name, rows[name])
		}
		delete(rows, name)
	}
	if len(rows) > 0 {
		t.Errorf("these are no system calls: %v", rows)
	}
	for name, nr := range map[string]uint64{"read": unix.SYS_READ, "rseq": unix.SYS_RSEQ, "clone3": unix.SYS_CLONE3, "mseal": unix.SYS_MSEAL} {
		if callNumber(name) != int(nr) || callName(nr) != name {
			t.Errorf("%s has the number %d, want %d", name, callNumber(name), nr)
		}
	}
}

// tables returns the rows of the system calls, and those of each table of options.
func tables() (titles []string, rows [][]row) {
	titles, rows = []string{"System calls"}, [][]row{callRows()}
	for _, o := range optionTables() {
		var list []row
		for _, r := range o.rows {
			list = append(list, r.row)
		}
		other := o.other
		other.names = others
		titles, rows = append(titles, when(!strings.HasPrefix(o.call, "the "), "Options of ")+capitalized(o.call)), append(rows, append(list, other))
	}
	return titles, rows
}

const others = "others"

func TestRowsAreComplete(t *testing.T) {
	_, rows := tables()
	for _, r := range slices.Concat(rows...) {
		if r.class >= classHarmless && r.note == "" || r.class == classRefused && r.errno == 0 {
			t.Errorf("%s needs a note, and as a refusal an errno", r.names)
		}
	}
	for _, o := range optionTables() {
		for i, r := range o.rows {
			if slices.ContainsFunc(o.rows[:i], func(before option) bool { return before.key == r.key }) {
				t.Errorf("%s: %s has the value of an earlier row", o.call, r.names)
			}
		}
	}
}

// A test of others that passes only natively is a fault, unless a row explains it.
func TestEachKnownDifferenceFromLinuxHasARow(t *testing.T) {
	_, rows := tables()
	for _, file := range ok(filepath.Glob("testdata/differences/*.txt")) {
		for line := range strings.Lines(string(ok(os.ReadFile(file)))) {
			name := strings.Fields(line)[1]
			if !slices.ContainsFunc(slices.Concat(rows...), func(r row) bool { return r.note != "" && slices.Contains(strings.Fields(r.names), name) }) {
				t.Errorf("%s: no row with a note has the name %s", file, name)
			}
		}
	}
}

// capitalized makes a title of a name that begins with an article.
func capitalized(name string) string {
	if rest, found := strings.CutPrefix(name, "the "); found {
		return "The " + rest
	}
	return name
}
