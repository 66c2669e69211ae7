//go:build linux && (amd64 || arm64)

package supervisor_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

var _ = addGuests(map[string]func(){
	"names": asUser(namesGuest), "permissions": asUser(permissionsGuest), "descriptors": asUser(descriptorsGuest), "host files": asUser(hostFilesGuest),
	"contents": asUser(contentsGuest), "attributes": asUser(attributesGuest), "copies": asUser(copiesGuest), "proc": asUser(procGuest),
})

// asUser runs a guest without the privileges of root, as under the supervisor.
func asUser(guest func()) func() {
	const userID = 1000
	return func() {
		if os.Getuid() == 0 {
			_ = filepath.WalkDir(".", func(name string, _ os.DirEntry, _ error) error { return os.Chown(name, userID, userID) })
			must(syscall.Setgroups(nil), syscall.Setgid(userID), syscall.Setuid(userID), unix.Prctl(unix.PR_SET_DUMPABLE, 1, 0, 0, 0))
		}
		unix.Umask(0o022)
		guest()
	}
}

func must(errs ...error) { ok(0, errors.Join(errs...)) }

func errorOf[T any](_ T, err error) error { return err }

func openFile(name string, flags int) int { return ok(unix.Open(name, flags|unix.O_CLOEXEC, 0o644)) }

func tryOpen(name string, flags int) error {
	return errorOf(unix.Open(name, flags|unix.O_CLOEXEC, 0o644))
}

func statOf(name string) (st unix.Stat_t) {
	must(unix.Lstat(name, &st))
	return st
}

func fstatOf(fd int) (st unix.Stat_t) {
	must(unix.Fstat(fd, &st))
	return st
}

func readAll(fd int) string {
	b := make([]byte, 100)
	return fmt.Sprintf("%q", b[:ok(unix.Pread(fd, b, 0))])
}

func rawCall(nr uintptr, args ...uintptr) error {
	args = append(args, make([]uintptr, 6)...)
	_, _, no := unix.Syscall6(nr, args[0], args[1], args[2], args[3], args[4], args[5])
	return when[error](no != 0, no)
}

func namesGuest() {
	const here = unix.AT_FDCWD
	must(os.MkdirAll("d/sub/deep", 0o777), os.Mkdir("d/other", 0o777), os.WriteFile("f", []byte("f"), 0o666), os.Symlink("d", "link"))
	say("long name", os.Mkdir(strings.Repeat("x", 256), 0o777))
	say("long path", unix.Access(strings.Repeat("./", 2048)+"f", 0))
	for _, name := range []string{"d/.", "d/sub/..", "link/", "f/", "d/sub", "/"} {
		say("rmdir "+name, unix.Rmdir(name))
		say("unlink "+name, unix.Unlink(name))
	}
	say("create with a slash", tryOpen("new/", unix.O_CREAT|unix.O_WRONLY))
	say("create a directory", tryOpen("d", unix.O_CREAT))
	say("symlink with a slash", unix.Symlink("f", "new/"))
	say("empty target", unix.Symlink("", "new"))
	say("rename with a slash", unix.Rename("f", "new/"))
	say("rename over the parent", unix.Rename("d/sub/deep", "d"))
	say("rename dots", unix.Rename("d/.", "new"))
	say("no replace", unix.Renameat2(here, "f", here, "link", unix.RENAME_NOREPLACE))
	say("exchange with nothing", unix.Renameat2(here, "f", here, "new", unix.RENAME_EXCHANGE))
	say("exchange with the parent", unix.Renameat2(here, "d/sub/deep", here, "d", unix.RENAME_EXCHANGE))
	fmt.Println("links of a directory:", statOf("d").Nlink)
	say("exchange", unix.Renameat2(here, "f", here, "d/sub", unix.RENAME_EXCHANGE))
	fmt.Println(statOf("d").Nlink, statOf("f/deep").Nlink, string(ok(os.ReadFile("d/sub"))))
	say("device", unix.Mknod("device", unix.S_IFCHR|0o600, int(unix.Mkdev(1, 3))))
	say("mknod", unix.Mknod("made", 0o600, 0))

	unnamed := openFile(".", unix.O_TMPFILE|unix.O_RDWR)
	ok(unix.Write(unnamed, []byte("unnamed")))
	fmt.Println("O_TMPFILE:", fstatOf(unnamed).Nlink)
	say("link it", unix.Linkat(here, fmt.Sprint("/proc/self/fd/", unnamed), here, "named", unix.AT_SYMLINK_FOLLOW))
	fmt.Println(fstatOf(unnamed).Nlink, string(ok(os.ReadFile("named"))), os.Remove("named"))
	say("link it again", unix.Linkat(here, fmt.Sprint("/proc/self/fd/", unnamed), here, "named", unix.AT_SYMLINK_FOLLOW))

	dir := openFile("d/other", 0)
	must(unix.Fchdir(dir), unix.Rmdir("../other"))
	say("getcwd of a deleted directory", errorOf(unix.Getwd()))
	say("create in it", tryOpen("new", unix.O_CREAT))
	say("list it", errorOf(unix.Getdents(dir, make([]byte, 100))))
}

func permissionsGuest() {
	must(os.MkdirAll("d/sub", 0o777), os.WriteFile("d/f", nil, 0o666))
	ok(unix.Write(ok(unix.Open("readonly", unix.O_CREAT|unix.O_WRONLY, 0o400)), []byte("its maker may write")))
	say("write", tryOpen("readonly", unix.O_WRONLY))
	say("empty", tryOpen("readonly", unix.O_TRUNC))
	say("truncate", unix.Truncate("readonly", 0))
	say("access", unix.Access("readonly", unix.W_OK))
	say("chmod a file of the host", os.Chmod("old/a", 0o200))
	say("read it", tryOpen("old/a", 0))
	say("O_PATH", tryOpen("old/a", unix.O_PATH))
	for _, mode := range []os.FileMode{0o500, 0o600, 0o300, 0o700} {
		must(os.Chmod("d", mode))
		fmt.Println(mode, tryOpen("d", 0), tryOpen("d/f", 0), tryOpen("d/new", unix.O_CREAT), unix.Unlink("d/new"), unix.Rename("d/sub", "sub"))
	}
	say("chown", os.Chown("readonly", os.Getuid(), -1))
	say("chown to root", os.Chown("readonly", 0, 0))
	say("write to /proc", tryOpen("/proc/meminfo", unix.O_WRONLY))
}

func descriptorsGuest() {
	const closed, bad, here = 999, 8, uintptr(cwdFD)
	var st unix.Stat_t
	dot := addressOf(&[2]byte{'.'})
	fmt.Println(unix.Fstat(closed, &st), unix.Fchmod(closed, 0), unix.Fsync(closed), unix.Flock(closed, unix.LOCK_EX), unix.Fchdir(closed),
		unix.Ftruncate(closed, 0), unix.Mkdirat(closed, "x", 0), unix.Fstatfs(closed, new(unix.Statfs_t)), errorOf(unix.IoctlGetInt(closed, fionread)))
	fmt.Println(rawCall(unix.SYS_STATX, 0, 0, 0, unix.STATX_ALL, 0), rawCall(unix.SYS_NEWFSTATAT, here, dot, 0), rawCall(unix.SYS_NEWFSTATAT, here, dot, bad),
		rawCall(unix.SYS_OPENAT, here, bad), rawCall(unix.SYS_MKDIRAT, here, 0), rawCall(unix.SYS_GETCWD, 0, 4096), rawCall(unix.SYS_PIPE2, bad))

	for _, flags := range []int{unix.O_RDONLY, unix.O_WRONLY | unix.O_APPEND | unix.O_SYNC, unix.O_RDWR | unix.O_NONBLOCK, unix.O_PATH} {
		fd := openFile("old/b", flags)
		fmt.Printf("%o %v %v\n", ok(unix.FcntlInt(uintptr(fd), unix.F_GETFL, 0))&^unix.O_CLOEXEC, errorOf(unix.Read(fd, make([]byte, 1))), unix.Fchmod(fd, 0o644))
	}
	fd := openFile("log", unix.O_RDWR|unix.O_CREAT)
	ok(unix.Write(fd, []byte("first")))
	ok(unix.FcntlInt(uintptr(fd), unix.F_SETFL, unix.O_APPEND))
	ok(unix.Pwrite(fd, []byte("+"), 0))
	fmt.Println(readAll(fd), errorOf(unix.IoctlGetTermios(fd, unix.TCGETS)), unix.Mkdirat(fd, "x", 0))

	must(os.Symlink("target", "link"))
	link, b := openFile("link", unix.O_PATH|unix.O_NOFOLLOW), make([]byte, 20)
	fmt.Println(string(b[:ok(unix.Readlinkat(link, "", b))]), fstatOf(link).Size)
	dir := openFile(".", 0)
	fmt.Println(errorOf(unix.Read(dir, b)), errorOf(unix.Pread(dir, b, 0)), errorOf(unix.Getdents(dir, b[:10])), unix.Fsync(dir))
	fmt.Println("stdin:", ok(unix.Read(0, b)), fstatOf(0).Rdev == statOf("/dev/null").Rdev, unix.Fsync(0))

	must(unix.Dup2(fd, 100), unix.Dup2(fd, 101), unix.Dup2(fd, 102), unix.CloseRange(100, 100, unix.CLOSE_RANGE_CLOEXEC), unix.CloseRange(101, 1<<31, 0))
	fmt.Println(ok(unix.FcntlInt(100, unix.F_GETFD, 0)), unix.Fstat(101, &st), unix.Fstat(102, &st))
}

func hostFilesGuest() {
	whole := ok(os.Getwd()) + "/old/a" // the kernel opens such a path itself
	fd, before := openFile(whole, 0), statOf("old/a")
	copied, b := ok(unix.Dup(fd)), make([]byte, 10)
	fmt.Println("stat and fstat agree:", fstatOf(fd) == before, ok(unix.Read(fd, b[:1])))
	say("fchmod", unix.Fchmod(fd, 0o600))
	writer := openFile("old/a", unix.O_WRONLY|unix.O_APPEND)
	ok(unix.Write(writer, []byte("+new")))
	fmt.Println(readAll(fd), string(b[:ok(unix.Read(copied, b))]), ok(unix.Read(fd, b)), ok(unix.FcntlInt(uintptr(copied), unix.F_GETFD, 0)))
	after := statOf("old/a")
	fmt.Printf("%o %d %v\n", after.Mode, fstatOf(fd).Size, after.Ino == before.Ino && after.Dev == statOf("old").Dev)
	must(os.Rename("old/a", "moved"))
	fmt.Println(filepath.Base(ok(os.Readlink(fmt.Sprint("/proc/self/fd/", fd)))))
	must(os.Remove("moved"))
	fmt.Println(filepath.Base(ok(os.Readlink(fmt.Sprint("/proc/self/fd/", fd)))), fstatOf(fd).Nlink, readAll(fd))
	fmt.Println("/etc/passwd:", statOf("/etc/passwd").Size == int64(len(ok(os.ReadFile("/etc/passwd")))))
}

func contentsGuest() {
	fd := openFile("data/f", unix.O_RDWR|unix.O_CREAT)
	ok(unix.Write(fd, bytes.Repeat([]byte("x"), 3*pageSize)))
	say("punch", unix.Fallocate(fd, unix.FALLOC_FL_PUNCH_HOLE|unix.FALLOC_FL_KEEP_SIZE, 98, 2*pageSize))
	fmt.Println(readAll(fd)[95:], ok(unix.Seek(fd, 0, unix.SEEK_HOLE)), fstatOf(fd).Blocks)
	fmt.Println(unix.Fallocate(fd, 0, 0, 0), unix.Fallocate(fd, unix.FALLOC_FL_PUNCH_HOLE, 0, 1), unix.Fallocate(openFile("data/f", 0), 0, 0, 1))
	must(unix.Ftruncate(fd, 0), unix.Fallocate(fd, 0, 0, 1<<20))
	fmt.Println("preallocated:", fstatOf(fd).Size, fstatOf(fd).Blocks)
	must(unix.Ftruncate(fd, 1<<40), unix.Ftruncate(fd, 1))
	fmt.Println(ok(unix.Pwritev2(fd, [][]byte{[]byte("end")}, 0, unix.RWF_APPEND|unix.RWF_SYNC)), ok(unix.Pwritev2(fd, [][]byte{[]byte("S")}, 0, unix.RWF_DSYNC)),
		ok(unix.Preadv2(fd, [][]byte{make([]byte, 9)}, 1, unix.RWF_HIPRI)), errorOf(unix.Pwrite(fd, []byte("x"), -1)), readAll(fd))

	must(unix.Setrlimit(unix.RLIMIT_FSIZE, &unix.Rlimit{Cur: 6, Max: unix.RLIM_INFINITY})) // Go ignores SIGXFSZ
	fmt.Println(ok(unix.Pwrite(fd, []byte("12345"), 4)), errorOf(unix.Pwrite(fd, []byte("1"), 6)), unix.Ftruncate(fd, 7), readAll(fd))
	must(unix.Setrlimit(unix.RLIMIT_FSIZE, &unix.Rlimit{Cur: unix.RLIM_INFINITY, Max: unix.RLIM_INFINITY}))

	memory := ok(unix.MemfdCreate("sealed", unix.MFD_ALLOW_SEALING))
	ok(unix.Write(memory, []byte("abc")))
	ok(unix.FcntlInt(uintptr(memory), unix.F_ADD_SEALS, unix.F_SEAL_SHRINK|unix.F_SEAL_WRITE))
	fmt.Println(ok(unix.FcntlInt(uintptr(memory), unix.F_GET_SEALS, 0)), unix.Ftruncate(memory, 1), errorOf(unix.Write(memory, []byte("x"))),
		ok(os.Readlink(fmt.Sprint("/proc/self/fd/", memory))))
}

func attributesGuest() {
	must(os.WriteFile("f", []byte("f"), 0o666), os.Chtimes("f", time.Unix(1000, 1), time.Unix(2000, 2)))
	must(unix.UtimesNano("f", []unix.Timespec{{Sec: -5, Nsec: 7}, {Nsec: unix.UTIME_OMIT}}))
	before := statOf("f")
	fmt.Println(before.Atim, before.Mtim, unix.UtimesNano("f", []unix.Timespec{{Nsec: 1e9}, {}}))
	time.Sleep(20 * time.Millisecond)
	must(os.Chmod("f", 0o600), errorOf(os.ReadFile("f")))
	var x unix.Statx_t
	must(unix.Statx(unix.AT_FDCWD, "f", 0, unix.STATX_ALL, &x))
	fmt.Printf("%v %v %d %o %d\n", x.Atime.Sec > 1000, statOf("f").Ctim != before.Ctim, x.Mtime.Sec, x.Mode, x.Size)
	must(unix.Utime("f", &unix.Utimbuf{Actime: 3, Modtime: 4}))
	fmt.Println(statOf("f").Atim, statOf("f").Mtim)

	b := make([]byte, 20)
	fmt.Println(errorOf(unix.Getxattr("f", "user.a", b)), unix.Setxattr("f", "user.a", b, unix.XATTR_REPLACE), unix.Setxattr("f", "user.a", []byte("value"), 0),
		unix.Setxattr("f", "user.a", b, unix.XATTR_CREATE), unix.Setxattr("f", "trusted.a", b, 0), unix.Setxattr("f", "other.a", b, 0))
	fmt.Println(string(b[:ok(unix.Fgetxattr(openFile("f", 0), "user.a", b))]), errorOf(unix.Getxattr("f", "user.a", b[:1])),
		unix.Removexattr("f", "user.a"), unix.Removexattr("f", "user.a"))
}

func copiesGuest() {
	from, to, log := openFile("old/a", 0), openFile("data/copy", unix.O_RDWR|unix.O_CREAT), openFile("log", unix.O_WRONLY|unix.O_CREAT|unix.O_APPEND)
	other, at := openFile("data/other", unix.O_RDWR|unix.O_CREAT), int64(1)
	fmt.Println(ok(unix.Sendfile(to, from, nil, 2)), ok(unix.Sendfile(to, from, &at, 9)), at, ok(unix.Seek(from, 0, unix.SEEK_CUR)), readAll(to))
	fmt.Println(errorOf(unix.Sendfile(log, from, nil, 1)), errorOf(unix.Sendfile(from, to, nil, 1)), errorOf(unix.CopyFileRange(from, nil, log, nil, 1, 0)))
	first, second := int64(0), int64(2)
	fmt.Println(errorOf(unix.CopyFileRange(to, &first, to, &second, 4, 0)), ok(unix.CopyFileRange(to, &first, other, &second, 9, 0)), first, second, readAll(other))

	a, b := newPipeEnds(0), newPipeEnds(0)
	sockets := ok(unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM, 0))
	say("empty", errorOf(unix.Splice(a[0], nil, b[1], nil, 9, unix.SPLICE_F_NONBLOCK)))
	say("no pipe", errorOf(unix.Splice(from, nil, to, nil, 9, 0)))
	ok(unix.Write(sockets[0], []byte("spliced")))
	fmt.Println(ok(unix.Splice(sockets[1], nil, a[1], nil, 99, 0)), ok(unix.Tee(a[0], b[1], 3, 0)), ok(unix.Splice(a[0], nil, to, nil, 99, 0)),
		ok(unix.Splice(b[0], nil, sockets[1], nil, 99, 0)), readAll(to), ok(unix.Read(sockets[0], make([]byte, 9))))
}

func procGuest() {
	has := func(name, part string) bool { return strings.Contains(string(ok(os.ReadFile(name))), part) }
	names := func(f *os.File) string {
		ok(f.Seek(0, 0))
		return " " + strings.Join(ok(f.Readdirnames(0)), " ") + " "
	}
	id, fds := fmt.Sprint(os.Getpid()), ok(os.Open("/proc/self/fd"))
	must(unix.Dup2(openFile("old/a", 0), 77))
	ok(unix.Seek(77, 2, 0))
	fmt.Println(strings.Contains(names(fds), " 77 "), has("/proc/self/fdinfo/77", "pos:\t2\nflags:\t0100000\n"))
	must(unix.Close(77))
	fmt.Println("a rewound listing is read anew:", !strings.Contains(names(fds), " 77 "))
	fmt.Println(strings.Contains(names(ok(os.Open("/proc"))), " "+id+" "), strings.Contains(names(ok(os.Open("/proc/self/task"))), " "+id+" "),
		strings.HasPrefix(ok(os.Readlink("/proc/thread-self")), id+"/task/"), statOf("/proc/self/task").Nlink > 2)
	must(os.WriteFile("/proc/self/task/"+id+"/comm", []byte("renamed"), 0), unix.Setrlimit(unix.RLIMIT_NOFILE, &unix.Rlimit{Cur: 123, Max: 456}))
	stat := strings.Fields(string(ok(os.ReadFile("/proc/self/stat"))))
	fmt.Println(len(stat), stat[1], stat[3] == fmt.Sprint(os.Getppid()), has("/proc/self/status", "\nTgid:\t"+id+"\n"),
		has("/proc/self/limits", "\nMax open files            123                  456                  files     \n"), has("/proc/self/mountinfo", " /proc "))
	var fs unix.Statfs_t
	must(unix.Statfs("/proc/self", &fs))
	uptime, before, after := openFile("/proc/uptime", 0), make([]byte, 40), make([]byte, 40)
	ok(unix.Read(uptime, before))
	time.Sleep(30 * time.Millisecond)
	ok(unix.Seek(uptime, 0, 0))
	ok(unix.Read(uptime, after))
	fmt.Printf("%x %d %v\n", fs.Type, fstatOf(uptime).Size, bytes.Equal(before, after))
}

// pinnedValues keeps the values whose addresses system calls get away from the stack, which moves.
var pinnedValues []any

func addressOf[T any](v *T) uintptr {
	pinnedValues = append(pinnedValues, v)
	return uintptr(unsafe.Pointer(v))
}
