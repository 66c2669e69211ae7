package tidy

import (
	"fmt"
	"io/fs"
	"os"
	"strings"
)

// The most words, as wc -w counts them. The manual is the README with the pages in the folders of docs.
const (
	mostReadmeWords = 950
	mostManualWords = 70_078
)

// ManualLength reports a README or a manual that has grown beyond its limit.
func (t *Tree) ManualLength() ([]string, error) {
	const readme = "README.md"
	files := os.DirFS(t.Root)
	pages, err := fs.Glob(files, "docs/*/*.md")
	if err != nil {
		return nil, err
	}
	var bad []string
	total := 0
	for _, page := range append(pages, readme) {
		if t.ignores(page) {
			continue
		}
		text, err := fs.ReadFile(files, page)
		if err != nil {
			return nil, err
		}
		words := len(strings.Fields(string(text)))
		total += words
		if page == readme && words > mostReadmeWords {
			bad = append(bad, tooLong(readme, words, mostReadmeWords))
		}
	}
	if total > mostManualWords {
		bad = append(bad, tooLong("the manual (README.md and docs/*/*.md)", total, mostManualWords))
	}
	return bad, nil
}

func tooLong(name string, words, most int) string {
	return fmt.Sprintf("%s has %d words, and may have %d: cut %d", name, words, most, words-most)
}
