package main_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/cmd/simrun/explore"
)

// The table has every probe of the engine and the clients, with its description.
func TestProbesAreThoseOfTheCode(t *testing.T) {
	call := regexp.MustCompile(`\.Probe\("([^"]+)"\)`)
	var used []string
	for _, dir := range []string{"engine/kafka", "client"} {
		err := filepath.WalkDir(filepath.Join("../..", dir), func(path string, d fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
				return err
			}
			text, err := os.ReadFile(path)
			for _, m := range call.FindAllStringSubmatch(string(text), -1) {
				used = append(used, m[1])
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	slices.Sort(used)
	used = slices.Compact(used)
	var listed []string
	for _, p := range explore.Probes() {
		listed = append(listed, p.Name)
		if p.Doc == "" || !slices.Contains(used, p.Name) {
			t.Errorf("probes.txt: %s: %q; each line needs a probe of the code, a colon and a description", p.Name, p.Doc)
		}
	}
	for _, name := range used {
		if !slices.Contains(listed, name) {
			t.Errorf("probes.txt lacks the probe %s; add a line: %s: what happens", name, name)
		}
	}
	if !slices.IsSorted(listed) {
		t.Error("probes.txt is not sorted")
	}
}
