package linux

import (
	"net"
	"os"
	"os/exec"
	"strconv"
	"testing"
)

func TestASocketShowsItsProcess(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	conn, err := net.DialTCP("tcp", nil, l.Addr().(*net.TCPAddr))
	if err != nil {
		t.Fatal(err)
	}
	sockets := socketsBetween(conn.LocalAddr().(*net.TCPAddr).AddrPort().Port(), l.Addr().(*net.TCPAddr).AddrPort().Port())
	file, _ := conn.File()
	owner, other := exec.Command("sleep", "60"), exec.Command("sleep", "60")
	owner.ExtraFiles = []*os.File{file}
	for _, cmd := range []*exec.Cmd{owner, other} {
		err := cmd.Start()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _, _ = cmd.Process.Kill(), cmd.Wait() })
	}
	_, _ = conn.Close(), file.Close()
	for pid, want := range map[int]bool{owner.Process.Pid: true, os.Getpid(): true, other.Process.Pid: false} {
		if got := hasSocket(strconv.Itoa(pid), sockets); got != want {
			t.Errorf("process %d or a descendant has one of %q: %v", pid, sockets, got)
		}
	}
}
