package api

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
)

// Update is the environment variable that makes the tests add new entries.
const Update = "UPDATE_GOLDEN"

// List has the API that users can use, one entry per line.
type List struct {
	Entries []string // entries that the file must contain

	implied map[string]bool   // other valid entries, such as the fields of an alias
	alias   map[string]string // the types behind exported aliases
}

// Check compares the list with two files. NAME.txt has the entries of all releases. NAME.next.txt
// has the entries that were added since the last release. The error names the missing and the new
// entries and says what to do. test is the command that runs the calling test.
func (l *List) Check(name, test string) error {
	next := name + ".next.txt"
	released, err := lines(name + ".txt")
	if err != nil {
		return err
	}
	since, err := lines(next)
	if err != nil {
		return err
	}
	var why []string
	if gone, _ := l.Compare(released); len(gone) > 0 {
		why = append(why, fmt.Sprintf("%d released entries are gone or have another type:\n  %s\n"+
			"Users need them: keep the old name, as an alias or a thin wrapper.", len(gone), strings.Join(gone, "\n  ")))
	}
	if gone, _ := l.Compare(since); len(gone) > 0 {
		why = append(why, fmt.Sprintf("%d entries are gone or have another type:\n  %s\n"+
			"No release has them. If the change is intended, delete these lines from %s.", len(gone), strings.Join(gone, "\n  "), next))
	}
	_, added := l.Compare(append(released, since...))
	switch {
	case len(added) == 0:
	case os.Getenv(Update) != "":
		all := slices.Concat(since, added)
		slices.Sort(all)
		if err := os.WriteFile(next, []byte(strings.Join(all, "\n")+"\n"), 0o666); err != nil {
			return err
		}
	default:
		why = append(why, fmt.Sprintf("%d new entries are not in %s:\n  %s\nIf users shall have them, add them with: %s=1 %s",
			len(added), next, strings.Join(added, "\n  "), Update, test))
	}
	if len(why) > 0 {
		return errors.New(strings.Join(why, "\n"))
	}
	return nil
}

func lines(file string) ([]string, error) {
	text, err := os.ReadFile(file)
	return strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' || r == '\r' }), err
}

var (
	typeRef  = regexp.MustCompile(`[\w/]+\.\w+`)
	declared = regexp.MustCompile(`^pkg \S+ (method \(.+?\) \w+|type \S+ struct, (embedded \S+|\w+)|\w+ \w+)`)
)

// Compare returns the entries of old that are no longer valid, with their replacements, and the
// entries that old does not have.
func (l *List) Compare(old []string) (gone, added []string) {
	now, known := map[string]bool{}, map[string]bool{}
	for _, e := range l.Entries {
		now[e] = true
	}
	for _, e := range old {
		same := typeRef.ReplaceAllStringFunc(e, func(name string) string {
			if to, ok := l.alias[name]; ok {
				return to
			}
			return name
		})
		known[e], known[same] = true, true
		if !now[same] && !l.implied[same] {
			gone = append(gone, e)
		}
	}
	for _, e := range l.Entries {
		if !known[e] {
			added = append(added, e)
		}
	}
	for i, e := range gone {
		name := declared.FindString(e)
		for _, a := range added {
			if name != "" && declared.FindString(a) == name {
				gone[i] += "\n    now: " + a
			}
		}
	}
	return gone, added
}
