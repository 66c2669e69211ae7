package gotest

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"regexp"
	"testing"

	"trial/tests/internal/usertest"
)

func TestPlainGoTestInAnotherModule(t *testing.T) {
	m := module(t)
	m.Subtest(t, "one verdict", oneVerdict)
	m.Subtest(t, "processes", processes)
	m.Subtest(t, "failures", failures)
	m.Subtest(t, "red stays red", redStaysRed)
	m.Subtest(t, "windows", windows)
	m.Subtest(t, "shared memory", sharedMemory)
	m.Subtest(t, "a Go package", goPackage)
	m.Subtest(t, "accepted", accepted)
}

func oneVerdict(t *testing.T, m usertest.Folder) {
	m.OneVerdict(t, usertest.Verdicts[:1], usertest.Ways...)
	m.OneVerdict(t, usertest.Verdicts[1:2], "TestRapid", "FuzzLive", "TestTry") // failures has Live, and stored_test.go has Run
	m.OneVerdict(t, usertest.Verdicts[2:3], usertest.Ways...)
	m.OneVerdict(t, usertest.Verdicts[3:], "TestRun")
}

func processes(t *testing.T, m usertest.Folder) {
	fixtures := t.TempDir()
	for _, x := range []struct{ env, test, want string }{
		{"", "CleanupsPass", `^(simtest: building this test [^\n]*\n)?PASS\n$`},
		{"", "CleanupOfTheRun", `process_test.go:\d+: a call is missing` + usertest.EndsRed},
		{"", "CleanupOfTheTest", `process_test.go:\d+: an unexpected call` + usertest.EndsRed},
		{"SIM_PROCESS=plain", "CleanupOfTheRun", `a call is missing` + usertest.EndsRed},
		{"PATH= TRIAL_CACHE= XDG_CACHE_HOME=$PWD/cache HOME=$PWD/cache", "KilledLoses", `cannot be built: .*Not checked: .*have no effect` + usertest.EndsRed},
		{"SIM_PROCESS=plain", "KilledHasStoredKeys", usertest.EndsGreen},
		{"SIM_PROCESS=other", "Source", `write same or plain` + usertest.EndsRed},
		{"STORE=" + keyStore(t), "RealDatabase", `no verdict about the service, because the run uses 127.0.0.1:.*try.Test\nFAIL`},
		{"MODE=takes", "StateOfTheTest", `INCOMPLETE: the record "order" has survived in an object `},
		{"", "StateOfTheTest", `^PASS`},
		{"", "Signals", usertest.EndsGreen},
		{"", "SharedMutex", `no verdict about the service, because goroutines wait for a mutex .*process_test.go:\d+` + usertest.EndsRed},
		{"MODE=batcher", "Clock", `\d: the test depends on the real clock[^\n]*\nFAIL`},
		{"MODE=batcher", "ClockInRapid", `tests: the test depends on the real clock` + usertest.EndsRed},
		{"MODE=timeout", "Clock", `the test depends on the real clock` + usertest.EndsRed},
		{"MODE=loses", "Clock", `has no effect` + usertest.EndsRed},
	} {
		t.Run(x.test, func(t *testing.T) {
			m.Says(t, fmt.Sprintf("%s FIXTURES=%s SIM_SEED=fixed ./user.test -rapid.shrinktime=0 -test.run '^Test%s$'", x.env, fixtures, x.test), x.want)
		})
	}
	m.Says(t, "./user.test -test.v -rapid.checks=2 -test.run ExitInRapid", `app has ended by itself .*file already closed.*`+usertest.EndsGreen)
	if left, _ := os.ReadDir(fixtures); len(left) > 0 {
		t.Errorf("%d processes have not ended TestMain", len(left))
	}
}

// keyStore starts the server of TestRealDatabase.
func keyStore(t *testing.T) (address string) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	usertest.Must(t, err)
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
func failures(t *testing.T, m usertest.Folder) {
	found := m.Says(t, usertest.EarlyRelay+"SIM_SEED=random SIM_RUNS=200 ./user.test -test.run TestLive", `(bills.AtLeastOnce: [^\n]*).*kept: .*replay: (SIM_SEED=[^\n]*) go test -run '\^TestLive\$' example.com/shop/user\n`)
	m.Says(t, usertest.EarlyRelay+found[2]+" ./user.test -test.run TestLive", regexp.QuoteMeta(found[1]))
	m.Says(t, usertest.EarlyRelay+"./user.test -test.run TestLive", `FAIL: TestLive/0x\w+.plan .*`+regexp.QuoteMeta(found[1]))
	m.Says(t, usertest.CorrectRelay+"./user.test -test.v -test.run TestLive", `PASS: TestLive/0x\w+.plan_aimed_1 .*`+usertest.EndsGreen)

}
