package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"trial/internal/tier"
)

// projects is the directory with an example project for each language.
const projects = root + "/examples/languages"

// languages has, for each project, the commands that install the packages, run the example with a process, and run
// the one with Testcontainers.
var languages = map[string]struct{ install, process, container string }{
	"java":   {"", "mvn -B -q test -Dtest=ProcessTest", "mvn -B -q test -Dtest=ContainerTest"},
	"python": {"python3 -m venv venv && venv/bin/pip install -q -r requirements.txt", "venv/bin/pytest test_process.py", "venv/bin/pytest test_container.py"},
	"node":   {"npm install --no-audit --no-fund --omit=optional", "node --test process.test.mjs", "node --test container.test.mjs"},
	"dotnet": {"", "dotnet test --filter ProcessTest", "dotnet test --filter ContainerTest"},
	"rust":   {"", "cargo test process", "cargo test container"},
}

func TestTheGuideQuotesTheExampleInPython(t *testing.T) {
	source, err := os.ReadFile(projects + "/python/test_process.py")
	if err != nil {
		t.Fatal(err)
	}
	_, block, found := strings.Cut(documents(t)["docs/guide/broker.md"], "```python\n")
	block, _, _ = strings.Cut(block, "```")
	if !found || !strings.Contains(string(source), block) {
		t.Errorf("docs/guide/broker.md must quote a part of test_process.py, but has:\n%s", block)
	}
}

// The examples need the tools and the packages of their languages. Those with Testcontainers also need a container
// engine with the image.
func TestExamplesInOtherLanguages(t *testing.T) {
	tier.Need(t, tier.Full, "it installs packages of five languages")
	bin := t.TempDir()
	if out, err := exec.Command("go", "build", "-o", bin, ".").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	t.Setenv("PATH", bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	t.Setenv("TMPDIR", t.TempDir()) // for the data of killed brokers
	for _, name := range sortedKeys(languages) {
		l := languages[name]
		t.Run("process/"+name, func(t *testing.T) { runProject(t, name, l.install, l.process) })
		t.Run("container/"+name, func(t *testing.T) { runProject(t, name, l.install, l.container) })
	}
}

// runProject runs commands in a copy of the project of a language.
func runProject(t *testing.T, language string, commands ...string) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(filepath.Join(projects, language))); err != nil {
		t.Fatal(err)
	}
	for _, line := range slices.DeleteFunc(commands, func(c string) bool { return c == "" }) {
		cmd := exec.Command("sh", "-c", line)
		cmd.Dir = dir
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", line, err, tail(string(out)))
		}
		t.Logf("%s\n%s", line, tail(string(out)))
	}
}
