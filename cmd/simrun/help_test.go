package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestTheHelpGroupsCommandsByTask(t *testing.T) {
	_, help, _ := simrun(t, "--help")
	var first, all, last []string
	for _, m := range regexp.MustCompile(`(?m)^  [A-Z].*: +(.*)$`).FindAllStringSubmatch(help, -1) {
		last = strings.Split(m[1], ", ")
		first, all = append(first, last[0]), append(all, last...)
	}
	if want := []string{"run", "try", "matrix", "serve", "explain", "story", "version"}; !slices.Equal(first, want) {
		t.Errorf("the groups begin with %q, want %q", first, want)
	}
	if want := []string{"version", "help", "completion"}; !slices.Equal(last, want) {
		t.Errorf("the commands without a task are %q, want %q", last, want)
	}
	for _, name := range subcommands(newRoot()) {
		if !slices.Contains(all, name) {
			t.Errorf("no group has %s:\n%s", name, help)
		}
	}
}

func TestTheHelpFitsOneScreenAndBeginsWithTheSimulator(t *testing.T) {
	for _, arg := range []string{"--help", "-h", "help"} {
		code, help, _ := simrun(t, arg)
		if lines := strings.Count(help, "\n"); code != 0 || lines >= 24 || strings.Contains(help, "--seeds") {
			t.Errorf("%s: status %d and %d lines; want room for a prompt in 24 lines, and no flags of run:\n%s", arg, code, lines, help)
		}
		if !regexp.MustCompile(`^.*cluster simulator.*\n.*\n  simrun run\n  simrun try --in .*\n\nMain commands:\n  run `).MatchString(help) {
			t.Errorf("%s does not begin with the cluster simulator:\n%s", arg, help)
		}
	}
}

func TestTheHelpOfACommandHasItsFlags(t *testing.T) {
	for _, args := range []string{"run --help", "help run"} {
		_, help, _ := simrun(t, strings.Fields(args)...)
		if !strings.Contains(help, " --seeds int ") {
			t.Errorf("%s lacks the flags:\n%s", args, help)
		}
	}
}
