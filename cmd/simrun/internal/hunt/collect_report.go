package hunt

import (
	"math"
	"os"
	"path/filepath"

	"trial/cmd/simrun/internal/planfile"
	"trial/internal/file/atomicfile"
	"trial/internal/file/input"
	"trial/sim/cluster/plan"
	"trial/sim/service/promise"
)

// Report is the merged output of hunts and runs. Its JSON keys must not change, because users parse them.
type Report struct {
	Runs       int          `json:"runs"`
	Seeds      int          `json:"seeds"`      // passed or failed, without changed plans
	Failed     int          `json:"failed"`     // of the seeds
	UpperBound float64      `json:"upperBound"` // largest share of seeds that fail, with a confidence of 95 %
	CPUSeconds float64      `json:"cpuSeconds"`
	Failures   []*Collected `json:"failures"` // the quickest to find first, but unconfirmed ones last
	Unreached  []string     `json:"unreached"`
	Unfinished []string     `json:"unfinished"`       // parts that were killed or interrupted
	Missing    []string     `json:"missing"`          // parts without any output
	AbsentRuns int          `json:"absentRuns"`       // runs whose lines are missing, because the beginning of an output is
	Undone     []string     `json:"undone,omitempty"` // what the parts lack of their least work
	Errors     []string     `json:"errors,omitempty"` // with which shards have exited
	// Differences say which shards ran with other code, settings or seeds than the rest.
	Differences []string `json:"differences,omitempty"`
	// Engines maps the name of an engine to the rules that were not checked on it. Trial's own engine is not listed.
	Engines map[string][]string `json:"engines,omitempty"`

	Shards    int `json:"-"` // that have printed something
	Summaries int `json:"-"`
	Skipped   int `json:"-"` // lines that are no objects of simrun
}

// Complete reports whether every part has done its work, and all its lines were read.
func (r *Report) Complete() bool { return !r.lacksLines() && len(r.Undone) == 0 }

func (r *Report) lacksLines() bool {
	return len(r.Unfinished)+len(r.Missing)+len(r.Differences)+r.AbsentRuns > 0
}

// Collected is one kind of failure in all outputs.
type Collected struct {
	Kind       string      `json:"kind"`
	Rule       string      `json:"rule"`
	Reason     string      `json:"reason"`
	Runs       int         `json:"runs"` // that failed in this way
	Shards     int         `json:"shards"`
	CPUSeconds float64     `json:"cpuSeconds"`        // until the first shard that found it had it
	Plan       string      `json:"plan"`              // the smallest one, shrunk if a shard has done that
	Problem    string      `json:"problem,omitempty"` // why this simrun cannot run the plan
	File       string      `json:"file,omitempty"`
	Logs       string      `json:"logs,omitempty"` // a directory on the machine of the part
	Try        *ServiceRun `json:"try,omitempty"`  // in place of a plan
	*Tier                  // nil for services, and in the output of earlier releases

	Engine *plan.Engine `json:"-"` // that the plan names

	shrunk bool
	size   int
	merged []string // other kinds with the same mistake
}

// ServiceRun has the arguments with which simrun try repeats a run.
type ServiceRun struct {
	File   string `json:"file"`
	Engine string `json:"engine,omitempty"`
	Seed   string `json:"seed"`
	Faults string `json:"faults"`
	// Mistake is that of a run that has broken a promise. Earlier releases do not write it.
	Mistake *promise.Mistake `json:"mistake,omitempty"`
}

// WritePlans writes the plan of each failure into a directory, and sets its File.
func (r *Report) WritePlans(dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return input.Errorf("-o: %w", err)
	}
	for _, f := range r.Failures {
		if f.Plan == "" {
			continue
		}
		f.File = filepath.Join(dir, planfile.Name(f.Rule+"-"+hashName(f.Kind)))
		if err := atomicfile.Save(f.File, []byte(failureText(f.Reason, f.Rule, f.Plan))); err != nil {
			return input.Errorf("-o: %w", err)
		}
	}
	return nil
}

// UpperBound returns the largest share of seeds that fail, with a confidence of 95 %, if failed of n seeds did. For rare
// events it is the bound of a Poisson distribution (Garwood 1936), found by bisection.
func UpperBound(failed, n int) float64 {
	if n == 0 {
		return 1
	}
	// atMost is the probability of at most this many failures. The sum starts with its largest term, from logarithms,
	// because exp(-mean) is 0 for a mean above 745.
	atMost := func(mean float64) float64 {
		factorial, _ := math.Lgamma(float64(failed) + 1)
		term, sum := math.Exp(float64(failed)*math.Log(mean)-mean-factorial), 0.0
		for k := failed; k >= 0 && term > sum*1e-17; k-- {
			sum += term
			term *= float64(k) / mean
		}
		return sum
	}
	lo, hi := float64(failed), float64(failed)+4*math.Sqrt(float64(failed)+1)+4
	for range 60 {
		if mid := (lo + hi) / 2; atMost(mid) > 0.05 {
			lo = mid
		} else {
			hi = mid
		}
	}
	return min(1, hi/float64(n))
}
