package main

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"trial/sim/testkit/trytest"
)

// folderOfTest returns the name of the folder that a test of another framework gets.
func folderOfTest(t *testing.T, name string) string {
	root := t.TempDir()
	simrun(t, "try", "--test="+name, "--artifacts", root, "--shard=1/2", "--mistyped")
	return trytest.Must(os.ReadDir(root))[0].Name()
}

func TestEachTestHasASafeFolderOfItsOwn(t *testing.T) {
	seen := map[string]bool{}
	for _, name := range []string{"a b", "a/b", "A b", "..", "../../x", "-rf", "ü", "a:1", "x" + strings.Repeat("y", 300), "z" + strings.Repeat("y", 300)} {
		id := strings.ToLower(folderOfTest(t, name))
		if seen[id] || !regexp.MustCompile(`^\w[\w-]{5,70}$`).MatchString(id) {
			t.Errorf("%q has the folder %q", name, id)
		}
		seen[id] = true
	}
}

func TestTextCannotLeaveItsBlockInASummary(t *testing.T) {
	summary := func(test string) string {
		file := fileWith(t, "")
		simrun(t, "try", "--summary", file, "--test", test, "--mistyped")
		return readText(t, file)
	}
	trytest.Expect(t, 0, summary("<b>\n```\n# PASS"), 0, "^\n### Trial: ERROR\n\n``````text\n<b>\n```\n# PASS\n\n[^`]*--mistyped[^`]*\n``````\n$")
	const most = 64 << 10
	long := summary("story" + strings.Repeat("ü", most))
	if len(long) > most+100 || !strings.Contains(long, "story") || !strings.Contains(long, "--mistyped") {
		t.Errorf("a long report has lost an end, or is too long with %d bytes", len(long))
	}
}
