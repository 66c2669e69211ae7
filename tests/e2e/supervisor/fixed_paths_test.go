//go:build linux && (amd64 || arm64)

package supervisor_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"trial/sim/linux/supervisor"
)

var _ = addGuests(map[string]func(){
	"checkout": func() {
		fmt.Printf("%s", ok(exec.Command("./link.sh").Output()))
		fmt.Println(string(ok(os.ReadFile("path")))) // as a path that is compiled in
	},
})

// checkoutScript prints the length of each path, because a path itself gets its real form in the output.
const checkoutScript = `#!/bin/sh -e
exec 2>&1
echo "$0 in $(pwd -P)"
for path in "$(pwd -P)" "$(readlink /proc/self/cwd)" "$(readlink old/absolute)" "$(./readlink /proc/self/exe)"; do echo ${#path}; done
cat "${PWD%/*}/neighbour" ../neighbour old/absolute; echo
echo new >../made; cat "${PWD%/*}/made"
echo kept >data/file; stat -c %i old/a
`

// realPathScript is given the real path in a file, as a program is by its configuration. Any line that fails ends it.
const realPathScript = `exec 2>&1
fixed=$(pwd -P) real=$(cat path)
test ! -L "$real"
test "$real" -ef .
test "$(realpath "$real/absolute")" = "$real/1/2"
test "$(realpath absolute)" = "$fixed/1/2"
test "$(find .. -name deep)" = ../project/1/2/3/4/5/6/deep
test "$(find "${real%/*}" -name deep)" = "$real/1/2/3/4/5/6/deep"
cd -P "$real/1/2"
test "$(readlink /proc/self/cwd) $(realpath ../../..)" = "$real/1/2 ${real%/*}"
test "$(stat -c %i ../../..)" = "$(stat -c %i "${real%/*}")"
echo new >made; cat "$fixed/1/2/made"
echo "$fixed/1 is outside $real/1"
`

func TestTheRealPathIsADirectory(t *testing.T) {
	dir := filepath.Join(ok(filepath.EvalSymlinks(t.TempDir())), "project")
	ok(0, errors.Join(os.MkdirAll(dir+"/1/2/3/4/5/6/deep", 0o755), os.Symlink(dir+"/1/2", dir+"/absolute"), os.WriteFile(dir+"/path", []byte(dir), 0o644),
		os.WriteFile(dir+"/link.sh", []byte("#!/bin/sh -e\n"+realPathScript), 0o755)))
	paths := supervisor.NewFixedPaths(dir)
	l := newLab(t, supervisor.Config{Paths: paths}, dir)
	defer l.Close()
	if got, want := l.run("checkout"), fmt.Sprintf("new\n%s/1 is outside %s/1\n%[2]s\n", paths.Fixed(dir), dir); got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestEachCheckoutHasTheSameRun(t *testing.T) {
	run := func(name string) (string, uint64) {
		dir := filepath.Join(ok(filepath.EvalSymlinks(t.TempDir())), name)
		ok(0, errors.Join(os.MkdirAll(dir+"/old", 0o755), os.WriteFile(dir+"/old/a", []byte("a"), 0o644), os.WriteFile(dir+"/../neighbour", []byte("n"), 0o644),
			os.WriteFile(dir+"/check.sh", []byte(checkoutScript), 0o755), os.Symlink("check.sh", dir+"/link.sh"), os.Symlink(dir+"/old/a", dir+"/old/absolute"),
			os.WriteFile(dir+"/path", []byte(dir+"/old/a"), 0o644), os.WriteFile(dir+"/readlink", ok(os.ReadFile(ok(exec.LookPath("readlink")))), 0o755)))
		l := newLab(t, supervisor.Config{Paths: supervisor.NewFixedPaths(dir)}, dir)
		defer l.Close()
		output := strings.ReplaceAll(l.run("checkout"), dir, "REAL")
		lost := l.m.Kill()
		if kept := string(l.m.ReadFile(dir + "/data/file")); kept != "kept\n" || len(lost) != 1 || lost[0] != filepath.Dir(dir)+"/made" {
			t.Errorf("the volume has %q, and %q are lost", kept, lost)
		}
		return output, l.Hash()
	}
	first, hash := run("a")
	second, otherHash := run("a deeper/and much longer")
	if first != second || hash != otherHash || !strings.HasPrefix(first, "./link.sh in REAL\n") || !strings.Contains(first, "\nnna\nnew\n") {
		t.Errorf("hash %x with\n%s\nand %x with\n%s", hash, first, otherHash, second)
	}
}
