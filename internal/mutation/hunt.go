package main

import (
	"fmt"
	"io"
	"slices"

	"trial/internal/mutation/planted"
	"trial/internal/xslices"
)

// Most mutants that are detected at all fail their first run, so each has that one alone. Later runs mostly pass, and
// up to groupSize mutants share one. Larger groups would hide more failures: one mutant can keep another from acting.
const groupSize = 12

// hunt decides which mutants are on in which runs. Its exported fields are the saved result.
type hunt struct {
	Mutants  []*mutant
	Seeds    int      // seeds that pass without a mutant
	BadSeeds []string // the others, with their failures

	run func(planted.Order) (planted.Outcome, error)
	log io.Writer
}

// try runs a seed without mutants, and then with those that would have changed a value.
func (h *hunt) try(seed uint64) error {
	plain, err := h.run(planted.Order{Seed: seed})
	if err != nil {
		return err
	}
	if plain.Failure != "" {
		line := fmt.Sprintf("seed %d fails without a mutant: %s\n  %s", seed, oneLine(plain.Failure), plain.Replay)
		h.BadSeeds = append(h.BadSeeds, line)
		fmt.Fprintln(h.log, line)
		return nil
	}
	h.Seeds++
	alive := xslices.Filter(plain.Changed, func(id int) bool { return h.Mutants[id].Failure == "" })
	slices.SortStableFunc(alive, func(a, b int) int { return h.Mutants[a].tries - h.Mutants[b].tries })
	for ; len(alive) > 0 && h.Mutants[alive[0]].tries == 0; alive = alive[1:] {
		if err := h.tryTogether(seed, alive[:1]); err != nil {
			return err
		}
	}
	return h.tryTogether(seed, alive[:min(len(alive), groupSize)])
}

// tryTogether runs a seed with some mutants on. It halves a group that fails: only a mutant that fails alone is detected.
func (h *hunt) tryTogether(seed uint64, ids []int) error {
	if len(ids) == 0 {
		return nil
	}
	out, err := h.run(planted.Order{Seed: seed, On: ids})
	if err != nil {
		return err
	}
	if half := len(ids) / 2; out.Failure != "" && half > 0 {
		if err := h.tryTogether(seed, ids[:half]); err != nil {
			return err
		}
		return h.tryTogether(seed, ids[half:])
	}
	for _, id := range ids {
		m := h.Mutants[id]
		m.tries++
		if !slices.Contains(out.Changed, id) {
			continue
		}
		m.Runs++
		if m.Seed, m.Failure = seed, oneLine(out.Failure); m.Failure != "" {
			fmt.Fprintf(h.log, "detected in its run %d, seed %d: %v\n  %s\n", m.Runs, seed, m, m.Failure)
		}
	}
	return nil
}
