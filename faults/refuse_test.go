package faults_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"trial/engine"
	"trial/faults"
)

func TestGeneratedRefusalsRoundTrip(t *testing.T) {
	classes := []faults.RefusedClass{{"vote", []string{"A", "B"}, true}, {"fetch", []string{"C"}, false}}
	total := 0
	for seed := range uint64(30) {
		want := faults.DrawRefusals(engine.NewStream(seed, "refusals"), scope, classes)
		got, err := faults.Parse(want.String())
		if d := cmp.Diff(want, got); err != nil || d != "" {
			t.Fatalf("seed %d: %v\n%s", seed, err, d)
		}
		total += len(want)
	}
	if total == 0 {
		t.Error("no fault was generated")
	}
}

func TestIncompleteRefusalsAreRejected(t *testing.T) {
	for _, line := range []string{
		"1s refuse vote to n1 with A for 1s", "1s refuse fetch of t at n1 with A for 1s", "1s refuse fetch of from c1 with A for 1s",
		"1s refuse vote at n1 for 1s", "1s refuse vote at n1 with for 1s", "1s refuse vote at n1 with A", "1s hold vote at n1 for 1s",
	} {
		if f, err := faults.ParseFault(line); err == nil {
			t.Errorf("%q was read as %q", line, f)
		}
	}
}

func TestATextWithoutQuotesGetsItsCorrection(t *testing.T) {
	for text, want := range map[string]string{"statement EXEC": `statement "EXEC"`, "one-call 'POST /pay'": `one-call "POST /pay"`} {
		_, err := faults.ParseFault("0s refuse " + text + " at db with any for 1s")
		if err == nil || !strings.Contains(err.Error(), "write: refuse "+want) {
			t.Errorf("%s: %v", text, err)
		}
	}
}
