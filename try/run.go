package try

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"trial/internal/machine/testcache"
)

// stopTime is longer than simrun's own limit for a clean stop.
const stopTime = 40 * time.Second

// Run tests a service and returns the result, whatever the verdict. An error means that there is no verdict: the input
// is invalid, the simulation can't continue, --budget is too short, or ctx ended. A failure's files go to the directory
// simrun-try, so give concurrent calls different --artifacts flags.
func Run(ctx context.Context, trial Trial) (*Result, error) {
	result, err := run(ctx, trial)
	if err != nil {
		return nil, fmt.Errorf("try: %w", errors.Join(context.Cause(ctx), err))
	}
	return result, nil
}

func run(ctx context.Context, trial Trial) (*Result, error) {
	cmd, err := prepare(ctx, trial)
	if err != nil {
		return nil, err
	}
	var output, said bytes.Buffer
	cmd.Stdout, cmd.Stderr = &output, &said
	if trial.Progress != nil {
		cmd.Stderr = io.MultiWriter(&said, trial.Progress)
	}
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	cmd.Cancel, cmd.WaitDelay = stdin.Close, stopTime // see --attached
	ended := cmd.Run()
	result, err := parseResult(output.Bytes())
	hasPassed := err == nil && result.Failure == nil
	if ended != nil && (output.Len() == 0 || hasPassed) { // after a pass, a file such as that of --junit may be missing
		return nil, fmt.Errorf("%s(simrun: %w)", &said, ended)
	}
	return result, err
}

// prepare builds simrun, and returns the command of a trial.
func prepare(ctx context.Context, trial Trial) (*exec.Cmd, error) {
	err := trial.check()
	if err != nil {
		return nil, err
	}
	dir, err := filepath.Abs(trial.Dir)
	if err != nil {
		return nil, err
	}
	testcache.Avoid()
	simrun, inShell, err := findSimrun(ctx, dir)
	if err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, simrun, trial.arguments()...)
	cmd.Dir = dir
	// With -cover each go test has another GOCOVERDIR, and a run depends on the variables of the service.
	cmd.Env = slices.DeleteFunc(cmd.Environ(), func(x string) bool { return strings.HasPrefix(x, "GOCOVERDIR=") })
	cmd.Env = append(cmd.Env, "TRIAL_STARTED_AS="+inShell)
	return cmd, nil
}
