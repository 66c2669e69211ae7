package try

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"trial/cmd/simrun/internal/input"
	"trial/internal/escape"
	"trial/internal/phrase"
	"trial/internal/xslices"
	clusterrun "trial/sim/cluster/run"
	"trial/sim/cluster/scenario"
	"trial/sim/program"
	"trial/sim/promise"
)

// Verdict is the result of a trial.
type Verdict string

// The verdicts.
const (
	Pass   Verdict = "pass"
	Fail   Verdict = "fail"   // a promise is broken
	Broken Verdict = "broken" // the service does not work even without faults
	Stuck  Verdict = "stuck"  // the simulation cannot continue, so there is no verdict about the service
)

// Report is the result of a trial, as in the JSON of simrun try.
type Report struct {
	Verdict  Verdict   `json:"verdict"`
	RealTime bool      `json:"realTime"`
	Engine   string    `json:"engine,omitempty"`
	Promises []string  `json:"promises"`
	Runs     []Summary `json:"runs"`

	// Only unless the verdict is Pass.
	Promise    string            `json:"promise,omitempty"`
	Failure    string            `json:"failure,omitempty"` // with its story
	Should     string            `json:"should,omitempty"`
	Seed       uint64            `json:"seed,omitempty"`
	Hash       string            `json:"hash,omitempty"`
	Faults     []string          `json:"faults,omitempty"`       // that have happened, with their times
	Before     int               `json:"faultsBefore,omitempty"` // shrinking
	ShrinkRuns int               `json:"shrinkRuns,omitempty"`
	Output     []string          `json:"output,omitempty"` // the last lines of the programs that matter
	Replay     string            `json:"replay,omitempty"`
	Artifacts  map[string]string `json:"artifacts,omitempty"`

	Notes       []string `json:"notes,omitempty"`
	Assumptions []string `json:"assumptions"`
}

// Summary describes the run of a seed.
type Summary struct {
	Seed      uint64 `json:"seed"`
	Failed    bool   `json:"failed"`
	Rounds    int    `json:"rounds"`
	Records   int    `json:"records"`
	Faults    int    `json:"faults"`
	VirtualMs int64  `json:"virtualMs"`
	Hash      string `json:"hash,omitempty"`
	// Checks says how often each rule of the brokers was evaluated, without the rules that had nothing to check.
	Checks map[string]int64 `json:"checks,omitempty"`
}

func hashText(hash uint64) string { return fmt.Sprintf("%#016x", hash) }

func (o *outcome) summary() Summary {
	return Summary{o.seed, o.failed(), o.rounds, o.records, len(o.faults), o.virtual.Milliseconds(), hashText(o.hash), o.checks}
}

// faultsText returns the value of --faults that repeats the run.
func (o *outcome) faultsText() string { return cmp.Or(o.schedule[:o.rounds].String(), noFaults) }

// Describe returns a sentence about what a spec tries.
func (s *Spec) Describe() string {
	var services []string
	for _, v := range s.Services {
		if services = append(services, v.Name); !v.single {
			services[len(services)-1] = phrase.Count(v.Replicas, "replica") + " of " + v.Name
		}
	}
	faults := "no faults"
	if s.schedule != nil {
		faults = phrase.Count(s.schedule.count(), "given fault")
	} else if len(s.kinds) > 0 {
		faults = phrase.Count(s.Rounds, "round") + " of faults (" + strings.Join(s.kinds, ", ") + ")"
	}
	return fmt.Sprintf("%s beside %s, %s", phrase.List(services, "and"), phrase.Count(s.Brokers, "broker")+s.ofEngine(), faults)
}

func (t *trial) newReport() *Report {
	s := t.spec
	rep := &Report{Verdict: Pass, RealTime: t.o.RealTime, Promises: xslices.Map(s.Promises, (*Promise).String), Runs: []Summary{}}
	rep.Assumptions = []string{"the brokers are Trial's, and a pass is no proof"}
	if s.engine != nil {
		rep.Engine, rep.Assumptions[0] = s.Engine, "the brokers are those"+s.ofEngine()+", and a pass is no proof"
		rep.Assumptions = append(rep.Assumptions, "these rules are not checked: "+phrase.Ranges(clusterrun.Unchecked(s.engine)))
	}
	if t.o.RealTime {
		rep.Assumptions = append(rep.Assumptions, "the faults follow the seed, but the run does not repeat exactly", "a power failure is only a kill")
	} else {
		rep.Assumptions = append(rep.Assumptions, "computing takes no time")
	}
	if left := xslices.Filter(scenario.FaultKinds, func(k string) bool { return k != scenario.AllFaults && !s.hasKind(k) }); s.schedule == nil && len(left) > 0 {
		rep.Assumptions = append(rep.Assumptions, "not tried: "+strings.Join(left, ", "))
	}
	for _, l := range s.Loads {
		if l.finite && l.size() < leastRoundRecords {
			rep.Assumptions = append(rep.Assumptions, fmt.Sprintf("%s has only %s, so faults may miss them; with {{id}} in them they repeat", l.File, phrase.Count(l.size(), "record")))
		}
	}
	return rep
}

// conclude completes a report with the last run.
func (t *trial) conclude(rep *Report, o outcome) error {
	if errors.As(o.err, new(input.Error)) {
		return o.err
	}
	if rep.Notes = slices.Concat(rep.Notes, t.notes, o.notes); t.o.Recorded != "" && !t.o.RealTime {
		rep.Notes = append(rep.Notes, t.compare(&o)...)
	}
	for i := range rep.Runs {
		if t.o.RealTime {
			rep.Runs[i].Hash = ""
		}
	}
	if !o.failed() {
		return nil
	}
	var suspects []string
	if f := o.failure; o.err != nil {
		rep.Verdict, rep.Failure, suspects = Stuck, o.err.Error(), lastSpeaker(o.output)
	} else {
		rep.Verdict, rep.Promise, rep.Failure, rep.Should, suspects = Fail, f.promise, f.text, f.should, f.suspect
		if f.promise == "" && o.rounds == 0 {
			rep.Verdict = Broken
		} else if o.rounds == 0 && suspects == nil {
			suspects = lastSpeaker(o.output)
		}
	}
	if rep.Seed = o.seed; !t.o.RealTime {
		rep.Hash = hashText(o.hash)
	}
	for _, f := range o.faults {
		text, who := f.Shown()
		if who != "" {
			text += " (" + who + ")"
		}
		rep.Faults = append(rep.Faults, promise.When(time.Duration(f.At))+"  "+text)
	}
	for _, machine := range suspects {
		rep.Output = append(rep.Output, lastLines(o.output, machine)...)
	}
	return t.writeArtifacts(rep, &o)
}

func lastSpeaker(output []program.Line) []string {
	for _, l := range slices.Backward(output) {
		if l.Stream != 0 {
			return []string{l.Machine}
		}
	}
	return nil
}

// shownLines is the number of a machine's lines in a report.
const shownLines = 15

// stackFrame matches the lines of Java and Node that would push the message of an exception out of a report.
var stackFrame = regexp.MustCompile(`^\s+(at \S|\.\.\. \d+ )`)

// lastLines returns the end of a machine's output. Of a stack trace it has only the first line.
func lastLines(output []program.Line, machine string) (lines []string) {
	inTrace := false
	for _, l := range output {
		if frame := stackFrame.MatchString(l.Text); l.Machine == machine {
			if !frame || !inTrace {
				lines = append(lines, l.String())
			}
			inTrace = frame
		}
	}
	return lines[max(len(lines)-shownLines, 0):]
}

// The files of a failure.
const (
	timelineFile, outputFile, recordFile = "timeline.html", "output.log", "run.json"
)

func (t *trial) writeArtifacts(rep *Report, o *outcome) error {
	dir, recorded := t.o.Artifacts, t.o.Recorded
	files := map[string][]byte{}
	if dir != "" && recorded == "" && !t.o.RealTime { // a replay keeps the record of the first run
		recorded = filepath.Join(dir, recordFile)
		files[recordFile], _ = json.MarshalIndent(t.record(o), "", " ")
	}
	if rep.Replay = t.o.Replay(o.seed, o.faultsText(), recorded); dir == "" {
		return nil
	}
	files[outputFile] = []byte(escape.Text(strings.Join(append(xslices.Map(o.output, program.Line.String), ""), "\n")))
	o.addBrokerLogs(files)
	var err error
	if o.timeline != nil {
		files[timelineFile], err = o.timeline("simrun try", rep.Replay)
	} else {
		_ = os.Remove(filepath.Join(dir, timelineFile)) // that of an earlier failure
	}
	rep.Artifacts, err = map[string]string{}, errors.Join(err, os.MkdirAll(dir, 0o777))
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if err == nil {
			err = os.WriteFile(filepath.Join(dir, name), files[name], 0o666)
		}
		if err == nil {
			rep.Artifacts[strings.TrimSuffix(name, filepath.Ext(name))] = filepath.Join(dir, name)
		}
	}
	if err != nil {
		rep.Notes = append(rep.Notes, "the files of the failure cannot be written: "+err.Error())
	}
	return nil
}
