package detruntime

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/gofrs/flock"
)

// firstUser is the environment before a test could change it.
var firstUser = currentUser()

// Twin is the running test binary, built again from the same source and flags, but with the deterministic runtime.
type Twin struct {
	Dir string // of the package
	// Flags are those that only package testing knows, such as -covermode.
	Flags []string
	// Fuzz is the value of -fuzz. The twin is not instrumented for it.
	Fuzz string
	// Slow is called once if the build takes long.
	Slow func()
}

// twinPath is named after the content of the running binary. Its last part is the name that go test chooses, because some clients
// send that to the brokers.
var twinPath = sync.OnceValues(func() (string, error) {
	exe, err := os.Executable()
	if err != nil {
		return "", err
	}
	sum, err := hashFile(exe)
	name := path.Base(testedPackage()) + ".test"
	if runtime.GOOS == "windows" {
		name += ".exe"
	}
	cache, cacheErr := firstUser.cache()
	return filepath.Join(cache, "tests", sum, name), cmp.Or(cacheErr, err)
})

func hashFile(name string) (string, error) {
	f, err := os.Open(name)
	if err != nil {
		return "", err
	}
	defer f.Close()
	h := sha256.New()
	_, err = io.Copy(h, f)
	return fmt.Sprintf("%x", h.Sum(nil)[:12]), err
}

// FindTwin returns the path of the twin if it exists. Each call keeps it in the cache for some more time.
func FindTwin() (string, error) {
	twin, err := twinPath()
	if err != nil {
		return "", err
	}
	markUsed(filepath.Dir(twin))
	_, err = os.Stat(twin)
	return twin, err
}

// slowBuild is longer than the build after an edit.
const slowBuild = 15 * time.Second

// Build builds the twin, and returns its path. If ctx ends before, Go's cache keeps the packages that are complete.
func (t Twin) Build(ctx context.Context) (string, error) {
	twin, err := twinPath()
	if err != nil {
		return "", err
	}
	o, err := findOrigin(t)
	if err != nil {
		return "", err
	}
	folder := filepath.Dir(twin)
	removeOldTwins(filepath.Dir(folder))
	err = os.MkdirAll(folder, 0o755)
	if err != nil {
		return "", err
	}
	markUsed(folder)
	o.scratch, err = os.MkdirTemp(folder, "build")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(o.scratch)
	built := filepath.Join(o.scratch, "twin")
	err = o.findDir(ctx)
	if err == nil {
		err = o.build(ctx, built, sync.OnceFunc(t.Slow))
	}
	if err == nil {
		err = o.verify(ctx) // it comes last, because the user may edit a file during a long build
	}
	if err != nil {
		return "", cmp.Or(context.Cause(ctx), err)
	}
	return twin, os.Rename(built, twin)
}

func (o *origin) build(ctx context.Context, target string, slow func()) error {
	cmd, first, err := test(slices.Concat([]string{"-C", o.dir, "-c", "-o", target, "-vet=off"}, o.flags, o.packages), o.user)
	if errors.As(err, new(*UnsupportedError)) {
		return fmt.Errorf("the deterministic runtime does not support %s", runtime.Version())
	} else if err != nil {
		return err
	}
	if first {
		slow()
	}
	defer time.AfterFunc(slowBuild, slow).Stop()
	// Without the lock each package of go test ./... would compile the standard library. That is only slower, so errors are ignored.
	lock := flock.New(moduleOf(o.dir), flock.SetFlag(os.O_RDONLY))
	defer lock.Close()
	_, _ = lock.TryLockContext(ctx, 100*time.Millisecond)
	_, err = o.run(ctx, cmd)
	return err
}

// run runs a go command in the directory and the environment of the first build.
func (o *origin) run(ctx context.Context, like *exec.Cmd) (string, error) {
	cmd := exec.CommandContext(ctx, like.Path, like.Args[1:]...)
	cmd.Dir, cmd.Env, cmd.WaitDelay = o.dir, slices.Concat(o.env, like.Env, []string{"PWD=" + o.dir, "GOTMPDIR=" + o.scratch}), time.Second
	out, err := cmd.Output()
	if exit := (*exec.ExitError)(nil); errors.As(err, &exit) {
		err = fmt.Errorf("go %s has failed in %s: %.400s", cmd.Args[1], o.dir, bytes.TrimSpace(exit.Stderr))
	}
	return string(out), err
}

// A twin has tens of megabytes, and each edit makes a new one. The latest ones stay, and those that a test may still use.
const (
	keptTwins = 8
	twinInUse = 30 * time.Minute
)

func removeOldTwins(dir string) {
	entries, _ := os.ReadDir(dir) // the first build finds none
	used := map[string]time.Time{}
	for _, e := range entries {
		info, err := os.Stat(filepath.Join(dir, e.Name(), usedFile))
		if err == nil {
			used[e.Name()] = info.ModTime()
		}
	}
	for i, name := range slices.SortedFunc(maps.Keys(used), func(a, b string) int { return used[b].Compare(used[a]) }) {
		if i >= keptTwins && time.Since(used[name]) > twinInUse {
			os.RemoveAll(filepath.Join(dir, name))
		}
	}
}
