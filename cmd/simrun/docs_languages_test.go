package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"trial/internal/testkit/tier"
)

// projects is the directory with an example project for each language.
const projects = root + "/examples/languages"

// languages has, for each project, the commands that install the packages, run the example with a process, and run
// the one with Testcontainers. Languages with a package of Trial start no process; internal/release has their tests.
var languages = map[string]struct{ install, process, container string }{
	"java":   {"", "", "mvn -B -q test -Dtest=ContainerTest"},
	"python": {"python3 -m venv venv && venv/bin/pip install -q -r requirements.txt", "", "venv/bin/pytest test_container.py"},
	"node":   {"npm install --no-audit --no-fund --omit=optional", "", "node --test container.test.mjs"},
	"dotnet": {"", "dotnet test --filter ProcessTest", "dotnet test --filter ContainerTest"},
	"rust":   {"", "cargo test process", "cargo test container"},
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
		if l.process != "" {
			t.Run("process/"+name, func(t *testing.T) { runProject(t, name, l.install, l.process) })
		}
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
