//go:build linux && (amd64 || arm64)

package supervisor

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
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
	paths := NewFixedPaths(dir)
	l := newLab(t, Config{Paths: paths}, dir)
	defer l.Close()
	if got, want := l.run("checkout"), fmt.Sprintf("new\n%s/1 is outside %s/1\n%[2]s\n", paths.Fixed(dir), dir); got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestPathsMoveToAnotherCheckout(t *testing.T) {
	for text, want := range map[string]string{
		"cd /a/b && python /a/b/app.py": "cd /c && python /c/app.py",
		"PYTHONPATH=/a/b:/a/b/lib":      "PYTHONPATH=/c:/c/lib",
		"file:///a/b/x /a/bc /x/a/b":    "file:///c/x /a/bc /x/a/b",
	} {
		if got := MovePaths(text, "/a/b", "/c"); got != want {
			t.Errorf("%s becomes %s", text, got)
		}
	}
}

func TestEachCheckoutHasTheSameRun(t *testing.T) {
	run := func(name string) (string, uint64) {
		dir := filepath.Join(ok(filepath.EvalSymlinks(t.TempDir())), name)
		ok(0, errors.Join(os.MkdirAll(dir+"/old", 0o755), os.WriteFile(dir+"/old/a", []byte("a"), 0o644), os.WriteFile(dir+"/../neighbour", []byte("n"), 0o644),
			os.WriteFile(dir+"/check.sh", []byte(checkoutScript), 0o755), os.Symlink("check.sh", dir+"/link.sh"), os.Symlink(dir+"/old/a", dir+"/old/absolute"),
			os.WriteFile(dir+"/path", []byte(dir+"/old/a"), 0o644), os.WriteFile(dir+"/readlink", ok(os.ReadFile(ok(exec.LookPath("readlink")))), 0o755)))
		l := newLab(t, Config{Paths: NewFixedPaths(dir)}, dir)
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

func TestOnlyWholePathsAreReplaced(t *testing.T) {
	const parent = fixedRoot + "/_/_/_/_/_/_/_/_"
	for _, c := range []struct{ project, text, want string }{
		{"/a/b", "PATH=/a/b/bin:/usr/bin:/a/b", "PATH=P/bin:/usr/bin:P"},
		{"/a/b", `-Dconfig="/a/b/c"`, `-Dconfig="P/c"`},
		{"/a/b", "/a/bc /a/b.old /x/a/b http://host/a/b '/a/b copy'", ""},
		{"/app", "PYTHONPATH=/app", "PYTHONPATH=P"},
		{"/app", "CONTEXT_PATH=/app", ""},
	} {
		p := NewFixedPaths(c.project)
		got := p.fixedText(c.text)
		if short := strings.ReplaceAll(got, parent+"/_project", "P"); short != c.want && (c.want != "" || got != c.text) || p.Real(got) != c.text {
			t.Errorf("%s in %s: %s, and then %s", c.text, c.project, short, p.Real(got))
		}
	}
	if got := NewFixedPaths("/a/b").Real("file://" + parent + "/_projects/x in " + filepath.Dir(parent) + "/c."); got != "file:///a/_projects/x in /c." {
		t.Error(got)
	}
}
