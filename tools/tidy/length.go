package tidy

import (
	"fmt"
	"io/fs"
	"os"
	"strings"
)

// mostReadmeWords are counted as wc -w does.
const mostReadmeWords = 900

// ReadmeLength reports a README that has grown beyond its limit.
func (t *Tree) ReadmeLength() ([]string, error) {
	text, err := fs.ReadFile(os.DirFS(t.Root), "README.md")
	if words := len(strings.Fields(string(text))); words > mostReadmeWords {
		return []string{fmt.Sprintf("README.md has %d words, and may have %d: cut %d", words, mostReadmeWords, words-mostReadmeWords)}, nil
	}
	return nil, err
}
