package explanations

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"trial/internal/data/xslices"
	"trial/tests/internal/suite"
	"trial/tests/internal/usertest"
)

const testdata = "tests/detection/explanations/testdata"

// A tester runs a service with simrun try, Live or Run. A case is a piece of a shell command that selects a seed and its faults.
type tester interface {
	// search returns the cases that may fail.
	search(t *testing.T, b *bench, name string) []string
	replay(t *testing.T, b *bench, name, oneCase string) report
}

// report is what a user gets for one case.
type report struct {
	Case   string
	Failed bool     // a guarantee was violated
	Code   string   // of the cause, or ""
	Lines  []string // as in main.go:25
	Text   string   `json:"-"`
}

// bench is the folder with the test binaries and the reports of one measurement.
type bench struct {
	dir      string
	building sync.Mutex
}

func benchOf(t *testing.T) *bench {
	dir := os.Getenv("EXPLANATIONS")
	if dir == "" {
		dir = t.TempDir()
	} else if !filepath.IsAbs(dir) {
		t.Fatal("EXPLANATIONS must be an absolute path")
	}
	return &bench{dir: dir}
}

// report replays a case, unless the bench has its report.
func (b *bench) report(t *testing.T, s service, oneCase string) (r report) {
	name := filepath.Join(b.dir, s.group(), fmt.Sprintf("%s-%.4x", s.name, sha256.Sum256([]byte(oneCase))))
	data, err := os.ReadFile(name + ".json")
	if err == nil {
		usertest.Must(t, json.Unmarshal(data, &r))
		r.Text = usertest.Read(t, name+".txt")
		return r
	}
	r = s.replay(t, b, s.name, oneCase)
	r.Case = oneCase
	data, err = json.Marshal(r)
	usertest.Must(t, err)
	usertest.Must(t, os.MkdirAll(filepath.Dir(name), 0o777))
	usertest.Must(t, os.WriteFile(name+".txt", []byte(r.Text), 0o666))
	usertest.Must(t, os.WriteFile(name+".json", data, 0o666))
	return r
}

// cases returns the stored cases of a service. If it has no file, they are searched for and stored.
func (b *bench) cases(t *testing.T, s service) []string {
	file := suite.Path(testdata, "cases", s.name+".txt")
	data, err := os.ReadFile(file)
	if err == nil {
		return strings.Split(strings.TrimSpace(string(data)), "\n")
	}
	var found []string
	for _, c := range s.search(t, b, s.name) {
		found = xslices.AppendNew(found, c)
	}
	if len(found) == 0 {
		t.Fatal("the search found no failure")
	}
	usertest.Must(t, os.WriteFile(file, []byte(strings.Join(found, "\n")+"\n"), 0o666))
	return found
}

// spread returns at most n cases, evenly spaced.
func spread(cases []string, n int) (list []string) {
	n = min(n, len(cases))
	for i := range n {
		list = append(list, cases[i*len(cases)/n])
	}
	return list
}

// The groups of services.
const tuned, heldOut = "tuned", "heldout"

func (s service) group() string {
	if s.heldOut {
		return heldOut
	}
	return tuned
}
