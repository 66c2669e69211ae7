package main

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"sync"

	"trial/internal/data/xslices"
	"trial/tools/mutation/planted"
)

const (
	// Most mutants that are detected at all fail their first run, so each has that one alone. Later runs mostly pass, and
	// up to groupSize mutants share one. Larger groups would hide more failures: one mutant can keep another from acting.
	groupSize = 12
	// batchSize seeds are planned together. It is fixed, so the result does not depend on the number of processes.
	batchSize = 10
)

// hunt decides which mutants are on in which runs. Its exported fields are the saved result.
type hunt struct {
	Mutants  []*mutant
	Seeds    int      // seeds that pass without a mutant
	BadSeeds []string // the others, with their failures

	run func(planted.Order) (planted.Outcome, error) // called concurrently
	log io.Writer
}

// result is a run that has ended.
type result struct {
	planted.Order
	planted.Outcome
}

// try runs n seeds without mutants, and then with those that would have changed a value.
func (h *hunt) try(first uint64, n int) error {
	passed, err := h.runPlain(first, n)
	if err != nil {
		return err
	}
	h.Seeds += len(passed)
	var alone, together []planted.Order
	for _, r := range passed {
		for _, id := range r.Changed {
			if len(h.Mutants[id].tried) == 0 {
				alone = append(alone, h.order(r.Seed, id))
			}
		}
	}
	if err := h.judge(alone); err != nil {
		return err
	}
	for _, r := range passed {
		alive := xslices.Filter(r.Changed, func(id int) bool { return h.Mutants[id].Failure == "" && !slices.Contains(h.Mutants[id].tried, r.Seed) })
		slices.SortStableFunc(alive, func(a, b int) int { return len(h.Mutants[a].tried) - len(h.Mutants[b].tried) })
		if len(alive) > 0 {
			together = append(together, h.order(r.Seed, alive[:min(len(alive), groupSize)]...))
		}
	}
	return h.judge(together)
}

// replay compares the mutants that the hunt has not detected with a recording of Apache Kafka.
func (h *hunt) replay(recording int) error {
	const together = 4 // a recording is tried only once, so few mutants may hide each other
	passed, err := h.runPlain(planted.FirstRecording+uint64(recording), 1)
	if len(passed) == 0 {
		return err
	}
	var orders []planted.Order
	for ids := range slices.Chunk(xslices.Filter(passed[0].Changed, func(id int) bool { return h.Mutants[id].Failure == "" }), together) {
		orders = append(orders, h.order(passed[0].Seed, ids...))
	}
	return h.judge(orders)
}

// runPlain returns the runs that pass without mutants, the cheapest first.
func (h *hunt) runPlain(first uint64, n int) (passed []result, err error) {
	orders := make([]planted.Order, n)
	for i := range orders {
		orders[i].Seed = first + uint64(i)
	}
	results, err := h.runAll(orders)
	for _, r := range results {
		if r.Failure == "" {
			passed = append(passed, r)
			continue
		}
		line := fmt.Sprintf("%s fails without a mutant: %s\n  %s", runName(r.Seed), oneLine(r.Failure), r.Replay)
		h.BadSeeds = append(h.BadSeeds, line)
		fmt.Fprintln(h.log, line)
	}
	slices.SortStableFunc(passed, func(a, b result) int { return cmp.Compare(a.Cost, b.Cost) })
	return passed, err
}

func (h *hunt) order(seed uint64, ids ...int) planted.Order {
	for _, id := range ids {
		h.Mutants[id].tried = append(h.Mutants[id].tried, seed)
	}
	return planted.Order{Seed: seed, On: ids}
}

// judge runs orders with mutants. It halves a group that fails: only a mutant that fails alone is detected.
func (h *hunt) judge(orders []planted.Order) error {
	var parts []planted.Order
	results, err := h.runAll(orders)
	for _, r := range results {
		alive := xslices.Filter(r.On, func(id int) bool { return h.Mutants[id].Failure == "" })
		if r.Failure == "" || len(r.On) == 1 {
			h.record(r, alive)
			continue
		}
		for part := range slices.Chunk(alive, (len(r.On)+1)/2) {
			parts = append(parts, planted.Order{Seed: r.Seed, On: part})
		}
	}
	if len(parts) > 0 {
		return h.judge(parts)
	}
	return err
}

func (h *hunt) record(r result, ids []int) {
	for _, id := range ids {
		if m := h.Mutants[id]; slices.Contains(r.Changed, id) {
			m.Runs++
			if m.Seed, m.Failure = r.Seed, oneLine(r.Failure); m.Failure != "" {
				fmt.Fprintf(h.log, "detected in its run %d, %s: %v\n  %s\n", m.Runs, runName(r.Seed), m, m.Failure)
			}
		}
	}
}

// runAll returns the results of all orders, or none after an error.
func (h *hunt) runAll(orders []planted.Order) ([]result, error) {
	results, errs := make([]result, len(orders)), make([]error, len(orders))
	var all sync.WaitGroup
	for i, o := range orders {
		results[i].Order = o
		all.Go(func() { results[i].Outcome, errs[i] = h.run(o) })
	}
	all.Wait()
	if err := cmp.Or(errs...); err != nil {
		return nil, err
	}
	return results, nil
}

func runName(seed uint64) string {
	if seed >= planted.FirstRecording {
		return fmt.Sprint("recording ", seed-planted.FirstRecording+1)
	}
	return fmt.Sprint("seed ", seed)
}
