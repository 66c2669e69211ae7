package toolchain

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"regexp"
	"testing"

	"trial/tests/internal/usertest"
)

var twoHashes = regexp.MustCompile(`hashes of (two|the) runs: \[?\w+ \w+`)

// With the patched runtime, franz-go must do the same in every process while brokers and group members are
// killed. The number of threads and the garbage collector change the order of goroutines in other programs.
func TestOneSeedIsOneRunInEveryProcess(t *testing.T) {
	binary := usertest.Deterministic(t, "tests/e2e/bubble")
	proxy := httptest.NewServer(http.NotFoundHandler()) // for the tests of tests/e2e/bubble/plain_net_test.go, which must not use it
	defer proxy.Close()
	first := ""
	for _, procs := range []string{"1", "2", "3", "4", "8"} {
		cmd := exec.Command(binary, "-test.v", "-test.run", "^(TestNothingIsLostOrDoubledWhileBrokersAreKilled|TestMembersOfAGroupAreKilledAndPaused|TestPlain.*)$")
		cmd.Env = append(os.Environ(), "SIM_RUNS=1", "GOGC=5", "GOMAXPROCS="+procs, "HTTP_PROXY="+proxy.URL, "NO_PROXY=", "no_proxy=")
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		hashes := twoHashes.FindAll(out, -1)
		if len(hashes) != 3 {
			t.Fatalf("not three tests with hashes in\n%s", out)
		}
		got := string(bytes.Join(hashes, []byte("; ")))
		if first == "" {
			first = got
		}
		if got != first {
			t.Errorf("GOMAXPROCS=%s: seed 1 has the %s, in the first process the %s", procs, got, first)
		}
	}
}
