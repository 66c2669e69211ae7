//go:build linux && (amd64 || arm64)

package supervisor_test

import (
	"slices"
	"testing"

	"trial/disk/simdisk"
	"trial/sim/linux/supervisor"
)

// newVolumeLab returns a lab whose directory disk is a volume. The step "fault" of a script begins a failure, or ends it.
func newVolumeLab(t *testing.T, failure supervisor.VolumeFailure) (l *diskLab, met *[]string) {
	l, met = &diskLab{lab: newLab(t, supervisor.Config{Seed: 1}, "/lab")}, new([]string)
	t.Cleanup(l.Close)
	l.m = l.NewMachine(supervisor.MachineConfig{Name: "v", IP: l.machine.IP, Net: noNetwork{}, Volumes: []string{"/disk"}})
	var end func() bool
	l.fault = func(*simdisk.Volume) {
		if end != nil {
			end()
			return
		}
		end = l.m.BreakVolumes(supervisor.VolumeFault{Failure: failure, Met: func(what string) { *met = append(*met, what) }})
	}
	return l, met
}

func TestProgramsMeetTheFailuresOfTheirVolumes(t *testing.T) {
	for _, c := range []struct {
		failure           supervisor.VolumeFailure
		script, want, met string
	}{
		{supervisor.Full, "pwrite x 0,pwrite yz 1,write c,mkdir d,allocate 9,free,fault,write c,pread 0", "1;1;ENOSPC;ENOSPC;ENOSPC;0;1;xyc;", "pwrite64 of /disk/f"},
		{supervisor.Full, "open reserved,write a,truncate 9000,pwrite a 8000,open /tmp/not-on-a-volume,write a", "1;ENOSPC;1;", "pwrite64 of /disk/reserved"},
		{supervisor.WriteFails, "write c,write d,pread 0", "EIO;1;abd;", "writev of /disk/f"},
		{supervisor.WriteIsShort, "write cd,write ef,pread 0", "1;2;abcef;", "writev of /disk/f"},
		{supervisor.SyncFails, "open-dir .,sync,open-sync f,write c,sync", "EIO;", "writev of /disk/f"},
		{supervisor.DirSyncFails, "sync,open-dir .,sync,sync", "EIO;", "fsync of /disk"},
		{supervisor.CreateFails, "open f,mkdir d,mkdir d", "EIO;", "mkdirat of /disk/d"},
		{supervisor.RenameFails, "rename f g,rename f g", "EIO;", "renameat of /disk/f"},
		{supervisor.DeleteFails, "unlink g,unlink f,unlink f", "ENOENT;EIO;", "unlinkat of /disk/f"},
		{supervisor.TruncateFails, "truncate 0,truncate 1,pread 0", "EIO;a;", "ftruncate of /disk/f"},
	} {
		t.Run(c.met, func(t *testing.T) {
			l, met := newVolumeLab(t, c.failure)
			l.expect("open reserved,allocate 100,open f,write ab,fault,"+c.script, "2;"+c.want)
			if !slices.Equal(*met, []string{c.met}) {
				t.Errorf("the fault has met %q", *met)
			}
		})
	}
}

func TestOnlyWritingAgainRepairsAFailedSync(t *testing.T) {
	for repair, want := range map[string]string{"sync": "ab\x00\x00", "write e,sync": "xbcde", "truncate 0,truncate 1,sync": "\x00"} {
		t.Run(repair, func(t *testing.T) {
			l, _ := newVolumeLab(t, supervisor.SyncFails)
			l.expect("open f,write ab,sync,fault,pwrite x 0,write cd,sync,pread 0", "2;1;2;EIO;xbcd;")
			l.m.Kill()
			l.script("open-append f," + repair)
			l.m.PowerFail()
			if got := string(l.m.ReadFile("/disk/f")); got != want {
				t.Errorf("%q, want %q", got, want)
			}
		})
	}
}
