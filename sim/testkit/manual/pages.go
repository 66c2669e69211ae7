// Package manual (internal) reads the pages of the manual for tests.
//
// Not here: running their commands (tests/internal/reader).
package manual

import (
	"os"
	"path/filepath"
	"testing"
)

// Pages returns README.md and all pages below docs of the project at root, by their paths.
func Pages(t *testing.T, root string) map[string]string {
	t.Helper()
	docs := map[string]string{}
	for _, pattern := range []string{"README.md", "docs/*.md", "docs/start/*.md", "docs/guide/*.md", "docs/reference/*.md", "docs/inside/*.md"} {
		files, err := filepath.Glob(filepath.Join(root, pattern))
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range files {
			b, err := os.ReadFile(f)
			if err != nil {
				t.Fatal(err)
			}
			rel, _ := filepath.Rel(root, f)
			docs[filepath.ToSlash(rel)] = string(b)
		}
	}
	return docs
}
