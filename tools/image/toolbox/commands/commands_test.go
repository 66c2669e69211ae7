//go:build unix

package commands

import (
	"bufio"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// The test binary is the toolbox if it is started by the name of a command.
func TestMain(m *testing.M) {
	if System[filepath.Base(os.Args[0])] != nil {
		os.Exit(Run(os.Args))
	}
	os.Exit(m.Run())
}

// sh returns a command that runs a script in a new directory, with only the commands of the toolbox.
func sh(t *testing.T, script string) *exec.Cmd {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	bin := t.TempDir()
	for name := range System {
		if err := os.Symlink(self, filepath.Join(bin, name)); err != nil {
			t.Fatal(err)
		}
	}
	cmd := exec.Command(filepath.Join(bin, "sh"), "-c", script)
	cmd.Dir, cmd.Env = t.TempDir(), []string{"PATH=" + bin, "A-B=dash", "GONE=1"}
	return cmd
}

func TestScriptsGiveTheOutputOfUnixCommands(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	_, port, _ := net.SplitHostPort(l.Addr().String())
	for script, want := range map[string]string{
		`unset GONE; export X=1; Y=2; env Z=3 sh -c env | grep -E '^(A-B|GONE|X|Y|Z)='`:                        "A-B=dash X=1 Z=3",
		`bash -euo pipefail -c 'echo $0 $1; false | true; echo no' name one; echo $?`:                          "name one 1",
		`echo 'echo $1; exit 3' >f; sh f a; echo $?; chmod +x f; ./f b; missing 2>e; echo $?`:                  "a 3 b 127",
		`printf 'a\nZOO\nb' >f; sed -i /ZOO/d f; cat f`:                                                        "a b",
		`echo A://h:1,B://i:2 | sed -e 's|://[^:]*:|://0.0.0.0:|g'`:                                            "A://0.0.0.0:1,B://0.0.0.0:2",
		`echo 'a+a/ a+a/' | sed 's/\(a\)+a\//$&\1/'`:                                                           "$a+a/a a+a/",
		`sed -n p 2>e; echo $?; grep -q 'only these options' e; echo $?; sed y/a/b/ 2>e; echo $?`:              "1 0 1",
		`printf 'a:b\nc\n' | cut -d: -f2; echo Ab | grep -i 'x\|aB'; echo a | grep -v a; echo $?`:              "b c Ab 1",
		`mkdir -p d/e; touch d/f; cp d/f d/g; mv d/g d/h; rm -r d/e; ls d; sleep 0.01; sleep x 2>e || echo no`: "f h no",
		"nc -z 127.0.0.1 " + port + " && echo >/dev/tcp/127.0.0.1/" + port + " && echo open":                   "open",
		"nc -z 127.0.0.1 0; echo $?; sh -c '</dev/tcp/127.0.0.1/0' 2>e; echo $?":                               "1 1",
	} {
		out, err := sh(t, script).CombinedOutput()
		if got := strings.Join(strings.Fields(string(out)), " "); got != want || err != nil {
			t.Errorf("%s\nprints %q (%v), want %q", script, got, err, want)
		}
	}
}

func TestSIGTERMReachesTheCommandAndEndsTheScript(t *testing.T) {
	cmd := sh(t, `sh -c "/bin/sh -c 'trap \"echo stopped; exit 7\" TERM; echo running; while :; do sleep 0.01; done'"; echo continued`)
	pipe, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	var lines []string
	for out := bufio.NewScanner(pipe); out.Scan(); {
		if lines = append(lines, out.Text()); out.Text() == "running" {
			_ = cmd.Process.Signal(syscall.SIGTERM)
		}
	}
	_ = cmd.Wait()
	if got := strings.Join(lines, " "); got != "running stopped" || cmd.ProcessState.ExitCode() != 7 {
		t.Errorf("the script prints %q and ends with %v", got, cmd.ProcessState)
	}
}
