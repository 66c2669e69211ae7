package main

import (
	"errors"
	"go/build"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

const asCommand = "SIMTEST_AS_COMMAND"

func TestMain(m *testing.M) {
	if os.Getenv(asCommand) != "" {
		main()
	}
	os.Exit(m.Run())
}

func TestItIsGoTestWithTheDeterministicRuntime(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("needs a shell")
	}
	dir := t.TempDir()
	fakeGo := "#!/bin/sh\n[ \"$1\" = env ] && exec echo \"$FAKE_ENV\"\necho \"go $*\"\nexit 7\n"
	if err := os.WriteFile(filepath.Join(dir, "go"), []byte(fakeGo), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		args, output string
		status       int
	}{
		{"-v ./x", "go test -tags=detruntime -overlay=" + dir, 7},
		{"./x -tags", "simtest: the flag -tags needs a value", 2},
	} {
		cmd := exec.Command(os.Args[0], strings.Fields(c.args)...)
		cmd.Env = append(os.Environ(), asCommand+"=1", `FAKE_ENV={"GOROOT": "`+build.Default.GOROOT+`", "GOVERSION": "`+runtime.Version()+`"}`,
			"PATH="+dir+":"+os.Getenv("PATH"), "TRIAL_CACHE=", "XDG_CACHE_HOME="+dir, "HOME="+dir)
		out, err := cmd.CombinedOutput()
		if exit := (*exec.ExitError)(nil); !errors.As(err, &exit) || exit.ExitCode() != c.status || !strings.Contains(string(out), c.output) {
			t.Errorf("simtest %s: %v, want status %d and %q:\n%s", c.args, err, c.status, c.output, out)
		}
	}
}
