package gotest

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"trial/sim/detruntime"
	"trial/tests/internal/usertest"
)

func TestFlagsOfTheUserAreKept(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("HOME", t.TempDir())
	for _, c := range []struct {
		goflags string
		args    string
		want    string // with O for the overlay
	}{
		{"", "./...", "-tags=detruntime O ./..."},
		{"", "-tags a,b -v ./x", "-tags=a,b,detruntime O -v ./x"},
		{"", "./x --tags=a -tags b", "-tags=b,detruntime O ./x"},
		{"-trimpath -tags=a", "-race ./x", "-tags=a,detruntime O -race ./x"},
		{"'-tags=a b'", "./x", "-tags=a,b,detruntime O ./x"},
		{"-tags=a", "-tags= ./x", "-tags=detruntime O ./x"},
		{"", "-C .. -run -tags ./x", "-C=.. -tags=detruntime O -run -tags ./x"},
		{"", "./x -args -tags z", "-tags=detruntime O ./x -args -tags z"},
	} {
		t.Setenv("GOFLAGS", c.goflags)
		got, err := detruntime.TestArgs(strings.Fields(c.args))
		if err != nil {
			t.Errorf("GOFLAGS=%s %s: %v", c.goflags, c.args, err)
			continue
		}
		for i, f := range got {
			if strings.HasPrefix(f, "-overlay=") {
				got[i] = "O"
			}
		}
		if s := strings.Join(got, " "); s != c.want {
			t.Errorf("GOFLAGS=%s %s: got %s, want %s", c.goflags, c.args, s, c.want)
		}
	}
	if _, err := detruntime.TestArgs([]string{"-tags"}); !errors.As(err, new(*detruntime.FlagError)) {
		t.Errorf("-tags without a value: %v", err)
	}
}

func TestOverlayOfTheUserIsCombined(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("HOME", t.TempDir())
	t.Chdir(t.TempDir())
	tool, err := detruntime.FindToolchain("")
	usertest.Must(t, err)
	if err := os.WriteFile("own.json", []byte(`{"Replace": {"a.go": "b.go", "c.go": ""}}`), 0o600); err != nil {
		t.Fatal(err)
	}
	args, err := detruntime.TestArgs([]string{"-overlay", "own.json"})
	if err != nil {
		t.Fatal(err)
	}
	i := slices.IndexFunc(args, func(s string) bool { return strings.HasPrefix(s, "-overlay=") })
	var overlay struct{ Replace map[string]string }
	usertest.Must(t, json.Unmarshal([]byte(usertest.Read(t, strings.TrimPrefix(args[i], "-overlay="))), &overlay))
	got := overlay.Replace
	here, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	if to, there := got[filepath.Join(here, "c.go")]; got[filepath.Join(here, "a.go")] != filepath.Join(here, "b.go") || to != "" || !there {
		t.Errorf("the user's files are not in the overlay: %v", got)
	}
	proc := filepath.Join(tool.Root, "src", "runtime", "proc.go")
	if got[proc] == "" {
		t.Errorf("%s is not in the overlay", proc)
	}

	if err := os.WriteFile("own.json", []byte(`{"Replace": {"`+filepath.ToSlash(proc)+`": "b.go"}}`), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := detruntime.TestArgs([]string{"-overlay=own.json"}); err == nil || !strings.Contains(err.Error(), "remove this entry") {
		t.Errorf("an overlay of the runtime's own files: %v", err)
	}
}

func TestVetRunsOnlyIfItIsWanted(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("HOME", t.TempDir())
	for _, c := range []struct {
		goflags, args string
		off           bool
	}{
		{"", "./x", true},
		{"", "-vet=all ./x", false},
		{"-vet=printf", "./x", false},
		{"", "-run vet ./x -args -vet", true},
	} {
		t.Setenv("GOFLAGS", c.goflags)
		cmd, _, err := detruntime.Test(strings.Fields(c.args))
		if err != nil {
			t.Fatal(err)
		}
		if slices.Contains(cmd.Args, "-vet=off") != c.off {
			t.Errorf("GOFLAGS=%s %s: %v", c.goflags, c.args, cmd.Args)
		}
	}
}

func TestCompilerFlagsOfTheUserReplaceOurs(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("HOME", t.TempDir())
	for _, c := range []struct {
		goflags, args string
		ours          bool
	}{
		{"-trimpath", "./x", true},
		{"-trimpath", "./x -args -gcflags=-N", true},
		{"-trimpath", "-gcflags=all=-N ./x", false},
		{"-trimpath", "-gcflags -N ./x", false},
		{"'-gcflags=all=-N -l'", "./x", false},
	} {
		t.Setenv("GOFLAGS", c.goflags)
		cmd, _, err := detruntime.Test(strings.Fields(c.args))
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(cmd.String(), "-gcflags=all=-dwarf=false") != c.ours {
			t.Errorf("GOFLAGS=%s %s: %v", c.goflags, c.args, cmd.Args)
		}
	}
}

func TestACacheThatCannotBeWrittenIsReplaced(t *testing.T) {
	for _, variable := range []string{"XDG_CACHE_HOME", "HOME", "LocalAppData", "TRIAL_CACHE"} {
		t.Setenv(variable, filepath.Join(os.DevNull, "none"))
	}
	for _, variable := range []string{"GOCACHE", "TRIAL_CACHE"} {
		want := t.TempDir()
		t.Setenv(variable, want)
		got, err := detruntime.TestArgs(nil)
		if err != nil || !strings.Contains(strings.Join(got, " "), "-overlay="+want) {
			t.Errorf("%s=%s: %q, %v", variable, want, got, err)
		}
	}
}
