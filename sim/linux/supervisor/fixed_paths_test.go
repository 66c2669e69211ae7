//go:build linux && (amd64 || arm64)

package supervisor

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestPathsMoveToAnotherCheckout(t *testing.T) {
	for text, want := range map[string]string{
		"cd /a/b && python /a/b/app.py": "cd /c && python /c/app.py",
		"PYTHONPATH=/a/b:/a/b/lib":      "PYTHONPATH=/c:/c/lib",
		"file:///a/b/x /a/bc /x/a/b":    "file:///c/x /a/bc /x/a/b",
	} {
		if got := MovePaths(text, "/a/b", "/c"); got != want {
			t.Errorf("%s becomes %s", text, got)
		}
	}
}

func TestOnlyWholePathsAreReplaced(t *testing.T) {
	const parent = fixedRoot + "/_/_/_/_/_/_/_/_"
	for _, c := range []struct{ project, text, want string }{
		{"/a/b", "PATH=/a/b/bin:/usr/bin:/a/b", "PATH=P/bin:/usr/bin:P"},
		{"/a/b", `-Dconfig="/a/b/c"`, `-Dconfig="P/c"`},
		{"/a/b", "/a/bc /a/b.old /x/a/b http://host/a/b '/a/b copy'", ""},
		{"/app", "PYTHONPATH=/app", "PYTHONPATH=P"},
		{"/app", "CONTEXT_PATH=/app", ""},
	} {
		p := NewFixedPaths(c.project)
		got := p.fixedText(c.text)
		if short := strings.ReplaceAll(got, parent+"/_project", "P"); short != c.want && (c.want != "" || got != c.text) || p.Real(got) != c.text {
			t.Errorf("%s in %s: %s, and then %s", c.text, c.project, short, p.Real(got))
		}
	}
	if got := NewFixedPaths("/a/b").Real("file://" + parent + "/_projects/x in " + filepath.Dir(parent) + "/c."); got != "file:///a/_projects/x in /c." {
		t.Error(got)
	}
}
