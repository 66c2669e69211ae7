// Package seeds measures how many seeds a second simtest.Run tries, beside a release. It needs an idle computer.
//
// It runs the README's test on 300 fixed seeds, and reports the medians of three alternating runs. The output must be the same with
// and without Parallel.
package seeds

import (
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"testing"
	"time"

	"trial/tests/internal/suite"
	"trial/tests/internal/usertest"
)

const (
	release = "526ce2985"
	seeds   = 300
	rounds  = 3
)

var realTime = regexp.MustCompile(`\(\d+\.\d+s\)`)

func BenchmarkSeeds(b *testing.B) {
	for name, value := range map[string]string{"GOFLAGS": "", "GOGC": "", "SIM_SEED": "fixed", "SIM_RUNS": fmt.Sprint(seeds)} { // as a user has them
		b.Setenv(name, value)
	}
	old := b.TempDir()
	suite.Must(b, exec.Command("sh", "-c", `git -C "$0" archive `+release+` | tar -x -C "$1"`, suite.Path(), old))
	build := func(trial, parallel string) string {
		return usertest.BuildReadmeTest(b, trial, "Parallel: true", "Parallel: "+parallel)
	}
	binaries := []string{build(old, "false"), build(suite.Path(), "false"), build(suite.Path(), "true")}
	var cpu, rates [3][]float64
	var outputs [3]string
	for range rounds {
		for i, binary := range binaries {
			begun, test := time.Now(), exec.Command(binary, "-test.v")
			outputs[i] = realTime.ReplaceAllString(suite.Must(b, test), "")
			rates[i] = append(rates[i], seeds/time.Since(begun).Seconds())
			cpu[i] = append(cpu[i], (test.ProcessState.UserTime() + test.ProcessState.SystemTime()).Seconds())
		}
	}
	if outputs[1] != outputs[2] {
		b.Errorf("one core and all cores give different results:\n%s\n%s", outputs[1], outputs[2])
	}
	median := func(values []float64) float64 { return slices.Sorted(slices.Values(values))[rounds/2] }
	b.Logf("%.1f CPU s at %s, and %.1f now; %.1f seeds/s with Parallel", median(cpu[0]), release, median(cpu[1]), median(rates[2]))
}
