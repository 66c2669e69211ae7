package golden

import (
	"errors"
	"fmt"
	"strings"
)

// World executes the commands of one file.
type World interface {
	// Do executes a command.
	Do(c Cmd) error
	// Happened returns lines about everything that happened since the last call.
	Happened() []string
	// End is called once, after the last command or the first error. It can report a final error.
	End() error
}

// ErrUnknown is returned by World.Do, possibly wrapped, for an unknown command.
var ErrUnknown = errors.New("unknown command")

// play runs the commands of a file in a world and returns the output of each block. An error names
// file and line.
func (f *File) play(w World) (answers [][]string, err error) {
	defer func() {
		if end := w.End(); err == nil && end != nil {
			err = fmt.Errorf("%s: at the end: %w", f.Path, end)
		}
	}()
	for _, b := range f.blocks {
		for _, c := range b.cmds {
			if err := w.Do(c); err != nil {
				return nil, fmt.Errorf("%s: %s: %w", c.Where(), c.Text, err)
			}
		}
		answer := w.Happened()
		for _, line := range answer {
			if strings.TrimSpace(line) == "" || strings.ContainsRune(line, '\n') {
				return nil, fmt.Errorf("%s: the output has the line %q; output ends at an empty line", b.cmds[0].Where(), line)
			}
		}
		answers = append(answers, answer)
	}
	return answers, nil
}

// compare reports the blocks whose output differs from the file.
func (f *File) compare(answers [][]string) []string {
	var bad []string
	for i, b := range f.blocks {
		if d := diff(b.want, answers[i]); d != "" {
			bad = append(bad, fmt.Sprintf("%s:%d: different output of: %s\n%s", f.Path, b.line, b.commands(), d))
		}
	}
	return bad
}

func (b *block) commands() string {
	var texts []string
	for _, c := range b.cmds {
		texts = append(texts, c.Text)
	}
	return strings.Join(texts, "; ")
}
