package board

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

// variant is one of the two forms of a service.
type variant struct {
	name, variable string
	flags          []string
	alone          bool // it ignores the board's flags, which may select other runs
}

var (
	faulty = variant{name: "faulty", variable: "FIXED=0"}
	twin   = variant{name: "twin", variable: "FIXED=1"}

	twinWithoutFaults = variant{name: twin.name, variable: twin.variable, flags: []string{"--faults", "none"}, alone: true}
)

// trialFlags make the costs comparable. Without artifacts, no trial reuses an earlier one.
var trialFlags = []string{"--json", "--jobs", "1", "--shrink-runs", "0", "--artifacts", ""}

// trial is the result of one script, as in the files of -out.
type trial struct {
	Setup   string          `json:"setup"` // the flags, and the checksums of simrun and the service
	Seconds float64         `json:"cpuSeconds"`
	JSON    json.RawMessage `json:"report"`

	report  report
	problem string // why there is no verdict, or the service doesn't work
}

// runner starts the scripts.
type runner struct {
	options
	simrun, setup string
}

func newRunner(o options, simrun string) (*runner, error) {
	program, err := os.ReadFile(simrun)
	if err == nil && o.out != "" {
		err = os.MkdirAll(o.out, 0o777)
	}
	return &runner{o, simrun, fmt.Sprintf("%x %q", sha256.Sum256(program), o.flags)}, err
}

// findSimrun returns an absolute path, because the scripts change their directory.
func findSimrun(ctx context.Context, scratch string) (string, error) {
	if name := os.Getenv("SIMRUN"); name != "" {
		path, err := exec.LookPath(name)
		if err != nil {
			return "", fmt.Errorf("SIMRUN must name the program simrun: %w", err)
		}
		return filepath.Abs(path)
	}
	path := filepath.Join(scratch, "simrun")
	output, err := exec.CommandContext(ctx, "go", "build", "-o", path, "trial/cmd/simrun").CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("cannot build simrun; run in Trial's module, or set SIMRUN: %w\n%s", err, output)
	}
	return path, nil
}

// score tries a service, and then its twin if that is wanted or needed.
func (r *runner) score(ctx context.Context, s service) (row, error) {
	own, err := r.result(ctx, s, faulty)
	next := row{name: s.name, bug: s.bug, faulty: own}
	switch {
	case err != nil:
	case s.bug != nil:
		shown, ok := s.bug.shownBy(own.report)
		if ok {
			next.twin, err = r.result(ctx, s, twinAt(shown.find))
		} else if next.canRun() { // a miss counts only if the fixed release can run, too
			next.twin, err = r.result(ctx, s, twinWithoutFaults)
		}
	case r.twins || next.needsTwin():
		next.twin, err = r.result(ctx, s, twin)
	}
	return next, err
}

// windowName matches the situations that --situations cannot select. Baselines have these names, so they do not change.
var windowName = regexp.MustCompile(`kill in a (long )?window$`)

// twinAt returns the twin that runs only the situation of a find. Random rounds have no name, so they need the whole trial.
// So does a kill in a window, which is derived from the other runs.
func twinAt(at find) variant {
	v := twin
	switch {
	case at.situation == randomRounds, windowName.MatchString(at.situation):
	case at.situation == withoutFaults:
		return twinWithoutFaults
	default:
		v.flags = []string{"--situations", at.situation}
	}
	return v
}

// result returns the stored trial of a service, or else runs it. A trial with a problem is not stored: its cause may be the machine.
func (r *runner) result(ctx context.Context, s service, v variant) (*trial, error) {
	if r.out == "" {
		return r.start(ctx, s, v)
	}
	file := filepath.Join(r.out, s.name+"."+v.name+".json")
	setup := strings.Join(append([]string{r.setup, s.checksum()}, v.flags...), " ")
	t, err := readTrial(file)
	if err == nil && t.Setup == setup {
		return t, nil
	}
	t, err = r.start(ctx, s, v)
	if err != nil || t.problem != "" {
		return t, err
	}
	t.Setup = setup
	data, err := json.MarshalIndent(t, "", " ")
	if err != nil {
		return nil, err
	}
	return t, os.WriteFile(file, data, 0o666)
}

func readTrial(file string) (*trial, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	t := &trial{}
	err = json.Unmarshal(data, t)
	if err != nil {
		return nil, err
	}
	return t, json.Unmarshal(t.JSON, &t.report)
}

func (r *runner) start(ctx context.Context, s service, v variant) (*trial, error) {
	flags := v.flags
	if !v.alone {
		flags = slices.Concat(r.flags, flags)
	}
	cmd := exec.CommandContext(ctx, "sh", slices.Concat(s.command(), trialFlags, flags)...)
	cmd.Dir = s.folder
	cmd.Env = append(cmd.Environ(), "SIMRUN="+r.simrun, v.variable)
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) } // simrun then ends its programs
	cmd.WaitDelay = 10 * time.Second
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	output, err := cmd.Output()
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	state := cmd.ProcessState
	if state == nil {
		return nil, err
	}
	t := &trial{Seconds: (state.UserTime() + state.SystemTime()).Seconds(), JSON: output}
	err = json.Unmarshal(output, &t.report)
	switch {
	case err != nil:
		t.problem = fmt.Sprintf("no report, %s: %s", state, strings.TrimSpace(stderr.String()))
	case !t.report.decided() || !t.report.works():
		t.problem = t.report.Verdict + ": " + t.report.Headline + "\n" + strings.Join(t.report.Output, "\n")
	}
	return t, nil
}
