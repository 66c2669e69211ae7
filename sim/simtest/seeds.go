package simtest

import (
	"hash/fnv"
	"os"
	"strconv"
	"testing"
	"time"

	"trial/internal/testcache"
	"trial/sim/cluster"
	"trial/sim/simtest/internal/property"
)

// The environment variables that select the runs.
const (
	envSeed   = "SIM_SEED"   // one seed, or one of the words below
	envShrunk = "SIM_SHRUNK" // what shrinking has left of this seed
	envRuns   = "SIM_RUNS"   // number of seeds, or a time
	envPlan   = "SIM_PLAN"   // a plan file
)

// shortSeeds is the number of seeds with -short.
const shortSeeds = 3

// The words of SIM_SEED.
const (
	randomWord = "random" // fresh seeds
	fixedWord  = "fixed"  // those of the test's name, also with Config.RandomSeeds
)

// Seeds returns n seeds for a test. They are derived from the name of the test, so that they never change. SIM_SEED selects one
// seed, or fresh ones with "random". SIM_RUNS sets their number, and -short limits them to three.
func Seeds(t testing.TB, n int) []uint64 {
	t.Helper()
	s := selectSeeds(t, Config{Seeds: n})
	if s.time > 0 {
		t.Fatalf("%s: this test needs a number of runs, such as 1000, and not a time", envRuns)
	}
	return s.list(0, s.count)
}

// seedSelection says which seeds a test runs.
type seedSelection struct {
	base   uint64
	count  int
	time   time.Duration // replaces count
	single bool          // base is the only seed
	fresh  bool
	pinned bool // by fixedWord
}

func selectSeeds(t testing.TB, cfg Config) seedSelection {
	t.Helper()
	s := seedSelection{base: hashOf(t.Name()), count: cfg.Seeds, time: cfg.SeedsFor}
	switch word := os.Getenv(envSeed); word {
	case "", randomWord:
		s.fresh = cfg.RandomSeeds || word == randomWord
	case fixedWord:
		s.pinned = true
	default:
		seed, err := cluster.ParseSeed(word)
		if err != nil {
			t.Fatalf("%s: %v; %s and %s are possible, too", envSeed, err, randomWord, fixedWord)
		}
		return seedSelection{base: seed, count: 1, single: true}
	}
	if s.fresh {
		s.base = property.FreshSeed()
		testcache.Avoid()
	}
	if text := os.Getenv(envRuns); text != "" {
		count, errCount := strconv.Atoi(text)
		s.count = count
		s.time, _ = time.ParseDuration(text)
		if (errCount != nil || count < 1) && s.time <= 0 {
			t.Fatalf("%s=%q is not a number of runs; write a number such as 1000, or a time such as 5m", envRuns, text)
		}
	} else if testing.Short() && (s.time > 0 || s.count > shortSeeds) {
		s.count, s.time = shortSeeds, 0
	}
	return s
}

func hashOf(name string) uint64 {
	h := fnv.New64a()
	_, _ = h.Write([]byte(name))
	return h.Sum64()
}

func (s seedSelection) seed(i int) uint64 {
	if s.single {
		return s.base
	}
	return mix(s.base + uint64(i))
}

func (s seedSelection) list(first, n int) []uint64 {
	seeds := make([]uint64, n)
	for i := range seeds {
		seeds[i] = s.seed(first + i)
	}
	return seeds
}

// mix spreads neighbouring numbers over all 64 bits (splitmix64).
func mix(x uint64) uint64 {
	x += 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
