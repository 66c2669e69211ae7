package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"trial/internal/testkit/tier"
)

// projects is the directory with an example project for each language.
const projects = root + "/examples/languages"

// containerTests has, for each project, the commands that install the packages and run the example with Testcontainers.
var containerTests = map[string][]string{
	"java":   {"mvn -B -q test -Dtest=ContainerTest"},
	"python": {"python3 -m venv venv && venv/bin/pip install -q -r requirements.txt", "venv/bin/pytest test_container.py"},
	"node":   {"npm install --no-audit --no-fund --omit=optional", "node --test container.test.mjs"},
	"dotnet": {"dotnet test --filter ContainerTest"},
	"rust":   {"cargo test container"},
}

func TestExamplesWithTestcontainers(t *testing.T) {
	tier.Part(t, "containers", "it needs five languages, and a container engine with the image")
	installSimrun(t)
	for _, name := range sortedKeys(containerTests) {
		t.Run(name, func(t *testing.T) { runProject(t, name, containerTests[name]...) })
	}
}

// Only Rust and .NET start the process themselves. The other languages have a package of Trial, which tools/release tests.
func TestTheExampleInRustStartsAProcess(t *testing.T) {
	tier.Part(t, "languages", "it needs Cargo")
	installSimrun(t)
	runProject(t, "rust", "cargo test process")
}

func TestTheExampleInDotNetStartsAProcess(t *testing.T) {
	tier.Part(t, "dotnet", "it needs .NET and packages from NuGet")
	installSimrun(t)
	runProject(t, "dotnet", "dotnet test --filter ProcessTest")
}

// installSimrun builds the command, and puts it into PATH.
func installSimrun(t *testing.T) {
	bin := t.TempDir()
	if out, err := exec.Command("go", "build", "-o", bin, ".").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	t.Setenv("PATH", bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	t.Setenv("TMPDIR", t.TempDir()) // for the data of killed brokers
}

// runProject runs commands in a copy of the project of a language.
func runProject(t *testing.T, language string, commands ...string) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(filepath.Join(projects, language))); err != nil {
		t.Fatal(err)
	}
	for _, line := range commands {
		cmd := exec.Command("sh", "-c", line)
		cmd.Dir = dir
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", line, err, tail(string(out)))
		}
		t.Logf("%s\n%s", line, tail(string(out)))
	}
}
