package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
)

func TestCheckOfASavedHistory(t *testing.T) {
	dir := t.TempDir()
	junit := filepath.Join(dir, "junit.xml")
	code, out, errOut := simrun(t, "check", "check/testdata/format-1.jsonl.gz", "--artifacts", dir, "--json", "--junit", junit)
	var r struct{ Verdict, Timeline string }
	if err := json.Unmarshal([]byte(out), &r); code != cli.ExitPass || err != nil || r.Verdict != "pass" {
		t.Fatalf("exit code %d, %v\n%s%s", code, err, out, errOut)
	}
	if _, err := os.Stat(r.Timeline); err != nil {
		t.Error(err)
	}
	if text, _ := os.ReadFile(junit); !strings.Contains(string(text), `failures="0" errors="0"`) {
		t.Errorf("JUnit:\n%s", text)
	}
}

// None of these commands connects.
func TestCheckRejectsWrongInput(t *testing.T) {
	for args, want := range map[string]string{
		"":                                    "--bootstrap HOST:PORT",
		"--bootstrap 127.0.0.1":               "write HOST:PORT",
		"127.0.0.1:9092":                      "for a running cluster write --bootstrap",
		"--for 1m history.jsonl.gz":           "--for applies to a running cluster",
		"--topic-config compact":              "write NAME=VALUE",
		"--command-config missing.properties": "--command-config: open missing.properties",
		"--workloads streams":                 "choose from records, groups, transactions",
		"--bootstrap 127.0.0.1:0":             "is no address",
	} {
		if code, _, errOut := simrun(t, append([]string{"check"}, strings.Fields(args)...)...); code != cli.ExitUsage || !strings.Contains(trytest.Unbroken(errOut), want) {
			t.Errorf("check %s: exit code %d, want %q in: %s", args, code, want, errOut)
		}
	}
}

func TestAUsageErrorOfCheckReplacesTheJUnitFile(t *testing.T) {
	file := fileWith(t, "an earlier pass")
	code, _, _ := simrun(t, "check", "--junit", file, "--workloads", "none")
	trytest.Expect(t, code, readText(t, file), cli.ExitUsage, "<error ", "has no result", "choose from records")
}
