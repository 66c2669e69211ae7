// Package explanations measures how often a report names the right cause and the right line. Each faulty example service has one
// known bug, so its reports can be graded by their codes; truth_test.go says what is true of each service.
//
// testdata/cases has the seeds and faults with which each service has failed, and a measurement replays up to ten of each service
// without shrinking. If a change of timing makes many of them pass, delete the service's file, and the next measurement
// searches again:
//
//   - simrun try runs for 45 seconds with --keep-going. The faults of the failing scenarios are then tried with further seeds.
//   - A Go test runs all its scenarios and seeds.
//
// The grader reads a report's code, and not its sentence. So it misses a wrong detail in a cause of the right kind, and a cause
// that the bug has in other runs but not in this one.
//
// With EXPLANATIONS=FOLDER, the test binaries and the reports stay in that folder, and a later run only grades them again.
// Its measurement.json has the grades for each code.
package explanations

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"trial/internal/data/xslices"
	"trial/tests/internal/detect"
	"trial/tests/internal/suite"
	"trial/tests/internal/usertest"
)

// failingReports returns the reports of the cases that still fail. It logs those of a tuned service that are not right.
func failingReports(t *testing.T, b *bench, s service, cases []string) (list []report) {
	for _, c := range cases {
		r := b.report(t, s, c)
		if !r.Failed {
			continue
		}
		list = append(list, r)
		if cause, lines := s.gradeCause(r), s.gradeLines(r); !s.heldOut && (cause != right || lines == wrong) {
			t.Logf("cause %v, line %v: %s\n%s", cause, lines, c, r.Text)
		}
	}
	return list
}

// installClients puts a Python with the libraries of examples/mistakes into PATH.
func installClients(t *testing.T, b *bench) {
	dir := filepath.Join(b.dir, "venv")
	suite.Tool(t, "redis-server")
	_, err := os.Stat(dir)
	if err != nil {
		suite.Must(t, exec.Command("python3", "-m", "venv", dir))
		suite.Must(t, exec.Command(dir+"/bin/pip", "install", "-q", "-r", suite.Path("examples/mistakes/requirements.txt")))
	}
	t.Setenv("PATH", dir+"/bin:"+os.Getenv("PATH"))
}

// mostCases limits the cost of a service, and its weight in the table. Some services fail in 40 scenarios, and others in one.
const mostCases = 10

func TestAllServices(t *testing.T) {
	b := benchOf(t)
	installClients(t, b)
	names := xslices.Map(services, func(s service) string { return s.name })
	rows, whole := detect.Rows(t, names, func(t *testing.T, i int) []report {
		cases := spread(b.cases(t, services[i]), mostCases)
		reports := failingReports(t, b, services[i], cases)
		if 2*len(reports) < len(cases) {
			t.Errorf("only %d of %d cases still fail; delete %s.txt in testdata/cases", len(reports), len(cases), names[i])
		}
		return reports
	})
	if !whole {
		return
	}
	now := measurement{tuned: {}, heldOut: {}}
	for i, s := range services {
		for _, r := range *rows[i] {
			now[s.group()].add(s, r)
		}
	}
	data, err := json.Marshal(now)
	usertest.Must(t, err)
	usertest.Must(t, os.WriteFile(filepath.Join(b.dir, "measurement.json"), append(data, '\n'), 0o666))
	detect.Publish(t, table(now))
}

// sample has tuned services that need neither Python nor the deterministic runtime.
var sample = []string{"fetch-error", "pool-commit", "split-event", "try-blackout",
	"commit-after-work", "commit-before-work", "removed-member-writes", "run-retention", "run-compaction", "run-unclean-election"}

// .ci/run runs this test. It replays a few cases of each service in the sample.
func TestASample(t *testing.T) {
	const casesEach = 3
	b, total := benchOf(t), tally{}
	chosen := xslices.Filter(services, func(s service) bool { return slices.Contains(sample, s.name) })
	reports := make([][]report, len(chosen))
	t.Run("replays", func(t *testing.T) {
		for i, s := range chosen {
			t.Run(s.name, func(t *testing.T) {
				t.Parallel()
				reports[i] = failingReports(t, b, s, spread(b.cases(t, s), casesEach))
			})
		}
	})
	for i, s := range chosen {
		for _, r := range reports[i] {
			total.add(s, r)
		}
	}
	c := total[allCauses]
	graded := c[right] + c[wrong] + c[none]
	if 2*graded < casesEach*len(sample) {
		t.Errorf("only %d cases still fail; the package comment says how to renew them", graded)
	}
	if c[wrong] > 0 || 100*c[right] < 80*graded {
		t.Errorf("the causes are %v right/wrong/none; want none wrong, and 80 %% right", c)
	}
}
