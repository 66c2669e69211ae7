//go:build linux && (amd64 || arm64)

package supervisor

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

var _ = addGuests(map[string]func(){"fill": fillGuest, "durable": durableGuest, "syncs": syncsGuest})

// fillGuest uses the space of its machine in the way that its argument names.
func fillGuest() {
	chunk := make([]byte, 64<<10)
	free := func() uint64 {
		var st unix.Statfs_t
		must(unix.Statfs(".", &st))
		return st.Bavail
	}
	switch before := free(); os.Args[3] {
	case "log":
		must(os.WriteFile("small", chunk, 0o666))
		for fd := openFile("data/log", unix.O_CREAT|unix.O_WRONLY); ; {
			ok(unix.Write(fd, chunk))
		}
	case "mapping":
		fd := openFile("mapped", unix.O_CREAT|unix.O_RDWR)
		must(unix.Ftruncate(fd, 16<<20))
		clear(ok(unix.Mmap(fd, 0, 16<<20, unix.PROT_WRITE, unix.MAP_SHARED)))
	case "files":
		for i := 0; ; i++ {
			must(os.WriteFile(fmt.Sprint("old/", i), nil, 0o666))
		}
	case "temporary":
		must(unix.Fallocate(openFile("data/sparse", unix.O_CREAT|unix.O_RDWR), 0, 0, 1<<32))
		for range mostHeldFiles + 20 {
			must(os.WriteFile("part", chunk, 0o666), os.WriteFile("data/part", chunk, 0o666), os.Remove("part"), os.Remove("data/part"))
		}
		must(os.WriteFile("kept", chunk, 0o666))
		fmt.Println(before - free())
	case "many":
		for i := range 40 {
			fd := openFile(fmt.Sprint("data/", i), unix.O_CREAT|unix.O_WRONLY)
			must(errorOf(unix.Pwrite(fd, fmt.Append(nil, i), 1<<20)), unix.Close(fd))
		}
		fmt.Println(string(ok(os.ReadFile("data/17"))[1<<20:]), statOf("data/18").Size, statOf("data/18").Blocks)
	}
}

func newSmallLab(t *testing.T) *lab {
	l := newLab(t, Config{}, newDir(t))
	l.m.space.mostBytes, l.m.space.mostInodes = 4<<20, 50
	return l
}

func TestTheRunEndsAtTheLimitsOfFiles(t *testing.T) {
	for use, want := range map[string]string{
		"log":     "limit of 4 MB for the files of a machine. The largest file is DIR/data/log, with 4 MB",
		"mapping": "The largest file is DIR/mapped, with 16 MB",
		"files":   "limit of 50 files of a machine. 50 of them are in DIR/old",
	} {
		l := newSmallLab(t)
		_, err := l.try("fill", use)
		if !errors.As(err, new(*StuckError)) || !strings.Contains(strings.ReplaceAll(err.Error(), l.dir, "DIR"), want) {
			t.Errorf("%s: %v, want %q", use, err, want)
		}
		l.Close()
	}
}

func TestDeletedFilesAreFreed(t *testing.T) {
	before, l := memoryFiles.Load(), newSmallLab(t)
	if got := l.run("fill", "temporary"); got != "16\n" {
		t.Errorf("%q pages are used, want those of one file", got)
	}
	if n := memoryFiles.Load() - before; n > mostHeldFiles+2 {
		t.Errorf("%d descriptors are open", n)
	}
	l.m.commitAll()
	if n := memoryFiles.Load() - before; n != 2 {
		t.Errorf("%d descriptors are open after a sync, want 2", n)
	}
	l.Close()
	if n := memoryFiles.Load() - before; n != 0 {
		t.Errorf("%d descriptors are open after Close", n)
	}
}

func TestClosedFilesNeedNoDescriptor(t *testing.T) {
	before, l := memoryFiles.Load(), newSmallLab(t)
	defer l.Close()
	l.m.space.mostOpen = before + 5
	if got, want := l.run("fill", "many"), "17 1048578 8\n"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	l.m.commitAll()
	l.m.PowerFail()
	if files, n := l.m.ReadDir(l.dir+"/data"), memoryFiles.Load()-before; len(files) != 40 || string(files["39"][1<<20:]) != "39" || n > 5 {
		t.Errorf("%d files with %d descriptors", len(files), n)
	}
}

// durableGuest makes the file data/f durable in the way that its argument names.
func durableGuest() {
	way, text := os.Args[3], []byte("safe")
	fd := openFile("data/f", unix.O_CREAT|unix.O_RDWR|map[string]int{"O_SYNC": unix.O_SYNC, "O_DSYNC": unix.O_DSYNC}[way])
	switch way {
	case "RWF_DSYNC":
		ok(unix.Pwritev2(fd, [][]byte{text}, 0, unix.RWF_DSYNC))
	case "msync":
		must(unix.Ftruncate(fd, 4))
		moved := ok(unix.Mremap(ok(unix.Mmap(fd, 0, 4, unix.PROT_WRITE, unix.MAP_SHARED)), 1<<30, unix.MREMAP_MAYMOVE))
		copy(moved, text)
		must(unix.Msync(moved[:4], unix.MS_SYNC))
	case "syncfs":
		must(errorOf(unix.Write(fd, text)), unix.Syncfs(fd))
	default:
		ok(unix.Write(fd, text))
	}
}

func TestEachKindOfSyncKeepsANewFile(t *testing.T) {
	l := newLab(t, Config{Seed: 1}, newDir(t))
	defer l.Close()
	for _, way := range []string{"O_SYNC", "O_DSYNC", "RWF_DSYNC", "msync", "syncfs"} {
		l.run("durable", way)
		waiting := len(l.m.journal.changes)
		l.m.PowerFail()
		f, _ := l.m.walk(nil, l.m.root, l.dir+"/data/f", false)
		if got := string(l.m.ReadFile(l.dir + "/data/f")); got != "safe" || waiting > 0 {
			t.Fatalf("%s: the file has %q, and %d changes were not durable", way, got, waiting)
		}
		l.m.removeEntry(f)
	}
}

func syncsGuest() {
	write := func(fd int, text string) error { return errorOf(unix.Write(fd, []byte(text))) }
	const create = unix.O_CREAT | unix.O_RDWR
	f := openFile("data/f", create)
	must(write(f, "a"), write(f, "b"), unix.Fsync(f), write(openFile("data/g", create|unix.O_SYNC), "cd"))
	other := openFile("not-on-a-volume", create)
	must(write(other, "a"), unix.Fsync(other))
}

func TestASyncOfAVolumeIsCountedAndTold(t *testing.T) {
	l := newLab(t, Config{Seed: 1}, newDir(t))
	defer l.Close()
	var unsynced []int
	l.m.cfg.AtSync = func(bool) bool {
		unsynced = append(unsynced, len(l.m.journal.files))
		return true
	}
	l.run("syncs")
	if use := l.m.VolumeUse(); use != (VolumeUse{Writes: 3, Syncs: 2}) || !slices.Equal(unsynced, []int{1, 0, 1, 0}) {
		t.Errorf("%+v, and %v files were not durable", use, unsynced)
	}
}

// newVolume returns a machine without processes, and a function that makes a durable file in its volume.
func newVolume(t *testing.T, seed uint64) (*lab, func(name string, size int) found) {
	l := newLab(t, Config{Seed: seed}, "/lab")
	t.Cleanup(l.Close)
	return l, func(name string, size int) found {
		f := found{dir: l.m.directory("/lab/data"), name: name}
		f.inode = l.m.newInodeIn(f.dir, unix.S_IFREG)
		f.inode.counts, f.inode.data = true, l.newContent()
		f.inode.data.write(slices.Repeat([]byte("o"), size), 0)
		l.m.addEntry(f, f.inode)
		l.m.settle(f.inode)
		l.m.commitAll()
		return f
	}
}

func TestAPowerFailureMayBringADeletedFileBack(t *testing.T) {
	outcomes := map[string]bool{}
	for seed := range uint64(8) {
		l, create := newVolume(t, seed)
		l.m.removeEntry(create("f", 3))
		used := l.m.space.measure()
		l.m.PowerFail()
		outcomes[fmt.Sprintf("%d %d %s", used, l.m.space.measure(), l.m.ReadFile("/lab/data/f"))] = true
	}
	if len(outcomes) != 2 || !outcomes["0 0 "] || !outcomes["0 4096 ooo"] {
		t.Errorf("the used bytes before and after, and the file: %v", outcomes)
	}
}

func TestMuchOverwrittenDataIsWrittenBackEarly(t *testing.T) {
	l, create := newVolume(t, 1)
	in := create("f", 3*pageSize).inode
	l.m.journal.oldBytes = mostOldBytes - pageSize
	l.m.resize(in, 0)
	if len(in.unsynced.changes) != 0 || l.m.PowerFail() != nil || in.size() != 0 || l.m.journal.oldBytes != mostOldBytes-pageSize {
		t.Errorf("the file has %d bytes, and the journal %d", in.size(), l.m.journal.oldBytes)
	}
}

func TestLocksSplitAndMerge(t *testing.T) {
	l := lockList{}.with(lock{"a", 0, 9, false}).with(lock{"b", 5, 5, false}).with(lock{"a", 10, endOfFile, false}).with(lock{"a", 20, 29, true})
	if want := (lockList{{"a", 0, 19, false}, {"b", 5, 5, false}, {"a", 20, 29, true}, {"a", 30, endOfFile, false}}); !slices.Equal(l, want) {
		t.Errorf("%v, want %v", l, want)
	}
	for _, c := range []struct{ want, held lock }{
		{lock{"b", 0, 19, false}, lock{}},
		{lock{"b", 0, 20, false}, l[2]},
		{lock{"a", 0, endOfFile, true}, l[1]},
		{lock{"a", 6, endOfFile, true}, lock{}},
	} {
		if held, _ := l.conflict(c.want); held != c.held {
			t.Errorf("%v is excluded by %v, want %v", c.want, held, c.held)
		}
	}
	if got, want := l.cleared(lock{"a", 1, 30, false}), (lockList{{"a", 0, 0, false}, l[1], {"a", 31, endOfFile, false}}); !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}

func TestTheQueueOfInotifyMergesAndOverflows(t *testing.T) {
	var q eventQueue
	for i := range 2*mostQueuedEvents + 10 {
		q.add(fileEvent{id: int32(i / 2), mask: unix.IN_MODIFY, name: "sixteen letters."})
	}
	if len(q) != mostQueuedEvents+1 || q[len(q)-1] != (fileEvent{id: -1, mask: unix.IN_Q_OVERFLOW}) {
		t.Errorf("%d events, which end with %v", len(q), q[len(q)-1])
	}
	if b, rest := q.take(100); len(b) != 2*48 || rest[0].id != 2 {
		t.Errorf("100 bytes take %q, and leave %v", b, rest[0])
	}
}

func TestALongLineOfOutputIsSplit(t *testing.T) {
	var sizes []int
	c := &console{output: func(_ int, line string) { sizes = append(sizes, len(line)) }}
	for _, text := range []string{"a\n\nb", strings.Repeat("c", 2*longestLine-1), "\nd"} {
		c.write([]byte(text))
	}
	c.close()
	if want := []int{1, 0, longestLine, longestLine, 1}; !slices.Equal(sizes, want) {
		t.Errorf("lines of %v bytes, want %v", sizes, want)
	}
}
