// Package browsers shows that the web pages work in Chromium. The tests themselves are in sim/page/test.
// Run ".ci/full browsers" after a change of sim/page, of tools/site, or of what simrun play and simrun serve send to a page.
package browsers

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"trial/tests/internal/suite"
)

func TestPagesInABrowser(t *testing.T) { runInBrowser(t, "*.test.mjs") }

// runInBrowser runs the files of sim/page/test that match a pattern. env has variables for them, such as
// LIVE=http://127.0.0.1:4000/. The files themselves report a missing Chromium.
func runInBrowser(t *testing.T, pattern string, env ...string) {
	t.Helper()
	pages := suite.Path("sim/page")
	_, err := os.Stat(filepath.Join(pages, "node_modules/playwright-core"))
	if err != nil {
		t.Fatalf("run `npm ci` in sim/page: %v", err)
	}
	files, err := filepath.Glob(filepath.Join(pages, "test", pattern))
	if err != nil || len(files) == 0 {
		t.Fatalf("%s: no tests: %v", pattern, err)
	}
	cmd := exec.Command(suite.Tool(t, "node"), append([]string{"--test", "--test-reporter=spec"}, files...)...)
	cmd.Dir, cmd.Env = pages, append(os.Environ(), env...)
	suite.Must(t, cmd)
}
