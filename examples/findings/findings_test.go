package findings

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func read(t *testing.T, name string) string {
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestThePageHasEachFindingAndPipeline(t *testing.T) {
	page := read(t, "../../docs/findings.md")
	for line := range strings.Lines(read(t, "findings.txt")) {
		name, _, _ := strings.Cut(line, " ")
		if name != "#" && !strings.Contains(page, "`examples/findings/run "+name+"`") {
			t.Errorf("the command of %s is missing", name)
		}
	}
	pipelines, _ := filepath.Glob("*/*.yaml")
	for _, file := range pipelines {
		if !strings.Contains(page, "examples/findings/"+filepath.ToSlash(file)) {
			t.Errorf("%s is missing", file)
		}
	}
}
