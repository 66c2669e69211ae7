// Package tutorial follows the README and the first tests in docs/start as a reader does, with whole trials. Run it after a
// change of these pages, of the reports, or of the packages for other languages.
package tutorial

import (
	"path"
	"testing"

	"trial/tests/internal/reader"
	"trial/tests/internal/suite"
)

// -skip '//pass' leaves out the quoted passes, which take most of the time.
func TestAReaderFollows(t *testing.T) {
	t.Run("README", func(t *testing.T) {
		reader.New(t).FollowAfterREADME(t, "docs/start/cluster.md", "docs/guide/seeds.md", "docs/guide/simulated-clients.md")
	})
	for _, page := range []string{"start/go", "start/java", "start/node", "start/python", "guide/own-system"} {
		t.Run(path.Base(page), func(t *testing.T) { reader.New(t).Follow(t, suite.Path("docs/"+page+".md")) })
	}
	t.Run("application", reader.FollowWithApplication)
}
