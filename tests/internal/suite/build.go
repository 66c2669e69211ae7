package suite

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/gofrs/flock"

	"trial/internal/machine/testcache"
)

// Simrun returns the path of the command. TRIAL_SIMRUN names another one, as it does for users.
func Simrun(t testing.TB) string {
	t.Helper()
	given := os.Getenv("TRIAL_SIMRUN")
	if given == "" {
		return Build(t, "cmd/simrun")
	}
	if !filepath.IsAbs(given) {
		t.Fatalf("TRIAL_SIMRUN=%s: use an absolute path, because each test runs in its own folder", given)
	}
	return Tool(t, given)
}

var builds sync.Map // by the path of a program, the function that builds it once

// Build returns the program of the main package in a folder of the project, with some build tags. It is below tests/bin,
// so all packages of the suites share it, and the go command links it again only after a change.
func Build(t testing.TB, folder string, tags ...string) string {
	t.Helper()
	testcache.Avoid()
	list := strings.Join(tags, ",")
	program := Path("tests/bin", list, strings.ReplaceAll(folder, "/", "-"), filepath.Base(folder))
	once, _ := builds.LoadOrStore(program, sync.OnceValue(func() error { return build(program, folder, list) }))
	err := once.(func() error)()
	if err != nil {
		t.Fatal(err)
	}
	return program
}

// firstEnviron keeps the variables that a test sets out of the builds that all tests share.
var firstEnviron = os.Environ()

func build(program, folder, tags string) error {
	err := os.MkdirAll(filepath.Dir(program), 0o777)
	if err != nil {
		return err
	}
	lock := flock.New(filepath.Dir(program), flock.SetFlag(os.O_RDONLY))
	defer lock.Close()
	err = lock.Lock() // go test runs several packages at a time
	if err != nil {
		return err
	}
	cmd := exec.Command("go", "build", "-buildvcs=false", "-tags="+tags, "-o", program, ".")
	cmd.Dir, cmd.Env = Path(folder), firstEnviron
	output, err := cmd.CombinedOutput()
	if err != nil {
		return fmt.Errorf("cannot build %s: %w\n%s", folder, err, output)
	}
	return nil
}
