// Package tutorial follows the README and the first tests in docs/start as a reader does, with whole trials. Run it after a
// change of these pages, of the reports, or of the packages for other languages.
package tutorial

import (
	"path/filepath"
	"strings"
	"testing"

	"trial/tests/internal/reader"
	"trial/tests/internal/suite"
)

// -skip '//pass' leaves out the quoted passes, which take most of the time.
func TestAReaderFollows(t *testing.T) {
	pages, err := filepath.Glob(suite.Path("docs/start/*.md"))
	if err != nil || len(pages) < 5 {
		t.Fatalf("docs/start has only the pages %q: %v", pages, err)
	}
	for _, file := range append(pages, suite.Path("README.md"), suite.Path("docs/guide/own-system.md")) {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".md"), func(t *testing.T) { reader.New(t).Follow(t, file) })
	}
	t.Run("application", reader.FollowWithApplication)
}
