// Package detruntime (internal) makes a deterministic Go runtime on the user's machine. It edits copies
// of some files of the installed Go and writes an overlay file for the flag -overlay of the go
// command. In a program that is built with this overlay, a testing/synctest bubble can follow a
// seed: the order of goroutines, timers, select, maps and all random numbers are the same in
// every process.
//
// Each edit has an anchor: a text that a file of Go's source must contain a given number of times.
// If an anchor is missing in a Go version, patch reports it, and nothing is written. The new
// code is in _src, in the directories of the packages to which it belongs. The build tag Tag
// selects the code that calls it.
//
// # Invariants
//
//   - the installed Go does not change
//   - only a bubble that calls runtime.detStart is deterministic; but in every bubble a goroutine that
//     waits for a lock counts as durably blocked
//   - the same Go, with the same edits, has the same overlay file
//
// Not here: the simulated cluster and its services (sim/bubble).
package detruntime

import (
	"embed"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Tag is the build tag of code that needs the patched runtime.
const Tag = "detruntime"

// edit changes one text of a file.
type edit struct {
	file   string // below src in GOROOT; with a * all files that match, except tests
	why    string
	anchor string // text that the file must have
	count  int    // how often it has the anchor; 1 if zero
	text   string // replaces the anchor, if it is not empty
	before string // is inserted before the anchor
	after  string // is inserted after the anchor
}

// all is the count of an anchor that may occur any number of times, but at least once.
const all = -1

var edits = slices.Concat(randomEdits, timerEdits, scheduleEdits, lockEdits, processEdits, pointerEdits, poolEdits, collectorEdits, machineEdits, fileEdits, pollEdits, networkEdits, memoryEdits)

//go:embed _src
var added embed.FS

// UnsupportedError reports a Go version whose source differs from what the edits expect.
type UnsupportedError struct {
	Edits   int      // number of all edits
	Missing []string // file, anchor and purpose of each edit that does not fit
}

func (e *UnsupportedError) Error() string {
	return fmt.Sprintf("%d of %d edits do not fit the source of this Go version:\n%s", len(e.Missing), e.Edits, strings.Join(e.Missing, "\n"))
}

// patch returns the files that differ from those of the toolchain, by their slash-separated path below
// src. The error is an *UnsupportedError if an anchor is missing.
func patch(tool Toolchain) (map[string]string, error) {
	src := os.DirFS(filepath.Join(tool.Root, "src"))
	files := map[string]string{}
	var missing []string
	for _, e := range edits {
		n, err := e.apply(src, files)
		if err != nil {
			return nil, err
		}
		if want := max(e.count, 1); n != want && (e.count != all || n == 0) {
			missing = append(missing, fmt.Sprintf("%s: found %d times instead of %d: %q (%s)", e.file, n, want, e.anchor, e.why))
		}
	}
	if len(missing) > 0 {
		return nil, &UnsupportedError{Edits: len(edits), Missing: missing}
	}
	err := fs.WalkDir(added, "_src", func(p string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := added.ReadFile(p)
		files[strings.TrimPrefix(p, "_src/")] = string(text)
		return err
	})
	return files, err
}

// apply edits files, which it reads from src when they are not there yet. It returns how often
// it found the anchor.
func (e edit) apply(src fs.FS, files map[string]string) (found int, err error) {
	names, err := fs.Glob(src, e.file)
	if err != nil {
		return 0, err
	}
	text := e.text
	if text == "" {
		text = e.anchor
	}
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		old, edited := files[name]
		if !edited {
			b, err := fs.ReadFile(src, name)
			if err != nil {
				return 0, err
			}
			old = string(b)
		}
		if n := strings.Count(old, e.anchor); n > 0 {
			found += n
			files[name] = strings.ReplaceAll(old, e.anchor, e.before+text+e.after)
		}
	}
	return found, nil
}

// Write patches the Go in goroot and returns the path of the overlay file. Files are written
// below dir, in a directory of their own for each Go version and content. Files that are there
// already are checked and kept, so that several processes can call Write at the same time.
// more has the replacements of the user's own overlay.
func Write(dir string, tool Toolchain, more map[string]string) (overlay string, err error) {
	files, err := patch(tool)
	if err != nil {
		return "", err
	}
	removeUnused(dir)
	dir = filepath.Join(dir, tool.Version+"-"+digest(files))
	replace := maps.Clone(more)
	if replace == nil {
		replace = map[string]string{}
	}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		original := filepath.Join(tool.Root, "src", filepath.FromSlash(name))
		if by, taken := replace[original]; taken {
			return "", flagErrorf("-overlay: your file replaces %s by %s, but the deterministic runtime must edit the original: remove this entry, or use plain go test", original, by)
		}
		copied := filepath.Join(dir, "src", filepath.FromSlash(name))
		if err := writeFile(copied, files[name]); err != nil {
			return "", err
		}
		replace[original] = copied
	}
	markUsed(dir)
	return writeOverlay(dir, replace)
}
