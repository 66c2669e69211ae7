package detect

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	"trial/internal/machine/testcache"
	"trial/sim/kafkadist"
	"trial/tests/internal/suite"
	"trial/tools/evidence"
)

// These are read at the start, because a test may change its folder and its variables.
var (
	folder, folderErr = os.Getwd()
	cache, cacheErr   = kafkadist.CacheDir()
	givenSimrun       = os.Getenv("TRIAL_SIMRUN")
	goSettings        = []string{os.Getenv("GOFLAGS"), os.Getenv("GOGC")} // they change CPU times
	variables         = slices.DeleteFunc(slices.Sorted(slices.Values(os.Environ())), func(v string) bool {
		return !strings.HasPrefix(v, "SIM_") && !strings.HasPrefix(v, "TRIAL_SIMRUN=")
	})
)

// FreshSeed returns a first seed that follows from the sources. So each release tries new seeds, and a failure repeats.
func FreshSeed(t *testing.T) uint64 {
	t.Helper()
	return 1_000_000 + uint64(binary.BigEndian.Uint32(sourceSum(t)))
}

// Reports returns a folder for this part that outlasts a change of the sources. The test must know when a file there is outdated.
func Reports(t *testing.T) string {
	t.Helper()
	return filepath.Join(filepath.Dir(resultFolder(t)), part())
}

func resultFolder(t *testing.T) string {
	t.Helper()
	testcache.Avoid()
	if cacheErr != nil {
		t.Fatal(cacheErr)
	}
	key := sha256.Sum256(fmt.Appendf(nil, "%x %x %s %q %d %q", sourceSum(t), simrunSum(), runtime.Version(), goSettings, runtime.NumCPU(), variables))
	path := filepath.Join(cache, "detection", fmt.Sprintf("%s-%x", filepath.Base(folder), key[:8]))
	err := os.MkdirAll(path, 0o777)
	if err != nil {
		t.Fatal(err)
	}
	return path
}

func resultFile(t *testing.T) string {
	t.Helper()
	return filepath.Join(resultFolder(t), url.QueryEscape(t.Name())+".json")
}

var simrunSum = sync.OnceValue(func() [sha256.Size]byte {
	program, _ := os.ReadFile(givenSimrun) // without one, the sources decide
	return sha256.Sum256(program)
})

// part is the folder of tests/detection that has this package.
func part() string {
	_, below, _ := strings.Cut(filepath.ToSlash(folder), "/tests/detection/")
	name, _, _ := strings.Cut(below, "/")
	return name
}

var presentSum = func() ([]byte, error) {
	if folderErr != nil {
		return nil, folderErr
	}
	return checksum(suite.Path(), "tests/detection/"+part())
}

var ownSum = sync.OnceValues(func() ([]byte, error) { return presentSum() })

// hasSameSources reports whether the sources are still those of the first test.
func hasSameSources(t *testing.T) bool {
	sum, err := presentSum()
	return err == nil && slices.Equal(sum, sourceSum(t))
}

func sourceSum(t *testing.T) []byte {
	t.Helper()
	sum, err := ownSum()
	if err != nil {
		t.Fatal(err)
	}
	return sum
}

// checksum hashes the sources of the project at root, committed or not. Of the suites' folders it reads only own.
func checksum(root, own string) ([]byte, error) {
	list, err := evidence.Git(root, append([]string{"ls-files", "-z", "--cached", "--others", "--exclude-standard", "--"}, evidence.Sources...)...)
	if err != nil {
		return nil, err
	}
	sum := sha256.New()
	for _, name := range slices.Sorted(strings.SplitSeq(list, "\x00")) {
		inSuite := strings.HasPrefix(name, "tests/") && strings.Count(name, "/") > 1 && !strings.HasPrefix(name, "tests/internal/")
		isKept := strings.HasPrefix(name, own+"/testdata/simtest/") // a failed test writes there, which must not void the others
		if isKept || inSuite && !strings.HasPrefix(name, own+"/") {
			continue
		}
		data, err := os.ReadFile(filepath.Join(root, name))
		if err == nil { // git also lists a deleted file
			fmt.Fprintf(sum, "%q %d %s", name, len(data), data)
		}
	}
	return sum.Sum(nil), nil
}
