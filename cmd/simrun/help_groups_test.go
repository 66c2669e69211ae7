package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestTheHelpGroupsCommandsByTask(t *testing.T) {
	_, help, _ := simrun(t, "--help")
	if !strings.Contains(help, "Understand a failure:\n  explain ") {
		t.Errorf("the help has no group for failures:\n%s", help)
	}
	_, rest, _ := strings.Cut(help, "Additional Commands:\n")
	rest, _, _ = strings.Cut(rest, "\n\n")
	got := regexp.MustCompile(`(?m)^  \w+`).FindAllString(rest, -1)
	slices.Sort(got)
	if want := []string{"  completion", "  help", "  version"}; !slices.Equal(got, want) {
		t.Errorf("the commands without a task are %q, want %q", got, want)
	}
}

func TestTheHelpBeginsWithTry(t *testing.T) {
	_, help, _ := simrun(t, "--help")
	if !strings.HasPrefix(help, "simrun try runs your service") {
		t.Errorf("the text of the help does not begin with try:\n%s", help)
	}
	var got []string
	for _, m := range regexp.MustCompile(`(?m)^[A-Z].*:\n  (\w+)  `).FindAllStringSubmatch(help, -1) {
		got = append(got, m[1])
	}
	want := []string{"try", "matrix", "serve", "run", "explain", "story", "version"}
	if !slices.Equal(got, want) {
		t.Errorf("the groups begin with %q, want %q", got, want)
	}
}
