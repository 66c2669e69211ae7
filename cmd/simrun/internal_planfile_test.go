package main_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"trial/cmd/simrun/internal/planfile"
	"trial/internal/file/input"
)

func TestStrimziReadsWhatKubectlWould(t *testing.T) {
	dir := t.TempDir()
	if _, err := planfile.Strimzi(nil, "--cluster", []string{dir}); !errors.As(err, &input.Error{}) || !strings.HasPrefix(err.Error(), "--cluster: ") {
		t.Errorf("an empty folder: %v", err)
	}
	for _, name := range []string{"b.YAML", "a.json", "._a.json", ".#b.yaml", "notes.txt"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(name), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	files, err := planfile.Strimzi(strings.NewReader("piped"), "--cluster", []string{dir, "-"})
	var got []string
	for _, f := range files {
		got = append(got, filepath.Base(f.Name)+": "+string(f.Data))
	}
	if want := []string{"a.json: a.json", "b.YAML: b.YAML", "standard input: piped"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("%q, %v; want %q", got, err, want)
	}
}

func TestAPlanNameStaysInItsDirectory(t *testing.T) {
	if got := planfile.Name("../a b\n"); got != "..-a-b-.plan" {
		t.Error(got)
	}
}
