package command

import (
	"regexp"
	"strings"
	"testing"
)

func TestEachTestHasASafeFolderOfItsOwn(t *testing.T) {
	seen := map[string]bool{}
	for _, name := range []string{"a b", "a/b", "A b", "..", "../../x", "-rf", "ü", "a:1", "x" + strings.Repeat("y", 300), "z" + strings.Repeat("y", 300)} {
		id := strings.ToLower((&frameworkTest{name: name}).id())
		if seen[id] || !regexp.MustCompile(`^\w[\w-]{5,70}$`).MatchString(id) {
			t.Errorf("%q has the folder %q", name, id)
		}
		seen[id] = true
	}
}

func TestTextCannotLeaveItsBlockInASummary(t *testing.T) {
	got := summarySection("fail", "<b>", "```\n# PASS\n")
	if want := "\n### Trial: FAIL\n\n``````text\n<b>\n\n```\n# PASS\n``````\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	long := summarySection("fail", "", "story"+strings.Repeat("ü", longestSummary)+"replay")
	if len(long) > longestSummary+100 || !strings.Contains(long, "story") || !strings.Contains(long, "replay") {
		t.Errorf("a long report has lost an end, or is too long with %d bytes", len(long))
	}
}
