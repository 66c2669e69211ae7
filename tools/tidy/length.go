package tidy

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// Words are counted as wc -w does.
const (
	mostReadmeWords = 900
	mostPageWords   = 3500
)

// ruleCatalogue is generated from the table of rules, so it grows with that table.
const ruleCatalogue = "checks/README.md"

// Lengths reports the pages of the manual that have grown beyond their limit.
func (t *Tree) Lengths() ([]string, error) {
	pages, err := t.pages()
	if err != nil {
		return nil, err
	}
	var bad []string
	for _, page := range pages {
		text, err := os.ReadFile(filepath.Join(t.Root, page))
		if err != nil {
			return nil, err
		}
		most := mostPageWords
		if page == "README.md" {
			most = mostReadmeWords
		}
		if words := len(strings.Fields(string(text))); words > most && page != ruleCatalogue {
			bad = append(bad, fmt.Sprintf("%s has %d words, and may have %d: cut %d", page, words, most, words-most))
		}
	}
	return bad, nil
}
