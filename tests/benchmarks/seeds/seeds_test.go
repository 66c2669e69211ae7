// Package seeds measures how many seeds a second simtest.Run tries, beside a release. It needs an idle computer.
//
// It runs the README's test on 200 fixed seeds, with and without Lossless, and reports the median of three alternating
// runs. With Lossless the release injects other faults, and aims no power failure. The output must be the same with and
// without Parallel.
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
	release = "f086df7b" // the last one that ran each seed twice, on one core
	seeds   = 200
	rounds  = 3
)

var realTime = regexp.MustCompile(`\(\d+\.\d+s\)`)

func BenchmarkSeeds(b *testing.B) {
	for name, value := range map[string]string{"GOFLAGS": "", "GOGC": "", "SIM_SEED": "fixed", "SIM_RUNS": fmt.Sprint(seeds)} { // as a user has them
		b.Setenv(name, value)
	}
	old := b.TempDir()
	suite.Must(b, exec.Command("sh", "-c", `git -C "$0" archive `+release+` | tar -x -C "$1"`, suite.Path(), old))
	for _, field := range []string{"Lossless: true", "Lossless: false"} {
		build := func(trial, fields string) string { return usertest.BuildReadmeTest(b, trial, "Lossless: true", fields) }
		binaries := []string{build(old, field), build(suite.Path(), field), build(suite.Path(), field+", Parallel: true")}
		var rates [3][]float64
		var outputs [3]string
		for range rounds {
			for i, binary := range binaries {
				begun := time.Now()
				outputs[i] = realTime.ReplaceAllString(suite.Must(b, exec.Command(binary, "-test.v")), "")
				rates[i] = append(rates[i], seeds/time.Since(begun).Seconds())
			}
		}
		if outputs[1] != outputs[2] {
			b.Errorf("one core and all cores give different results:\n%s\n%s", outputs[1], outputs[2])
		}
		median := func(i int) float64 { return slices.Sorted(slices.Values(rates[i]))[rounds/2] }
		b.Logf("%s: %.1f seeds/s at %s, %.1f now, %.1f with Parallel", field, median(0), release, median(1), median(2))
	}
}
