package runtimes

import (
	"os"
	"path/filepath"
	"testing"

	"trial/tests/internal/example"
)

func TestTheCacheChangesNoRunAndServesNoChangedJar(t *testing.T) {
	dir, cache := example.Build(t, "examples/programs/java", example.Maven), t.TempDir()
	run := func(cache string) (hash string, entry os.FileInfo) {
		t.Setenv("TRIAL_CACHE", cache)
		r := example.Try(t, dir, "--replicas 1 --faults calm "+example.Copies+"-- java -cp 'target/*' BillingFixed")
		entries, _ := filepath.Glob(cache + "/*/*")
		if r.Verdict != "pass" || len(entries) != 1 {
			t.Fatalf("%s, and the cache has %q", r.Verdict, entries)
		}
		entry, _ = os.Stat(entries[0])
		return r.Runs[0].Hash, entry
	}
	cold, made := run(cache)
	warm, used := run(cache)
	other, _ := run(t.TempDir())
	if warm != cold || other != cold || !os.SameFile(made, used) {
		t.Errorf("hashes %s, %s and %s; the entry was used: %v", cold, warm, other, os.SameFile(made, used))
	}
	_, err := example.Shell(t, dir, "jar uf target/billing.jar pom.xml")
	if err != nil {
		t.Fatal(err)
	}
	_, changed := run(cache)
	if os.SameFile(made, changed) {
		t.Error("the entry was used for a changed jar")
	}
}
