// Package frontends searches for the bug that SEARCH_BUG names, as in tuned/stale-read or tuned/stale-read/fixed.
package frontends

import (
	"os"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"trial/sim/simtest"
	"trial/sim/simtest/gen"
	"trial/tests/benchmarks/search"
)

func selected(t testing.TB) (name string, cfg simtest.Config, test func(*simtest.Cluster)) {
	path, fixed := strings.CutSuffix(os.Getenv("SEARCH_BUG"), "/fixed")
	if path == "" {
		t.Skip("SEARCH_BUG is not set")
	}
	set, name, _ := strings.Cut(path, "/")
	for _, b := range search.Sets[set] {
		if b.Name == name {
			cfg, test = b.Test(fixed)
			return name, cfg, test
		}
	}
	t.Fatalf("SEARCH_BUG=%s: no such bug", path)
	return
}

func TestSeeds(t *testing.T) {
	name, cfg, test := selected(t)
	t.Run(name, func(t *testing.T) { simtest.Run(t, cfg, test) }) // the name gives each bug its own default seeds
}

func TestRapid(t *testing.T) {
	_, cfg, test := selected(t)
	rapid.Check(t, func(t *rapid.T) { gen.Run(t, cfg, test) })
}

func FuzzBug(f *testing.F) {
	_, cfg, test := selected(f)
	simtest.Fuzz(f, cfg, test)
}
