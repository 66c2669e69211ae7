package gotest

import (
	"os"
	"path/filepath"
	"testing"

	"trial/tests/internal/usertest"
)

// testOfTwin makes only Live's second build. Without the simulator it links quickly.
const testOfTwin = `package small

import ("os"; "testing"; "trial/sim/detruntime")

func TestTwin(t *testing.T) {
	dir, _ := os.Getwd()
	_, err := detruntime.Twin{Dir: dir, Slow: func() {}}.Build(t.Context())
	t.Log("first source:", err)
}
`

func TestTheSecondBuildFollowsTheFirst(t *testing.T) {
	m := usertest.Write(t, t.TempDir())
	m.Dir = filepath.Dir(m.Dir)
	m.Passes(t, "go mod edit -module trial/shop && mkdir small && cp go.mod other.mod && cp go.sum other.sum") // this name may import internal
	usertest.Must(t, os.WriteFile(filepath.Join(m.Dir, "small/a_test.go"), []byte(testOfTwin), 0o666))

	// With -exec the parent of the test is not the go command, so the folder of a relative path is unknown, as on macOS.
	m.Says(t, `GOFLAGS="$GOFLAGS -modfile=other.mod" go test -v -exec 'timeout 1800' ./small`, `first source: <nil>`)
	m.Says(t, `rm -r "$TRIAL_CACHE" && cd small && go test -c && sed -i.old s/first/second/ a_test.go && ./small.test -test.v`,
		`first source: [^\n]*does not give this test binary`)
}
