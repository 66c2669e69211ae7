package tidy

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestMutantsAreVisible(t *testing.T) { report(t, ours(t).Mutants()) }

func TestHiddenMutantsAreReported(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"log.go":          "import \"" + Module + "/internal/mutant\"\n\nfunc (l *log) end() int {\n\tif mutant.Enabled {\n\t\treturn 0\n\t}\n\treturn l.bugLOG12(l.next)\n}\n",
		"start.go":        "func (l *log) start() bool { return l.cfg.Mutant == \"LOG-12\" || \"\" != l.mutant }\n",
		"mutants.go":      "import \"" + Module + "/internal/mutant\"\n\nfunc (l *log) bugLOG12(n int) int { return n }\n\nfunc (l *log) forgets() bool { return mutant.Enabled }\n",
		"mutants_test.go": "func helper() {}\n",
	} {
		file := filepath.Join(dir, "engine", "kafka", name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte("package kafka\n\n"+text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	bad := load(t, dir).Mutants()
	want := []string{"log.go:3: import of package mutant", "mutants.go:7: function forgets belongs to a mutant", "start.go:3: comparison with", "start.go:3: comparison with"}
	if len(bad) != len(want) {
		t.Fatalf("%d reports, want %d:\n%s", len(bad), len(want), strings.Join(bad, "\n"))
	}
	for i, w := range want {
		if !strings.HasPrefix(bad[i], "engine/kafka/"+w) {
			t.Errorf("report %d: %q, want %q", i, bad[i], w)
		}
	}
}
