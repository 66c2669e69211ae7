//go:build linux && (amd64 || arm64)

package supervisor

import "golang.org/x/sys/unix"

// limits are the limits of a process, by resource.
type limits [unix.RLIMIT_RTTIME + 1]unix.Rlimit

const unlimited = unix.RLIM_INFINITY

// mostFiles is the limit of open files of a process. Some programs close all descriptors below it.
const mostFiles = 4096

func defaultLimits() (l limits) {
	for i := range l {
		l[i] = unix.Rlimit{Cur: unlimited, Max: unlimited}
	}
	l[unix.RLIMIT_NOFILE] = unix.Rlimit{Cur: mostFiles, Max: mostFiles}
	l[unix.RLIMIT_STACK].Cur = stackSize
	l[unix.RLIMIT_CORE].Cur = 0
	l[unix.RLIMIT_NICE], l[unix.RLIMIT_RTPRIO] = unix.Rlimit{}, unix.Rlimit{}
	return l
}

// exchangeLimit stores a limit of a process at old, and reads its new value at next. Each may be null.
func (t *thread) exchangeLimit(p *Process, resource int, next, old uint64) int64 {
	if p == nil || p.ended {
		return fail(unix.ESRCH)
	} else if resource < 0 || resource >= len(p.limits) {
		return fail(unix.EINVAL)
	}
	was := p.limits[resource]
	if next != 0 {
		l := unix.Rlimit{Cur: t.load64(next), Max: t.load64(next + 8)}
		switch {
		case t.faulted || l.Cur > l.Max:
			return fail(unix.EINVAL)
		case l.Max > was.Max:
			t.noteRefusal("a higher hard limit (setrlimit)", true)
			return fail(unix.EPERM)
		}
		p.limits[resource] = l
		t.enforce(p, resource)
	}
	t.store64(old, was.Cur, was.Max)
	return 0
}

// enforce makes a changed limit apply. The supervisor checks the limits of file sizes and of processes itself.
func (t *thread) enforce(p *Process, resource int) {
	soft := p.limits[resource].Cur
	switch resource {
	case unix.RLIMIT_NOFILE, unix.RLIMIT_DATA:
		p.limitInKernel(resource, soft)
	case unix.RLIMIT_AS:
		p.limitInKernel(resource, min(soft, unlimited-reservedSize)+reservedSize)
	case unix.RLIMIT_CPU:
		if soft != unlimited {
			t.ignore("a limit of processor time (setrlimit)")
		}
	case unix.RLIMIT_STACK:
		if soft > stackSize && soft != unlimited {
			t.ignore("a stack of more than 8 MB for the first thread (setrlimit)")
		}
	}
}
