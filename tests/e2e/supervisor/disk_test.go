//go:build linux && (amd64 || arm64)

package supervisor_test

import (
	"bytes"
	"os"
	"strings"
	"testing"
	"time"

	"trial/clock"
	"trial/clock/virtual"
	"trial/disk/simdisk"
	"trial/engine"
	"trial/sim/linux/supervisor"
)

// diskLab is a lab whose directory disk is on a volume.
type diskLab struct {
	*lab
	tl    virtual.Timeline
	v     *simdisk.Volume
	fault func(*simdisk.Volume) // for the step "fault" of a script
	ended bool

	refused int // calls of Disk.Refused
}

func (*diskLab) DiskDone(op *engine.DiskOp)                           { op.Done(op) }
func (*diskLab) BeforeTruncate(*simdisk.Volume, engine.FileID, int64) {}

func newDiskLab(t *testing.T, seed uint64) *diskLab {
	l := &diskLab{}
	l.v = simdisk.New(&l.tl, l, simdisk.Config{Seed: seed, Climate: simdisk.DefaultClimate()})
	disk := supervisor.Disk{Path: "/disk", Volume: l.v, Start: func(op *engine.DiskOp) { l.v.Start(op, clock.Instant(l.Now())) }, Refused: func() { l.refused++ }}
	l.lab = newLab(t, supervisor.Config{Seed: seed}, "/lab", func(m *supervisor.MachineConfig) { m.Disks = []supervisor.Disk{disk} })
	l.m.MountDisks()
	return l
}

// execute runs a program until it has ended and the volume is idle.
func (l *diskLab) execute(args ...string) (output string) {
	l.t.Helper()
	l.ended = false
	_, err := l.m.Start(supervisor.Command{Args: args, Dir: "/", Exited: func(supervisor.Status) { l.ended = true }, Output: func(_ int, line string) {
		line, fault := strings.CutSuffix(line, "!")
		if output += line; fault {
			l.fault(l.v)
		}
	}})
	for err == nil && (!l.ended || l.tl.Len() > 0) && l.Now() < time.Hour {
		if at, due := l.tl.NextAt(); due && time.Duration(at) <= l.Next() {
			l.AdvanceTo(time.Duration(at))
			l.tl.Next().Fire()
		} else {
			l.AdvanceTo(l.Next())
			err = l.Step()
		}
	}
	if err != nil || !l.ended {
		l.t.Fatalf("%v, waiting: %v\n%s", err, l.m.Waiting(), output)
	}
	return output
}

func scriptArgs(script string) []string { return strings.Split("script,"+script, ",") }

func (l *diskLab) script(script string) string { return l.execute(self(scriptArgs(script)...).Args...) }

func (l *diskLab) expect(script, want string) {
	l.t.Helper()
	if got := l.script(script); got != want {
		l.t.Errorf("%s: %q, want %q", script, got, want)
	}
}

func (l *diskLab) restart(power bool) {
	l.m.FlushDisks()
	if l.m.Kill(); power {
		l.v.PowerFail()
	} else {
		l.v.Kill()
	}
	l.ended = true
	l.m.MountDisks()
}

// expectEqualSides compares the files of the machine with those of the volume.
func (l *diskLab) expectEqualSides() {
	l.t.Helper()
	files := l.m.ReadDir("/disk")
	for _, f := range l.v.Snapshot() {
		if b, has := files[f.Path]; !f.Dir && (!has || !bytes.Equal(b, ok(l.v.ReadFile(f.Path)))) {
			l.t.Errorf("%s differs", f.Path)
		}
		delete(files, f.Path)
	}
	for name := range files {
		l.t.Errorf("%s is not on the volume", name)
	}
}

func TestADiskBehavesAsOnLinux(t *testing.T) {
	const script = "mkdir d,mkdir d,open d/a,write abc,pwrite x 5,write d,read,pread 0,rmdir d,rename d e,truncate 2,write z,pread 0," +
		"open-append e/a,write end,pread 0,open b,send e/a,write s,allocate 12,map M,msync,pread 0,rename e/a b,write gone,sync,pread 0," +
		"open-empty b,read,open-sync c,write c,unlink b,unlink b,open-dir e,sync,rmdir e,open e/x,list"
	native := self(scriptArgs(script)...)
	native.Dir = t.TempDir()
	_ = os.Mkdir(native.Dir+"/disk", 0o755)
	l := newDiskLab(t, 1)
	defer l.Close()
	l.expect(script, strings.TrimSpace(string(ok(native.Output()))))
	l.expect("link c d,rename c /c,rmdir /disk", "EPERM;EXDEV;EBUSY;")
	l.expectEqualSides()
}

func TestProgramsMeetTheFaultsOfAVolume(t *testing.T) {
	type volume = *simdisk.Volume
	once := func(kind simdisk.FaultKind) func(volume) { return func(v volume) { v.Fail(kind, 0, 1) } }
	for name, c := range map[string]struct {
		fault        func(volume)
		script, want string
	}{
		"append":     {once(simdisk.FailAppend), "write c,write d,pread 0", "EIO;1;abd;"},
		"short":      {once(simdisk.ShortAppend), "write cd,write e,pread 0", "1;1;abce;"},
		"sync":       {once(simdisk.FailSync), "sync,sync,list", "EIO;[- f];"},
		"read":       {once(simdisk.BadRead), "pread 0,pread 0", "EIO;ab;"},
		"sendfile":   {once(simdisk.BadRead), "open g,send f,send f", "EIO;2;"},
		"short read": {once(simdisk.ShortRead), "open f,read,read", "a;b;"},
		"offline":    {func(v volume) { v.SetOffline(true) }, "pread 0,write c,mkdir d,unlink f,open f", "EIO;EIO;EIO;EIO;EIO;"},
		"full":       {func(v volume) { v.Fill(1) }, "truncate 900000,pwrite _ 2000000,write cd,write d,mkdir d", "1;1;ENOSPC;ENOSPC;"},
		"space":      {func(v volume) { v.Limit(2 * pageSize) }, "free,allocate 4096,unlink f,free,close,free", "2;1;2;"},
		"mounted":    {func(volume) {}, "mounted", "true;"},
		"rot":        {func(v volume) { v.Rot("f", 1, 0x20) }, "pread 0", "aB;"},
		"misdirect": {func(v volume) {
			v.Misdirect(func(simdisk.Write) (simdisk.Place, bool) { return simdisk.Place{Path: "f"}, true })
		}, "open g,write xyz,pread 0,open f,read", "3;___;xy;"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newDiskLab(t, 1)
			defer l.Close()
			l.fault = c.fault
			l.expect("open f,write ab,fault,"+c.script, "2;"+c.want)
			l.expectEqualSides()
		})
	}
}

func TestAnOpenOnAnOfflineDiskIsReported(t *testing.T) {
	l := newDiskLab(t, 1)
	defer l.Close()
	l.fault = func(v *simdisk.Volume) { v.SetOffline(true) }
	l.expect("open f,write ab,fault,open f", "2;EIO;")
	if l.refused != 1 {
		t.Errorf("%d reports, want 1", l.refused)
	}
}

func TestADiskKeepsWhatWasSynced(t *testing.T) {
	l, indexes := newDiskLab(t, 1), map[string]bool{}
	defer l.Close()
	for range 10 {
		l.script("mkdir a,mkdir a/b,mkdir c,open c/log,write old,rename c/log a/b/log,sync,write new,open-sync s,write s," +
			"open index,truncate 3,map old,msync,map new")
		l.restart(true)
		l.expectEqualSides()
		files := l.m.ReadDir("/disk")
		if !bytes.HasPrefix(files["a/b/log"], []byte("old")) || string(files["s"]) != "s" || len(files) != 3 {
			t.Errorf("after a power failure: %q", files)
		}
		indexes[string(files["index"])] = true
		l.v.Kill()
		l.v.Wipe()
		l.m.MountDisks()
	}
	if len(indexes) != 2 || !indexes["old"] || !indexes["new"] {
		t.Errorf("the mapped file had %v", indexes)
	}
	before := l.script("open f,sync,stat f")
	l.restart(true)
	l.expect("stat f,list", before+"[- f];")
}

// afterOverwrite is a watcher that acts just after an OpWriteAt.
type afterOverwrite func()

func (afterOverwrite) Applies(*engine.DiskOp, bool) (r simdisk.Reaction) { return r }

func (f afterOverwrite) Applied(op *engine.DiskOp) {
	if op.Kind == engine.OpWriteAt {
		f()
	}
}

func TestAKillWithinAnOperationKeepsItAndTheMappedPages(t *testing.T) {
	l := newDiskLab(t, 1)
	defer l.Close()
	l.v.Watch(afterOverwrite(func() { l.restart(false) }))
	l.script("open f,write abc,map M,pwrite W 1,write never")
	l.expect("open f,pread 0,list", "MWc;[- f];")
}

func TestThreadsThatRaceLeaveBothSidesEqual(t *testing.T) {
	run := func(seed uint64) uint64 {
		l := newDiskLab(t, seed)
		defer l.Close()
		for range 2 {
			output := l.execute(self("race").Args...)
			if log := l.m.ReadFile("/disk/log"); output != "" || len(log) != 40 || bytes.Count(log, []byte("c")) != 10 {
				t.Errorf("seed %d: log %q, output %q", seed, log, output)
			}
			l.expectEqualSides()
		}
		return l.Hash()
	}
	if first := run(1); run(1) != first || run(2) == first {
		t.Error("the hash does not follow from the seed")
	}
}
