//go:build linux && (amd64 || arm64)

package languages

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"trial/tests/internal/example"
	"trial/tests/internal/suite"
)

func workspace(t *testing.T) string {
	t.Setenv("TRIAL_CACHE", t.TempDir())
	dir := filepath.Join(t.TempDir(), "the shop")
	archive := example.Must(txtar.ParseFile(suite.Path("sim/service/gocode/testdata/shop.txtar")))
	example.Must(0, os.CopyFS(dir, example.Must(txtar.FS(archive))))
	return dir
}

// watchedProgram returns the path of a program that has an agent.
func watchedProgram(t *testing.T, dir, command string, env ...string) string {
	t.Helper()
	built := buildGo(t, dir, command, env...)
	if built.Error != "" || built.Unwatched != "" {
		t.Fatalf("%+v", built)
	}
	return built.Path
}

// wrapGo puts a script in the place of the go command. In it, $go is the real command, and $log is the file that wrapGo returns.
func wrapGo(t *testing.T, script string) string {
	dir := t.TempDir()
	text := fmt.Sprintf("#!/bin/sh\ngo=%q log=%q\n%s\n", suite.Tool(t, "go"), dir+"/log", script)
	example.Must(0, os.WriteFile(dir+"/go", []byte(text), 0o777))
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	return dir + "/log"
}

// replacedFiles returns the user's files in an overlay of the go command.
func replacedFiles(overlayFile, dir string) (files []string) {
	var overlay struct{ Replace map[string]string }
	example.Must(0, json.Unmarshal(example.Must(os.ReadFile(overlayFile)), &overlay))
	for _, name := range slices.Sorted(maps.Keys(overlay.Replace)) {
		if !strings.Contains(name, "/_trial/") {
			files = append(files, strings.TrimPrefix(name, dir+"/"))
		}
	}
	return files
}

func TestAWatchedProgramPrintsTheSame(t *testing.T) {
	dir, alone := workspace(t), []string{"GOWORK=off"}
	example.Must(example.Shell(t, dir+"/old", "GOWORK=off go mod vendor"))
	overlay := wrapGo(t, `for word; do case $word in */overlay.json) cp "$word" "$log";; esac; done; exec "$go" "$@"`)
	for _, c := range []struct {
		files, folder, flags, name string
		env                        []string
	}{
		{"lib/lib.go shop/main.go shop/tagged.go", "", "-tags extra ", "./shop", nil},
		{"lib/lib.go shop/main.go", "/shop", "", "main.go", alone},
		{"old/main.go", "/old", "", ".", alone},
	} {
		watched := watchedProgram(t, dir+c.folder, "go run "+c.flags+c.name, c.env...)
		plain := filepath.Join(watched, "../..", filepath.Base(watched))
		got, want := example.Must(exec.Command(watched).CombinedOutput()), example.Must(exec.Command(plain).CombinedOutput())
		if !slices.Equal(got, want) {
			t.Errorf("%s prints\n%s\nwant\n%s", c.name, got, want)
		}
		if got := replacedFiles(overlay, dir); strings.Join(got, " ") != c.files {
			t.Errorf("%q are watched, want %s", got, c.files)
		}
		before := example.Must(os.ReadFile(watched + ".stamp")) // it has the sizes and times of both programs
		example.Must(0, os.Remove(watched+".stamp"))
		watchedProgram(t, dir+c.folder, "go run "+c.flags+"-- "+c.name, c.env...)
		if !slices.Equal(before, example.Must(os.ReadFile(watched+".stamp"))) {
			t.Errorf("a second build of %s has changed a program", c.name)
		}
	}
}

func TestAnErrorSaysWhyCodeIsNotWatched(t *testing.T) {
	dir := workspace(t)
	r := example.Try(t, dir, example.Copies+"--faults none --code nothing -- go run ./old")
	if !strings.Contains(strings.Join(r.Notes, "\n"), "selected by --code") {
		t.Errorf("the notes are %q", r.Notes)
	}
	example.Must(0, os.WriteFile(dir+"/old/name.go", []byte("package main\nvar _trial_ int"), 0o666))
	example.Must(0, os.WriteFile(dir+"/own.json", []byte("{}"), 0o666))
	for command, want := range map[string]string{"go run ./old": "already declared", "go run -overlay own.json ./old": "built with -overlay$"} {
		built := buildGo(t, dir, command)
		if built.Path == "" || !regexp.MustCompile(want).MatchString(built.Unwatched) {
			t.Errorf("%+v, want %s", built, want)
		}
	}
}

func TestUnreadableExportDataChangesNoSite(t *testing.T) {
	dir := workspace(t)
	watched := watchedProgram(t, dir, "go run -tags=extra ./shop")
	want := example.Must(os.ReadFile(watched))
	example.Must(0, os.Remove(watched+".stamp"))
	listed := wrapGo(t, `[ "$1" = list ] || exec "$go" "$@"; "$go" "$@" | sed 's,"Export": ".*","Export": "/dev/null",' | tee -a "$log"`)
	watched = watchedProgram(t, dir, "go run -tags=extra -- ./shop")
	if !bytes.Contains(example.Must(os.ReadFile(listed)), []byte("/dev/null")) {
		t.Fatal("the second build could read the export data")
	}
	if !bytes.Equal(example.Must(os.ReadFile(watched)), want) {
		t.Error("the types from the sources give another program")
	}
}

func TestAPanicInAGenericMethodWithLabelsHasItsLine(t *testing.T) {
	dir := folderWith(t, map[string]string{"go.mod": "module app\ngo 1.27", "main.go": `package main
import ("context"; "runtime/pprof")
type queue[T any] struct{ items []T }
func (q *queue[T]) first[U any](f func(T) U) U {
	return f(q.items[0])
}
func main() {
	pprof.Do(context.Background(), pprof.Labels("step", "[select]:\n"), func(context.Context) {
		new(queue[int]).first(func(int) string { return "" })
	})
}`})
	r := example.Try(t, dir, example.Copies+"--replicas 1 --faults none -- go run .")
	if !strings.Contains(r.Text, "main.go:5 in queue.first:") || !strings.Contains(r.Text, "main.go:9 in main.func:") {
		t.Error("want the line of the panic, and that of its caller")
	}
}

// The path's length stands for all that it changes, such as allocations. The output would show the path itself in its real form.
func TestAProgramHasTheSameSourcePathsInEachCheckout(t *testing.T) {
	const main = `package main
import ("fmt"; "os"; "runtime")
func main() {
	_, file, _, _ := runtime.Caller(0)
	_, err := os.Stat(file)
	panic(fmt.Sprint("length ", len(file), " error ", err))
}`
	var hashes []string
	for _, name := range []string{"a", "a longer/name"} {
		dir := filepath.Join(folderWith(t, map[string]string{name + "/go.mod": "module app\ngo 1.27", name + "/main.go": main}), name)
		r := example.Try(t, dir, example.Copies+"--replicas 1 --faults none -- go run .")
		if hashes = append(hashes, r.Hash); !strings.Contains(r.Text, "error <nil>") || !strings.Contains(r.Text, "main.go:6 in main:") {
			t.Error("the program must find its source, and the report its line")
		}
	}
	if hashes[0] == "" || hashes[0] != hashes[1] {
		t.Errorf("the hashes are %q", hashes)
	}
}
