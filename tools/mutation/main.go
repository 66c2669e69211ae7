// Command mutation measures which share of random small bugs in the engine a hunt detects:
//
//	go run ./tools/mutation
//
// A mutant drops a statement, a guard or an operand of && or ||, or moves the boundary of a comparison. All mutants of
// a sample are in one binary, each behind a switch. A seed first runs with all of them off, which shows those that
// would change a value. Then it runs with these on. At the end the recordings of Apache Kafka (sim/brokers/oracle) are
// replayed with the mutants that are left. GOMAXPROCS is the number of processes.
//
// # Invariants
//
//   - no source file is changed: the compiler gets an overlay
//   - a mutant is detected only if a seed passes without mutants, and fails with this one alone
//   - the same source and flags give the same mutants and runs; only the limit for a hang is in real time
//
// Not here: the bugs that were planted by hand (internal/mutant).
package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"

	"trial/tools/mutation/planted"
)

type options struct {
	seed           uint64
	mutants, seeds int
	packages       string
	out, retry     string
}

const (
	runner     = "./tools/mutation/runner"                 // the command that gets the mutants
	recordings = "sim/brokers/oracle/testdata/*.recording" // the files that the runner can replay
	patience   = 20 * time.Second
)

func main() {
	var o options
	flag.Uint64Var(&o.seed, "seed", 0, "chooses the mutants, and is the first seed of the hunt (default: a new one)")
	flag.IntVar(&o.mutants, "mutants", 200, "number of mutants")
	flag.IntVar(&o.seeds, "seeds", 200, "number of seeds of the hunt")
	flag.StringVar(&o.packages, "packages", "./engine/kafka/...", "packages that get mutants, separated by commas")
	flag.StringVar(&o.out, "out", "", "write the result to this JSON `file`, also during the hunt")
	flag.StringVar(&o.retry, "retry", "", "plant the mutants that are not detected in this `file` of -out, instead of new ones")
	flag.Parse()
	if flag.NArg() > 0 {
		fmt.Fprintf(os.Stderr, "mutation: unexpected argument %q; -packages selects packages\n", flag.Arg(0))
		os.Exit(2)
	}
	o.seed = cmp.Or(o.seed, 1+rand.Uint64N(1e9))
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := measure(ctx, o, os.Stdout, os.Stderr)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "mutation:", err)
		os.Exit(1)
	}
}

// measure plants, hunts and reports. A hunt that is interrupted reports what it has found.
func measure(ctx context.Context, o options, stdout, log io.Writer) error {
	if o.mutants < 1 || o.mutants > planted.Max || o.seeds < 1 {
		return fmt.Errorf("-mutants must be from 1 to %d, and -seeds at least 1", planted.Max)
	}
	if o.seed > planted.FirstRecording-uint64(o.seeds) {
		return fmt.Errorf("the seeds must be below %d", planted.FirstRecording)
	}
	module, err := exec.CommandContext(ctx, "go", "list", "-m", "-f", "{{.Dir}}", "trial").Output()
	if err != nil {
		return fmt.Errorf("run this command in Trial's repository: go list: %w", err)
	}
	root := strings.TrimSpace(string(module))
	h := &hunt{log: log}
	if h.Mutants, err = choose(root, o, stdout); err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "mutation")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	binary, err := build(ctx, root, runner, dir, h.Mutants)
	if err != nil {
		return err
	}
	workers := newPool(binary, runtime.GOMAXPROCS(0), patience)
	defer workers.close()
	h.run = func(order planted.Order) (planted.Outcome, error) { return workers.run(ctx, order) }
	for i := 0; i < o.seeds && err == nil; i += batchSize {
		if err = h.try(o.seed+uint64(i), min(batchSize, o.seeds-i)); o.out != "" {
			err = errors.Join(err, writeJSON(o.out, h))
		}
	}
	if err == nil {
		detected, changing := count(h.Mutants)
		fmt.Fprintf(stdout, "the hunt alone has detected %d of the %d mutants that changed a value in it\n", detected, changing)
		err = replayAll(h, root, o)
	}
	h.report(stdout)
	if err == nil && h.Seeds == 0 {
		return errors.New("every seed fails without a mutant, so nothing was measured")
	}
	return err
}

func replayAll(h *hunt, root string, o options) error {
	files, err := fs.Glob(os.DirFS(root), recordings)
	for i := 0; i < len(files) && err == nil; i++ {
		err = h.replay(i)
	}
	if o.out != "" {
		err = errors.Join(err, writeJSON(o.out, h))
	}
	return err
}

// choose returns a new sample, or what is left of an earlier one.
func choose(root string, o options, stdout io.Writer) ([]*mutant, error) {
	var earlier hunt
	if o.retry != "" {
		text, err := os.ReadFile(o.retry)
		if err != nil {
			return nil, fmt.Errorf("-retry: %w", err)
		}
		if json.Unmarshal(text, &earlier) != nil || len(earlier.Mutants) == 0 || len(earlier.Mutants) > planted.Max || slices.Contains(earlier.Mutants, nil) {
			return nil, fmt.Errorf("-retry: %s is not a file that -out has written", o.retry)
		}
	}
	all, err := population(root, strings.Split(o.packages, ","))
	if err != nil {
		return nil, err
	}
	if o.retry == "" {
		sample := draw(all, o.seed, o.mutants)
		fmt.Fprintf(stdout, "-seed %d: %d of %d possible mutants of %s\n", o.seed, len(sample), len(all), o.packages)
		return sample, nil
	}
	sample, gone := undetected(all, earlier.Mutants)
	for _, m := range gone {
		fmt.Fprintf(stdout, "not found in %s: %v\n", o.packages, m)
	}
	if len(sample) == 0 {
		return nil, fmt.Errorf("-retry: no mutant of %s is left to detect", o.retry)
	}
	fmt.Fprintf(stdout, "-seed %d: %d mutants of %s; they are no random sample\n", o.seed, len(sample), o.retry)
	return sample, nil
}
