package tidy

import (
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func TestTheManualStaysShort(t *testing.T) {
	bad, err := ours(t).ManualLength()
	if err != nil {
		t.Fatal(err)
	}
	report(t, bad)
}

func TestOneWordTooManyIsReported(t *testing.T) {
	const rest = mostManualWords - mostReadmeWords
	page := func(words int) *fstest.MapFile {
		return &fstest.MapFile{Data: []byte(strings.Repeat("word\n", words))}
	}
	for _, c := range []struct {
		readme, guide int
		want          []string
	}{
		{mostReadmeWords, rest, nil},
		{mostReadmeWords + 1, rest - 1, []string{"README.md has 951 words, and may have 950: cut 1"}},
		{mostReadmeWords, rest + 1, []string{"the manual (README.md and docs/*/*.md) has 70079 words, and may have 70078: cut 1"}},
	} {
		dir := t.TempDir()
		err := os.CopyFS(dir, fstest.MapFS{
			"README.md":            page(c.readme),
			"docs/guide/a.md":      page(c.guide),
			"docs/simrun-try/a.md": page(1),
			".gitignore":           {Data: []byte("simrun-*/\n")},
			"main.go":              {Data: []byte("package main")},
		})
		if err != nil {
			t.Fatal(err)
		}
		bad, err := load(t, dir).ManualLength()
		if err != nil || !slices.Equal(bad, c.want) {
			t.Errorf("%d and %d words: %q, %v; want %q", c.readme, c.guide, bad, err, c.want)
		}
	}
}
