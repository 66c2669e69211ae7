//go:build linux && (amd64 || arm64)

package supervisor_test

import (
	"net/url"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"trial/sim/linux/supervisor"
)

func addFile(dir *supervisor.RootFile, name string, f *supervisor.RootFile) {
	for part := range strings.FieldsFuncSeq(path.Dir(name), func(r rune) bool { return r == '/' }) {
		if dir.Entries[part] == nil {
			dir.Entries[part] = &supervisor.RootFile{Mode: unix.S_IFDIR | 0o755, Entries: map[string]*supervisor.RootFile{}}
		}
		dir = dir.Entries[part]
	}
	dir.Entries[path.Base(name)] = f
}

// newRoot returns an image with copies of some programs of the host. They have paths and a loader that the host does not have.
func newRoot(t *testing.T) *supervisor.Root {
	cache, files := ok(filepath.EvalSymlinks(t.TempDir())), &supervisor.RootFile{Mode: unix.S_IFDIR | 0o755, Entries: map[string]*supervisor.RootFile{}}
	add := func(name string, mode uint32, text string) {
		host := path.Join(cache, url.PathEscape(name))
		ok(0, os.WriteFile(host, []byte(text), 0o700))
		addFile(files, name, &supervisor.RootFile{Mode: unix.S_IFREG | mode, GID: 7, Size: int64(len(text)), Content: host})
	}
	moveLoader := strings.NewReplacer(loaderDir+"ld-", ownLoaderDir+"ld-").Replace
	var programs []string
	for _, name := range strings.Fields("sh cat chmod chown cp id ls readlink setpriv sleep stat /usr/sbin/chroot") {
		programs = append(programs, ok(exec.LookPath(name)))
		add("/own/"+path.Base(name), 0o755, moveLoader(string(ok(os.ReadFile(programs[len(programs)-1])))))
	}
	libraries := regexp.MustCompile(`/\S+\.so\S*`).FindAllString(string(ok(exec.Command("ldd", programs...).Output())), -1)
	for _, name := range slices.Compact(slices.Sorted(slices.Values(libraries))) {
		add(moveLoader(name), 0o755, string(ok(os.ReadFile(name))))
	}
	add("/own/script", 0o755, "#!/own/sh -e\necho $0 $1 $$")
	add("/own/windows", 0o755, "#!/own/sh\r\n")
	add("/own/text", 0o755, "echo")
	add("/own/foreign", 0o755, string(ok(os.ReadFile(programs[0]))))
	add("/etc/passwd", 0o644, "root:x:0:0::/:\ndb:x:70:71::/:\n")
	add("/secret", 0o640, "secret\n")
	add("/app/modules/m", 0o644, "module\n")
	addFile(files, "/up", &supervisor.RootFile{Mode: unix.S_IFLNK | 0o777, Target: "../../.."})
	return &supervisor.Root{Files: files, Mounts: []supervisor.Mount{{Source: newDir(t) + "/old", Target: "/app"}}}
}

// container is a lab whose machine has a Root.
type container struct {
	*lab
	p      *supervisor.Process
	output string
	ended  bool
}

func newContainer(t *testing.T, root *supervisor.Root, b *supervisor.Branch, changes ...func(*supervisor.MachineConfig)) *container {
	inRoot := func(m *supervisor.MachineConfig) { m.Root, m.Volumes = root, []string{"/app/modules"} }
	return &container{lab: newLab(t, supervisor.Config{Seed: 1, Shortcuts: true, Branch: b}, "/none", append(changes, inRoot)...)}
}

func (c *container) start(args ...string) (err error) {
	c.m.Kill()
	c.output, c.ended = "", false
	c.p, err = c.m.Start(supervisor.Command{Args: args, Env: []string{"PATH=/own"}, Dir: "/",
		Output: func(_ int, line string) { c.output += line + "|" }, Exited: func(supervisor.Status) { c.ended = true }})
	return err
}

func (c *container) pass(d time.Duration) {
	for end := c.Now() + d; c.Next() < end; {
		c.AdvanceTo(c.Next())
		ok(0, c.Step())
	}
}

func TestAMachineRunsAnImage(t *testing.T) {
	root := newRoot(t)
	c := newContainer(t, root, nil)
	defer c.Close()
	const asDB = "setpriv --reuid 70 --regid 71 "
	for _, x := range [][2]string{
		{"echo $$ $PPID; id -un; readlink /proc/1/exe", "1 0|root|/own/sh|"},
		{"exec script a", "/own/script a 1|"},
		{"cat /up/secret; test -e /up/usr/bin/env || echo no host", "secret|no host|"},
		{"cp /own/id /tmp/copy; /tmp/copy -u", "0|"},
		{"stat -c '%u %g %a' /secret; chown 70:71 /secret; stat -c '%U %g' /secret", "0 7 640|db 71|"},
		{asDB + "--clear-groups cat /secret || echo denied", "denied|"},
		{asDB + "--groups 7 --bounding-set -all sh -c 'id -G; cat /secret; chmod 777 /secret || chown 70 /secret || echo >/x || echo no'", "71 7|secret|no|"},
		{asDB + "--clear-groups setpriv --reuid 0 id || echo no way back", "no way back|"},
		{"chroot --userspec 70:71 / sh -c 'echo >/tmp/owned-by-70; stat -c %u:%g /tmp/owned-by-70'", "70:71|"},
		{"ls /app; cat /app/modules/m; echo new >/app/a; echo kept >/app/modules/m", "a|b|modules|module|"},
		{"cat /app/a /app/modules/m", "aaakept|"},
	} {
		ok(0, c.start("sh", "-c", "exec 2>/dev/null; "+x[0]))
		c.pass(time.Minute)
		if c.output != x[1] {
			t.Errorf("%s: %q, want %q", x[0], c.output, x[1])
		}
	}
	if got := c.HostFiles(); !slices.Equal(got, []string{root.Mounts[0].Source + "/a"}) {
		t.Errorf("the run depends on %q", got)
	}
	for name, want := range map[string]string{"env": `no executable file "env" in PATH`, "windows": `interpreter "/own/sh\r"`, "text": "#! in its first line", "foreign": `loader "` + loaderDir} {
		err := c.start(name)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", name, err, want)
		}
	}
}

func TestAContainerHasItsTextsAtEachStart(t *testing.T) {
	root := newRoot(t)
	root.Texts = []supervisor.Text{
		{Target: "/run/secrets/a", Content: "sesame\n", Mode: 0o400, UID: 70, GID: 71},
		{Target: "/app/modules/run", Content: "#!/own/sh\necho ran", Mode: 0o555},
	}
	c := newContainer(t, root, nil)
	defer c.Close()
	for range 2 {
		ok(0, c.start("sh", "-c", "cd /run/secrets; stat -c '%a %u %g %s' a; cat a; setpriv --reuid 5 cat a 2>/dev/null; /app/modules/run; echo >a"))
		c.pass(time.Minute)
		if want := "400 70 71 7|sesame|ran|"; c.output != want {
			t.Errorf("%q, want %q", c.output, want)
		}
	}
}

func TestAContainerHasItsTmpfsAndHostname(t *testing.T) {
	root := newRoot(t)
	root.Tmpfs = []supervisor.Tmpfs{{Target: "/new/open", Mode: 0o1777}, {Target: "/app", Mode: 0o700, UID: 70}, {Target: "/app/modules/cache", Mode: 0o755}}
	root.Mounts[0].Target = "/app/mounted"
	c := newContainer(t, root, nil, func(m *supervisor.MachineConfig) { m.Hostname = "worker7" })
	defer c.Close()
	for _, x := range [][2]string{
		{"stat -c '%a %u' /app; stat -f -c %T /app /app/modules /app/modules/cache; cat /app/mounted/b", "700 70|tmpfs|ext2/ext3|tmpfs|b|"},
		{"setpriv --reuid 5 sh -c 'echo 1 >/new/open/a; echo >/app/a'; cat /new/open/a /app/a", "1|"},
		{"cd /app; echo 1 >a; echo 2 >modules/a; echo 3 >modules/cache/a; cat a modules/a modules/cache/a", "1|2|3|"},
		{"cd /app; cat a modules/a modules/cache/a /new/open/a", "2|"},
		{"while read a b c d; do case $b in /new*) echo $b $c; esac; done </proc/mounts", "/new/open tmpfs|"},
		{"ls /.dockerenv; cat /etc/hostname; while read ip name; do test \"$name\" = worker7 && echo $ip; done </etc/hosts", "/.dockerenv|worker7|10.0.0.1|"},
	} {
		ok(0, c.start("sh", "-c", "exec 2>/dev/null; "+x[0]))
		c.pass(time.Minute)
		if c.output != x[1] {
			t.Errorf("%s: %q, want %q", x[0], c.output, x[1])
		}
		c.m.PowerFail()
	}
}

func TestProcess1GetsOnlySignalsThatItHandles(t *testing.T) {
	root := newRoot(t)
	c := newContainer(t, root, nil)
	defer c.Close()
	for _, x := range []struct {
		script     string
		init, ends bool
	}{{"exec sleep 99", false, false}, {"sleep 99; :", false, false}, {"trap exit TERM; sleep 99 & wait", false, true}, {"exec sleep 99", true, true}} {
		root.Init = x.init
		ok(0, c.start("sh", "-c", x.script))
		c.pass(5 * time.Second)
		c.p.SignalService(syscall.SIGTERM)
		c.pass(5 * time.Second)
		if c.ended != x.ends {
			t.Errorf("%+v: %v %s", x, c.ended, c.output)
		}
	}
}

func TestAnImageRunsAlikeFromAnyCacheAndInABranch(t *testing.T) {
	play := func(root *supervisor.Root, b *supervisor.Branch) ending {
		c := newContainer(t, root, b)
		defer c.Close()
		ok(0, c.start("sh", "-c", "script; ls -li /own /app; exec 3</secret; sleep 20; cat /proc/self/maps - <&3"))
		c.pass(10 * time.Second)
		if b.Point(0) == nil {
			c.pass(time.Minute)
		}
		return ending{output: c.output, hash: c.Hash()}
	}
	want, other := play(newRoot(t), nil), newRoot(t)
	if !strings.Contains(want.output, " /own/cat|") || !strings.HasSuffix(want.output, "|secret|") {
		t.Fatal(want.output)
	}
	var sn supervisor.Snapshot
	defer sn.Release()
	for range 2 {
		var got ending
		void := sn.Run(t.Context(), func(b *supervisor.Branch) { got = play(other, b) })
		if got != want || void != nil || !sn.Ready() {
			t.Errorf("%v, %v\nbranch: %+v\ncold: %+v", void, sn.Err(), got, want)
		}
	}
}
