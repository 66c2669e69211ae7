package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
)

// fileWith returns the name of a new file.
func fileWith(t *testing.T, text string) string {
	name := filepath.Join(t.TempDir(), "input")
	if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return name
}

const smallPlan = "plan 1\nfor 1s\nbrokers 3\ntopic t partitions=1 replicas=3\n"

func TestInputAboveTheLimitsIsRefused(t *testing.T) {
	image := fileWith(t, "")
	if err := os.Truncate(image, 40<<20); err != nil {
		t.Fatal(err)
	}
	topics := func(n, partitions int) string {
		var b strings.Builder
		for i := range n {
			fmt.Fprintf(&b, "topic t%d partitions=%d replicas=3\n", i, partitions)
		}
		return fileWith(t, smallPlan+b.String())
	}
	const shop = "../../sim/strimzi/testdata/shop-persistent.yaml"
	for _, c := range []struct {
		args []string
		want string
	}{
		{[]string{"--seeds", "100000001"}, "--seeds 100000001: the limit is 100,000,000"},
		{[]string{"run", "--jobs", "4097"}, "--jobs 4097: the limit is 4,096"},
		{[]string{"run", "--cluster", shop, "--seeds", "10001"}, "the limit is 10,000"},
		{[]string{"matrix", "--seeds", "10001"}, "the limit is 10,000"},
		{[]string{"delivery", "--seeds", "100000001"}, "the limit is"},
		{[]string{"hunt", "--seeds", "100000001"}, "the limit is"},
		{[]string{"hunt", "--manifest", "--jobs", "4097"}, "the limit is"},
		{[]string{"why", "1", "--futures", "10001"}, "the limit is"},
		{[]string{"run", "--cluster", image}, "the limit for all Strimzi files together is 32 MiB"},
		{[]string{"replay", image}, "the limit for a plan is 4 MiB"},
		{[]string{"play", image}, "the limit for a plan is 4 MiB"},
		{[]string{"collect", image}, "the limit for a line is 16 MiB"},
		{[]string{"replay", fileWith(t, smallPlan+strings.Repeat("\n", 30_000))}, "the limit for a plan is 30000 lines"},
		{[]string{"replay", topics(10_000, 1)}, "10001 topics; the limit is 10000"},
		{[]string{"replay", topics(4, 10_000)}, "replicas of partitions; the limit is 100000"},
		{[]string{"replay", fileWith(t, smallPlan+"set offsets.topic.num.partitions=2000000000\n")}, "2000000000 partitions; the limit is 10000"},
		{[]string{"replay", fileWith(t, smallPlan+"client c producer headers=2000000000\n")}, "headers=2000000000: the limit is 10000"},
		{[]string{"replay", fileWith(t, smallPlan+"client c worker output=7\n")}, "with topics=1, input is at most 1"},
	} {
		if code, _, errs := simrun(t, c.args...); code != cli.ExitUsage || !strings.Contains(trytest.Unbroken(errs), c.want) {
			t.Errorf("%q: exit %d, want %q:\n%.300s", c.args, code, c.want, errs)
		}
	}
}

func TestControlCharactersOfFilesAreEscaped(t *testing.T) {
	part := fileWith(t, `{"seed":"1","hash":"1","verdict":"fail","reason":"fail: \u001b[2J\u009b\u202e"}`)
	kafka := fileWith(t, `{"apiVersion":"kafka.strimzi.io/v1","kind":"\u001b[2J\u009b\u202e"}`)
	for _, args := range [][]string{{"collect", part}, {"collect", part, "--json"}, {"run", "--cluster", kafka}} {
		if _, out, errs := simrun(t, args...); !strings.Contains(out+errs, `\u001b[2J\u009b\u202e`) {
			t.Errorf("%q: %q", args, out+errs)
		}
	}
}
