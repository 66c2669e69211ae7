//go:build linux && (amd64 || arm64)

package toolchain

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"trial/internal/machine/testcache"
	"trial/tests/internal/suite"
)

const testsOfUser = `package shop

import (
	"fmt"
	"testing"

	"trial/try"
)

func billing(faults string) try.Trial {
	return try.Trial{Package: "./billing", In: "orders", Out: "invoices", Flags: []string{"--faults", faults}}
}

const loss = "brief: 1s kill app-1 after commit for 1s"

func TestLoss(t *testing.T)       { t.Run("it's lost", func(t *testing.T) { try.Test(t, billing(loss)) }) }
func TestIncomplete(t *testing.T) { try.Test(t, billing("brief: 1s kill app-1 before call for 1s")) }
func TestWrong(t *testing.T)      { try.Test(t, billing("fire")) }
func TestNoMain(t *testing.T)     { try.Test(t, try.Trial{Package: "."}) }

func TestLong(t *testing.T) {
	try.Test(t, try.Trial{Package: "./billing/fixed", In: "orders", Out: "invoices", Flags: []string{"--situations=all"}})
}

func TestElsewhere(t *testing.T) {
	t.Chdir(t.TempDir())
	try.Test(t, try.Trial{Command: "sh", Args: []string{"-c", "echo no database; exit 1"}, In: "a", Out: "b"})
}

func TestValue(t *testing.T) {
	r, _ := try.Run(t.Context(), billing(loss))
	f := r.Failure
	fmt.Println(r.Verdict, f.Kind, f.Service, f.Replica, f.Record.Topic, f.Events[0].At > 0)
	r, _ = try.Run(t.Context(), billing("none"))
	fmt.Println(r.Verdict, r.Accounts[0].Promise, r.Accounts[0].Records.Checked > 0)
}
`

func TestAnotherModuleTriesItsService(t *testing.T) {
	testcache.Avoid()
	dir := filepath.Join(t.TempDir(), "the shop")
	err := errors.Join(os.CopyFS(filepath.Join(dir, "billing"), os.DirFS(suite.Path("examples/programs/billing"))),
		os.WriteFile(filepath.Join(dir, "shop_test.go"), []byte(testsOfUser), 0o666))
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("TRIAL_CACHE", t.TempDir())
	t.Setenv("TRIAL_SIMRUN", "")
	t.Setenv("CLONE", suite.Path())
	expect := func(line string, status int, pattern string) []string {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), "sh", "-c", line)
		cmd.Dir = dir
		output, _ := cmd.CombinedOutput()
		found := regexp.MustCompile("(?s)" + pattern).FindStringSubmatch(string(output))
		if found == nil || cmd.ProcessState.ExitCode() != status {
			t.Fatalf("%s: %v, want %d and %q:\n%s", line, cmd.ProcessState, status, pattern, output)
		}
		return found
	}
	expect(`go mod init shop && go mod edit -replace trial="$CLONE" && go get trial/try && go mod tidy`, 0, "")

	report := expect("go test -run TestLoss", 1, `shop_test.go:\d+:.*FAIL: at-least-once.*`)[0]
	for _, name := range []string{"rerun", "replay"} {
		_, line, _ := strings.Cut(report, " "+name+": ")
		line, _, _ = strings.Cut(line, "\n")
		expect("cd billing && "+line, 1, "FAIL: at-least-once.*bit for bit")
	}
	expect("go test -artifacts -run TestIncomplete && find _artifacts -type f", 0, "_artifacts/.*/situations.html")
	expect("go test -run TestValue", 0, "fail lost app app-1 orders true\npass at-least-once.* true")
	expect("go test -run TestIncomplete", 0, "warning: TestIncomplete is INCOMPLETE")
	expect("go test -run 'TestWrong|TestNoMain|TestElsewhere'", 1, "unknown fault kind.*not one main package.*no database")
	expect(`ls -l --full-time "$TRIAL_CACHE"/go/* >before && go test -cover -run TestIncomplete && ls -l --full-time "$TRIAL_CACHE"/go/* | diff before -`, 0, "")
	expect("go test -run TestLong -timeout 15s", 1, "-timeout 30m.*INTERRUPTED")
	expect("go test -run TestIncomplete . && echo mistake >>billing/main.go && go test -run TestIncomplete .", 1, "^ok.*syntax error")
}
