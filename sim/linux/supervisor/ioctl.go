//go:build linux && (amd64 || arm64)

package supervisor

import (
	"slices"

	"golang.org/x/sys/unix"
)

// Requests that package unix lacks.
const (
	fionread, fionbio, fionclex, fioclex, fioasync, fioqsize = 0x541b, 0x5421, 0x5450, 0x5451, 0x5452, 0x5460
	fiosetown, fiogetown                                     = 0x8901, 0x8903
	figetbsz, fiemap, fsGetXattr, fsGetVersion               = 2, 0xc020660b, 0x801c581f, 0x80087601
)

// noTerminal answers a request for a terminal or a block device.
func noTerminal(*thread) int64 { return fail(unix.ENOTTY) }

var ioctlOptions = options{call: "ioctl", other: refused("", unix.ENOTTY, "a request for a device, or for one kind of file system").with(usual), rows: slices.Concat(
	rowsFor(passed("FIOCLEX FIONCLEX", ""), fioclex, fionclex),
	rowsFor(simulated("FIONBIO", free, onFile(func(t *thread, f *file) int64 {
		on := t.load32(t.required(t.arg[2])) != 0
		f.nonblock = on || t.faulted && f.nonblock
		return 0
	}), ""), fionbio),
	rowsFor(simulated("FIOASYNC", free, onFile(func(t *thread, f *file) int64 {
		on := t.load32(t.required(t.arg[2])) != 0
		possible := t.setAsync(f, on)
		return when(on && !possible, fail(unix.ENOTTY))
	}), ""), fioasync),
	rowsFor(simulated("FIOSETOWN SIOCSPGRP FIOGETOWN SIOCGPGRP", free, onFile((*thread).socketOwner), ""), fiosetown, unix.SIOCSPGRP, fiogetown, unix.SIOCGPGRP),
	rowsFor(simulated("FIONREAD", free, onFile((*thread).unreadBytes), ""), fionread),
	rowsFor(simulated("FIOQSIZE FIGETBSZ FS_IOC_GETVERSION FS_IOC_GETFLAGS FS_IOC_FSGETXATTR", free, onFile((*thread).fileProperty), "no file has flags"),
		fioqsize, figetbsz, fsGetVersion, unix.FS_IOC_GETFLAGS, fsGetXattr),
	rowsFor(refused("FS_IOC_SETFLAGS", unix.EOPNOTSUPP, "no file has flags").with(usual), unix.FS_IOC_SETFLAGS),
	rowsFor(refused("FS_IOC_FIEMAP", unix.EOPNOTSUPP, "programs find holes with lseek").with(usual), fiemap),
	rowsFor(simulated("FICLONE FICLONERANGE FIDEDUPERANGE", free, func(*thread) int64 { return fail(unix.EOPNOTSUPP) }, "they fail, as on ext4"),
		unix.FICLONE, unix.FICLONERANGE, unix.FIDEDUPERANGE),
	rowsFor(simulated("RNDGETENTCNT", free, onFile(func(t *thread, f *file) int64 {
		if _, ok := objectOf[randomDevice](f); !ok {
			return fail(unix.ENOTTY)
		}
		t.store32(t.required(t.arg[2]), entropyBits)
		return 0
	}), ""), unix.RNDGETENTCNT),
	rowsFor(simulated("TCGETS TCSETS TCSETSW TCSETSF TCGETS2 TCSETS2 TCSETSW2 TCSETSF2 TCGETA TCSBRK TCXONC TCFLSH TIOCSCTTY TIOCNOTTY TIOCGPGRP "+
		"TIOCSPGRP TIOCGSID TIOCGWINSZ TIOCSWINSZ TIOCGETD TIOCOUTQ TIOCGPTN TIOCMGET", free, noTerminal, "they fail, because no file is a terminal"),
		unix.TCGETS, unix.TCSETS, unix.TCSETSW, unix.TCSETSF, unix.TCGETS2, unix.TCSETS2, unix.TCSETSW2, unix.TCSETSF2, unix.TCGETA, unix.TCSBRK,
		unix.TCXONC, unix.TCFLSH, unix.TIOCSCTTY, unix.TIOCNOTTY, unix.TIOCGPGRP, unix.TIOCSPGRP, unix.TIOCGSID, unix.TIOCGWINSZ, unix.TIOCSWINSZ,
		unix.TIOCGETD, unix.TIOCOUTQ, unix.TIOCGPTN, unix.TIOCMGET),
	rowsFor(simulated("BLKGETSIZE BLKGETSIZE64 BLKSSZGET BLKPBSZGET", free, noTerminal, "they fail, because no file is a block device"),
		unix.BLKGETSIZE, unix.BLKGETSIZE64, unix.BLKSSZGET, unix.BLKPBSZGET),
)}

// ioctl leaves the requests that only sockets know to their own table.
func (t *thread) ioctl(f *file) int64 {
	request := uint32(t.arg[1])
	s, isSocket := objectOf[*socket](f)
	forAll := slices.ContainsFunc(ioctlOptions.rows, func(o option) bool { return o.key == uint64(request) })
	if isSocket && (!forAll || request == unix.SIOCINQ || request == unix.SIOCOUTQ) {
		return t.socketIoctl(s, request)
	}
	return ioctlOptions.serve(t, uint64(request))
}

func (t *thread) socketOwner(f *file) int64 {
	if _, ok := objectOf[*socket](f); !ok {
		return fail(unix.ENOTTY)
	} else if request := uint32(t.arg[1]); request == fiosetown || request == unix.SIOCSPGRP {
		return t.setOwnerID(f, int(int32(t.load32(t.required(t.arg[2])))))
	}
	t.store32(t.required(t.arg[2]), uint32(t.ownerID(f)))
	return 0
}

func (t *thread) unreadBytes(f *file) int64 {
	var n int
	switch o := f.object.(type) {
	case *diskFile:
		return native
	case *pipeEnd:
		n = o.unread()
	case *notifier:
		n = o.queue.size()
	default:
		return fail(unix.ENOTTY)
	}
	t.store32(t.required(t.arg[2]), uint32(n))
	return 0
}

func (t *thread) fileProperty(f *file) int64 {
	const fsxattrSize = 28
	switch in, request, to := t.p.m.nodeOf(f), uint32(t.arg[1]), t.required(t.arg[2]); {
	case request == figetbsz:
		t.store32(to, pageSize)
	case !in.isRegular() && !in.isDir():
		return fail(unix.ENOTTY)
	case request == fioqsize:
		t.store64(to, uint64(t.status(in).Blocks*512))
	case request == fsGetXattr:
		t.store(to, make([]byte, fsxattrSize))
	default:
		t.store32(to, 0)
	}
	return 0
}
