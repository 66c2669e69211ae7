package tidy

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestTheReadmeStaysShort(t *testing.T) {
	bad, err := ours(t).ReadmeLength()
	if err != nil {
		t.Fatal(err)
	}
	report(t, bad)
}

func TestOneWordTooManyIsReported(t *testing.T) {
	for words, want := range map[int][]string{mostReadmeWords: nil, mostReadmeWords + 1: {"README.md has 901 words, and may have 900: cut 1"}} {
		tree := &Tree{Root: t.TempDir()}
		err := os.WriteFile(filepath.Join(tree.Root, "README.md"), []byte(strings.Repeat("word\n", words)), 0o666)
		if err != nil {
			t.Fatal(err)
		}
		bad, err := tree.ReadmeLength()
		if err != nil || !slices.Equal(bad, want) {
			t.Errorf("%d words: %q, %v; want %q", words, bad, err, want)
		}
	}
}
