package catalog

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"trial/internal/file/atomicfile"
)

// Overlay writes the edited files of the project around the current folder, and returns the value for the go command's flag
// -overlay. The path is always the same, so that printed replay commands stay valid.
func Overlay() (string, error) {
	root, err := findRoot()
	if err != nil {
		return "", err
	}
	mutants, err := read(root)
	if err != nil {
		return "", err
	}
	dir := filepath.Join(root, "tests", "bin", "mutants-overlay")
	overlay := filepath.Join(dir, "overlay.json")
	texts, err := plant(root, append(mutants, list(mutants, overlay)))
	if err != nil {
		return "", err
	}
	replace, err := unitTests(root)
	if err = errors.Join(err, os.MkdirAll(dir, 0o777)); err != nil {
		return "", err
	}
	for file, text := range texts {
		edited := filepath.Join(dir, strings.ReplaceAll(file, "/", "-")+".txt") // ./... must not take it for a package
		replace[filepath.Join(root, file)] = edited
		if err := save(edited, text); err != nil {
			return "", err
		}
	}
	text, err := json.MarshalIndent(map[string]any{"Replace": replace}, "", " ")
	if err != nil {
		return "", err
	}
	return overlay, save(overlay, string(text))
}

// list returns the edit that tells package mutant what the binary has.
func list(mutants []Mutant, overlay string) Mutant {
	var ids []string
	for _, m := range mutants {
		if m.ID != shared {
			ids = append(ids, m.ID)
		}
	}
	code := fmt.Sprintf("func init() { Overlay, ids = %q, %#v }", overlay, ids)
	return Mutant{ID: shared, edits: []edit{{file: "internal/mutant/mutant.go", new: []string{code}}}}
}

// unitTests returns the files with unit tests of mutants, by the paths that they get.
func unitTests(root string) (map[string]string, error) {
	units, files := filepath.Join(root, Folder, "units"), map[string]string{}
	return files, fs.WalkDir(os.DirFS(units), ".", func(file string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			files[filepath.Join(root, file)] = filepath.Join(units, file)
		}
		return err
	})
}

// save leaves an unchanged file alone, because a build may be reading it.
func save(file, text string) error {
	if old, err := os.ReadFile(file); err == nil && string(old) == text {
		return nil
	}
	return atomicfile.Save(file, []byte(text))
}
