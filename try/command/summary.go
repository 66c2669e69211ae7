package command

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"trial/internal/file/input"
	"trial/internal/text/escape"
	"trial/try/internal/report"
)

// summaryVariable is the default of --summary. It also reaches the trials that tests start.
const summaryVariable = "TRIAL_SUMMARY"

// longestSummary is the most bytes of one report. GitHub drops the summary of a step that has more than 1 MiB.
const longestSummary = 64 << 10

// jobSummary is the Markdown file of a CI job, to which each trial appends its result.
type jobSummary struct {
	name   string         // "" for none
	report *report.Report // nil until the trial has one
}

// add gives a command the flag. An error before the report is a result, too.
func (s *jobSummary) add(cmd *cobra.Command, test *frameworkTest) {
	cmd.Flags().StringVar(&s.name, "summary", "", "append the result as Markdown to this `FILE`, such as a CI job summary (default: $"+summaryVariable+")")
	run, explain := cmd.RunE, cmd.FlagErrorFunc()
	cmd.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error { return s.end(test.name, explain(cmd, err)) })
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		err := s.append("") // a wrong path must not cost the result of a long run
		if err != nil {
			return err
		}
		return s.end(test.name, run(cmd, args))
	}
}

func (s *jobSummary) file() string { return cmp.Or(s.name, os.Getenv(summaryVariable)) }

// end appends the report, or else the error of the command. That error has priority as the result.
func (s *jobSummary) end(test string, err error) error {
	section := ""
	if s.report != nil {
		section = summarySection(s.report.Word(), test, s.report.Text())
	} else if err != nil {
		section = summarySection("error", test, err.Error())
	}
	return cmp.Or(err, s.append(section))
}

// append writes once, so the sections of parallel trials do not mix.
func (s *jobSummary) append(text string) error {
	if s.file() == "" {
		return nil
	}
	f, err := os.OpenFile(s.file(), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o666)
	if err != nil {
		return input.Errorf("--summary: %v", err)
	}
	_, err = f.WriteString(text)
	return errors.Join(err, f.Close())
}

// summarySection returns a heading and a code block. All text of users is in that block, and cannot close it.
func summarySection(verdict, test, text string) string {
	if test != "" {
		text = test + "\n\n" + text
	}
	text = strings.TrimSpace(escape.Text(text))
	if len(text) > longestSummary { // the story is at the start, and the replay line at the end
		text = strings.ToValidUTF8(text[:longestSummary/2]+"\n...\n"+text[len(text)-longestSummary/2:], "")
	}
	fence := "```"
	for strings.Contains(text, fence) {
		fence += fence
	}
	return fmt.Sprintf("\n### Trial: %s\n\n%stext\n%s\n%[2]s\n", strings.ToUpper(verdict), fence, text)
}
