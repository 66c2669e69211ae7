//go:build linux && (amd64 || arm64)

package supervisor_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"trial/sim/linux/supervisor"
)

var _ = addGuests(map[string]func(){
	"maps": mapsGuest, "warm": warmGuest, "warm child": warmChildGuest, "private mapping": privateMappingGuest, "supervise copies": superviseCopiesGuest,
})

func nextByte(fd int) string {
	b := make([]byte, 1)
	return string(b[:ok(unix.Read(fd, b))])
}

func mapPage(fd, flags int) []byte {
	return ok(unix.Mmap(fd, 0, pageSize, unix.PROT_READ|unix.PROT_WRITE, flags))
}

func newDigits(name string) int {
	fd := ok(unix.Open(name, unix.O_CREAT|unix.O_RDWR|unix.O_CLOEXEC, 0o644))
	ok(unix.Pwrite(fd, []byte("0123456789"), 0))
	return fd
}

// warmGuest has state that a fork shares or loses. After the branch point it prints that state, and changes it.
func warmGuest() {
	digits, host, deleted := newDigits("digits"), ok(unix.Open("old/a", 0, 0)), newDigits("deleted")
	twin, apart := ok(unix.FcntlInt(uintptr(digits), unix.F_DUPFD, 300)), ok(unix.Open("digits", 0, 0))
	const private = unix.MAP_PRIVATE | unix.MAP_ANONYMOUS
	memory := [][]byte{mapPage(-1, private), mapPage(-1, private), mapPage(-1, unix.MAP_SHARED|unix.MAP_ANONYMOUS),
		mapPage(digits, unix.MAP_SHARED), mapPage(deleted, unix.MAP_SHARED)}
	sealed := ok(unix.MemfdCreate("sealed", unix.MFD_ALLOW_SEALING))
	ok(unix.FcntlInt(uintptr(sealed), unix.F_ADD_SEALS, unix.F_SEAL_GROW))
	say("prepare", errors.Join(unix.Madvise(memory[0], unix.MADV_DONTFORK), unix.Madvise(memory[1], unix.MADV_WIPEONFORK),
		unix.Flock(digits, unix.LOCK_EX), unix.Close(deleted), os.Remove("deleted"), unix.Close(newDigits("closed"))))
	for _, b := range memory {
		b[0] = 'a'
	}
	child := self("warm child")
	child.ExtraFiles = []*os.File{os.NewFile(uintptr(ok(unix.Dup(digits))), "")}
	in, out := ok(child.StdinPipe()), bufio.NewReader(ok(child.StdoutPipe()))
	say("start", child.Start())
	fmt.Print(ok(out.ReadString('\n')))
	var pipe [2]int
	say("pipe", unix.Pipe(pipe[:]))
	ok(unix.Sendfile(pipe[1], digits, nil, 1))
	ok(unix.Sendfile(pipe[1], host, nil, 2))

	fmt.Println("point")

	for _, b := range memory {
		fmt.Printf("%q\n", b[:2])
		b[0]++
	}
	fmt.Printf("%q\n", []string{nextByte(digits), nextByte(twin), nextByte(apart), nextByte(host), nextByte(host), nextByte(pipe[0])})
	say("close", in.Close())
	fmt.Print(ok(out.ReadString('\n')))
	say("wait", child.Wait())
	fmt.Println(nextByte(digits), ok(unix.FcntlInt(uintptr(digits), unix.F_GETFD, 0)), ok(unix.FcntlInt(uintptr(twin), unix.F_GETFD, 0)))
	say("gap", unix.Close(twin-1))
	say("lock", unix.Flock(apart, unix.LOCK_EX|unix.LOCK_NB))
	say("seal", unix.Ftruncate(sealed, 1))
	fmt.Println(string(ok(os.ReadFile("closed"))), os.WriteFile("closed", []byte("changed"), 0))
	fmt.Println("a fork ends with", statusOfFork(memory[0], memory[1]))
}

// statusOfFork returns ENOMEM if a fork lacks the first page, and has zeros in the second.
func statusOfFork(lacking, wiped []byte) int {
	id, _, _ := syscall.RawSyscall(unix.SYS_CLONE, uintptr(unix.SIGCHLD), 0, 0)
	if id == 0 {
		_, _, no := syscall.RawSyscall(unix.SYS_MADVISE, uintptr(unsafe.Pointer(&lacking[0])), pageSize, unix.MADV_NORMAL)
		_, _, _ = syscall.RawSyscall(unix.SYS_EXIT_GROUP, uintptr(no)+uintptr(wiped[0]), 0, 0)
	}
	var status unix.WaitStatus
	ok(unix.Wait4(int(id), &status, 0, nil))
	return status.ExitStatus()
}

func warmChildGuest() {
	memory := mapPage(3, unix.MAP_SHARED)
	fmt.Println("the child reads", nextByte(3))
	ok(io.ReadAll(os.Stdin))
	fmt.Println("the child reads", nextByte(3), string(memory[:1]))
}

// mapsGuest has anonymous memory that grows after the branch point.
func mapsGuest() {
	mapPage(-1, unix.MAP_SHARED|unix.MAP_ANONYMOUS)
	mapPage(-1, unix.MAP_PRIVATE|unix.MAP_ANONYMOUS)[0] = 1
	fmt.Println("point")
	mapPage(-1, unix.MAP_PRIVATE|unix.MAP_ANONYMOUS)[0] = 1
	fmt.Print(string(ok(os.ReadFile("/proc/self/maps"))))
}

func privateMappingGuest() {
	fd := newDigits("digits")
	memory := mapPage(fd, unix.MAP_PRIVATE)
	fmt.Println("point")
	ok(unix.Write(fd, []byte("x")))
	fmt.Println(string(memory[:1]))
}

// superviseCopiesGuest prints a line when it has an image and its copy, and waits to be killed.
func superviseCopiesGuest() {
	var sn supervisor.Snapshot
	_ = sn.Run(context.Background(), func(b *supervisor.Branch) {
		s := ok(supervisor.New(supervisor.Config{Branch: b}))
		ok(s.NewMachine(supervisor.MachineConfig{}).Start(supervisor.Command{Args: self("sleep").Args, Dir: "/"}))
		must(b.Point(0))
		fmt.Println("copied")
		time.Sleep(time.Hour)
	})
}
