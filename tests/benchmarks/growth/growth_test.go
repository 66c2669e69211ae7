// Package growth measures how CPU time and peak memory grow with the size of a test. It changes one size of the README's
// test at a time, and runs it through simtest.Run, simtest.Live, a plan and simrun try, each in a process of its own.
//
//	go test -C tests -benchtime 1x -bench Growth/Run/partitions ./benchmarks/growth
//
// To profile one size, run its test directly:
//
//	SIZE=partitions=1000,consumers=20 SIM_RUNS=1 go test -C tests -run TestRun -cpuprofile cpu.out ./benchmarks/growth
package growth

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"trial/internal/testkit/testapp"
	"trial/tests/internal/suite"
	"trial/tests/internal/usertest"
)

// maxGrowth is how many times the CPU time and memory may grow from one size to the next, which is ten times as large.
const maxGrowth = 13

var dimensions = []struct {
	name  string
	sizes []int
}{
	{"partitions", []int{3, 30, 300}},
	{"partitions", []int{100, 1000}},
	{"topics", []int{10, 100}},
	{"consumers", []int{20, 200}},
	{"records", []int{2000, 20_000, 200_000}},
	{"bytes", []int{1000, 10_000, 100_000}},
	{"idle", []int{360, 3600}},
}

// An executor builds its program, and returns a function that makes the command for a size.
var executors = []struct {
	name  string
	build func(*testing.B) func(size) *exec.Cmd
}{
	{"Run", func(*testing.B) func(size) *exec.Cmd { return goTest(os.Args[0], "TestRun") }},
	{"Live", func(b *testing.B) func(size) *exec.Cmd {
		return goTest(usertest.Deterministic(b, "tests/benchmarks/growth"), "TestLive")
	}},
	{"plan", replay},
	{"try", try},
}

func BenchmarkGrowth(b *testing.B) {
	for _, e := range executors {
		b.Run(e.name, func(b *testing.B) {
			command := e.build(b)
			for _, d := range dimensions {
				var before cost
				for _, n := range d.sizes {
					name := fmt.Sprint(d.name, "=", n)
					b.Run(name, func(b *testing.B) { before = measure(b, command, parseSize(b, name), before) })
				}
			}
		})
	}
}

type cost struct{ seconds, megabytes float64 }

// measure reports the cost of a size, and compares it with that of a tenth of the size, unless that is zero.
func measure(b *testing.B, command func(size) *exec.Cmd, s size, tenth cost) (c cost) {
	for b.Loop() {
		cmd := command(s)
		suite.Must(b, cmd)
		c.seconds += suite.CPU(cmd).Seconds()
		c.megabytes = max(c.megabytes, float64(cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss)/1024) // Linux counts kB
	}
	c.seconds /= float64(b.N)
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(c.seconds, "cpu-s/op")
	b.ReportMetric(c.megabytes, "peak-MB")
	if tenth != (cost{}) && (c.seconds > maxGrowth*tenth.seconds || c.megabytes > maxGrowth*tenth.megabytes) {
		b.Errorf("the cost grew more than %d times, from %+v to %+v", maxGrowth, tenth, c)
	}
	return c
}

// goTest runs one seed of a test.
func goTest(binary, test string) func(size) *exec.Cmd {
	return func(s size) *exec.Cmd {
		cmd := exec.Command(binary, "-test.run=^"+test+"$")
		cmd.Env = append(os.Environ(), "SIZE="+s.text, "SIM_SEED=fixed", "SIM_RUNS=1")
		return cmd
	}
}

// replay runs a plan in which a leader is killed.
func replay(b *testing.B) func(size) *exec.Cmd {
	simrun, file := suite.Simrun(b), filepath.Join(b.TempDir(), "orders.plan")
	return func(s size) *exec.Cmd {
		var plan strings.Builder
		fmt.Fprintf(&plan, "plan 2\nfor %.0fs\nelr true\nset offsets.topic.num.partitions=3\n", (sendFor + s.idle).Seconds())
		for _, topic := range s.topicNames() {
			fmt.Fprintf(&plan, "topic %s partitions=%d replicas=3 min.insync.replicas=2\n", topic, s.partitions)
		}
		for i := range s.consumers {
			fmt.Fprintf(&plan, "do 1s consumer billing-%d group.id=billing topics=%s auto.offset.reset=earliest\n", i+1, strings.Join(s.topicNames(), ","))
		}
		fmt.Fprintln(&plan, "do 1s producer shop acks=all")
		const sends = 200
		for i := range sends {
			fmt.Fprintf(&plan, "do %dms send shop %s count=%d value=%s\n", 1000+i*90, s.topicNames()[i%s.topics], s.records/sends, s.value(i))
		}
		fmt.Fprintln(&plan, "faults\n8s kill leader of orders-0 for 3s")
		usertest.Must(b, os.WriteFile(file, []byte(plan.String()), 0o666))
		return exec.Command(simrun, "replay", file)
	}
}

// try runs one round in which an instance is killed. The service reads only the first topic.
func try(b *testing.B) func(size) *exec.Cmd {
	simrun, app := suite.Simrun(b), suite.Build(b, "tests/internal/app")
	return func(s size) *exec.Cmd {
		faults := "3s kill app-1 for 1s"
		if s.idle > 0 {
			faults += fmt.Sprintf("; 5s silence for %.0fs", s.idle.Seconds())
		}
		cmd := exec.Command(simrun, "try", "--jobs=1", "--artifacts=", "--in=orders", "--out=invoices", "--faults="+faults,
			fmt.Sprint("--partitions=", s.partitions), fmt.Sprint("--replicas=", s.consumers), fmt.Sprint("--rate=", float64(s.records)/sendFor.Seconds()),
			"--value={{id}} "+s.value(0))
		for _, topic := range s.topicNames()[1:] {
			cmd.Args = append(cmd.Args, "--topic="+topic)
		}
		cmd.Args = append(cmd.Args, "--", app, testapp.Service)
		return cmd
	}
}
