package checks

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestRuleTitle(t *testing.T) {
	if got := RuleTitle("W13"); got != "W13 committed records truncated" {
		t.Error(got)
	}
	if got := RuleTitle("MY-1"); got != "MY-1" {
		t.Errorf("a rule of a user's checker: %q", got)
	}
}

// A rule is registered by the packages that the table names, and by no other.
func TestRulesAreCheckedWhereTheTableSays(t *testing.T) {
	sources, asks := map[string]string{}, regexp.MustCompile(`\.(Allow\(|Excuse\([\w.]+, )"`) // for the needs or the excuses of a rule
	files, err := filepath.Glob("*/*.go")
	if err != nil || len(files) < 50 {
		t.Fatalf("%d files, %v", len(files), err)
	}
	for _, f := range files {
		if strings.HasSuffix(f, "_test.go") {
			continue
		}
		text, err := os.ReadFile(f)
		if err != nil {
			t.Fatal(err)
		}
		sources[filepath.Dir(f)] += asks.ReplaceAllString(string(text), "")
	}
	seen := map[string]bool{}
	for _, r := range Rules() {
		if seen[r.Code] || r.Name == "" || r.Promise == "" {
			t.Errorf("rule %q is there twice, or has no name or promise", r.Code)
		}
		if r.Class != Guarantee && r.Class != Difference {
			t.Errorf("rule %s has no class", r.Code)
		}
		seen[r.Code] = true
		for pkg, text := range sources {
			if registers := strings.Contains(text, `"`+r.Code+`"`); registers != slices.Contains(r.Packages, pkg) {
				t.Errorf("%s: checks/%s registers it: %v, the table says otherwise", r.Code, pkg, registers)
			}
		}
	}
}
