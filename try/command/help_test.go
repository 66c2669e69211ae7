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
