// Package toolchain shows that Go tests work with other builds: the race detector, coverage, overlays, -exec, empty caches,
// go tool simtest, and a new module that builds simrun. Run it for a new version of Go, and after a change of sim/detruntime,
// sim/internal/process, sim/bubble, or of the code of simtest and try that starts the go command.
package toolchain

import (
	"runtime"
	"slices"
	"strings"
	"testing"

	"trial/tests/internal/usertest"
)

func TestTheRunsHaveTheFlagsOfTheirTest(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux shows the command line of go test")
	}
	m := usertest.Write(t, t.TempDir())
	m.Says(t, `sed 's/first source/second source/' process_test.go >other.txt; echo '{"Replace":{"process_test.go":"other.txt"}}' >overlay.json`, `^$`)
	out := m.Says(t, usertest.CorrectRelay+"go test -v -overlay overlay.json -ldflags '-w -X example.com/shop/user.release=7' -coverpkg ./relay -run 'TestSource|TestLive'",
		`^.*second source, release 7[^:]*pass: .* hash.*\nPASS\ncoverage: [5-9]\d`)[0]
	if strings.Contains(out, "warning") {
		t.Error(out)
	}
}

// With -exec the parent of the test is not the go command, so Linux does what other systems do.
func TestTheSecondBuildNeedsNoCommandLine(t *testing.T) {
	m := usertest.Write(t, t.TempDir())
	m.Says(t, "cd .. && cp go.mod other.mod && cp go.sum other.sum && go test -v -modfile other.mod -coverpkg ./user/relay -exec 'timeout 900' -run TestSignals ./user", usertest.EndsGreen)
}

func TestAShortTimeoutEndsABuildWithAnEmptyCache(t *testing.T) {
	usertest.Built(t).Says(t, "GOCACHE=$PWD/cache ./user.test -test.timeout 12s -test.run TestSource", `takes a while.*-timeout is too short.*`+usertest.EndsGreen)
}

func TestTheRaceDetectorSeesTheRuns(t *testing.T) {
	m := usertest.Write(t, t.TempDir())
	m.Says(t, usertest.CorrectRelay+"CGO_ENABLED=1 go test -race -run 'TestLive|TestCleanupsPass|TestRapid'", `^(simtest: [^\n]*\n)?PASS`)
	m.Says(t, "CGO_ENABLED=1 go test -race -run TestRace", `data race: .*process_test.go.* go test -race -run`)
}

func TestFreshSeedsWithTheToolAndTheCache(t *testing.T) {
	m, seeds := usertest.Write(t, t.TempDir()), map[string]bool{}
	m.Passes(t, "go run trial/cmd/simtest -c -o tool.test")
	lines := append(slices.Repeat([]string{"GOMAXPROCS=1 ./tool.test -test.v -test.run TestFresh"}, 10), slices.Repeat([]string{"go test -v -run TestFresh ."}, 2)...)
	for _, line := range lines {
		seeds[m.Says(t, line, `TestFresh/0x\w+`)[0]] = true
	}
	if len(seeds) != len(lines) {
		t.Errorf("%d invocations have had the seeds %v", len(lines), seeds)
	}
}

func TestTheRunsHaveTheSourceOfTheirTest(t *testing.T) {
	usertest.Built(t).Says(t, "sed -i.old 's/first source/second source/' process_test.go; ./user.test -test.v -test.run TestSource",
		`does not give this test binary.*first source, release none[^:]*pass: .* hash.*`+usertest.EndsGreen)
}
