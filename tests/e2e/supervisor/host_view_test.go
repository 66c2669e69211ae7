//go:build linux && (amd64 || arm64)

package supervisor_test

import (
	"errors"
	"os"
	"testing"

	"trial/sim/linux/supervisor"
)

func TestAViewOfTheHostNoticesEachChangeThatProgramsWouldSee(t *testing.T) {
	write := func(name string) func(string) error {
		return func(dir string) error { return os.WriteFile(dir+"/"+name, []byte("new"), 0o755) }
	}
	for name, x := range map[string]struct {
		change func(dir string) error
		holds  bool
	}{
		"a file that nobody has looked for": {write("other"), true},
		"a hidden file":                     {write("old/hidden"), true},
		"a file that was missing":           {write("missing"), false},
		"a file in a listed directory":      {write("old/c"), false},
		"an earlier program in PATH":        {write("true"), false},
		"a removed file":                    {func(dir string) error { return os.Remove(dir + "/old/b") }, false},
		"other bytes, with the same size and time": {func(dir string) error {
			was := ok(os.Stat(dir + "/old/a")).ModTime()
			return errors.Join(write("old/a")(dir), os.Chtimes(dir+"/old/a", was, was))
		}, false},
	} {
		dir := newDir(t)
		hidden := []string{dir + "/old/hidden"}
		l := newLab(t, supervisor.Config{Hidden: hidden}, dir)
		ok(l.m.Start(supervisor.Command{Args: []string{"true"}, Env: []string{"PATH=" + dir + ":/usr/bin:/bin"}, Dir: dir}))
		l.run("list", "old", "missing")
		view := l.HostView()
		l.Close()
		if view == nil || !view.Holds(hidden) {
			t.Fatal("the view does not hold before a change")
		}
		ok(0, x.change(dir))
		if got := view.Holds(hidden); got != x.holds {
			t.Errorf("%s: the view holds: %v", name, got)
		}
	}
}

func TestThereIsNoViewOfAHostThatChangesDuringTheRun(t *testing.T) {
	l := newLab(t, supervisor.Config{}, newDir(t))
	defer l.Close()
	l.run("list", "old")
	ok(0, os.Rename(l.dir+"/old/b", l.dir+"/old/a"))
	if l.HostView() != nil {
		t.Error("there is a view")
	}
}
