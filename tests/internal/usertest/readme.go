package usertest

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"trial/tests/internal/suite"
)

// BuildReadmeTest compiles the first test of the README in a module of its own, with the Trial in a folder, and returns the binary.
// edits are pairs of a part of the test and its replacement.
func BuildReadmeTest(t testing.TB, trial string, edits ...string) string {
	t.Helper()
	readme, err := os.ReadFile(suite.Path("README.md"))
	block := regexp.MustCompile("(?s)```go\n(.*?)```").FindStringSubmatch(string(readme))
	if block == nil {
		t.Fatalf("the README has no test: %v", err)
	}
	test, dir := block[1], t.TempDir()
	for i := 0; i < len(edits); i += 2 {
		if strings.Count(test, edits[i]) != 1 {
			t.Fatalf("the README's test does not have %q exactly once", edits[i])
		}
		test = strings.Replace(test, edits[i], edits[i+1], 1)
	}
	if err := os.WriteFile(filepath.Join(dir, "orders_test.go"), []byte(test), 0o666); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("sh", "-c", `go mod init kafkatest && go mod edit -require trial@v0.0.0 -replace "trial=$0" && go mod tidy && go test -c`, trial)
	cmd.Dir = dir
	suite.Must(t, cmd)
	return filepath.Join(dir, "kafkatest.test")
}
