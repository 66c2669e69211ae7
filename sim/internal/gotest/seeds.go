package gotest

import (
	"crypto/rand"
	"encoding/binary"
	"hash/fnv"
	"os"
	"strconv"
	"testing"
	"time"

	"trial/internal/machine/testcache"
	"trial/sim/climate"
)

// The environment variables that select the runs.
const (
	EnvSeed   = "SIM_SEED"   // one seed, or one of the words below
	EnvShrunk = "SIM_SHRUNK" // what shrinking has left of this seed
	EnvRuns   = "SIM_RUNS"   // number of seeds, or a time
	EnvPlan   = "SIM_PLAN"   // a plan file
)

// ShortSeeds is the number of seeds with -short, and the minimum for a test that runs seeds for a time.
const ShortSeeds = 3

// The words of SIM_SEED.
const (
	RandomWord = "random" // fresh seeds
	FixedWord  = "fixed"  // those of the test's name, also with Config.RandomSeeds
)

// Seeds says which seeds a test runs.
type Seeds struct {
	Count  int
	Time   time.Duration // replaces Count
	Fresh  bool
	Single bool // SIM_SEED names the only seed
	Pinned bool // by FixedWord
	base   uint64
}

// SelectSeeds returns the seeds that a test's config asks for, unless the environment or -short overrides them.
func SelectSeeds(t testing.TB, count int, duration time.Duration, random bool) Seeds {
	t.Helper()
	s := Seeds{base: Hash(t.Name()), Count: count, Time: duration}
	switch word := os.Getenv(EnvSeed); word {
	case "", RandomWord:
		s.Fresh = random || word == RandomWord
	case FixedWord:
		s.Pinned = true
	default:
		seed, err := climate.ParseSeed(word)
		if err != nil {
			t.Fatalf("%s: %v; %s and %s are possible, too", EnvSeed, err, RandomWord, FixedWord)
		}
		return Seeds{base: seed, Count: 1, Single: true}
	}
	if s.Fresh {
		s.base = FreshSeed()
		testcache.Avoid()
	}
	if text := os.Getenv(EnvRuns); text != "" {
		count, errCount := strconv.Atoi(text)
		s.Count = count
		s.Time, _ = time.ParseDuration(text)
		if (errCount != nil || count < 1) && s.Time <= 0 {
			t.Fatalf("%s=%q is not a number of runs; write a number such as 1000, or a time such as 5m", EnvRuns, text)
		}
	} else if testing.Short() && (s.Time > 0 || s.Count > ShortSeeds) {
		s.Count, s.Time = ShortSeeds, 0
	}
	return s
}

// Seed returns the seed of the test's i-th run.
func (s Seeds) Seed(i int) uint64 {
	if s.Single {
		return s.base
	}
	return mix(s.base + uint64(i))
}

// Shrunk returns the value of SIM_SHRUNK. It fails the test if that has no seed to belong to.
func (s Seeds) Shrunk(t testing.TB) string {
	t.Helper()
	shrunk := os.Getenv(EnvShrunk)
	if shrunk != "" && !s.Single {
		t.Fatalf("%s needs the %s from the same replay command", EnvShrunk, EnvSeed)
	}
	return shrunk
}

// MustFit fails a test whose time for seeds exceeds the -timeout. spent is time that has passed already, and counts for the seeds.
func (s Seeds) MustFit(t testing.TB, spent time.Duration) {
	t.Helper()
	if end := Deadline(t); !end.IsZero() && s.Time > 0 && s.Time > time.Until(end)+spent {
		t.Fatalf("running seeds for %v would exceed go test's -timeout; add -timeout 0", s.Time)
	}
}

// IsSampled reports whether the seed with an index runs twice, to check that the test is deterministic.
func IsSampled(i int) bool { return i < 2 || i%10 == 0 }

// FreshSeed returns a number from the operating system. The deterministic runtime fixes the start of math/rand.
func FreshSeed() uint64 {
	var b [8]byte
	_, _ = rand.Read(b[:]) // it never fails
	return binary.LittleEndian.Uint64(b[:])
}

// Hash returns a hash that is the same in every process and release.
func Hash(text string) uint64 {
	h := fnv.New64a()
	_, _ = h.Write([]byte(text))
	return h.Sum64()
}

// mix spreads neighbouring numbers over all 64 bits (splitmix64).
func mix(x uint64) uint64 {
	x += 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
