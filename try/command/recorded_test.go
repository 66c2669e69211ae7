package command

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/internal/testkit/tier"
)

func TestASavedRunSuppliesItsCommandLine(t *testing.T) {
	tier.Need(t, tier.Long, "it runs processes for seconds")
	needVirtualTime(t)
	t.Parallel()
	dir := t.TempDir()
	code, out, _ := simrun(t, "try", "--in", "orders", "--out", "invoices", "-e", "A=x-1,y", "-e", "B=2", "--artifacts", dir, "--shrink-runs", "0", "--", testBinary(), serviceFlag, "commit-first")
	expect(t, code, out, cli.ExitFail, `\nconfirm: +simrun try --confirm --env \S+ --recorded \S+\n`, `\nresult: +FAIL; \d+ of \d+ situations? passed, 1 failed, in \S+\n$`)
	if strings.Count(out, serviceFlag) != 1 {
		t.Errorf("want the command once:\n%s", out)
	}
	saved := []string{"try", "-e", "A=x-1,y", "--recorded", filepath.Join(dir, "run.json")}
	code, out, errs := simrun(t, saved...)
	expect(t, code, out+errs, cli.ExitFail, "bit for bit", `\nlook: +simrun try --at`)
	code, out, errs = simrun(t, append(saved, "-e", "C=3", "--at", "1s", "--on", "app-1", "--exec", "echo $A $B $C")...)
	expect(t, code, out+errs, cli.ExitPass, "^x-1,y 2 3\n")
}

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
		fatal(0, os.WriteFile(file, []byte(text), 0o666))
		code, _, errs := simrun(t, "try", "--recorded", file)
		expect(t, code, unbroken(errs), cli.ExitUsage, want)
	}
}
