package gotest

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"unicode"

	"trial/internal/file/atomicfile"
)

// PlanSuffix ends the name of a plan file.
const PlanSuffix = ".plan"

const unshrunkSuffix = ".unshrunk" + PlanSuffix

// FirstDir is the working directory before TestMain and the tests could change it.
var FirstDir, _ = os.Getwd()

var calls struct {
	sync.Mutex
	of map[*testing.T]int
}

// CountCall returns how often it was called for a test, including this call. Each simulation of a test has its own Store.
func CountCall(t *testing.T) int {
	calls.Lock()
	defer calls.Unlock()
	if calls.of == nil {
		calls.of = map[*testing.T]int{}
	}
	calls.of[t]++
	return calls.of[t]
}

var storesDir = filepath.Join("testdata", "simtest")

// Store is the folder of a test's regression cases, relative to FirstDir.
type Store string

// StoreOf returns the Store for a call in a test; see CountCall.
func StoreOf(test string, call int) Store {
	var name strings.Builder
	for _, c := range test { // a subtest may have any name, and it must be one folder on every system
		if unicode.IsLetter(c) || unicode.IsDigit(c) || strings.ContainsRune("_-=", c) {
			name.WriteRune(c)
		} else if c == '/' {
			name.WriteByte('+')
		} else {
			fmt.Fprintf(&name, "%%%02X", c)
		}
	}
	const longest = 200 // file systems allow 255 bytes
	folder := name.String()
	if len(folder) > longest {
		folder = fmt.Sprintf("%s~%x", strings.ToValidUTF8(folder[:longest], ""), Hash(folder))
	}
	if call > 1 {
		folder += fmt.Sprint(".", call)
	}
	return Store(filepath.Join(storesDir, folder))
}

// Files returns the regression cases that a test will run, relative to FirstDir. It also warns of cases that belong to no test.
func (s Store) Files(t testing.TB) ([]string, error) {
	claim(t, s)
	return s.files()
}

func (s Store) files() (files []string, err error) {
	entries, err := os.ReadDir(filepath.Join(FirstDir, string(s)))
	if errors.Is(err, fs.ErrPermission) { // most tests have no such folder
		return nil, fmt.Errorf("cannot read the regression cases: %w", err)
	}
	for _, e := range entries {
		if strings.HasSuffix(e.Name(), PlanSuffix) && !strings.HasPrefix(e.Name(), ".") {
			files = append(files, filepath.Join(string(s), e.Name()))
		}
	}
	return files, nil
}

// KeepUnshrunk saves a failure before it is shrunk, so that it outlasts an interrupt. It returns the file, or "" after an error,
// which Keep will report.
func (s Store) KeepUnshrunk(seed uint64, text string) (file string) {
	file, _ = s.write(seedString(seed)+unshrunkSuffix, text)
	return file
}

// IsUnshrunk reports whether KeepUnshrunk has written a file. If such a case fails again, it is shrunk and replaced.
func IsUnshrunk(file string) bool { return strings.HasSuffix(file, unshrunkSuffix) }

// Keep writes a regression case in place of its unshrunk one, and returns its file. If it can't, it reports the reason and returns "".
func (s Store) Keep(t testing.TB, seed uint64, text string) (file string) {
	t.Helper()
	file, err := s.write(seedString(seed)+PlanSuffix, text)
	if err != nil {
		t.Errorf("cannot save the regression case: %v", err)
		return ""
	}
	_ = os.Remove(filepath.Join(FirstDir, string(s), seedString(seed)+unshrunkSuffix)) // there may be none
	return file
}

func (s Store) write(name, text string) (file string, err error) {
	file = filepath.Join(string(s), name)
	err = os.MkdirAll(filepath.Join(FirstDir, string(s)), 0o777)
	if err = cmp.Or(err, atomicfile.Save(filepath.Join(FirstDir, file), []byte(text))); err != nil {
		return "", err
	}
	return file, nil
}

// Unusable returns the error for a regression case that cannot be read or is not valid.
func Unusable(file string, err error) error {
	return fmt.Errorf("cannot run the regression case %s; fix or delete it: %w", file, err)
}

// Kept returns the text of the line "kept:" in a failure report. It is "" without a regression case.
func Kept(file string) string {
	if file == "" {
		return ""
	}
	return file + " is a regression case; commit it with the fix"
}

// Comment returns a text as comment lines of a plan file.
func Comment(text string) string {
	var b strings.Builder
	for l := range strings.Lines(text) {
		b.WriteString("# " + strings.TrimRight(l, "\n") + "\n")
	}
	return b.String()
}
