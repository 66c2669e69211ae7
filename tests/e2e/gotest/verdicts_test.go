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
	m.Subtest(t, "unsynced files", unsyncedFiles)
	m.Subtest(t, "panics", panicsOfLimits)
	m.Subtest(t, "a Go package", goPackage)
	m.Subtest(t, "accepted", accepted)
}

// tests/detection/gotests tries each row in each way.
func oneVerdict(t *testing.T, m usertest.Folder) {
	m.OneVerdict(t, usertest.Verdicts[:1], "TestRun", "TestLive", "TestTry") // tests/e2e/api has passes of rapid and the fuzzer
	m.OneVerdict(t, usertest.Verdicts[1:2], "FuzzLive", "TestTry")           // failures has Live, and stored_test.go has Run and rapid
	m.OneVerdict(t, usertest.Verdicts[2:3], usertest.Ways...)
	m.OneVerdict(t, usertest.Verdicts[3:], "TestRun")
}

func processes(t *testing.T, m usertest.Folder) {
	fixtures := t.TempDir()
	pass, fail := usertest.Pass, usertest.Fail
	for _, x := range []struct {
		env, test string
		want      usertest.Want
	}{
		{"", "CleanupsPass", pass.Saying(`^(simtest: [^\n]*\n)?PASS\n$`)},
		{"", "CleanupOfTheRun", fail.Saying(`process_test.go:\d+: a call is missing`)},
		{"", "CleanupOfTheTest", fail.Saying(`process_test.go:\d+: an unexpected call`)},
		{"SIM_PROCESS=plain", "CleanupOfTheRun", fail.Saying(`a call is missing`)},
		{noToolchain, "KilledLoses", usertest.Lost.Saying(`INCOMPLETE: [^\n]*` + goNotFound)},
		{"SIM_PROCESS=plain", "KilledHasStoredKeys", pass},
		{"SIM_PROCESS=other", "Source", fail.Saying(`SIM_PROCESS="other"[^\n]* same or plain`)},
		{"STORE=" + keyStore(t), "RealDatabase", fail.Saying(`NO VERDICT[^\n]* 127.0.0.1:.*try.Test\nFAIL`)},
		{"MODE=takes", "StateOfTheTest", usertest.Gap("^memory of ").Saying(`INCOMPLETE: [^\n]*"order"[^\n]* \(state_test.go:\d+\)`)},
		{"", "StateOfTheTest", pass.Saying(`^PASS`)},
		{"", "Signals", pass},
		{"", "SharedMutex", fail.Saying(`NO VERDICT[^\n]* mutex .*process_test.go:\d+`)},
		{"MODE=batcher", "Clock", pass},
		{"MODE=loses", "Clock", usertest.Lost},
		{"MODE=errs", "TInRapid", fail.Saying(`rapid.*process_test.go:\d+: not again \(at .*-rapid.seed=`)},
		{"MODE=skips", "TInRapid", pass},
	} {
		t.Run(x.test, func(t *testing.T) {
			m.Expect(t, fmt.Sprintf("%s FIXTURES=%s SIM_SEED=fixed ./user.test -rapid.shrinktime=0 -test.run '^Test%s$'", x.env, fixtures, x.test), x.want)
		})
	}
	m.Expect(t, "./user.test -test.v -rapid.checks=2 -test.run ExitInRapid", pass.Saying(`note: app [^\n]*file already closed`))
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
