package growth

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"trial/sim/testkit/testapp"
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

const goTests = "tests/benchmarks/growth/testdata/orders"

// An executor builds its program, and returns a function that makes the command for a size, or nil if it refuses that size.
var executors = []struct {
	name  string
	build func(*testing.B) func(Size) *exec.Cmd
}{
	{"Run", func(b *testing.B) func(Size) *exec.Cmd {
		binary := filepath.Join(b.TempDir(), "orders.test")
		suite.Must(b, exec.Command("go", "test", "-C", suite.Path(goTests), "-c", "-o", binary))
		return goTest(binary, "TestRun")
	}},
	{"Live", func(b *testing.B) func(Size) *exec.Cmd {
		return goTest(usertest.Deterministic(b, goTests), "TestLive")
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
					if command(ParseSize(b, name)) == nil {
						continue
					}
					b.Run(name, func(b *testing.B) { before = measure(b, command, ParseSize(b, name), before) })
				}
			}
		})
	}
}

type cost struct{ seconds, megabytes float64 }

// measure reports the cost of a size, and compares it with that of a tenth of the size, unless that is zero.
func measure(b *testing.B, command func(Size) *exec.Cmd, s Size, tenth cost) (c cost) {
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
func goTest(binary, test string) func(Size) *exec.Cmd {
	return func(s Size) *exec.Cmd {
		cmd := exec.Command(binary, "-test.run=^"+test+"$")
		cmd.Env = append(os.Environ(), "SIZE="+s.Text, "SIM_SEED=fixed", "SIM_RUNS=1")
		return cmd
	}
}

// replay runs a plan in which a leader is killed.
func replay(b *testing.B) func(Size) *exec.Cmd {
	simrun, file := suite.Simrun(b), filepath.Join(b.TempDir(), "orders.plan")
	return func(s Size) *exec.Cmd {
		var plan strings.Builder
		fmt.Fprintf(&plan, "plan 2\nfor %.0fs\nelr true\nset offsets.topic.num.partitions=3\n", (SendFor + s.Idle).Seconds())
		for _, topic := range s.TopicNames() {
			fmt.Fprintf(&plan, "topic %s partitions=%d replicas=3 min.insync.replicas=2\n", topic, s.Partitions)
		}
		for i := range s.Consumers {
			fmt.Fprintf(&plan, "do 1s consumer billing-%d group.id=billing topics=%s auto.offset.reset=earliest\n", i+1, strings.Join(s.TopicNames(), ","))
		}
		fmt.Fprintln(&plan, "do 1s producer shop acks=all")
		sends := max(20, s.Topics) // each line has a value, and a plan at most 4 MiB
		for i := range sends {
			fmt.Fprintf(&plan, "do %dms send shop %s count=%d value=%s\n", 1000+i*18_000/sends, s.TopicNames()[i%s.Topics], s.Records/sends, s.Value(i))
		}
		fmt.Fprintln(&plan, "faults\n8s kill leader of orders-0 for 3s")
		usertest.Must(b, os.WriteFile(file, []byte(plan.String()), 0o666))
		return exec.Command(simrun, "replay", file)
	}
}

// try runs one round in which an instance is killed. The service reads only the first topic.
func try(b *testing.B) func(Size) *exec.Cmd {
	simrun, app := suite.Simrun(b), suite.Build(b, "tests/internal/app")
	return func(s Size) *exec.Cmd {
		faults, rate := "3s kill app-1 for 1s", float64(s.Records)/SendFor.Seconds()
		if rate > 1000 { // try's limit
			return nil
		}
		if s.Idle > 0 {
			faults += fmt.Sprintf("; 5s silence for %.0fs", s.Idle.Seconds())
		}
		cmd := exec.Command(simrun, "try", "--jobs=1", "--artifacts=", "--in=orders", "--out=invoices", "--faults="+faults,
			fmt.Sprint("--partitions=", s.Partitions), fmt.Sprint("--replicas=", s.Consumers), fmt.Sprint("--rate=", rate),
			"--value={{id}} "+s.Value(0))
		for _, topic := range s.TopicNames()[1:] {
			cmd.Args = append(cmd.Args, "--topic="+topic)
		}
		cmd.Args = append(cmd.Args, "--", app, testapp.Service)
		return cmd
	}
}
