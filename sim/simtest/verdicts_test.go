package simtest

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"trial/internal/testkit/tier"
	"trial/sim/service/verdict"
)

// module is testdata/user in the module of a user, with its test binary.
type module struct{ dir string }

func newModule(t *testing.T) module {
	m := module{filepath.Join(shop(t), "user")}
	must(t, os.CopyFS(m.dir, os.DirFS("testdata/user")))
	m.says(t, "go test -c", `^$`)
	return m
}

// says runs a command, and returns the groups of a pattern that its output must have.
func (m module) says(t *testing.T, line, pattern string) []string {
	t.Helper()
	begun := time.Now()
	out, _ := sh(t, m.dir, line)
	t.Logf("%.0fs: %s", time.Since(begun).Seconds(), line)
	groups := regexp.MustCompile("(?s)" + pattern).FindStringSubmatch(out)
	if groups == nil {
		t.Fatalf("%s: nothing matches %s in:\n%s", line, pattern, out)
	}
	return groups
}

func (m module) forget(t *testing.T) { must(t, os.RemoveAll(filepath.Join(m.dir, "testdata"))) }

const (
	endsGreen, endsRed = `(^|\n)PASS\n`, `.*\nFAIL\n`
	withIDs            = `FIELD=id VALUE='{"id":"{{id}}"}' `
	earlyRelay         = withIDs + "MODE=early PROMISE=at-least-once "
	correctRelay       = withIDs + "MODE=correct PROMISE=at-least-once "
)

func TestPlainGoTestInAnotherModule(t *testing.T) {
	m := newModule(t)
	t.Run("one verdict", m.oneVerdict)
	t.Run("processes", m.processes)
	t.Run("failures", m.failures)
	t.Run("red stays red", m.redStaysRed)
	t.Run("windows", m.windows)
	t.Run("shared memory", m.sharedMemory)
	t.Run("a Go package", m.goPackage)
	t.Run("accepted", m.accepted)
	t.Run("sources", m.sources)
}

// Run, Live, rapid, the fuzzer and try give each row the same verdict, for the same reason.
func (m module) oneVerdict(t *testing.T) {
	ways := []string{"TestRun", "TestLive", "TestRapid", "FuzzLive"}
	if runtime.GOOS == "linux" {
		ways = append(ways, "TestTry")
		m.says(t, "go build -o relay.bin ./cmd", `^$`)
	}
	for _, row := range []struct{ name, env, want string }{
		{"correct", correctRelay, `not Kafka's defaults: .*offsets.topic.num.partitions=3.*` + endsGreen},
		{"commit before work", earlyRelay, `not in bills.*committed offset` + endsRed},
		{"empty ids", correctRelay + "FIELD=ID ", `(ids of its records are empty|no field ID)` + endsRed},
		{"equal ids", correctRelay + `VALUE='{"id":"one"}' `, verdict.EqualIDs + endsRed},
		{"order without a repeated key", correctRelay + "PROMISE=in-order-by-key ", verdict.NoOrder + endsRed},
		{"no effect", withIDs + "MODE=mute PROMISE=at-most-once ", `(has seen no effect|none of \d+ records from orders has reached bills)` + endsRed},
	} {
		for _, way := range ways {
			t.Run(row.name+"/"+way, func(t *testing.T) {
				if way != "TestRun" && row.name != "commit before work" && row.name != "equal ids" {
					tier.Need(t, tier.Full, "two other rows compare all ways")
				}
				m.says(t, row.env+`RELAY="$PWD/relay.bin" SIM_SEED=fixed ./user.test -test.v -rapid.seed=1 -rapid.nofailfile -rapid.shrinktime=0 -test.run `+way, row.want)
			})
		}
	}
}

func (m module) processes(t *testing.T) {
	fixtures := t.TempDir()
	for _, x := range []struct{ env, test, want string }{
		{"", "CleanupsPass", `^(simtest: building this test [^\n]*\n)?PASS\n$`},
		{"", "CleanupOfTheRun", `process_test.go:\d+: a call is missing` + endsRed},
		{"", "CleanupOfTheTest", `process_test.go:\d+: an unexpected call` + endsRed},
		{"SIM_PROCESS=plain", "CleanupOfTheRun", `a call is missing` + endsRed},
		{"PATH= TRIAL_CACHE= XDG_CACHE_HOME=$PWD/cache HOME=$PWD/cache", "KilledLoses", `cannot be built: .*Not checked: .*have no effect` + endsRed},
		{"SIM_PROCESS=plain", "KilledHasStoredKeys", endsGreen},
		{"SIM_PROCESS=other", "Source", `write same or plain` + endsRed},
		{"STORE=" + keyStore(t), "RealDatabase", `no verdict about the service, because the run uses 127.0.0.1:.*try.Test\nFAIL`},
		{"MODE=takes", "StateOfTheTest", `INCOMPLETE: the record "order" has survived in an object `},
		{"", "StateOfTheTest", `^PASS`},
		{"", "Signals", endsGreen},
		{"", "SharedMutex", `no verdict about the service, because goroutines wait for a mutex .*process_test.go:\d+` + endsRed},
		{"MODE=batcher", "Clock", `\d: the test depends on the real clock[^\n]*\nFAIL`},
		{"MODE=batcher", "ClockInRapid", `tests: the test depends on the real clock` + endsRed},
		{"MODE=timeout", "Clock", `the test depends on the real clock` + endsRed},
		{"MODE=loses", "Clock", `has no effect` + endsRed},
	} {
		t.Run(x.test, func(t *testing.T) {
			m.says(t, fmt.Sprintf("%s FIXTURES=%s SIM_SEED=fixed ./user.test -rapid.shrinktime=0 -test.run '^Test%s$'", x.env, fixtures, x.test), x.want)
		})
	}
	m.says(t, "./user.test -test.v -rapid.checks=2 -test.run ExitInRapid", `app has ended by itself .*file already closed.*`+endsGreen)
	if left, _ := os.ReadDir(fixtures); len(left) > 0 {
		t.Errorf("%d processes have not ended TestMain", len(left))
	}
}

// keyStore starts the server of TestRealDatabase.
func keyStore(t *testing.T) (address string) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { l.Close() })
	go func() {
		for times := map[string]int{}; ; {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			key, _ := bufio.NewReader(conn).ReadString('\n')
			times[key]++
			fmt.Fprint(conn, times[key])
			conn.Close()
		}
	}()
	return l.Addr().String()
}

// A failure shrinks, replays and is kept.
func (m module) failures(t *testing.T) {
	defer m.forget(t)
	found := m.says(t, earlyRelay+"SIM_SEED=random ./user.test -test.run TestLive", `(bills.AtLeastOnce: [^\n]*).*kept: .*replay: (SIM_SEED=[^\n]*) go test -run '\^TestLive\$' example.com/shop/user\n`)
	m.says(t, earlyRelay+found[2]+" ./user.test -test.run TestLive", regexp.QuoteMeta(found[1]))
	m.says(t, earlyRelay+"./user.test -test.run TestLive", `FAIL: TestLive/0x\w+.plan .*`+regexp.QuoteMeta(found[1]))
	m.says(t, correctRelay+"./user.test -test.v -test.run TestLive", `PASS: TestLive/0x\w+.plan_aimed_1 .*`+endsGreen)

	const smallest = ` tests: outer \[\w+ \w+\], inner \[true false\] .*draw outer: \[2\]bool{(false, true|true, false)}\n.*draw inner: \[2\]bool{true, false}\n`
	m.says(t, "./user.test -test.run TestDraws -rapid.seed=3 -rapid.checks=12", `failed after \d+`+smallest)
	m.says(t, "./user.test -test.run TestDraws -rapid.checks=1", `failed after 0`+smallest)

	m.says(t, earlyRelay+"./user.test -test.run none -test.fuzz FuzzLive -test.fuzzcachedir=cache -test.fuzztime=5m", `not in bills.*kept: +testdata/simtest/FuzzLive`)
	m.says(t, earlyRelay+"./user.test -test.run FuzzLive", `FAIL: FuzzLive/seed#0/0x\w+.plan .*not in bills`)
}

// The runs have the flags and the source of their test.
func (m module) sources(t *testing.T) {
	const hash = `[^:]*pass: .* hash`
	m.says(t, `sed 's/first source/second source/' process_test.go >other.txt; echo '{"Replace":{"process_test.go":"other.txt"}}' >overlay.json`, `^$`)
	if runtime.GOOS == "linux" && tier.Is(tier.Full) { // These flags need two more builds.
		out := m.says(t, correctRelay+"go test -v -overlay overlay.json -ldflags '-w -X example.com/shop/user.release=7' -coverpkg ./relay -run 'TestSource|TestLive'",
			`^.*second source, release 7`+hash+`.*\nPASS\ncoverage: [5-9]\d`)[0]
		if strings.Contains(out, "warning") {
			t.Error(out)
		}
	}
	if tier.Is(tier.Full) { // With -exec the parent of the test is not the go command, so Linux does what other systems do.
		m.says(t, "cd .. && cp go.mod other.mod && cp go.sum other.sum && go test -v -modfile other.mod -coverpkg ./user/relay -exec 'timeout 900' -run TestSignals ./user", endsGreen)
	}
	if tier.Is(tier.Full) { // This build begins with an empty cache.
		m.says(t, "TRIAL_CACHE=$PWD/cache GOCACHE=$PWD/cache/go ./user.test -test.timeout 12s -test.run TestSource", `takes a while.*-timeout is too short.*`+endsGreen)
	}
	m.says(t, "echo >>user.test; cp other.txt process_test.go; ./user.test -test.v -test.run TestSource", `does not give this test binary.*first source, release none`+hash+`.*`+endsGreen)
}

func TestTheRaceDetectorSeesTheRuns(t *testing.T) {
	tier.Need(t, tier.Full, "it compiles the standard library twice more")
	m := newModule(t)
	m.says(t, correctRelay+"go test -race -run 'TestLive|TestCleanupsPass|TestRapid'", `^(simtest: [^\n]*\n)?PASS`)
	m.says(t, "go test -race -run TestRace", `data race: .*process_test.go.* go test -race -run`)
}

func TestFreshSeedsWithTheToolAndTheCache(t *testing.T) {
	tier.Need(t, tier.Full, "it links four times")
	m, seeds := newModule(t), map[string]bool{}
	m.says(t, "go run trial/cmd/simtest -c -o tool.test", "")
	lines := append(slices.Repeat([]string{"GOMAXPROCS=1 ./tool.test -test.v -test.run TestFresh"}, 10), slices.Repeat([]string{"go test -v -run TestFresh ."}, 2)...)
	for _, line := range lines {
		seeds[m.says(t, line, `TestFresh/0x\w+`)[0]] = true
	}
	if len(seeds) != len(lines) {
		t.Errorf("%d invocations have had the seeds %v", len(lines), seeds)
	}
}
