package main

import (
	"regexp"
	"strings"
	"testing"

	"trial/internal/data/xslices"
	"trial/try/command"
)

func TestEachFlagOfTryHasOneGroup(t *testing.T) {
	for _, line := range []string{"try", "why try"} {
		_, help, _ := simrun(t, strings.Fields(line+" --help")...)
		if _, rest, found := strings.Cut(help, "Other flags:\n"); found {
			t.Errorf("%s: add these flags to tryFlagGroups:\n%s", line, rest)
		}
		if !regexp.MustCompile(`\n\nCommon flags:\n(?s:.*) --in topic (?s:.*)\nThe simulation:\n`).MatchString(help) {
			t.Errorf("%s: the common flags are not the first:\n%s", line, help)
		}
		flags := regexp.MustCompile(`(?m)^  (-\w,|   ) --[\w-]+`).FindAllString(help, -1)
		if len(xslices.Distinct(flags)) != len(flags) {
			t.Errorf("%s: a flag is in two groups:\n%s", line, help)
		}
	}
}

func TestTheHelpOfWhyHasNoFlagWithoutAUse(t *testing.T) {
	_, help, _ := simrun(t, "why", "try", "--help")
	const useless = `real-time keep-output rounds situations list budget shard strict keep-going shrink-runs verify json junit summary
		test-command attached init for corpus confirm debug at on exec shell exec-timeout`
	for name := range strings.FieldsSeq(useless) {
		if strings.Contains(help, "   --"+name+" ") {
			t.Errorf("the help has --%s", name)
		}
	}
}

func TestWhyTakesTheFlagsOfAReplayLineButNotThoseOfASearch(t *testing.T) {
	for name, want := range map[string]bool{"keep-output": true, "real-time": true, "init": false, "for": false, "corpus": false, "confirm": false} {
		if has := command.WhyTry().Flags().Lookup(name) != nil; has != want {
			t.Errorf("why has --%s: %t", name, has)
		}
	}
}

func TestTheHelpBeginsWithARequiredCheckAndTenFlags(t *testing.T) {
	_, help, _ := simrun(t, "try", "--help")
	head, rest, _ := strings.Cut(help, "\nCommon flags:\n")
	if !strings.Contains(head, "simrun try --strict --budget 3m ") || !strings.Contains(head, "simrun collect ") || strings.Count(head, "\n") > 16 {
		t.Errorf("want a short beginning with a required check:\n%s", head)
	}
	common, rest, _ := strings.Cut(rest, "\n\n")
	if flags := regexp.MustCompile(`(?m)^  (-\w,|   ) --\w+`).FindAllString(common, -1); len(flags) != 10 {
		t.Errorf("the common flags are %q, want ten", flags)
	}
	if !strings.HasPrefix(rest, "Trial passes the broker addresses") || strings.Contains(help, "(default 0s)") {
		t.Errorf("want the details after the common flags, and no default for a time that is not set:\n%s", help)
	}
}
