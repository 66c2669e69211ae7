//go:build linux && (amd64 || arm64)

package languages

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"trial/tests/internal/example"
)

// javaPrograms returns a folder with the files of testdata/java.txtar, in which it has run a command.
func javaPrograms(t *testing.T, command string) string {
	dir := t.TempDir()
	example.Must(0, os.CopyFS(dir, example.Must(txtar.FS(example.Must(txtar.ParseFile("testdata/java.txtar"))))))
	example.Must(example.Shell(t, dir, command))
	return dir
}

const quickJavac = "javac -J-XX:TieredStopAtLevel=1 -d classes "

// lineWith returns the number of the line that ends with a comment.
func lineWith(dir, file, comment string) int {
	lines := strings.Split(string(example.Must(os.ReadFile(filepath.Join(dir, file)))), "\n")
	return 1 + slices.IndexFunc(lines, func(l string) bool { return strings.HasSuffix(l, "// "+comment) })
}

func TestAStallReportShowsVirtualThreads(t *testing.T) {
	t.Parallel()
	dir := javaPrograms(t, quickJavac+"Stalls.java")
	const try = example.Copies + "--replicas 1 --faults none --within 10s --code off -- java -cp classes "
	text := example.Try(t, dir, try+"Stalls").Text
	for _, want := range []string{
		`"main": BLOCKED on a monitor that virtual thread "billing" holds`,
		`virtual thread "billing": BLOCKED on a monitor that "auditor" holds`,
		fmt.Sprintf("(Stalls.java:%d)", lineWith(dir, "Stalls.java", "blocks")),
		`virtual thread "loader": WAITING, pinned to its carrier`,
		fmt.Sprintf("(Stalls.java:%d)", lineWith(dir, "Stalls.java", "initializes")),
		" and 4999 more: WAITING",
	} {
		if !strings.Contains(text, want) || strings.Contains(text, "may be missing") {
			t.Errorf("want %s, and all threads", want)
		}
	}
	if dump := string(example.Must(os.ReadFile(dir + "/simrun-try/stacks.txt"))); !strings.Contains(dump, `"billing" virtual`) || len(dump) > 1<<20 {
		t.Errorf("stacks.txt lacks the blocked thread, or its %d bytes are too many", len(dump))
	}
	text = example.Try(t, dir, try+"-XX:+DisableAttachMechanism Stalls").Text
	if !strings.Contains(text, `"auditor": WAITING`) || !strings.Contains(text, "virtual threads may be missing") {
		t.Error("want the platform threads, and a remark about the others")
	}
}
