// Package planfile reads the files from which plans come: stored plans, and the files of Strimzi.
//
// # Invariants
//
//   - every file has a size limit, and the error names it
//
// Not here: the meaning of the files (sim/cluster/plan, sim/strimzi).
package planfile

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"trial/internal/file/input"
	"trial/internal/file/textfile"
	"trial/sim/cluster/plan"
	"trial/sim/strimzi"
)

// Read reads a plan or a schedule of faults.
func Read(stdin io.Reader, name string) (string, error) {
	data, err := input.Read(stdin, name, "a plan", plan.MaxBytes)
	if err != nil {
		return "", err
	}
	text, err := textfile.CheckedText(string(data))
	if err != nil {
		return "", fmt.Errorf("%s: %w", input.Name(name), err)
	}
	return text, nil
}

// Strimzi reads the files, folders and standard input that a flag names.
func Strimzi(stdin io.Reader, flag string, names []string) (files []strimzi.File, err error) {
	size := 0
	for _, name := range names {
		paths, err := filesOf(name)
		if err != nil {
			return nil, input.Errorf("%s: %w", flag, err)
		}
		for _, path := range paths {
			data, err := input.Read(stdin, path, "all Strimzi files together", strimzi.MaxBytes)
			if err != nil {
				return nil, input.Errorf("%s: %w", flag, err)
			}
			files = append(files, strimzi.File{Name: input.Name(path), Data: data})
			if size += len(data); size > strimzi.MaxBytes {
				return files, nil // LoadAll reports it
			}
		}
	}
	return files, nil
}

// filesOf returns the files of a folder that kubectl apply would read, sorted by name. Any other
// name is a file itself.
func filesOf(name string) (paths []string, err error) {
	if info, err := os.Stat(name); name == "-" || err != nil || !info.IsDir() {
		return []string{name}, nil
	}
	entries, err := os.ReadDir(name)
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		hidden := strings.HasPrefix(e.Name(), "._") || strings.HasPrefix(e.Name(), ".#") // attributes of macOS, locks of Emacs
		if !e.IsDir() && !hidden && slices.Contains([]string{".yaml", ".yml", ".json"}, strings.ToLower(filepath.Ext(e.Name()))) {
			paths = append(paths, filepath.Join(name, e.Name()))
		}
	}
	if paths == nil {
		return nil, fmt.Errorf("%s: no file there ends with .yaml, .yml or .json", name)
	}
	return paths, nil
}

// Name returns a file name for a plan, without characters that a file system or a shell does not accept. So a
// name from another machine stays in its directory.
func Name(name string) string {
	name = strings.Map(func(r rune) rune {
		if strings.ContainsRune(`/\:*?"<>| `, r) || r < ' ' {
			return '-'
		}
		return r
	}, name)
	return name[:min(len(name), 200)] + ".plan"
}
