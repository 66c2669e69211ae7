// Package gobuild (internal) builds main packages into Trial's cache.
//
// # Invariants
//
//   - a package with the same flags always has the same path there, because a run depends on it
//   - a program that is up to date is not touched, because another trial may be running it
//
// Not here: the build that watches the code (gocode).
package gobuild

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
)

// Package is a main package, as the go command takes it.
type Package struct {
	Dir   string   // in which the go command runs
	Names []string // the package, or its files
	Flags []string // of go build
	Env   []string // beside the variables of this process
}

// building keeps parallel tests from compiling the same packages, and from writing the same draft.
var building sync.Mutex

// Build returns the path of the program.
func (p Package) Build(ctx context.Context) (string, error) {
	program, err := p.path(ctx)
	if err != nil {
		return "", err
	}
	return program, p.BuildTo(ctx, program)
}

// BuildTo builds the program at a path, with further flags.
func (p Package) BuildTo(ctx context.Context, program string, flags ...string) error {
	building.Lock()
	defer building.Unlock()
	// go build gets a copy, which it keeps if that is up to date.
	draft := fmt.Sprint(program, ".", os.Getpid())
	defer os.Remove(draft)
	old, err := os.ReadFile(program)
	if err == nil {
		err = os.WriteFile(draft, old, 0o777)
	}
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	_, err = p.Run(ctx, "build", append([]string{"-o", draft}, flags...)...)
	if err != nil {
		return err
	}
	built, err := os.ReadFile(draft)
	if err != nil || bytes.Equal(old, built) {
		return err
	}
	return os.Rename(draft, program)
}

var majorVersion = regexp.MustCompile(`/v\d+$`)

// path returns the place of the program in the cache.
func (p Package) path(ctx context.Context) (string, error) {
	listed, err := p.Run(ctx, "list", "-find", "-f", "{{.Name}} {{.ImportPath}} {{.Dir}}")
	if err != nil {
		return "", err
	}
	source, isMain := strings.CutPrefix(listed, "main ")
	if !isMain || strings.Contains(listed, "\n") {
		return "", fmt.Errorf("%q is not one main package; name the folder with func main, as in ./cmd/billing", p.Names[0])
	}
	settings, err := p.Settings(ctx, "GOMOD", "GOWORK", "GOFLAGS", "CGO_ENABLED")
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
	importPath, _, _ := strings.Cut(source, " ")
	name := path.Base(majorVersion.ReplaceAllString(importPath, ""))   // as with go run; the folder's name may differ in each checkout
	if first, isFile := strings.CutSuffix(p.Names[0], ".go"); isFile { // a folder may have several such programs
		name = filepath.Base(first)
	}
	sum := sha256.Sum256(fmt.Appendln(nil, settings, source, name, p.Names[1:], p.Flags, p.Env))
	if runtime.GOOS == "windows" {
		name += ".exe"
	}
	return filepath.Abs(filepath.Join(cache, "go", fmt.Sprintf("%.6x", sum), name))
}

// Run returns the output of go build or go list for the package.
func (p Package) Run(ctx context.Context, command string, flags ...string) (string, error) {
	const noStamp = "-buildvcs=false" // a commit must not change the program
	return p.output(ctx, slices.Concat([]string{command, noStamp}, p.Flags, flags, []string{"--"}, p.Names))
}

// Settings returns values of go env, one a line.
func (p Package) Settings(ctx context.Context, names ...string) (string, error) {
	return p.output(ctx, append([]string{"env"}, names...))
}

func (p Package) output(ctx context.Context, args []string) (string, error) {
	var said bytes.Buffer
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir, cmd.Stderr = p.Dir, &said
	cmd.Env = append(cmd.Environ(), p.Env...)
	out, err := cmd.Output()
	if err != nil && said.Len() > 0 {
		return "", fmt.Errorf("go cannot build %s:\n%s", strings.Join(p.Names, " "), bytes.TrimSpace(said.Bytes()))
	} else if err != nil {
		return "", fmt.Errorf("the package %s needs the go command: %w", p.Names[0], err)
	}
	return strings.TrimSpace(string(out)), nil
}
