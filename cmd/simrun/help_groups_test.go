package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestTheHelpGroupsCommandsByTask(t *testing.T) {
	_, help, _ := simrun(t, "--help")
	if !strings.Contains(help, "Understand a failure:\n  compare ") {
		t.Errorf("the help has no group for failures:\n%s", help)
	}
	_, rest, _ := strings.Cut(help, "Additional Commands:\n")
	rest, _, _ = strings.Cut(rest, "\n\n")
	got := regexp.MustCompile(`(?m)^  \w+`).FindAllString(rest, -1)
	if want := []string{"  completion", "  help", "  version"}; !slices.Equal(got, want) {
		t.Errorf("the commands without a task are %q, want %q", got, want)
	}
}
