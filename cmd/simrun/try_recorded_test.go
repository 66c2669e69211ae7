package main

import (
	"os"
	"path/filepath"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
)

func TestASavedRunThatLacksSomethingIsRefused(t *testing.T) {
	file := filepath.Join(t.TempDir(), "run.json")
	for text, want := range map[string]string{
		`{`:                                 "the replay: command of a failure works without",
		`{}`:                                "no command line",
		`{"line": {"withheld": ["--"]}}`:    "omits the command",
		`{"line": {"withheld": ["value"]}}`: "omits --value",
		`{"line": {"flags": {"exec": ["true"]}}}`:     "--exec is not allowed in a replay command",
		`{"line": {"flags": {"replicas": ["many"]}}}`: "many.*--replicas",
	} {
		trytest.Must(0, os.WriteFile(file, []byte(text), 0o666))
		code, _, errs := simrun(t, "try", "--recorded", file)
		trytest.Expect(t, code, trytest.Unbroken(errs), cli.ExitUsage, want)
	}
}
