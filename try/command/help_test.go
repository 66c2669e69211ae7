package command

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestEachFlagOfTryHasOneGroup(t *testing.T) {
	for _, command := range []string{"try", "why try"} {
		_, help, _ := simrun(t, strings.Fields(command+" --help")...)
		if _, rest, found := strings.Cut(help, ungroupedFlags+":\n"); found {
			t.Errorf("%s: add these flags to tryFlagGroups:\n%s", command, rest)
		}
		if !regexp.MustCompile(`\n\nCommon flags:\n(?s:.*) --in topic (?s:.*)\nThe simulation:\n`).MatchString(help) {
			t.Errorf("%s: the common flags are not the first:\n%s", command, help)
		}
	}
	seen := map[string]bool{}
	try, why := Try(), WhyTry()
	try.InitDefaultHelpFlag()
	for _, g := range tryFlagGroups {
		for _, name := range strings.Fields(g.names) {
			if seen[name] || try.Flags().Lookup(name) == nil && why.Flags().Lookup(name) == nil {
				t.Errorf("--%s is in two groups, or does not exist", name)
			}
			seen[name] = true
		}
	}
}

func TestTheHelpOfWhyHasNoFlagWithoutAUse(t *testing.T) {
	_, help, _ := simrun(t, "why", "try", "--help")
	for _, name := range slices.Concat(hiddenInWhy, notForWhy) {
		if strings.Contains(help, "   --"+name+" ") {
			t.Errorf("the help has --%s", name)
		}
	}
}

func TestWhyTakesTheFlagsOfAReplayLineButNotThoseOfASearch(t *testing.T) {
	for name, want := range map[string]bool{"keep-output": true, "real-time": true, "init": false, "for": false, "corpus": false, "confirm": false} {
		if has := WhyTry().Flags().Lookup(name) != nil; has != want {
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
	if !strings.HasPrefix(rest, tryDetails) || strings.Contains(help, "(default 0s)") {
		t.Errorf("want the details after the common flags, and no default for a time that is not set:\n%s", help)
	}
}
