package simtest_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/sim/simtest/internal/usercode"
)

func TestPackageVariablesAreFoundInASource(t *testing.T) {
	const source = `package p
var a, b Type
var (
	c = f(x, y)
	d, e = func() { var local, other int; g() }, z
	h map[key]struct{ field int }
)
const k = 1
func main(p, q int) { var (inner int) }
var last = Type{one, two}`
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "p_test.go"), []byte(source), 0o666); err != nil {
		t.Fatal(err)
	}
	if got := strings.Join(usercode.Code{Dirs: []string{dir}}.TestVariables(), " "); got != "a b c d e h last" {
		t.Error(got)
	}
}
