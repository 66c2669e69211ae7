package search

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"trial/tests/benchmarks/search/bug"
	"trial/tests/internal/suite"
)

var cpuCap = flag.Int("cap", 60, "the CPU seconds after which a start of Search is a miss")

// frontEnd is a way to run the tests in testdata/frontends. Its command is a shell command, in which $0 is the test binary.
type frontEnd struct{ name, build, command string }

const seedsTest = `exec "$0" -test.run Seeds`

var frontEnds = []frontEnd{
	{"default", "", seedsTest},
	{"seeds", "", "SIM_SEED=random SIM_RUNS=1000h " + seedsTest},
	{"rapid", "", `exec "$0" -test.run Rapid -rapid.checks 100000000`},
	{"fuzz", "Fuzz", `exec "$0" -test.run '^$' -test.fuzz Fuzz -test.parallel 1 -test.fuzzcachedir cache`},
}

var (
	report       = regexp.MustCompile(`(?m)^\s+([1-9]\d*) faults? injected`)
	otherFailure = regexp.MustCompile(`panic: |\[rapid\] (panic|flaky)|not deterministic|internal error: |cannot reproduce|NO VERDICT|: rule W\d|hung or terminated`)
)

// result describes one start. It has found the bug if faults isn't 0.
type result struct {
	cpu    float64
	faults int
	passed bool
	output string
}

func (r result) check(b *testing.B) {
	if !r.passed && r.faults == 0 {
		b.Errorf("this failure is not the report of a bug:\n%s", r.output)
	}
}

// starter returns a function that starts a front end for a bug. It builds each binary when it is first needed.
func starter(b *testing.B) func(b *testing.B, f frontEnd, path string) result {
	dir, binaries := b.TempDir(), map[string]bool{}
	env := slices.DeleteFunc(os.Environ(), regexp.MustCompile(`^(SIM_|RAPID_|GOGC=)`).MatchString)
	return func(b *testing.B, f frontEnd, path string) result {
		binary := filepath.Join(dir, f.build+"frontends.test")
		if !binaries[binary] {
			suite.Must(b, exec.Command("go", "test", "-c", "-fuzz="+f.build, "-o", binary, "./testdata/frontends"))
			binaries[binary] = true
		}
		cmd := exec.Command("sh", "-c", f.command, binary)
		cmd.Dir = b.TempDir()
		cmd.Env = slices.Concat(env, []string{"SEARCH_BUG=" + path, "TMPDIR=" + cmd.Dir})
		status, stdout, stderr := suite.Run(b, cmd)
		r := result{cpu: suite.CPU(cmd).Seconds(), passed: status == 0, output: stdout + stderr}
		if m := report.FindStringSubmatch(r.output); m != nil && status == 1 && !otherFailure.MatchString(r.output) {
			r.faults, _ = strconv.Atoi(m[1])
		}
		return r
	}
}

// eachBug runs a sub-benchmark SET/BUG for each bug.
func eachBug(b *testing.B, f func(b *testing.B, set string, x bug.Bug)) {
	for _, set := range slices.Sorted(maps.Keys(Sets)) {
		b.Run(set, func(b *testing.B) {
			for _, x := range Sets[set] {
				b.Run(x.Name, func(b *testing.B) { f(b, set, x) })
			}
		})
	}
}

func median(starts []result, of func(result) float64) float64 {
	sorted := slices.SortedFunc(slices.Values(starts), func(x, y result) int { return cmp.Compare(of(x), of(y)) })
	return (of(sorted[(len(sorted)-1)/2]) + of(sorted[len(sorted)/2])) / 2
}

func cell(cpu float64, starts []result) string {
	finds, faults := slices.DeleteFunc(slices.Clone(starts), func(r result) bool { return r.faults == 0 }), "missed"
	if len(finds) > 0 {
		faults = fmt.Sprint("faults ", median(finds, func(r result) float64 { return float64(r.faults) }))
	}
	return fmt.Sprintf("%.1f s, %d/%d, %s", cpu, len(finds), len(starts), faults)
}

func row(name string, text func(frontEnd string) string) {
	line := fmt.Sprintf("| %-40s |", name)
	for _, f := range frontEnds {
		line += fmt.Sprintf(" %-24s |", text(f.name))
	}
	fmt.Println(line)
}

func BenchmarkSearch(b *testing.B) {
	start, limit := starter(b), float64(*cpuCap)
	logs := map[string][]float64{} // of the medians, by group of bugs and front end
	row("bug", func(name string) string { return name })
	row("---", func(string) string { return "---" })
	eachBug(b, func(b *testing.B, set string, x bug.Bug) {
		cells, path := map[string]string{}, set+"/"+x.Name
		for _, f := range frontEnds {
			b.Run(f.name, func(b *testing.B) {
				defer b.SkipNow() // keeps the line with ns/op out of the table
				if f.name == "default" {
					r := start(b, f, path)
					r.check(b)
					cells[f.name] = cell(r.cpu, []result{r})
					return
				}
				// The limit applies to each process, so the fuzzer's two can exceed it together.
				f.command = fmt.Sprintf("ulimit -t %d; %s", *cpuCap+1, f.command)
				var starts []result
				for b.Loop() {
					r := start(b, f, path)
					if r.cpu < limit {
						r.check(b)
					}
					if r.cpu >= limit || r.faults == 0 {
						r = result{cpu: limit}
					}
					starts = append(starts, r)
				}
				cpu := median(starts, func(r result) float64 { return r.cpu })
				cells[f.name] = cell(cpu, starts)
				logs[set+f.name] = append(logs[set+f.name], math.Log(cpu))
				if x.Ordered {
					logs["ordered"+f.name] = append(logs["ordered"+f.name], math.Log(cpu))
				}
			})
		}
		row(path, func(name string) string { return cells[name] })
	})
	for _, group := range append(slices.Sorted(maps.Keys(Sets)), "ordered") {
		row("geometric mean, "+group, func(name string) string { return geometricMean(logs[group+name]) })
	}
}

func geometricMean(logs []float64) string {
	if logs == nil {
		return ""
	}
	sum := 0.0
	for _, l := range logs {
		sum += l
	}
	return fmt.Sprintf("%.1f s, %d bugs", math.Exp(sum/float64(len(logs))), len(logs))
}

func BenchmarkWitnesses(b *testing.B) {
	start := starter(b)
	eachBug(b, func(b *testing.B, set string, x bug.Bug) {
		replay := func(variant, faults string) result {
			command := "SIM_SEED=0x1 SIM_SHRUNK='" + strings.ReplaceAll(faults, "'", `'\''`) + "' " + seedsTest
			return start(b, frontEnd{command: command}, set+"/"+x.Name+variant)
		}
		if r := replay("", "calm"); !r.passed {
			b.Errorf("the bug fails without faults:\n%s", r.output)
		}
		if r := replay("", x.Witness); r.faults == 0 {
			b.Errorf("the witness doesn't show the bug:\n%s", r.output)
		}
		if r := replay("/fixed", x.Witness); !r.passed {
			b.Errorf("the fix fails with the witness:\n%s", r.output)
		}
		b.SkipNow() // a benchmark would repeat until -benchtime has passed
	})
}

func BenchmarkFixes(b *testing.B) {
	start, fresh := starter(b), frontEnd{command: "SIM_SEED=random SIM_RUNS='" + os.Getenv("SIM_RUNS") + "' " + seedsTest}
	eachBug(b, func(b *testing.B, set string, x bug.Bug) {
		r := start(b, fresh, set+"/"+x.Name+"/fixed")
		if !r.passed {
			b.Fatal(r.output)
		}
		fmt.Printf("%s/%s passed in %.1f CPU s\n", set, x.Name, r.cpu)
		b.SkipNow() // as in BenchmarkWitnesses
	})
}
