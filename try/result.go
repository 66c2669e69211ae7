package try

import (
	"cmp"
	"encoding/json"
	"fmt"
	"time"
)

// Verdict is the outcome of a trial.
type Verdict string

// The verdicts.
const (
	Pass       Verdict = "pass"       // each promise was checked and kept
	Incomplete Verdict = "incomplete" // nothing has failed, but a part of what was asked was not checked
	Fail       Verdict = "fail"       // the service has broken a promise, or --strict forbids a warning or a shortfall
	Broken     Verdict = "broken"     // the service does not work, even without faults
)

// Result is the verdict of a trial, with its reasons.
type Result struct {
	Verdict Verdict
	// Text is the report that simrun try prints.
	Text string
	// Shortfalls say why the verdict is Incomplete.
	Shortfalls []string
	// Accounts say how far each promise was checked.
	Accounts []Account
	// Failure is nil unless the verdict is Fail or Broken.
	Failure *Failure
	// Artifacts are the paths of the files of a failure, by names such as "timeline" and "output". They begin at Trial.Dir.
	Artifacts map[string]string
	// JSON is the whole output of simrun try --json.
	JSON json.RawMessage
}

// Account says in how many rounds of faults, and on how many records, a promise was checked.
type Account struct {
	Promise string
	// Rounds has their numbers by status: "checked", "partly", "suspended", "unreadable", "empty" or "broken".
	Rounds  map[string]int
	Records Counts
}

// Counts divides the acknowledged records.
type Counts struct {
	Checked    int
	Suspended  int // under faults for which the promise need not hold
	Unreadable int // Trial could not read the effects
}

// Failure is a broken promise, or the reason why a service does not work.
type Failure struct {
	Kind     string // such as "lost" or "repeated"
	Promise  string
	Service  string
	Replica  string  // such as "app-1"; "" if no single one is to blame
	Record   *Record // nil if the failure is not about one record
	Headline string
	Events   []Event // in the order of their times
	// Replay is a line for a shell that repeats the run.
	Replay string
}

// Record identifies a record of Kafka.
type Record struct {
	Topic     string
	Partition int
	Offset    int64
	Key       string
}

// Event is a step in the story of a failure.
type Event struct {
	At    time.Duration // since the start of the run
	Text  string
	Wrong bool // the mistake is here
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
		return nil, fmt.Errorf("simrun has printed no report: %w", err)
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
		return nil, fmt.Errorf("the trial has no verdict:\n%s", cmp.Or(r.Text, string(output)))
	}
	return r, nil
}
