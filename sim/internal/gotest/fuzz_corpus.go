package gotest

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"trial/internal/file/atomicfile"
)

// Corpus has the inputs of a fuzz target in testdata/fuzz: the words of each file, by its path.
type Corpus map[string][]string

// ReadCorpus skips a file that it cannot read, because package testing reports that.
func ReadCorpus(f *testing.F) Corpus {
	corpus, dir := Corpus{}, filepath.Join("testdata", "fuzz", f.Name())
	files, _ := os.ReadDir(dir)
	for _, file := range files {
		text, _ := os.ReadFile(filepath.Join(dir, file.Name()))
		corpus[filepath.Join(dir, file.Name())] = strings.Fields(string(text))
	}
	return corpus
}

func corpusFile(seed uint64, data []byte) string {
	return fmt.Sprintf("go test fuzz v1\nuint64(%d)\n[]byte(%q)\n", seed, data)
}

// Has reports whether an input is stored. A worker of the fuzzer gets no names with its inputs.
func (c Corpus) Has(seed uint64, data []byte) bool {
	for _, words := range c { // unordered: any one will do
		if slices.Equal(words, strings.Fields(corpusFile(seed, data))) {
			return true
		}
	}
	return false
}

// ReplaceNew overwrites the input that the fuzzer has saved since ReadCorpus.
func (c Corpus) ReplaceNew(f *testing.F, seed uint64, data []byte) {
	f.Helper()
	for file := range ReadCorpus(f) { // unordered: there is one
		if _, isOld := c[file]; isOld {
			continue
		}
		if err := atomicfile.Save(file, []byte(corpusFile(seed, data))); err != nil {
			f.Errorf("cannot save the failing input: %v", err)
		}
	}
}
