package usertest

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"trial/sim/detruntime"
	"trial/tests/internal/suite"
)

// Write creates the module of a user in an empty folder, with a cache of its own. It returns the folder of the package with
// the tests of testdata/user, and with TestCharges from the documentation of simtest.
func Write(t testing.TB, dir string) Folder {
	t.Helper()
	f := Folder{filepath.Join(dir, "shop", "user"), []string{"TRIAL_CACHE=" + filepath.Join(dir, "cache")}}
	Must(t, os.CopyFS(f.Dir, os.DirFS(suite.Path("tests/internal/usertest/testdata/user"))))
	mod := regexp.MustCompile(`(?m)^module .*$`).ReplaceAllString(Read(t, suite.Path("go.mod")), "module example.com/shop")
	mod = regexp.MustCompile(`(?ms)^tool \(.*?^\)|^tool .*?$`).ReplaceAllString(mod, "")
	const head = `package user; import ("context"; "github.com/twmb/franz-go/pkg/kgo"; "fmt"; "testing"; "time"; "trial/sim/simtest");`
	documented := Find(t, Read(t, suite.Path("sim/simtest/doc.go")), "(?s)(func TestCharges.*?\n//\t}\n)")
	for name, text := range map[string]string{
		"../go.mod":   fmt.Sprintf("%s\nrequire trial v0.0.0\n\nreplace trial => %q\n", mod, suite.Path()),
		"../go.sum":   Read(t, suite.Path("go.sum")),
		"doc_test.go": head + strings.ReplaceAll(documented, "\n//", "\n"),
	} {
		Must(t, os.WriteFile(filepath.Join(f.Dir, name), []byte(text), 0o666))
	}
	return f
}

// Built is Write in a temporary folder, which then also has the binary user.test.
func Built(t testing.TB) Folder {
	t.Helper()
	f := Write(t, t.TempDir())
	f.Says(t, "go test -c", `^$`)
	return f
}

// Deterministic builds the tests in a folder of the project with the deterministic runtime, and returns their binary.
func Deterministic(t testing.TB, folder string) string {
	t.Helper()
	binary := filepath.Join(t.TempDir(), filepath.Base(folder)+".test")
	cmd, _, err := detruntime.Test([]string{"-C", suite.Path(folder), "-c", "-o", binary, "."})
	Must(t, err)
	suite.Must(t, cmd)
	return binary
}
