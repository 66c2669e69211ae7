package try

import (
	"cmp"
	"context"
	"os"
	"path"
	"reflect"
	"runtime/debug"

	"trial/internal/text/escape"
	"trial/sim/service/gobuild"
)

var (
	// simrunPackage follows the path of the module, which a release changes.
	simrunPackage = path.Dir(reflect.TypeFor[Trial]().PkgPath()) + "/cmd/simrun"
	// startDir is in the user's module, also after a test has changed its directory.
	startDir, _ = os.Getwd()
)

// findSimrun returns the program, and the words with which a shell starts it in dir.
func findSimrun(ctx context.Context, dir string) (program, inShell string, err error) {
	program = os.Getenv("TRIAL_SIMRUN")
	if program == "" {
		program, err = gobuild.Package{Dir: startDir, Names: []string{simrunPackage}, Flags: []string{"-race=false"}}.Build(ctx)
		if dir == startDir { // go run gives the service the same variables as go test
			return program, escape.ShellLine([]string{"go", "run", "-C", dir, simrunPackage}), err
		}
	}
	return program, "cd " + escape.ShellWord(dir) + " && " + escape.ShellWord(program), err
}

// tagFlags returns the flag with the build tags of this program, if it has any.
func tagFlags() []string {
	info, _ := debug.ReadBuildInfo()
	for _, s := range cmp.Or(info, &debug.BuildInfo{}).Settings {
		if s.Key == "-tags" {
			return []string{"-tags=" + s.Value}
		}
	}
	return nil
}
