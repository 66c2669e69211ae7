package cli

import (
	"runtime/debug"
	"strings"
	"testing"
)

// The printed commands must begin with the words that started the program.
func TestPrintedCommandsBeginAsTheProgramWasStarted(t *testing.T) {
	const cached = "/home/u/.cache/go-build/ed/edf-d/simrun"
	info := &debug.BuildInfo{Path: "trial/cmd/simrun", Settings: []debug.BuildSetting{{Key: "-tags", Value: "mutants"}}}
	for _, c := range []struct{ args, parent, executable, want, goflags string }{
		{"simrun run", "bash", "/usr/bin/simrun", "simrun", ""},
		{"../bin/simrun run", "bash", "/home/u/bin/simrun", "../bin/simrun", ""},
		{"./my_simrun run", "make all", "/home/u/my_simrun", "./my_simrun", ""},
		{cached + " run --seeds 2", "go run ./cmd/simrun run --seeds 2", cached, "go run ./cmd/simrun", ""},
		{cached + " run", "/opt/go/bin/go run -tags mutants . run", cached, "/opt/go/bin/go run -tags mutants .", ""},
		{cached, "go tool simrun", cached, "go tool simrun", ""},
		{cached + " run", "go -C my_folder run ./cmd/simrun run", cached, "go -C 'my folder' run ./cmd/simrun", ""},
		{cached + " run", "", cached, "go run -tags mutants trial/cmd/simrun", ""}, // systems without /proc
		{cached + " run", "go run ./cmd/simrun run", cached, "GOFLAGS='-v -tags=mutants' go run ./cmd/simrun", "-v -tags=mutants"},
		{cached + " run", "go run ./cmd/simrun run", cached, "go run ./cmd/simrun", "-trimpath"},
		{"simrun run", "go test run", "/usr/bin/simrun", "simrun", ""},
	} {
		parent := strings.Fields(c.parent)
		for i := range parent {
			parent[i] = strings.ReplaceAll(parent[i], "_", " ")
		}
		if got := startedAs(strings.Fields(c.args), parent, c.executable, c.goflags, info); got != c.want {
			t.Errorf("%q, started by %q: %q, want %q", c.args, parent, got, c.want)
		}
	}
}
