package relaunch

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

func TestTheCommandLine(t *testing.T) {
	const common = "run --rm --init --interactive --network=none --user=0 --cap-add=SYS_PTRACE --security-opt=label=disable --entrypoint=simrun "
	for _, c := range []struct {
		launch Launch
		want   string
	}{
		{Launch{Dir: "/Users/a/shop/app", Inherited: []string{"TOKEN=secret", "PATH=/opt/homebrew/bin", "HOME=/x"}, Set: []string{"HOME=/Users/a"},
			Mounts: []Mount{{"/Users/a/shop/app/sql", false}, {"/Users/a/shop/app", true}, {"/Users/a/shop", false}, {"/Users/a/shop,2", false}, {"/", false}, {"/sys/fs", false}}},
			`--workdir=/Users/a/shop/app --mount=type=bind,source=/Users/a/shop,target=/Users/a/shop,readonly ` +
				`--mount=type=bind,"source=/Users/a/shop,2","target=/Users/a/shop,2",readonly ` +
				`--mount=type=bind,source=/Users/a/shop/app,target=/Users/a/shop/app --env=TOKEN --env=HOME=/Users/a`},
		{Launch{Dir: `C:\My shop`, Terminal: true, Inherited: []string{`Path=C:\Windows`, `=C:=C:\`, `ProgramFiles(x86)=C:\P`},
			Mounts: []Mount{{`C:\My shop`, false}, {`c:\My shop`, true}, {`\\server\share\sql`, false}}},
			`--workdir=/c/My shop --tty --mount=type=bind,source=c:\My shop,target=/c/My shop ` +
				`--mount=type=bind,source=\\server\share\sql,target=/server/share/sql,readonly`},
	} {
		c.launch.Image, c.launch.Args = "trial:1", []string{"try"}
		if got, want := strings.Join(c.launch.arguments(), " "), common+c.want+" trial:1 try"; got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

// engine returns the path of a script that stands for an engine.
func engine(t *testing.T, script string) string {
	if runtime.GOOS == "windows" {
		t.Skip("it needs a shell")
	}
	name := filepath.Join(t.TempDir(), "engine")
	err := os.WriteFile(name, []byte("#!/bin/sh\n"+script), 0o755)
	if err != nil {
		t.Fatal(err)
	}
	return name
}

// interrupter ends a context at the first output.
type interrupter func()

func (cancel interrupter) Write(b []byte) (int, error) {
	cancel()
	return len(b), nil
}

func TestTheStatusIsThatOfSimrun(t *testing.T) {
	for script, want := range map[string]string{
		"exit 1":                            "1 <nil>",
		"echo started; read line; exit 130": "130 <nil>",
		"exit 125":                          "could not run the image",
		"exit 137":                          "more memory",
	} {
		ctx, cancel := context.WithCancel(t.Context())
		got := fmt.Sprintln(Launch{Engine: engine(t, script)}.Run(ctx, nil, interrupter(cancel), io.Discard))
		cancel()
		if !strings.Contains(got, want) {
			t.Errorf("%s: %s", script, got)
		}
	}
}
