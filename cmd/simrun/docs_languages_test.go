package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/internal/tier"
)

// languages has, for each directory of testdata/languages, the word after the fence of its examples, and the commands
// that install the packages, run the example with a process, and run the one with Testcontainers.
var languages = map[string]struct{ fence, install, process, container string }{
	"java":   {"java", "", "mvn -B -q test -Dtest=ProcessTest", "mvn -B -q test -Dtest=ContainerTest"},
	"python": {"python", "python3 -m venv venv && venv/bin/pip install -q -r requirements.txt", "venv/bin/pytest test_process.py", "venv/bin/pytest test_container.py"},
	"node":   {"js", "npm install --no-audit --no-fund --omit=optional", "node --test process.test.mjs", "node --test container.test.mjs"},
	"dotnet": {"csharp", "", "dotnet test --filter ProcessTest", "dotnet test --filter ContainerTest"},
	"rust":   {"rust", "", "cargo test process", "cargo test container"},
}

// example matches a code block whose first line is a comment with the name of its file.
var example = regexp.MustCompile("(?s)```(\\w+)\n(?://|#) ([\\w./-]+)[^\n]*\n(.*?)```")

// The examples need the tools and the packages of their languages. Those with Testcontainers also need a container
// engine with the image.
func TestExamplesInOtherLanguages(t *testing.T) {
	page := documents(t)["docs/LANGUAGES.md"]
	files := map[string]map[string]string{} // by fence and name
	for _, m := range example.FindAllStringSubmatch(page, -1) {
		if files[m[1]] == nil {
			files[m[1]] = map[string]string{}
		}
		files[m[1]][m[2]] += m[3]
	}
	if blocks := strings.Count(page, "```") / 2; len(files) != len(languages) || len(example.FindAllString(page, -1)) != blocks {
		t.Fatalf("each of the %d code blocks must begin with the name of its file, and each language needs one", blocks)
	}
	tier.Need(t, tier.Full, "it installs packages of five languages")
	bin := t.TempDir()
	if out, err := exec.Command("go", "build", "-o", bin, ".").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	t.Setenv("PATH", bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	t.Setenv("TMPDIR", t.TempDir()) // for the data of killed brokers
	for _, name := range sortedKeys(languages) {
		l := languages[name]
		t.Run("process/"+name, func(t *testing.T) { runProject(t, name, files[l.fence], l.install, l.process) })
		t.Run("container/"+name, func(t *testing.T) { runProject(t, name, files[l.fence], l.install, l.container) })
	}
}

// runProject runs commands in a copy of the project of a language, with further files.
func runProject(t *testing.T, language string, files map[string]string, commands ...string) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(filepath.Join("testdata", "languages", language))); err != nil {
		t.Fatal(err)
	}
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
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
