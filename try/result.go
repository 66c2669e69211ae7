package try

import (
	"cmp"
	"encoding/json"
	"fmt"
	"time"
)

// Verdict is the outcome of a test run.
type Verdict string

// The verdicts.
const (
	Pass       Verdict = "pass"       // every guarantee was checked and held
	Incomplete Verdict = "incomplete" // nothing failed, but some of the requested checks didn't happen
	Fail       Verdict = "fail"       // a guarantee was violated, or --strict rejects a warning or coverage gap
	Broken     Verdict = "broken"     // the service does not work, even without faults
)

// Result is the verdict of a test run, with its reasons.
type Result struct {
	Verdict Verdict
	// Text is the report that simrun try prints.
	Text string
	// Shortfalls lists the coverage gaps that made the verdict Incomplete.
	Shortfalls []string
	// Accounts reports how thoroughly each guarantee was checked.
	Accounts []Account
	// Failure is nil unless the verdict is Fail or Broken.
	Failure *Failure
	// Artifacts maps names such as "timeline" and "output" to a failure's files. Paths are relative to Trial.Dir.
	Artifacts map[string]string
	// JSON is the whole output of simrun try --json.
	JSON json.RawMessage
}

// Account reports how thoroughly one guarantee was checked: in how many rounds of faults, and on how many records.
type Account struct {
	Promise string
	// Rounds counts the rounds by status: "checked", "partly", "suspended", "unreadable", "empty" or "broken".
	Rounds  map[string]int
	Records Counts
}

// Counts breaks down the acknowledged records by whether they were checked.
type Counts struct {
	Checked    int
	Suspended  int // covered by faults under which the guarantee need not hold
	Unreadable int // Trial could not read their outputs
}

// Failure describes a violated guarantee, or why the service doesn't work at all.
type Failure struct {
	Kind     string // such as "lost" or "repeated"
	Promise  string
	Service  string
	Replica  string  // the service instance, such as "app-1"; "" if no single one is to blame
	Record   *Record // nil if the failure is not about one record
	Headline string
	Events   []Event // in chronological order
	// Replay is a shell command that reproduces the run.
	Replay string
}

// Record identifies a Kafka record.
type Record struct {
	Topic     string
	Partition int
	Offset    int64
	Key       string
}

// Event is one step in a failure's event history.
type Event struct {
	At    time.Duration // since the start of the run
	Text  string
	Wrong bool // this is the step that went wrong
}

// parseResult reads the output of simrun try --json. A report without a verdict about the service is an error.
func parseResult(output []byte) (*Result, error) {
	var report struct {
		Verdict      Verdict
		Text, Replay string
		Shortfalls   []string
		Account      []Account
		Artifacts    map[string]string
		Broken       struct {
			Failure
			Events []struct {
				Event
				AtMs int64
			}
		}
	}
	err := json.Unmarshal(output, &report)
	if err != nil {
		return nil, fmt.Errorf("simrun printed no report: %w", err)
	}
	r := &Result{Verdict: report.Verdict, Text: report.Text, Shortfalls: report.Shortfalls, Accounts: report.Account, Artifacts: report.Artifacts, JSON: output}
	switch r.Verdict {
	case Pass:
		if len(r.Shortfalls) > 0 {
			r.Verdict = Incomplete
		}
	case Fail, Broken:
		r.Failure = &report.Broken.Failure
		r.Failure.Replay = report.Replay
		for _, e := range report.Broken.Events {
			e.At = time.Duration(e.AtMs) * time.Millisecond
			r.Failure.Events = append(r.Failure.Events, e.Event)
		}
	default:
		return nil, fmt.Errorf("simrun try reached no verdict:\n%s", cmp.Or(r.Text, string(output)))
	}
	return r, nil
}
