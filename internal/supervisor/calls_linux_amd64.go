package supervisor

import "golang.org/x/sys/unix"

type handlers = map[uint64]func(t *thread) int64

// handler describes a system call. Its function returns the result for the program, or blocked, native or handled.
type handler struct {
	handle   func(t *thread) int64
	free     bool // it takes no time and is no event
	restarts bool // it is repeated after a signal whose handler has SA_RESTART
	deaf     bool // no signal interrupts it
}

type callTable [512]handler

func newCallTable() *callTable {
	var table callTable
	add := func(like handler, all handlers) {
		for nr, f := range all {
			table[nr] = like
			table[nr].handle = f
		}
	}
	add(handler{}, waitingCalls)
	add(handler{restarts: true}, transferCalls)
	add(handler{}, processCalls)
	add(handler{deaf: true}, syncCalls)
	for _, all := range []handlers{descriptorCalls, pathCalls, timeCalls, identityCalls} {
		add(handler{free: true}, all)
	}
	for _, nr := range withoutEffect {
		table[nr] = handler{handle: func(*thread) int64 { return 0 }, free: true}
	}
	for nr, no := range refusedCalls {
		table[nr] = handler{handle: func(t *thread) int64 { return t.refuse("the system call "+callName(nr), no) }, free: true}
	}
	return &table
}

func (c *callTable) lookup(nr uint64) handler {
	if nr >= uint64(len(c)) || c[nr].handle == nil {
		return handler{handle: (*thread).unsupported}
	}
	return c[nr]
}

var waitingCalls = handlers{
	unix.SYS_SCHED_YIELD:     (*thread).yield,
	unix.SYS_NANOSLEEP:       func(t *thread) int64 { return t.sleep(unix.CLOCK_MONOTONIC, 0, t.arg[0], t.arg[1]) },
	unix.SYS_CLOCK_NANOSLEEP: func(t *thread) int64 { return t.sleep(t.arg[0], t.arg[1], t.arg[2], t.arg[3]) },
	unix.SYS_EPOLL_WAIT:      func(t *thread) int64 { return t.epollWait(0) },
	unix.SYS_EPOLL_PWAIT:     func(t *thread) int64 { return t.epollWait(t.arg[4]) },
	unix.SYS_POLL:            func(t *thread) int64 { return t.poll(milliseconds(t.int(2)), 0) },
	unix.SYS_PPOLL:           func(t *thread) int64 { return t.poll(t.loadTime(t.arg[2], 1), t.arg[3]) },
	unix.SYS_SELECT:          func(t *thread) int64 { return t.selectCall(micro, 0) },
	unix.SYS_PSELECT6:        func(t *thread) int64 { return t.selectCall(1, t.load64(t.arg[5])) },
	unix.SYS_PAUSE:           func(*thread) int64 { return blocked },
	unix.SYS_RT_SIGSUSPEND:   func(t *thread) int64 { t.maskWhileWaiting(t.arg[0]); return blocked },
	unix.SYS_RT_SIGTIMEDWAIT: (*thread).sigtimedwait,
	// Programs without the library of vdso read the clock in these ways.
	unix.SYS_CLOCK_GETTIME: func(t *thread) int64 { t.rest(); return t.storeTime(t.arg[1], t.s.now+t.s.offset(t.arg[0]), 1) },
	unix.SYS_GETTIMEOFDAY:  func(t *thread) int64 { t.rest(); return t.storeTime(t.arg[0], t.s.wall(), micro) },
	unix.SYS_TIME: func(t *thread) int64 {
		t.rest()
		t.store64(t.arg[0], uint64(t.s.wall()/second))
		return t.s.wall() / second
	},
}

var transferCalls = handlers{
	unix.SYS_FUTEX:    (*thread).futexCall,
	unix.SYS_WAIT4:    (*thread).wait4,
	unix.SYS_WAITID:   (*thread).waitid,
	unix.SYS_READ:     func(t *thread) int64 { return t.read(0, span{t.arg[1], t.arg[2]}) },
	unix.SYS_READV:    func(t *thread) int64 { return t.read(0, t.spans(t.arg[1], t.arg[2])...) },
	unix.SYS_WRITE:    func(t *thread) int64 { return t.write(0, span{t.arg[1], t.arg[2]}) },
	unix.SYS_WRITEV:   func(t *thread) int64 { return t.write(0, t.spans(t.arg[1], t.arg[2])...) },
	unix.SYS_SENDFILE: (*thread).sendfile,
	unix.SYS_SENDTO:   onSocket((*thread).sendto),
	unix.SYS_RECVFROM: onSocket((*thread).recvfrom),
	unix.SYS_SENDMSG:  onSocket(func(t *thread, s *socket) int64 { return t.sendmsg(s, t.arg[1], t.arg[2]) }),
	unix.SYS_SENDMMSG: onSocket((*thread).sendmmsg),
	unix.SYS_RECVMSG:  onSocket((*thread).recvmsg),
	unix.SYS_ACCEPT:   onSocket(func(t *thread, s *socket) int64 { return t.accept(s, 0) }),
	unix.SYS_ACCEPT4:  onSocket(func(t *thread, s *socket) int64 { return t.accept(s, t.arg[3]) }),
	unix.SYS_CONNECT:  onSocket((*thread).connect),
	unix.SYS_LISTEN:   onSocket((*thread).listen),
	unix.SYS_SHUTDOWN: onSocket(func(t *thread, s *socket) int64 { return s.shutdown(t.int(1)) }),
}

var processCalls = handlers{
	unix.SYS_CLONE: func(t *thread) int64 { return t.clone(t.arg) },
	unix.SYS_FORK:  func(t *thread) int64 { return t.clone([6]uint64{uint64(unix.SIGCHLD)}) },
	unix.SYS_VFORK: func(t *thread) int64 {
		return t.clone([6]uint64{unix.CLONE_VFORK | unix.CLONE_VM | uint64(unix.SIGCHLD)})
	},
	unix.SYS_EXIT:       (*thread).exit,
	unix.SYS_EXIT_GROUP: (*thread).exitGroup,
	unix.SYS_KILL:       func(t *thread) int64 { return t.kill(t.int(0), t.int(1)) },
	unix.SYS_TKILL:      func(t *thread) int64 { return t.killThread(t.int(0), t.int(1)) },
	unix.SYS_TGKILL:     func(t *thread) int64 { return t.killThread(t.int(1), t.int(2)) },
}

var syncCalls = handlers{
	unix.SYS_FSYNC: (*thread).fsync, unix.SYS_FDATASYNC: (*thread).fsync, unix.SYS_MSYNC: (*thread).msync,
	unix.SYS_SYNC: (*thread).syncAll, unix.SYS_SYNCFS: (*thread).syncAll,
}

var descriptorCalls = handlers{
	unix.SYS_CLOSE: (*thread).closeCall, unix.SYS_FCNTL: (*thread).fcntl, unix.SYS_IOCTL: (*thread).ioctl,
	unix.SYS_DUP: (*thread).dup, unix.SYS_DUP2: (*thread).dup, unix.SYS_DUP3: (*thread).dup,
	unix.SYS_FLOCK:             func(t *thread) int64 { return t.lock(t.arg[1]&unix.LOCK_NB == 0, t.arg[1]|unix.LOCK_NB) },
	unix.SYS_PIPE:              func(t *thread) int64 { return t.pair(t.arg[0], unix.SOCK_STREAM, 0) },
	unix.SYS_PIPE2:             func(t *thread) int64 { return t.pair(t.arg[0], unix.SOCK_STREAM, t.arg[1]) },
	unix.SYS_SOCKETPAIR:        func(t *thread) int64 { return t.pair(t.arg[3], t.int(1)&15, t.arg[1]) },
	unix.SYS_SOCKET:            (*thread).socket,
	unix.SYS_BIND:              onSocket((*thread).bind),
	unix.SYS_GETSOCKNAME:       onSocket((*thread).getsockname),
	unix.SYS_GETPEERNAME:       onSocket((*thread).getpeername),
	unix.SYS_SETSOCKOPT:        onSocket((*thread).setsockopt),
	unix.SYS_GETSOCKOPT:        onSocket((*thread).getsockopt),
	unix.SYS_EPOLL_CREATE:      func(t *thread) int64 { return t.epollCreate(0) },
	unix.SYS_EPOLL_CREATE1:     func(t *thread) int64 { return t.epollCreate(t.arg[0]) },
	unix.SYS_EPOLL_CTL:         (*thread).epollControl,
	unix.SYS_EVENTFD:           func(t *thread) int64 { return t.eventfd(0) },
	unix.SYS_EVENTFD2:          func(t *thread) int64 { return t.eventfd(t.arg[1]) },
	unix.SYS_SIGNALFD:          func(t *thread) int64 { return t.signalfd(0) },
	unix.SYS_SIGNALFD4:         func(t *thread) int64 { return t.signalfd(t.arg[3]) },
	unix.SYS_INOTIFY_INIT:      func(t *thread) int64 { return t.descriptor(&file{object: silent{}}, 0) },
	unix.SYS_INOTIFY_INIT1:     func(t *thread) int64 { return t.descriptor(&file{object: silent{}}, t.arg[0]) },
	unix.SYS_INOTIFY_ADD_WATCH: func(t *thread) int64 { return t.refuse("events for changed files (inotify)", 0) + 1 },
	unix.SYS_MEMFD_CREATE:      (*thread).memfd,
	unix.SYS_PWRITE64:          func(t *thread) int64 { return t.writeFile(t.file(0), int64(t.arg[3]), span{t.arg[1], t.arg[2]}) },
	unix.SYS_PWRITEV: func(t *thread) int64 {
		return t.writeFile(t.file(0), int64(t.arg[3]), t.spans(t.arg[1], t.arg[2])...)
	},
	unix.SYS_PREAD64:    func(t *thread) int64 { return t.readFile(int64(t.arg[3]), span{t.arg[1], t.arg[2]}) }, // see watchReads
	unix.SYS_PREADV:     func(t *thread) int64 { return t.readFile(int64(t.arg[3]), t.spans(t.arg[1], t.arg[2])...) },
	unix.SYS_FTRUNCATE:  func(t *thread) int64 { return t.onFile(func(in *inode) int64 { return t.truncate(in, t.arg[1]) }) },
	unix.SYS_FALLOCATE:  func(t *thread) int64 { return t.onFile(t.fallocate) },
	unix.SYS_FSTAT:      func(t *thread) int64 { return t.fstat(t.arg[1]) },
	unix.SYS_FSTATFS:    (*thread).fstatfs,
	unix.SYS_GETDENTS64: (*thread).getdents,
	unix.SYS_FCHDIR:     func(t *thread) int64 { return t.onDescriptor(t.chdir) },
	unix.SYS_FCHMOD:     func(t *thread) int64 { return t.onDescriptor(chmod(t.arg[1])) },
	unix.SYS_MMAP:       (*thread).mapShared,
	unix.SYS_BRK:        (*thread).brk,
	unix.SYS_SHMGET:     (*thread).shmget,
	unix.SYS_SHMAT:      (*thread).shmat,
	unix.SYS_SHMDT:      (*thread).shmdt,
	unix.SYS_SHMCTL:     (*thread).shmctl,
}

var pathCalls = handlers{
	unix.SYS_EXECVE: (*thread).execve,
	unix.SYS_OPEN:   func(t *thread) int64 { return t.open(t.cwd(0), t.arg[1], t.arg[2]) },
	unix.SYS_OPENAT: func(t *thread) int64 { return t.open(t.at(0), t.arg[2], t.arg[3]) },
	unix.SYS_CREAT:  func(t *thread) int64 { return t.open(t.cwd(0), unix.O_CREAT|unix.O_TRUNC|unix.O_WRONLY, t.arg[1]) },
	unix.SYS_STAT: func(t *thread) int64 {
		return t.on(t.cwd(0), true, func(in *inode) int64 { return t.stat(in, t.arg[1]) })
	},
	unix.SYS_LSTAT: func(t *thread) int64 {
		return t.on(t.cwd(0), false, func(in *inode) int64 { return t.stat(in, t.arg[1]) })
	},
	unix.SYS_NEWFSTATAT: (*thread).statAt,
	unix.SYS_STATFS:     func(t *thread) int64 { return t.on(t.cwd(0), true, t.statfs) },
	unix.SYS_ACCESS:     func(t *thread) int64 { return t.on(t.cwd(0), true, access(t.arg[1])) },
	unix.SYS_FACCESSAT:  func(t *thread) int64 { return t.onAt(0, access(t.arg[2])) },
	unix.SYS_FACCESSAT2: func(t *thread) int64 { return t.onAt(t.arg[3], access(t.arg[2])) },
	unix.SYS_READLINK:   func(t *thread) int64 { return t.readlink(t.cwd(0), span{t.arg[1], t.arg[2]}) },
	unix.SYS_READLINKAT: func(t *thread) int64 { return t.readlink(t.at(0), span{t.arg[2], t.arg[3]}) },
	unix.SYS_CHDIR:      func(t *thread) int64 { return t.on(t.cwd(0), true, t.chdir) },
	unix.SYS_GETCWD:     (*thread).getcwd,
	unix.SYS_UMASK:      (*thread).setUmask,
	unix.SYS_MKDIR:      func(t *thread) int64 { return t.mkdir(t.cwd(0), t.arg[1]) },
	unix.SYS_MKDIRAT:    func(t *thread) int64 { return t.mkdir(t.at(0), t.arg[2]) },
	unix.SYS_RMDIR:      func(t *thread) int64 { return t.unlink(t.cwd(0), true) },
	unix.SYS_UNLINK:     func(t *thread) int64 { return t.unlink(t.cwd(0), false) },
	unix.SYS_UNLINKAT:   func(t *thread) int64 { return t.unlink(t.at(0), t.arg[2]&unix.AT_REMOVEDIR != 0) },
	unix.SYS_RENAME:     func(t *thread) int64 { return t.rename(t.cwd(0), t.cwd(1), 0) },
	unix.SYS_RENAMEAT:   func(t *thread) int64 { return t.rename(t.at(0), t.at(2), 0) },
	unix.SYS_RENAMEAT2:  func(t *thread) int64 { return t.rename(t.at(0), t.at(2), uint64(uint32(t.arg[4]))) },
	unix.SYS_LINK:       func(t *thread) int64 { return t.link(t.cwd(0), t.cwd(1), false) },
	unix.SYS_LINKAT:     func(t *thread) int64 { return t.link(t.at(0), t.at(2), t.arg[4]&unix.AT_SYMLINK_FOLLOW != 0) },
	unix.SYS_SYMLINK:    func(t *thread) int64 { return t.symlink(t.cwd(1)) },
	unix.SYS_SYMLINKAT:  func(t *thread) int64 { return t.symlink(t.at(1)) },
	unix.SYS_TRUNCATE: func(t *thread) int64 {
		return t.on(t.cwd(0), true, func(in *inode) int64 { return t.truncate(in, t.arg[1]) })
	},
	unix.SYS_CHMOD:     func(t *thread) int64 { return t.on(t.cwd(0), true, chmod(t.arg[1])) },
	unix.SYS_FCHMODAT:  func(t *thread) int64 { return t.onAt(0, chmod(t.arg[2])) },
	unix.SYS_CHOWN:     func(t *thread) int64 { return t.on(t.cwd(0), true, exists) },
	unix.SYS_LCHOWN:    func(t *thread) int64 { return t.on(t.cwd(0), false, exists) },
	unix.SYS_FCHOWNAT:  func(t *thread) int64 { return t.onAt(t.arg[4], exists) },
	unix.SYS_UTIME:     func(t *thread) int64 { return t.on(t.cwd(0), true, t.touch(0, 1)) },
	unix.SYS_UTIMES:    func(t *thread) int64 { return t.on(t.cwd(0), true, t.touch(t.arg[1], micro)) },
	unix.SYS_FUTIMESAT: func(t *thread) int64 { return t.onAt(0, t.touch(t.arg[2], micro)) },
	unix.SYS_UTIMENSAT: func(t *thread) int64 { return t.onAt(t.arg[3], t.touch(t.arg[2], 1)) },
	unix.SYS_GETXATTR:  noAttributes, unix.SYS_LGETXATTR: noAttributes, unix.SYS_FGETXATTR: noAttributes,
	unix.SYS_SETXATTR: noAttributes, unix.SYS_LSETXATTR: noAttributes, unix.SYS_FSETXATTR: noAttributes,
	unix.SYS_REMOVEXATTR: noAttributes, unix.SYS_LREMOVEXATTR: noAttributes, unix.SYS_FREMOVEXATTR: noAttributes,
}

func noAttributes(*thread) int64 { return fail(unix.EOPNOTSUPP) }

var timeCalls = handlers{
	unix.SYS_CLOCK_GETRES:    func(t *thread) int64 { return t.storeTime(t.arg[1], 1, 1) },
	unix.SYS_TIMES:           func(t *thread) int64 { t.store64(t.arg[0], 0, 0, 0, 0); return (t.s.now + uptime) / (10 * milli) },
	unix.SYS_ALARM:           (*thread).alarm,
	unix.SYS_SETITIMER:       func(t *thread) int64 { return t.exchange(t.p.itimer(t.int(0)&3), t.arg[1], t.arg[2], micro, false) },
	unix.SYS_GETITIMER:       func(t *thread) int64 { return t.exchange(t.p.itimer(t.int(0)&3), 0, t.arg[1], micro, false) },
	unix.SYS_TIMER_CREATE:    (*thread).timerCreate,
	unix.SYS_TIMER_DELETE:    (*thread).timerDelete,
	unix.SYS_TIMER_GETTIME:   func(t *thread) int64 { return t.exchange(t.p.timers[t.int(0)], 0, t.arg[1], 1, false) },
	unix.SYS_TIMERFD_CREATE:  (*thread).timerfd,
	unix.SYS_TIMERFD_SETTIME: func(t *thread) int64 { return t.exchangeTimerfd(t.arg[2], t.arg[3]) },
	unix.SYS_TIMERFD_GETTIME: func(t *thread) int64 { return t.exchangeTimerfd(0, t.arg[1]) },
	unix.SYS_TIMER_SETTIME: func(t *thread) int64 {
		return t.exchange(t.p.timers[t.int(0)], t.arg[2], t.arg[3], 1, t.arg[1]&unix.TIMER_ABSTIME != 0)
	},
}

func user(*thread) int64 { return userID }

var identityCalls = handlers{
	unix.SYS_GETUID: user, unix.SYS_GETEUID: user, unix.SYS_GETGID: user, unix.SYS_GETEGID: user,
	unix.SYS_GETRESUID: (*thread).getIDs, unix.SYS_GETRESGID: (*thread).getIDs,
	unix.SYS_SETUID: setIDs(1), unix.SYS_SETGID: setIDs(1), unix.SYS_SETREUID: setIDs(2), unix.SYS_SETREGID: setIDs(2),
	unix.SYS_SETRESUID: setIDs(3), unix.SYS_SETRESGID: setIDs(3),
	unix.SYS_GETTID:            func(t *thread) int64 { t.shortenGettid(); return int64(t.id) },
	unix.SYS_SET_TID_ADDRESS:   func(t *thread) int64 { t.same(); t.clearTID = t.arg[0]; return int64(t.id) },
	unix.SYS_GETPID:            func(t *thread) int64 { return int64(t.p.id) },
	unix.SYS_GETPPID:           func(t *thread) int64 { return int64(t.p.parentID()) },
	unix.SYS_GETPGRP:           func(t *thread) int64 { return int64(t.p.group) },
	unix.SYS_GETPGID:           func(t *thread) int64 { return t.about(func(p *Process) int { return p.group }) },
	unix.SYS_GETSID:            func(t *thread) int64 { return t.about(func(p *Process) int { return p.session }) },
	unix.SYS_SETPGID:           (*thread).setpgid,
	unix.SYS_SETSID:            (*thread).setsid,
	unix.SYS_PRCTL:             (*thread).prctl,
	unix.SYS_RT_SIGACTION:      (*thread).sigaction,
	unix.SYS_RT_SIGPENDING:     func(t *thread) int64 { t.store64(t.arg[0], uint64(t.p.pending())); return 0 },
	unix.SYS_GETRANDOM:         (*thread).getrandom,
	unix.SYS_UNAME:             (*thread).uname,
	unix.SYS_SYSINFO:           (*thread).sysinfo,
	unix.SYS_GETRLIMIT:         func(t *thread) int64 { return t.limit(t.int(0), t.arg[1]) },
	unix.SYS_PRLIMIT64:         func(t *thread) int64 { return t.limit(t.int(1), t.arg[3]) },
	unix.SYS_GETRUSAGE:         func(t *thread) int64 { t.store(t.arg[1], bytesOf(&unix.Rusage{})); return 0 },
	unix.SYS_SCHED_GETAFFINITY: func(t *thread) int64 { t.store64(t.arg[2], 1); return 8 },
	unix.SYS_SCHED_GETPARAM:    func(t *thread) int64 { t.store32(t.arg[1], 0); return 0 },
	unix.SYS_GETCPU:            func(t *thread) int64 { t.store32(t.arg[0], 0); t.store32(t.arg[1], 0); return 0 },
	unix.SYS_GETPRIORITY:       func(*thread) int64 { return 20 },
	unix.SYS_CAPGET:            func(t *thread) int64 { t.store(t.arg[1], make([]byte, 12)); return 0 },
}

// withoutEffect are the calls that succeed and change nothing in the simulation.
var withoutEffect = []uint64{
	unix.SYS_SCHED_SETAFFINITY, unix.SYS_SCHED_GETSCHEDULER, unix.SYS_SCHED_SETSCHEDULER, unix.SYS_SCHED_SETPARAM, unix.SYS_SETPRIORITY,
	unix.SYS_SCHED_GET_PRIORITY_MIN, unix.SYS_SCHED_GET_PRIORITY_MAX, unix.SYS_IOPRIO_SET, unix.SYS_IOPRIO_GET, unix.SYS_READAHEAD,
	unix.SYS_SYNC_FILE_RANGE, unix.SYS_GETGROUPS, unix.SYS_SETRLIMIT, unix.SYS_FCHOWN, unix.SYS_MLOCK, unix.SYS_MLOCK2, unix.SYS_MUNLOCK,
	unix.SYS_MLOCKALL, unix.SYS_MUNLOCKALL, unix.SYS_LISTXATTR, unix.SYS_LLISTXATTR, unix.SYS_FLISTXATTR, unix.SYS_INOTIFY_RM_WATCH,
	unix.SYS_TIMER_GETOVERRUN, unix.SYS_PERSONALITY,
}

// refusedCalls fail as in a container, so programs expect that.
var refusedCalls = map[uint64]unix.Errno{
	unix.SYS_IO_URING_SETUP: unix.ENOSYS, unix.SYS_IO_SETUP: unix.ENOSYS, unix.SYS_PERF_EVENT_OPEN: unix.EPERM, unix.SYS_BPF: unix.EPERM,
	unix.SYS_USERFAULTFD: unix.EPERM, unix.SYS_KEYCTL: unix.EPERM, unix.SYS_ADD_KEY: unix.EPERM, unix.SYS_REQUEST_KEY: unix.EPERM,
	unix.SYS_SETGROUPS: unix.EPERM, unix.SYS_CAPSET: unix.EPERM, unix.SYS_UNSHARE: unix.EPERM, unix.SYS_SECCOMP: unix.ENOSYS,
	unix.SYS_RECVMMSG: unix.ENOSYS,
}
