//go:build linux && (amd64 || arm64)

package supervisor

import (
	"slices"

	"golang.org/x/sys/unix"
)

// changeState tells the parent that the process has stopped, continued or ended.
func (p *Process) changeState(status unix.WaitStatus) {
	p.status, p.unreported = status, true
	parent := p.parent
	if parent == nil {
		return
	}
	info := p.stateInfo()
	switch action := parent.actions[unix.SIGCHLD]; {
	case p.ended && p.exitSignal != 0:
		info.signal = int32(p.exitSignal)
		parent.signal(info)
	case !p.ended && action.flags&saNoChildStop == 0:
		parent.signal(info)
	}
	parent.wakeIn(unix.SYS_WAIT4, unix.SYS_WAITID)
}

// reportEnd leaves a process that has ended to its parent, or removes it if no parent will wait for it.
func (p *Process) reportEnd() {
	if p.parent == nil || p.exitSignal == unix.SIGCHLD && p.parent.leavesNoZombies() {
		p.m.processes = without(p.m.processes, p)
	}
	p.changeState(p.status)
}

func (p *Process) leavesNoZombies() bool {
	action := p.actions[unix.SIGCHLD]
	return action.handler == sigIgnore || action.flags&saNoChildWait != 0
}

func (p *Process) stateInfo() siginfo {
	const exited, killed, stopped, continued = 1, 2, 5, 6
	info := siginfo{signal: int32(unix.SIGCHLD), pid: int32(p.id), uid: int32(p.uid())}
	switch s := p.status; {
	case s.Exited():
		info.code, info.value = exited, uint64(s.ExitStatus())
	case s.Continued():
		info.code, info.value = continued, uint64(unix.SIGCONT)
	case s.Stopped():
		info.code, info.value = stopped, uint64(s.StopSignal())
	default:
		info.code, info.value = killed, uint64(s.Signal())
	}
	return info
}

// reports says whether wait4 or waitid with these options returns the current state of the process.
func (p *Process) reports(options uint32) bool {
	switch {
	case p.ended:
		return options&unix.WEXITED != 0
	case p.stopped:
		return p.unreported && options&unix.WSTOPPED != 0
	}
	return p.unreported && options&unix.WCONTINUED != 0
}

// await returns a child whose state has changed, or nil and the result of the call. id is as for wait4.
func (t *thread) await(id int, options uint32) (*Process, int64) {
	p, ret := t.p, fail(unix.ECHILD)
	for _, c := range p.m.processes {
		switch {
		case c.parent != p || id > 0 && c.id != id || id == 0 && c.group != p.group || id < -1 && c.group != -id:
		case options&unix.WALL == 0 && (c.exitSignal != unix.SIGCHLD) != (options&unix.WCLONE != 0):
		case c.reports(options):
			if options&unix.WNOWAIT == 0 {
				p.collect(c)
			}
			return c, 0
		case !c.ended:
			ret = when(options&unix.WNOHANG == 0, blocked)
		}
	}
	if ret == 0 {
		t.rest()
	}
	return nil, ret
}

// collect notes that the process has learnt the state of a child.
func (p *Process) collect(c *Process) {
	c.unreported = false
	if c.ended {
		p.m.processes = without(p.m.processes, c)
		p.childrenCPU += c.cpu + c.childrenCPU
	}
}

const commonWaitOptions = unix.WNOHANG | unix.WSTOPPED | unix.WCONTINUED | unix.WALL | unix.WCLONE | unix.WNOTHREAD

func (t *thread) wait4() int64 {
	id, status, options, usage := t.int(0), t.arg[1], uint32(t.arg[2]), t.arg[3]
	if options&^commonWaitOptions != 0 {
		return fail(unix.EINVAL)
	}
	c, ret := t.await(id, options|unix.WEXITED)
	if c == nil {
		return ret
	}
	t.store32(status, uint32(c.status))
	t.storeUsage(usage, c.cpu+c.childrenCPU)
	return int64(c.id)
}

func (t *thread) waitid() int64 {
	kind, id, to, options, usage := t.int(0), t.int(1), t.arg[2], uint32(t.arg[3]), t.arg[4]
	if options&^(commonWaitOptions|unix.WEXITED|unix.WNOWAIT) != 0 || options&(unix.WEXITED|unix.WSTOPPED|unix.WCONTINUED) == 0 {
		return fail(unix.EINVAL)
	}
	waits := true
	switch f, isProcess := objectOf[*processFile](t.file(1)); {
	case kind == unix.P_ALL:
		id = -1
	case kind == unix.P_PID && id > 0:
	case kind == unix.P_PGID && id >= 0:
		id = -id
	case kind == unix.P_PIDFD && isProcess:
		id, waits = f.p.id, !f.f.nonblock
	case kind == unix.P_PIDFD && id >= 0:
		return fail(unix.EBADF)
	default:
		return fail(unix.EINVAL)
	}
	c, ret := t.await(id, options)
	var info siginfo
	switch {
	case c != nil:
		info = c.stateInfo()
		t.storeUsage(usage, c.cpu+c.childrenCPU)
	case ret == blocked && !waits:
		return fail(unix.EAGAIN)
	case ret != 0:
		return ret
	}
	t.store(to, bytesOf(&info)[:32])
	return 0
}

// processFile is a pidfd.
type processFile struct {
	inert
	p *Process
	f *file
}

func (f *processFile) events() uint32 { return when[uint32](f.p.ended, unix.POLLIN) }
func (f *processFile) close()         { f.p.watchers = without(f.p.watchers, f.f) }

func (t *thread) openProcess(p *Process, flags uint64) int64 {
	f := &processFile{p: p}
	f.f = &file{object: f}
	p.watchers = append(p.watchers, f.f)
	return t.descriptor(f.f, flags|unix.O_CLOEXEC)
}

func (t *thread) pidfdOpen() int64 {
	id, flags := t.int(0), uint64(uint32(t.arg[1]))
	switch p := t.process(id); {
	case id <= 0 || flags&^unix.O_NONBLOCK != 0:
		return fail(unix.EINVAL)
	case p == nil:
		return fail(unix.ESRCH)
	default:
		return t.openProcess(p, flags)
	}
}

func (t *thread) pidfdSignal() int64 {
	f, isProcess := objectOf[*processFile](t.file(0))
	sig, info, flags := t.int(1), t.arg[2], t.int(3)
	switch {
	case flags != 0:
		return fail(unix.EINVAL)
	case !isProcess:
		return fail(unix.EBADF)
	case !slices.Contains(t.p.m.processes, f.p):
		return fail(unix.ESRCH)
	case info != 0:
		return t.kill(f.p.id, t.loadSignal(sig, info))
	}
	return t.kill(f.p.id, t.sending(sig, sentByKill))
}
