// Package strimzi simulates clusters from Strimzi's files, and checks the verdicts for faults and updates.
package strimzi

import (
	"os"
	"testing"

	"trial/internal/machine/lessgc"
	"trial/sim/strimzi"
	"trial/tests/internal/suite"
)

func init() { lessgc.Set() }

func read(t *testing.T, names ...string) []strimzi.File {
	t.Helper()
	var out []strimzi.File
	for _, n := range names {
		data, err := os.ReadFile(suite.Path("sim", "strimzi", "testdata", n))
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, strimzi.File{Name: n, Data: data})
	}
	return out
}

func load(t *testing.T, names ...string) *strimzi.Cluster {
	t.Helper()
	c, err := strimzi.Load(read(t, names...)...)
	if err != nil {
		t.Fatal(err)
	}
	return c
}
