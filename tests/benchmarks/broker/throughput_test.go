// Package broker measures Trial's broker in real time. It needs an idle computer, Java and Maven.
//
// Each figure is the median of seven 1.5-second measurements of simrun bench, which differ by up to a quarter. The
// workload acks-all has one idempotent producer. Outside the raw workloads, the client takes up to half of the CPU
// time.
//
// simrun size assumes Trial's CPU time with acks=all and two followers: 0.32 ms per batch and 3.2 s per GB on AMD EPYC.
// A replica needs 7 to 10 kB of memory (go test ./cmd/simrun -bench Elections).
package broker

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"trial/tests/internal/suite"
	"trial/tools/evidence"
)

const benchFlags = "--engine kafka:4.4.0 --engine trial --engine trial,processes=3 --rounds 7 " +
	"--workloads acks-all,raw-acks-all,raw-fetch"

// shown are the metrics of the table. One with workloads is shown only for those.
var shown = map[string]struct {
	title     string
	unit      float64
	workloads []string
}{
	"recordsPerSecond": {"thousand records a second", 1e3, nil},
	"memoryBytes":      {"memory in MB", 1e6, []string{"acks-all"}},
}

func BenchmarkThroughput(b *testing.B) {
	args := append([]string{"bench", "--json", "--artifacts", ""}, strings.Fields(benchFlags)...)
	output := suite.Must(b, exec.Command(suite.Simrun(b), args...))
	var result struct {
		Rows []struct {
			Workload, Metric string
			Cells            []struct{ Median, Ratio float64 }
		}
	}
	err := json.Unmarshal([]byte(output), &result)
	if err != nil {
		b.Fatal(err)
	}
	table := evidence.Table{Name: "throughput", Command: "go test -C tests -timeout 1h -bench Throughput ./benchmarks/broker"}
	table.Add("workload", "Kafka 4.4.0", "Trial", "Trial in three processes", "Trial ÷ Kafka")
	for _, row := range result.Rows {
		metric, ok := shown[row.Metric]
		if !ok || metric.workloads != nil && !slices.Contains(metric.workloads, row.Workload) {
			continue
		}
		if len(row.Cells) != 3 {
			b.Fatalf("a target lacks %s of %s", row.Metric, row.Workload)
		}
		median := func(i int) string { return rounded(row.Cells[i].Median / metric.unit) }
		table.Add("`"+row.Workload+"`, "+metric.title, median(0), median(1), median(2), rounded(row.Cells[1].Ratio))
	}
	err = table.Write(suite.Path())
	if err != nil {
		b.Fatal(err)
	}
}

// rounded has three digits, or all digits before the point.
func rounded(x float64) string {
	if x >= 100 {
		return fmt.Sprintf("%.0f", x)
	}
	return fmt.Sprintf("%.3g", x)
}
