//go:build linux && (amd64 || arm64)

package supervisor

import (
	"errors"
	"fmt"
	"os"
	"sync"
	"unsafe"

	"golang.org/x/sys/unix"
)

// image is a fork of a process that never runs, with what a fork of it would lack. It is stopped and has no tracer, so that the
// thread of any branch can attach to it.
type image struct {
	threads     []threadImage
	descriptors []descriptorImage // the free numbers of the fork, up to the last one that a copy needs
	mappings    []mappingImage    // which the fork does not have
	advice      []advice
	work        uint64 // see puppet

	mu   sync.Mutex // a branch has the fork and the channel
	real int
	// channel is a socket by which copies get their files. Only in this way two processes get the same position.
	channel *os.File
	inbox   uint64 // the other end
	damaged bool   // a branch has failed while it had the image
}

// connect gives the fork its channel. Its name is no secret, so the peer is checked.
func (im *image) connect(t *puppet) {
	listener, err := unix.Socket(unix.AF_UNIX, unix.SOCK_SEQPACKET|unix.SOCK_CLOEXEC, 0)
	check(err)
	defer unix.Close(listener)
	check(unix.Bind(listener, &unix.SockaddrUnix{})) // the kernel chooses a name outside the files
	check(unix.Listen(listener, 1))
	bound, err := unix.Getsockname(listener)
	check(err)
	address := append([]byte{unix.AF_UNIX, 0, 0}, bound.(*unix.SockaddrUnix).Name[1:]...)
	im.inbox = t.perform(unix.SYS_SOCKET, unix.AF_UNIX, unix.SOCK_SEQPACKET|unix.SOCK_NONBLOCK)
	t.perform(unix.SYS_CONNECT, im.inbox, t.argument(address), uint64(len(address)))
	fd, _, err := unix.Accept4(listener, unix.SOCK_CLOEXEC)
	check(err)
	im.channel = os.NewFile(uintptr(fd), "channel of an image")
	peer, err := unix.GetsockoptUcred(fd, unix.SOL_SOCKET, unix.SO_PEERCRED)
	check(err)
	if int(peer.Pid) != t.real {
		check(errors.New("another process has connected to the socket of a copy"))
	}
}

// give passes descriptors to a copy, where they get the lowest free numbers. It returns the last of these.
func (im *image) give(t *puppet, closeOnExec bool, fds ...int) uint64 {
	rights := unix.UnixRights(fds...)
	check(unix.Sendmsg(int(im.channel.Fd()), []byte{0}, rights, nil, 0))
	control := t.work + unix.SizeofMsghdr
	header := t.argument(words(0, 0, 0, 0, control, uint64(len(rights)), 0))
	t.perform(unix.SYS_RECVMSG, im.inbox, header, when[uint64](closeOnExec, unix.MSG_CMSG_CLOEXEC))
	if t.load32(header+uint64(unsafe.Offsetof(unix.Msghdr{}.Flags)))&unix.MSG_CTRUNC != 0 {
		check(fmt.Errorf("%s has too few free descriptors", t.p.exe))
	}
	return uint64(t.load32(control + uint64(unix.CmsgLen(4*(len(fds)-1)))))
}

// leave stops the fork, and detaches from it. Should someone continue it, it ends at the address 0.
func (im *image) leave(t *puppet) {
	t.regs.finish(0)
	t.setRegs(&t.regs)
	check(unix.Kill(im.real, unix.SIGSTOP))
	check(unix.PtraceDetach(im.real))
}

// copyTo gives a process a new fork as its real process. fill gets it while the channel is free.
func (im *image) copyTo(p *Process, fill func(*puppet)) *puppet {
	im.mu.Lock()
	defer im.mu.Unlock()
	if im.damaged {
		check(fmt.Errorf("the stopped copy of %s is damaged", p.exe))
	}
	im.damaged = true
	var processors unix.CPUSet
	if unix.SchedGetaffinity(0, &processors) == nil {
		_ = unix.SchedSetaffinity(im.real, &processors) // see pin
	}
	err := unix.PtraceAttach(im.real)
	if err != nil {
		check(fmt.Errorf("ptrace cannot attach to the stopped copy of %s: %w", p.exe, err))
	}
	wait(im.real)
	check(unix.PtraceSetOptions(im.real, traceOptions))
	origin := p.puppet(im.real, im.work)
	p.real = origin.fork()
	im.leave(origin)
	t := p.puppet(p.real, im.work)
	fill(t)
	t.perform(unix.SYS_CLOSE, im.inbox)
	im.damaged = false
	return t
}

// free kills the fork. Any thread may call it.
func (im *image) free() {
	_ = im.channel.Close()
	if im.real == 0 || !isChild(im.real) {
		return
	}
	_ = unix.Kill(im.real, unix.SIGKILL)
	for {
		var status unix.WaitStatus
		_, err := unix.Wait4(im.real, &status, unix.WALL, nil)
		if err != unix.EINTR && !status.Stopped() {
			return
		}
	}
}
