package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/internal/cli"
	"trial/sim/testkit/trytest"
)

func TestEachErrorVoidsTheReportOfAShard(t *testing.T) {
	t.Chdir(t.TempDir())
	file := filepath.Join("files", folderOfTest(t, "x"), "shard-1-of-2.json")
	trytest.Must(0, os.MkdirAll(filepath.Dir(file), 0o777))
	for flags, voids := range map[string]bool{
		"--shard 1/2 none.yaml": true, "--strcit --shard=1/2": true, "--budget --shard 1/2": true, "--shard 1/2 --junit none/a.xml": true,
		"--shard 1/2 --summary none/a.md": true, "--shard 1/2 --shard 2/2": true, "--shard 3/2": true,
		"--shard 2/2": false, "--shard 1/2 --list": false, "none.yaml": false,
	} {
		trytest.Must(0, os.WriteFile(file, []byte("old"), 0o666))
		code, _, stderr := simrun(t, strings.Fields("try "+flags+" --artifacts files --test=x")...)
		if text := trytest.ReadText(t, file); code != cli.ExitUsage || (text != "old") != voids {
			t.Errorf("%s: exit code %d, %s\n%s", flags, code, text, stderr)
		}
	}
}
