package cli

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"trial/internal/file/atomicfile"
	"trial/internal/file/input"
	"trial/internal/text/escape"
)

// JUnitSuite is the only suite of a JUnit XML file. Add keeps its counts.
type JUnitSuite struct {
	Name     string      `xml:"name,attr"`
	Tests    int         `xml:"tests,attr"`
	Failures int         `xml:"failures,attr"`
	Errors   int         `xml:"errors,attr"`
	Skipped  int         `xml:"skipped,attr"`
	Time     string      `xml:"time,attr"`
	Cases    []JUnitCase `xml:"testcase"`
	Out      string      `xml:"system-out,omitempty"`
}

// JUnitCase is a test case. It has passed unless it has a problem.
type JUnitCase struct {
	Name    string        `xml:"name,attr"`
	Class   string        `xml:"classname,attr"`
	Failure *JUnitProblem `xml:"failure"`
	Error   *JUnitProblem `xml:"error"`
	Skipped *JUnitProblem `xml:"skipped"`
}

// JUnitProblem says why a case has not passed.
type JUnitProblem struct {
	Message string `xml:"message,attr"`
	Text    string `xml:",chardata"`
}

// NewJUnitProblem escapes the control characters in a message and its details.
func NewJUnitProblem(message, text string) *JUnitProblem {
	return &JUnitProblem{escape.Text(message), escape.Text(text)}
}

// Add appends and counts a case. Its class is the name of the suite.
func (s *JUnitSuite) Add(c JUnitCase) {
	c.Class = s.Name
	s.Cases, s.Tests = append(s.Cases, c), s.Tests+1
	switch {
	case c.Failure != nil:
		s.Failures++
	case c.Error != nil:
		s.Errors++
	case c.Skipped != nil:
		s.Skipped++
	}
}

// Write writes the XML document.
func (s *JUnitSuite) Write(w io.Writer) error {
	text, err := xml.MarshalIndent(struct {
		XMLName xml.Name    `xml:"testsuites"`
		Suite   *JUnitSuite `xml:"testsuite"`
	}{Suite: s}, "", "  ")
	if err == nil {
		_, err = fmt.Fprintf(w, "%s%s\n", xml.Header, text)
	}
	return err
}

// JUnitFile is the file of --junit. From the start of a command it is valid XML, and never the
// result of an earlier run.
type JUnitFile struct {
	Name    string // "" without the flag
	Written bool   // it has the result
}

// Add gives a command the flag. The command writes its result with Write. Any other end of it
// leaves a case with an error.
func (j *JUnitFile) Add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&j.Name, "junit", "", "also write the result as JUnit XML to this `FILE`")
	cmd.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error { return j.end(cmd, FlagError(cmd, err)) })
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if j.Name != "" && replaceable(j.Name) { // a wrong path must not cost the result of a long run
			if err := atomicfile.Save(j.Name, junitError(cmd, "it has not ended, or was killed")); err != nil {
				return input.Errorf("--junit: %v", err)
			}
		}
		return j.end(cmd, run(cmd, args))
	}
}

// end records an error that has ended a command before its result, and returns it.
func (j *JUnitFile) end(cmd *cobra.Command, err error) error {
	if err != nil && j.Name != "" && !j.Written {
		_ = atomicfile.Save(j.Name, junitError(cmd, err.Error())) // err matters more
	}
	return err
}

// Write replaces the file with the result, if the flag was given.
func (j *JUnitFile) Write(result func(io.Writer) error) error {
	if j.Name == "" {
		return nil
	}
	var b bytes.Buffer
	if err := result(&b); err != nil {
		return err
	}
	j.Written = true
	return atomicfile.Save(j.Name, b.Bytes())
}

func junitError(cmd *cobra.Command, why string) []byte {
	name := cmd.CommandPath()
	suite := JUnitSuite{Name: name, Time: "0"}
	suite.Add(JUnitCase{Name: "the command has a result", Error: NewJUnitProblem(name+" has no result: "+why, "")})
	var b bytes.Buffer
	_ = suite.Write(&b) // a buffer does not fail
	return b.Bytes()
}

// replaceable is false for a pipe or a terminal, such as /dev/stdout, which must get only one document.
func replaceable(name string) bool {
	info, err := os.Stat(name)
	return err != nil || info.IsDir() || info.Mode().IsRegular() && filepath.Dir(name) != "/dev"
}
