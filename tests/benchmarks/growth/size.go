// Package growth measures how CPU time and peak memory grow with the size of a test. It changes one size of the README's
// test at a time, and runs it through simtest.Run, simtest.Live, a plan and simrun try, each in a process of its own.
//
//	go test -C tests -benchtime 1x -bench Growth/Run/partitions ./benchmarks/growth
//
// To profile one size, run its test directly:
//
//	SIZE=partitions=1000,consumers=20 SIM_RUNS=1 go test -C tests -run TestRun -cpuprofile cpu.out ./benchmarks/growth/testdata/orders
package growth

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"
)

// Size is the size of the README's test. Partitions counts those of one topic, and Bytes those of one record.
type Size struct {
	Text                                          string
	Partitions, Topics, Consumers, Records, Bytes int
	Idle                                          time.Duration // after the last record
}

// SendFor is the time over which the records are spread.
const SendFor = 20 * time.Second

// ParseSize reads changes to the README's sizes, as in "partitions=30,idle=3600". idle counts seconds.
func ParseSize(t testing.TB, text string) Size {
	s, idle := Size{Text: text, Partitions: 3, Topics: 1, Consumers: 2, Records: 200}, 0
	fields := map[string]*int{"partitions": &s.Partitions, "topics": &s.Topics, "consumers": &s.Consumers, "records": &s.Records, "bytes": &s.Bytes, "idle": &idle}
	for change := range strings.SplitSeq(text, ",") {
		name, value, _ := strings.Cut(change, "=")
		n, err := strconv.Atoi(value)
		if err != nil || fields[name] == nil {
			t.Fatalf("%q is not a size such as partitions=30", change)
		}
		*fields[name] = n
	}
	s.Idle = time.Duration(idle) * time.Second
	return s
}

// TopicNames returns the topics, of which the first is "orders".
func (s Size) TopicNames() []string {
	names := []string{"orders"}
	for i := 1; i < s.Topics; i++ {
		names = append(names, fmt.Sprint("orders", i))
	}
	return names
}

// Value returns the value of the record with a number.
func (s Size) Value(i int) string { return fmt.Sprintf("%0*d", s.Bytes, i) }
