// Package gotest shows that Go tests fail a faulty service and pass a correct one: on simulated clients, with Service, with Program
// and with try.Test. It also covers stored failures, Live's second build, and surroundings that could turn a red test green.
// tests/detection/gotests has whole searches and further variants.
package gotest

import (
	"cmp"
	"os"
	"testing"

	"trial/internal/machine/lessgc"
	"trial/tests/internal/usertest"
)

// shared is the module of a user. The tests share it, because linking takes much of their time.
var shared struct {
	root   string
	folder usertest.Folder
	first  usertest.Result // of the go test that has built it
}

func TestMain(m *testing.M) {
	lessgc.Set()
	os.Setenv("SIM_PROCESS", cmp.Or(os.Getenv("SIM_PROCESS"), "plain")) // only the user's module has a second build
	m.Run()
	os.RemoveAll(shared.root)
}

// module returns the user's package. Plain go test has left its binary user.test, and Live's second build of it.
func module(t *testing.T) usertest.Folder {
	t.Helper()
	if shared.root == "" {
		root, err := os.MkdirTemp("", "gotest")
		usertest.Must(t, err)
		shared.root = root
		shared.folder = usertest.Write(t, root)
		shared.first = shared.folder.RunWithArtifacts(t, "SIM_SEED=0x2a go test -timeout 30m -o user.test -run TestCharges", root)
		shared.folder.Forget(t)
		// With one core no run begins in vain, and without GOGC a run has its cheaper heap.
		shared.folder.Env = append(shared.folder.Env, "GOMAXPROCS=1", "GOGC=")
	}
	shared.first.Match(t, `--- FAIL: TestCharges`)
	return shared.folder
}
