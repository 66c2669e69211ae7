package planted

import (
	"encoding/json"
	"fmt"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// FirstRecording and the seeds after it stand for the recordings of Apache Kafka (sim/brokers/oracle).
const FirstRecording uint64 = 1 << 63

// Order asks for one run.
type Order struct {
	Seed uint64
	On   []int // the mutants that are on
}

// Outcome is the result of a run.
type Outcome struct {
	Failure string // "" if the run passed
	Changed []int  // the mutants that changed a value, or would have if they were on
	Cost    int64  // grows with the time of the run, and is the same on every machine
	Replay  string // the command for this run without mutants
}

// Serve reads orders from standard input, and writes their outcomes to standard output. The process ends with its
// input, also during a run, and when its heap exceeds maxHeap bytes.
func Serve(maxHeap uint64, run func(seed uint64) Outcome) {
	debug.SetMaxStack(64 << 20)
	go watchHeap(maxHeap)
	orders := make(chan Order)
	go func() {
		for in := json.NewDecoder(os.Stdin); ; {
			var o Order
			if in.Decode(&o) != nil {
				os.Exit(0)
			}
			orders <- o
		}
	}()
	for o := range orders {
		clear(on[:])
		clear(changed[:])
		for _, id := range o.On {
			on[id] = true
		}
		out := run(o.Seed)
		for id, c := range changed {
			if c {
				out.Changed = append(out.Changed, id)
			}
		}
		if json.NewEncoder(os.Stdout).Encode(out) != nil {
			return
		}
	}
}

func watchHeap(limit uint64) {
	heap := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
	for range time.Tick(50 * time.Millisecond) {
		if metrics.Read(heap); heap[0].Value.Uint64() > limit {
			fmt.Fprintf(os.Stderr, "more than %d MiB of memory\n", limit>>20)
			os.Exit(1)
		}
	}
}
