package report

import (
	"reflect"
	"slices"
	"strings"

	"trial/internal/data/xslices"
	"trial/sim/service/spec"
)

// SavedLine is a replay line in a Record, without what may be a secret. A short command gives that again.
type SavedLine struct {
	// Flags has the values of each flag. A variable may have only its name.
	Flags map[string][]string `json:"flags,omitempty"`
	Args  []string            `json:"args,omitempty"`
	// Withheld has the names of the flags that are left out, and WithheldArgs.
	Withheld []string `json:"withheld,omitempty"`
}

// WithheldArgs stands for the arguments after the flags.
const WithheldArgs = "--"

func (l Line) saved(s *spec.Spec) *SavedLine {
	saved := &SavedLine{Flags: map[string][]string{}}
	for _, f := range l.Flags {
		switch {
		case f.Form == Variable && (f.hidesValue(false) || s.Redaction.Suspects(f.Value)):
			f.Value = f.variable()
		case f.Form == Bare && f.Value == "":
			f.Value = "true"
		case s.Redaction.Suspects(f.Value):
			saved.Withheld = xslices.AppendNew(saved.Withheld, f.Name)
		}
		saved.Flags[f.Name] = append(saved.Flags[f.Name], f.Value)
	}
	for _, name := range saved.Withheld {
		delete(saved.Flags, name)
	}
	if len(saved.Flags) == 0 {
		saved.Flags = nil // as JSON reads it
	}
	if s.Redaction.Suspects(strings.Join(l.Args, " ")) {
		saved.Withheld = append(saved.Withheld, WithheldArgs)
	} else {
		saved.Args = append(saved.Args, l.Args...)
	}
	return saved
}

// isSaved reports whether the line's record has this very line. A replay with other flags keeps the record of the first run.
func (l Line) isSaved(s *spec.Spec) bool {
	was, err := ReadRecord(l.Recorded)
	return err == nil && was.Seed == l.Seed && was.Faults == l.Faults && reflect.DeepEqual(was.Line, l.saved(s))
}

// shortest returns the command that does what the replay line does with further flags. whole is that command without a saved run.
func (r *Report) shortest(flags []Flag, whole string) string {
	l := r.replay
	if !r.saved || flags == nil { // a merged report has only the whole commands
		return whole
	}
	saved := l.saved(r.spec)
	lacking := xslices.Filter(l.Flags, func(f Flag) bool {
		return !f.hidesValue(r.onTerminal) && f.Form != Bare && !slices.Contains(saved.Flags[f.Name], f.Value)
	})
	words := append(wordsOf(slices.Concat(flags, lacking), r.onTerminal), "--recorded", l.Recorded)
	if slices.Contains(saved.Withheld, WithheldArgs) {
		words = append(words, l.Args...)
	}
	return l.Command + " " + r.spec.Redaction.ShellLine(words)
}
