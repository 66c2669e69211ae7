package tidy

import (
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func TestPagesStayShort(t *testing.T) {
	bad, err := ours(t).Lengths()
	if err != nil {
		t.Fatal(err)
	}
	report(t, bad)
}

func TestOneWordTooManyIsReported(t *testing.T) {
	for extra, want := range map[int][]string{0: nil, 1: {
		"README.md has 901 words, and may have 900: cut 1",
		"CONTRIBUTING.md has 3501 words, and may have 3500: cut 1",
		"docs/guide/a.md has 3501 words, and may have 3500: cut 1",
	}} {
		page := func(words int) *fstest.MapFile {
			return &fstest.MapFile{Data: []byte(strings.Repeat("word\n", words+extra))}
		}
		tree := &Tree{Root: t.TempDir()}
		err := os.CopyFS(tree.Root, fstest.MapFS{
			"README.md":       page(mostReadmeWords),
			"CONTRIBUTING.md": page(mostPageWords),
			"CHANGELOG.md":    {},
			"docs/guide/a.md": page(mostPageWords),
			ruleCatalogue:     page(2 * mostPageWords),
		})
		if err != nil {
			t.Fatal(err)
		}
		bad, err := tree.Lengths()
		if err != nil || !slices.Equal(bad, want) {
			t.Errorf("%d words too many: %q, %v; want %q", extra, bad, err, want)
		}
	}
}
