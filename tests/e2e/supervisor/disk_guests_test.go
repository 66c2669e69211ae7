//go:build linux && (amd64 || arm64)

package supervisor_test

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// scriptGuest makes the calls that its arguments name in the directory disk. It prints results and errors.
func scriptGuest() {
	_ = os.Chdir("disk")
	var fd int
	var mapped []byte
	show := func(v any, err error) error {
		if err == nil {
			fmt.Print(v, ";")
		}
		return err
	}
	for _, step := range os.Args[3:] {
		var err error
		var n int64
		w, b := strings.Fields(step), make([]byte, 16)
		_, _ = fmt.Sscan(w[len(w)-1], &n)
		text := func(n int, err error) (string, error) {
			return strings.ReplaceAll(string(b[:max(n, 0)]), "\x00", "_"), err
		}
		switch w[0] {
		case "open", "open-append", "open-empty", "open-sync":
			flag := map[string]int{"open-append": unix.O_APPEND, "open-empty": unix.O_TRUNC, "open-sync": unix.O_SYNC}[w[0]]
			fd, err = unix.Open(w[1], unix.O_RDWR|unix.O_CREAT|flag, 0o600)
		case "open-dir":
			fd, err = unix.Open(w[1], 0, 0)
		case "close":
			err = unix.Close(fd)
		case "write":
			err = show(unix.Writev(fd, [][]byte{[]byte(w[1][:1]), []byte(w[1][1:])}))
		case "pwrite":
			err = show(unix.Pwrite(fd, []byte(strings.ReplaceAll(w[1], "_", "\x00")), n))
		case "send":
			err = show(unix.Sendfile(fd, ok(unix.Open(w[1], 0, 0)), nil, 100))
		case "read":
			err = show(text(unix.Read(fd, b)))
		case "pread":
			err = show(text(unix.Pread(fd, b, n)))
		case "truncate":
			err = unix.Ftruncate(fd, n)
		case "allocate":
			err = unix.Fallocate(fd, 0, 0, n)
		case "sync":
			err = unix.Fsync(fd)
		case "map":
			mapped = ok(unix.Mmap(fd, 0, pageSize, unix.PROT_WRITE, unix.MAP_SHARED))
			copy(mapped, w[1])
		case "msync":
			err = unix.Msync(mapped, unix.MS_SYNC)
		case "mkdir":
			err = unix.Mkdir(w[1], 0o777)
		case "rename":
			err = unix.Rename(w[1], w[2])
		case "link":
			err = unix.Link(w[1], w[2])
		case "unlink":
			err = unix.Unlink(w[1])
		case "rmdir":
			err = unix.Rmdir(w[1])
		case "list":
			err = show(os.ReadDir("."))
		case "stat":
			err = show(fmt.Sprint(ok(os.Stat(w[1])).ModTime().UnixNano(), ok(os.Stat(w[1])).Mode()), nil)
		case "free":
			var st unix.Statfs_t
			err = unix.Statfs(".", &st)
			fmt.Print(st.Bavail, ";")
		case "mounted":
			err = show(strings.Contains(string(ok(os.ReadFile("/proc/mounts"))), " "+ok(unix.Getwd())+" ext4 "), nil)
		case "fault": // the test acts on this line
			fmt.Println("!")
			time.Sleep(time.Millisecond)
		default:
			panic(step)
		}
		if no, is := err.(unix.Errno); is {
			fmt.Print(unix.ErrnoName(no), ";")
		} else if err != nil {
			panic(err)
		}
	}
	fmt.Println()
}

// raceGuest has threads that share a descriptor and fight for names. Two of them still do that when it ends.
func raceGuest() {
	runtime.GOMAXPROCS(8)
	fd := ok(unix.Open("disk/log", unix.O_WRONLY|unix.O_CREAT|unix.O_TRUNC, 0o666))
	fight := func(i int) {
		_ = os.Mkdir("disk/d", 0o777)
		_ = os.WriteFile("disk/d/f", []byte("abcdef")[i:], 0o666)
		_, _ = unix.Rename("disk/d/f", fmt.Sprint("disk/", i%2)), unix.Rmdir("disk/d")
	}
	var all sync.WaitGroup
	for i := range 4 {
		all.Go(func() {
			for range 10 {
				ok(unix.Write(fd, []byte{'a' + byte(i)}))
				fight(i)
			}
		})
		go func() {
			for i < 2 {
				fight(i)
			}
		}()
	}
	all.Wait()
}
