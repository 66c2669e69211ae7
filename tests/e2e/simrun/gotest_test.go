package simrun

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"trial/sim/detruntime"
	"trial/tests/internal/suite"
)

// fakeGo answers "go env" and reports how it was called otherwise.
const fakeGo = `#!/bin/sh
if [ "$1" = env ]; then
	echo "{\"GOROOT\": \"$FAKE_GOROOT\", \"GOVERSION\": \"$FAKE_VERSION\"}"
	exit 0
fi
echo "go $*"
exit 7
`

func TestGoTestKeepsItsExitStatusAndOutput(t *testing.T) {
	tool, err := detruntime.FindToolchain("")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "go"), []byte(fakeGo), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ name, goroot, stdout, stderr string }{
		{"supported", tool.Root, "go test -tags=a,detruntime -overlay=" + dir, "compiling the standard library"},
		{"supported, again", tool.Root, "go test -tags=a,detruntime -overlay=" + dir, ""},
		{"unsupported", dir, "go test -v -tags a ./x\n", "no deterministic runtime for this Go version"},
	} {
		t.Run(c.name, func(t *testing.T) {
			cmd := exec.Command(suite.Simrun(t), "test", "-v", "-tags", "a", "./x")
			cmd.Env = append(os.Environ(), "FAKE_GOROOT="+c.goroot, "FAKE_VERSION="+tool.Version, "PATH="+dir+":"+os.Getenv("PATH"), "TRIAL_CACHE=", "XDG_CACHE_HOME="+dir, "HOME="+dir)
			var stdout, stderr bytes.Buffer
			cmd.Stdout, cmd.Stderr = &stdout, &stderr
			err := cmd.Run()
			if exit := (*exec.ExitError)(nil); !errors.As(err, &exit) || exit.ExitCode() != 7 {
				t.Errorf("simrun test ended with %v, go test with exit status 7", err)
			}
			if !strings.HasPrefix(stdout.String(), c.stdout) {
				t.Errorf("stdout is %q, want %q", &stdout, c.stdout)
			}
			if !strings.Contains(stderr.String(), c.stderr) || c.stderr == "" && stderr.Len() > 0 {
				t.Errorf("stderr is %q, want %q", &stderr, c.stderr)
			}
		})
	}
}
