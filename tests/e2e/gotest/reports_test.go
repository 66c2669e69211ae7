package gotest

import (
	"regexp"
	"strings"
	"testing"

	"trial/sim/testkit/golden"
	"trial/tests/internal/usertest"
)

// These files pin the wording and the layout of reports. The other tests assert values.
func TestReports(t *testing.T) {
	m := module(t)
	golden.Walk(t, "testdata/reports", func(t *testing.T) golden.World { return &shell{t: t, folder: m} })
}

// shell runs each command of a golden file in the user's package.
type shell struct {
	t      *testing.T
	folder usertest.Folder
	output string
}

func (s *shell) Do(c golden.Cmd) error {
	s.output += s.folder.Run(s.t, usertest.CorrectRelay+c.Text).Output
	return nil
}

// unsteady matches real times, trace hashes, and progress lines, which depend on the computer.
var unsteady = regexp.MustCompile(`(?m) \(\d+\.\d\ds\)$|, hash 0x[0-9a-f]{16}$|^simtest: .*\n`)

func (s *shell) Happened() []string {
	text := unsteady.ReplaceAllString(s.output, "")
	s.output = ""
	return strings.Split(strings.TrimSpace(text), "\n")
}

func (s *shell) End() error {
	s.folder.Forget(s.t)
	return nil
}
