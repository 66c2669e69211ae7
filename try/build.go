package try

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"reflect"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"

	"trial/internal/escape"
)

var (
	// simrunPackage follows the path of the module, which a release changes.
	simrunPackage = path.Dir(reflect.TypeFor[Trial]().PkgPath()) + "/cmd/simrun"
	// startDir is in the user's module, also after a test has changed its directory.
	startDir, _ = os.Getwd()
	// building keeps parallel tests from compiling the same packages.
	building sync.Mutex
)

// findSimrun returns the program, and the words with which a shell starts it in dir.
func findSimrun(ctx context.Context, dir string) (program, inShell string, err error) {
	program = os.Getenv("TRIAL_SIMRUN")
	if program == "" {
		program, err = build(ctx, startDir, simrunPackage, "-race=false")
		if dir == startDir { // go run gives the service the same variables as go test
			return program, escape.ShellLine([]string{"go", "run", "-C", dir, simrunPackage}), err
		}
	}
	return program, "cd " + escape.ShellWord(dir) + " && " + escape.ShellWord(program), err
}

// build builds a main package as the module of dir has it. The path of the program is always the same, because a run depends on it.
func build(ctx context.Context, dir, pkg string, flags ...string) (string, error) {
	building.Lock()
	defer building.Unlock()
	flags = append(flags, "-buildvcs=false") // a commit must not change the program
	program, err := programPath(ctx, dir, pkg, flags)
	if err != nil {
		return "", err
	}
	// Another trial may be running the program, and sees its times. So go build gets a copy, which it keeps if that is up to date.
	draft := fmt.Sprint(program, ".", os.Getpid())
	defer os.Remove(draft)
	old, err := os.ReadFile(program)
	if err == nil {
		err = os.WriteFile(draft, old, 0o777)
	}
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return "", err
	}
	_, err = goCommand(ctx, dir, slices.Concat([]string{"build", "-o", draft}, flags, []string{"--", pkg})...)
	if err != nil {
		return "", err
	}
	built, err := os.ReadFile(draft)
	if err != nil || bytes.Equal(old, built) {
		return program, err
	}
	return program, os.Rename(draft, program)
}

// programPath returns the place of a main package in the cache.
func programPath(ctx context.Context, dir, pkg string, flags []string) (string, error) {
	listed, err := goCommand(ctx, dir, slices.Concat([]string{"list", "-find", "-f", "{{.Name}} {{.Dir}}"}, flags, []string{"--", pkg})...)
	if err != nil {
		return "", err
	}
	source, isMain := strings.CutPrefix(listed, "main ")
	if !isMain || strings.Contains(listed, "\n") {
		return "", fmt.Errorf("%q is not one main package; name the folder with func main, as in ./cmd/billing", pkg)
	}
	module, err := goCommand(ctx, dir, "env", "GOMOD")
	if err != nil {
		return "", err
	}
	cache := os.Getenv("TRIAL_CACHE")
	if cache == "" {
		cache, err = os.UserCacheDir()
		if err != nil {
			return "", fmt.Errorf("%w; set TRIAL_CACHE to a folder", err)
		}
		cache = filepath.Join(cache, "trial")
	}
	if strings.HasSuffix(pkg, ".go") { // a folder may have several such programs
		source = filepath.Join(source, strings.TrimSuffix(filepath.Base(pkg), ".go"))
	}
	name, sum := filepath.Base(source), sha256.Sum256(fmt.Appendln(nil, module, source, flags))
	if runtime.GOOS == "windows" {
		name += ".exe"
	}
	return filepath.Abs(filepath.Join(cache, "go", fmt.Sprintf("%.6x", sum), name))
}

func goCommand(ctx context.Context, dir string, args ...string) (string, error) {
	var said bytes.Buffer
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir, cmd.Stderr = dir, &said
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("go %s %s: %w\n%s", args[0], args[len(args)-1], err, &said)
	}
	return strings.TrimSpace(string(out)), nil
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
