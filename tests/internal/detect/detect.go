// Package detect lets the detection suite resume, and writes its tables. A test that has passed leaves its result in Trial's
// cache, in the folder detection. Remove that folder to repeat all tests.
//
// # Invariants
//
//   - a result serves only the same sources, Go, simrun, number of cores, GOFLAGS, GOGC and variables SIM_*
//   - a test leaves no result if it has failed or was skipped, or if -run or -skip has selected among its subtests
//   - with SIM_SEED=random every test runs, and leaves no result
//
// Not here: the format of a table (tools/evidence).
package detect

import (
	"encoding/json"
	"flag"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"trial/internal/file/atomicfile"
	"trial/tests/internal/suite"
	"trial/tools/evidence"
)

// Resume skips a test or subtest that has passed before.
func Resume(t *testing.T) {
	t.Helper()
	if restore(t, new(struct{})) {
		t.Skip("it has passed with these sources")
	}
}

// Rows runs a subtest for each name, as many at a time as -parallel says, and returns their results. A subtest that has
// passed before only returns its result, so T must survive JSON. A subtest that has failed or has not run gives nil; whole
// reports that there is none. The subtests must not call Parallel.
func Rows[T any](t *testing.T, names []string, run func(t *testing.T, i int) T) (rows []*T, whole bool) {
	rows = make([]*T, len(names))
	var next, passed atomic.Int64
	subtest := func(i int) {
		t.Run(names[i], func(t *testing.T) {
			row := new(T)
			t.Cleanup(func() {
				if t.Skipped() {
					t.Error("a row must not skip, because its table would silently stay as it is")
				}
				if isPass(t) {
					rows[i] = row
					passed.Add(1)
				}
			})
			if restore(t, row) {
				t.Log("it has passed with these sources")
				return
			}
			*row = run(t, i)
		})
	}
	var workers sync.WaitGroup
	for range flag.Lookup("test.parallel").Value.(flag.Getter).Get().(int) {
		workers.Go(func() {
			for {
				i := int(next.Add(1)) - 1
				if i >= len(names) {
					return
				}
				subtest(i)
			}
		})
	}
	workers.Wait()
	return rows, int(passed.Load()) == len(names)
}

// Publish writes a table into the evidence, with the command that runs this folder. A run with a variable that changes the
// measurement only logs it.
func Publish(t *testing.T, table evidence.Table) {
	t.Helper()
	for _, row := range table.Rows {
		t.Log(strings.Join(row, " | "))
	}
	if len(variables) > 0 {
		t.Logf("the evidence stays as it is, because of %s", strings.Join(variables, " "))
		return
	}
	table.Command = ".ci/full " + part()
	err := table.Write(suite.Path())
	if err != nil {
		t.Fatal(err)
	}
}

// restore reads the result of a test into value. If there is none, it stores value when the test has passed.
func restore(t *testing.T, value any) bool {
	t.Helper()
	file := resultFile(t)
	if slices.Contains(variables, "SIM_SEED=random") {
		return false
	}
	data, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(data, value)
	}
	if err == nil {
		return true
	}
	t.Cleanup(func() {
		if !isPass(t) {
			return
		}
		if !hasSameSources(t) {
			t.Error("the sources have changed during this test, so its result does not count; run it again")
			return
		}
		data, err := json.Marshal(value)
		if err == nil {
			err = atomicfile.Write(file, data, 0o666)
		}
		if err != nil {
			t.Errorf("cannot store the result: %v", err)
		}
	})
	return false
}

// isPass reports whether a test that has ended has passed with all its subtests.
func isPass(t *testing.T) bool {
	for _, name := range []string{"test.run", "test.skip"} {
		if strings.Count(flag.Lookup(name).Value.String(), "/") > strings.Count(t.Name(), "/") {
			return false
		}
	}
	return !t.Failed() && !t.Skipped()
}
