//go:build linux && (amd64 || arm64)

package supervisor

import "golang.org/x/sys/unix"

// What a machine says about itself is the same on every host.
const memorySize = 4 << 30

func (t *thread) uname() int64 {
	var u unix.Utsname
	copy(u.Sysname[:], "Linux")
	copy(u.Nodename[:len(u.Nodename)-1], t.p.m.hostname())
	copy(u.Release[:], "5.15.0")
	copy(u.Version[:], "#1")
	copy(u.Machine[:], machineName)
	copy(u.Domainname[:], "(none)")
	t.store(t.required(t.arg[0]), bytesOf(&u))
	return 0
}

func (t *thread) sysinfo() int64 {
	info := unix.Sysinfo_t{Uptime: t.p.m.monotonic() / second, Totalram: memorySize, Freeram: memorySize / 2, Procs: uint16(len(t.p.m.processes)), Unit: 1}
	t.store(t.required(t.arg[0]), bytesOf(&info))
	return 0
}

func (t *thread) getrandom() int64 {
	to, flags := span{t.arg[0], t.arg[1]}, uint32(t.arg[2])
	if flags&^(unix.GRND_NONBLOCK|unix.GRND_RANDOM|unix.GRND_INSECURE) != 0 {
		return fail(unix.EINVAL)
	}
	n := t.scatter(t.p.m.randomBytes(int(min(to.n, 32<<20))), to)
	if n == 0 && to.n > 0 {
		return fail(unix.EFAULT)
	}
	return int64(n)
}

func (t *thread) personality() int64 {
	const query = 0xffff_ffff
	if persona := uint32(t.arg[0]); persona != query && persona != 0 {
		return t.refuse("another personality than that of Linux", unix.EPERM)
	}
	return 0
}
