package main

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"trial/sim/testkit/manual"
	"trial/sim/testkit/trytest"
	"trial/try/command"
)

func TestTrialsOfTheManualAreValid(t *testing.T) {
	for _, m := range manual.Trials(t, "../..") {
		t.Run(m.Name, func(t *testing.T) {
			m.Example(t)
			trial, err := command.ReadFile(m.Write(t, t.TempDir()))
			if err != nil {
				t.Fatal(err)
			}
			for _, s := range trial.Services { // unit tests have no servers
				s.Command[0] = trytest.Must(os.Executable())
				if s.HealthCommand != nil {
					s.HealthCommand[0] = trytest.Must(os.Executable())
				}
			}
			if err := trial.Complete(); err != nil || len(trial.Notes) > 0 {
				t.Errorf("%v, with the notes %q", err, trial.Notes)
			}
		})
	}
}

var inline = regexp.MustCompile("`simrun ([^`]+)`")

// Commands in running text contain placeholders and cannot be run. The test checks that
// the command and its options exist.
func TestCommandsInSentencesExist(t *testing.T) {
	root := newRoot()
	for doc, text := range manual.Pages(t, "../..") {
		for _, m := range inline.FindAllStringSubmatch(text, -1) {
			words := strings.Fields(m[1])
			cmd, _, err := root.Find(words[:1])
			if err != nil || cmd.Name() != words[0] && words[0] != "completion" && !strings.HasPrefix(words[0], "-") {
				t.Errorf("%s: `simrun %s`: there is no command %s", doc, m[1], words[0])
				continue
			}
			cmd.InitDefaultHelpFlag()
			for _, w := range words {
				if w == "--" { // the command of a service follows
					break
				}
				name, _, _ := strings.Cut(strings.TrimLeft(w, "-"), "=")
				if strings.HasPrefix(w, "-") && flagOf(cmd, w, name) == nil {
					t.Errorf("%s: `simrun %s`: %s has no option %s", doc, m[1], cmd.Name(), w)
				}
			}
		}
	}
}

func flagOf(cmd *cobra.Command, word, name string) *pflag.Flag {
	if strings.HasPrefix(word, "--") || len(name) != 1 {
		return cmd.Flags().Lookup(name)
	}
	return cmd.Flags().ShorthandLookup(name)
}
