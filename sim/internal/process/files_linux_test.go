//go:build detruntime

package process

import (
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Error(err)
	}
}

func create(t *testing.T, name string) *os.File {
	f, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE, 0o600)
	check(t, err)
	return f
}

func flock(fd uintptr) error { return syscall.Flock(int(fd), syscall.LOCK_EX|syscall.LOCK_NB) }

func fcntl(cmd int) func(fd uintptr) error {
	return func(fd uintptr) error { return syscall.FcntlFlock(fd, cmd, &syscall.Flock_t{Type: syscall.F_WRLCK}) }
}

func TestAKillReleasesFileLocks(t *testing.T) {
	file := func(t *testing.T, name string) uintptr { return create(t, name).Fd() }
	mapped := func(t *testing.T, name string) uintptr {
		fd := file(t, name)
		_, err := syscall.Mmap(int(fd), 0, 4096, syscall.PROT_READ, syscall.MAP_SHARED)
		check(t, err)
		return fd
	}
	raw := func(t *testing.T, name string) uintptr {
		fd, err := syscall.Open(name, syscall.O_RDWR, 0)
		check(t, err)
		return uintptr(fd)
	}
	for _, open := range []func(*testing.T, string) uintptr{file, mapped, raw} {
		for _, kind := range []struct{ lock, probe func(uintptr) error }{{flock, flock}, {fcntl(syscall.F_SETLK), fcntl(ofdSet)}, {fcntl(ofdSet), fcntl(ofdSet)}} {
			name := filepath.Join(t.TempDir(), "db")
			inBubble(t, 1, func(t *testing.T) {
				mine := create(t, name)
				defer mine.Close()
				Start(1, func() { check(t, kind.lock(open(t, name))); select {} })
				time.Sleep(time.Second)
				Kill(2)
				if kind.probe(mine.Fd()) == nil {
					t.Error("the lock of a running process is free")
				}
				Kill(1)
				check(t, kind.probe(mine.Fd()))
			})
		}
	}
}

func TestAProcessWaitsForAFileLockInVirtualTime(t *testing.T) {
	for _, lock := range []func(uintptr) error{func(fd uintptr) error { return syscall.Flock(int(fd), syscall.LOCK_EX) }, fcntl(ofdSetWait)} {
		name := filepath.Join(t.TempDir(), "leader")
		inBubble(t, 1, func(t *testing.T) {
			leader := make(chan uint32, 3)
			for id := range uint32(3) {
				Start(id+1, func() {
					raw, err := create(t, name).SyscallConn()
					check(t, err)
					check(t, raw.Control(func(fd uintptr) { check(t, lock(fd)) }))
					leader <- Current()
					select {}
				})
				time.Sleep(time.Minute)
			}
			Kill(2) // it waits, and holds a reference to its file
			if first := <-leader; first != 1 || len(leader) > 0 {
				t.Errorf("process %d and %d more have the lock", first, len(leader))
			}
			Kill(1)
			if next := <-leader; next != 3 {
				t.Errorf("process %d got the lock", next)
			}
			Kill(3)
		})
	}
}

func TestAKillClosesOnlyTheFilesOfItsProcess(t *testing.T) {
	name := filepath.Join(t.TempDir(), "log")
	inBubble(t, 1, func(t *testing.T) {
		var left, r *os.File
		var addr string
		before := create(t, name)
		Start(1, func() {
			left = create(t, name)
			var err error
			r, _, err = os.Pipe()
			check(t, err)
			dup, err := syscall.Dup(int(r.Fd()))
			check(t, err)
			l, err := net.Listen("tcp", "127.0.0.1:0")
			check(t, err)
			addr = l.Addr().String()
			check(t, create(t, name).Close())
			detProcess(0)
			r = os.NewFile(uintptr(dup), "pipe")
		})
		time.Sleep(time.Second)
		after := create(t, name) // with the number of the closed file
		Kill(1)
		if _, err := left.WriteString("x"); !errors.Is(err, os.ErrClosed) {
			t.Errorf("a write to the file of a killed process: %v", err)
		}
		if _, err := r.Read(make([]byte, 1)); err != io.EOF {
			t.Errorf("a read from its pipe: %v", err)
		}
		l, err := net.Listen("tcp", addr)
		if err != nil {
			t.Fatal(err)
		}
		check(t, errors.Join(l.Close(), r.Close(), before.Close(), after.Close()))
	})
}
