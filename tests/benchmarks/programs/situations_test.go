// Package programs measures the speed of trials of the example services. It needs the tools of tests/platforms/runtimes.
package programs

import (
	"encoding/json"
	"errors"
	"io"
	"os"
	"strconv"
	"strings"
	"testing"

	"trial/tests/internal/example"
)

// BenchmarkSituations reports the likely situations that the corrected examples pass in a CPU second of all processes, with an empty
// cache. The floor is the time of the programs alone for as many records, without the supervisor and without faults. It is measured
// in real time, so PostgreSQL needs a user other than root and a free port 5432.
func BenchmarkSituations(b *testing.B) {
	for _, x := range example.Services {
		if x.IsGo() { // the compiler would count as one of the programs
			continue
		}
		b.Run(x.Name, func(b *testing.B) {
			dir := x.Build(b)
			var trial example.Result
			var sum float64
			for b.Loop() {
				b.Setenv("TRIAL_CACHE", b.TempDir())
				r, seconds, _ := measure(b, dir, "--situations likely "+x.Fixed)
				trial, sum = r, sum+seconds
			}
			floorSeconds := floor(b, dir, x.Fixed, recordsOf(trial))
			situations, seconds := float64(len(trial.Occurred())), sum/float64(b.N)
			b.ReportMetric(situations/seconds, "situations/cpu-s")
			b.ReportMetric(situations/floorSeconds, "floor-situations/cpu-s")
			b.Logf("%.0f situations with %d records in %.1f CPU seconds; the floor is %.1f", situations, recordsOf(trial), seconds, floorSeconds)
		})
	}
}

// floor returns the CPU seconds of the programs for one start and a number of records. All records would take a quarter of an hour,
// so it extrapolates from five rounds. That overstates the floor of a program that still compiles in them.
func floor(b *testing.B, dir, arguments string, records int) float64 {
	start, _, startSeconds := measure(b, dir, "--real-time --faults none "+arguments)
	rounds, _, roundsSeconds := measure(b, dir, "--real-time --faults 'calm / calm / calm / calm / calm' "+arguments)
	each := (roundsSeconds - startSeconds) / float64(recordsOf(rounds)-recordsOf(start))
	return startSeconds + each*float64(records-recordsOf(start))
}

// measure runs a trial that must pass. It returns the CPU seconds of all processes, and those of the programs.
func measure(b *testing.B, dir, arguments string) (r example.Result, all, programs float64) {
	cmd := example.Command(b.Context(), b, dir, "exec simrun try --json --jobs 1 --artifacts '' "+arguments)
	var stderr strings.Builder
	cmd.Stderr = &stderr
	stdout, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		b.Fatal(err)
	}
	out, _ := io.ReadAll(stdout)
	programs = childrenSeconds(b, cmd.Process.Pid)
	err = errors.Join(cmd.Wait(), json.Unmarshal(out, &r))
	if err != nil || r.Verdict != "pass" {
		b.Fatalf("%s: %v\n%s%s", arguments, err, out, &stderr)
	}
	return r, (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds(), programs
}

// childrenSeconds returns the CPU seconds of the children that a process has waited for. Linux has them until the wait for it.
func childrenSeconds(b *testing.B, pid int) (seconds float64) {
	const cutime, ticksPerSecond = 15, 100 // see proc_pid_stat(5); cstime follows
	stat, err := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/stat")
	if err != nil {
		b.Fatal(err)
	}
	for _, field := range strings.Fields(string(stat))[cutime : cutime+2] {
		ticks, _ := strconv.ParseFloat(field, 64)
		seconds += ticks / ticksPerSecond
	}
	return seconds
}

func recordsOf(r example.Result) (n int) {
	for _, run := range r.Runs {
		n += run.Records
	}
	return n
}
