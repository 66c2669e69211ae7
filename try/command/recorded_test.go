package command

import (
	"os"
	"path/filepath"
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/trytest"
)

func TestASavedRunThatLacksSomethingIsRefused(t *testing.T) {
	file := filepath.Join(t.TempDir(), "run.json")
	for text, want := range map[string]string{
		`{`:                                 "the replay line of a failure works without",
		`{}`:                                "has no command line",
		`{"line": {"withheld": ["--"]}}`:    "lacks the command",
		`{"line": {"withheld": ["value"]}}`: "lacks --value",
		`{"line": {"flags": {"exec": ["true"]}}}`:     "--exec is no flag of a replay line",
		`{"line": {"flags": {"replicas": ["many"]}}}`: "many.*--replicas",
	} {
		trytest.Must(0, os.WriteFile(file, []byte(text), 0o666))
		code, _, errs := simrun(t, "try", "--recorded", file)
		trytest.Expect(t, code, trytest.Unbroken(errs), cli.ExitUsage, want)
	}
}
