//go:build linux && (amd64 || arm64)

package supervisor

import "golang.org/x/sys/unix"

// processCalls are the rows of the calls for processes, signals, time and the system.
//
// Long because it is a table.
func processCalls() []row {
	return []row{
		// Processes and threads.
		simulated("clone", timed, (*thread).cloneCall, "threads switch only in system calls, and in loops that wait. Namespaces are refused"),
		refused("clone3", unix.ENOSYS, "as in a container; the C library uses clone").with(unnamed),
		simulated("fork", timed, func(t *thread) int64 { return t.clone(cloning{exitSignal: unix.SIGCHLD}) }, ""),
		simulated("vfork", timed, func(t *thread) int64 {
			return t.clone(cloning{flags: unix.CLONE_VFORK | unix.CLONE_VM, exitSignal: unix.SIGCHLD})
		}, ""),
		simulated("execve", free, func(t *thread) int64 { return t.execute(t.cwd(0), t.arg[1], t.arg[2], 0) }, "the interpreter of a script of the host, and the loader of a program, must be files of the host"),
		simulated("execveat", free, func(t *thread) int64 { return t.execute(t.at(0), t.arg[2], t.arg[3], t.arg[4]) }, ""),
		simulated("exit", timed, (*thread).exit, ""),
		simulated("exit_group", timed, (*thread).exitGroup, ""),
		simulated("wait4", restarts, (*thread).wait4, ""),
		simulated("waitid", restarts, (*thread).waitid, ""),
		simulated("pidfd_open", free, (*thread).pidfdOpen, ""),
		simulated("getpid", free, (*thread).getpid, "the first process of a machine has the id 100, not 1"),
		simulated("gettid", free, (*thread).gettid, ""),
		simulated("getppid", free, func(t *thread) int64 { return int64(t.p.parentID()) }, ""),
		simulated("getpgrp", free, func(t *thread) int64 { return int64(t.p.group) }, ""),
		simulated("getpgid", free, func(t *thread) int64 { return t.about(func(p *Process) int { return p.group }) }, ""),
		simulated("getsid", free, func(t *thread) int64 { return t.about(func(p *Process) int { return p.session }) }, ""),
		simulated("setpgid", free, (*thread).setpgid, ""),
		simulated("setsid", free, (*thread).setsid, ""),
		simulated("set_tid_address", free, (*thread).setTIDAddress, ""),
		simulated("prctl", free, func(t *thread) int64 { return prctlOptions.serve(t, uint64(t.int(0))) }, ""),
		simulated("getrlimit", free, func(t *thread) int64 { return t.exchangeLimit(t.p, t.int(0), 0, t.required(t.arg[1])) }, ""),
		simulated("setrlimit", free, func(t *thread) int64 { return t.exchangeLimit(t.p, t.int(0), t.required(t.arg[1]), 0) },
			"a process has at most 4096 descriptors. A limit of processor time, and a first stack above 8 MB, are accepted with a note"),
		simulated("prlimit64", free, func(t *thread) int64 { return t.exchangeLimit(t.process(t.int(0)), t.int(1), t.arg[2], t.arg[3]) }, "see setrlimit"),
		passed("arch_prctl", ""),
		refused("ptrace process_vm_readv process_vm_writev process_madvise process_mrelease pidfd_getfd kcmp", unix.EPERM, "no program can look into another"),
		refused("unshare setns", unix.EPERM, "there are no namespaces"),
		refused("seccomp", unix.ENOSYS, "the supervisor has the filter"),
		refused("rseq", unix.ENOSYS, "the C library does without").with(unnamed),

		// Locks.
		simulated("futex", restarts, (*thread).futexCall, "requeueing to a lock with priority inheritance is refused. A timeout may end late; see "+
			"[the shortcuts](../../../docs/reference/linux.md#shortcuts)"),
		passed("set_robust_list membarrier", ""),
		simulated("get_robust_list", free, (*thread).getRobustList, ""),
		simulated("semget", free, (*thread).semget, ""),
		simulated("semop", timed, func(t *thread) int64 { return t.semop(0) }, ""),
		simulated("semtimedop", timed, func(t *thread) int64 { return t.semop(t.arg[3]) }, ""),
		simulated("semctl", timed, (*thread).semctl, "the numbers of waiters and the limits are refused"),
		simulated("eventfd", free, func(t *thread) int64 { return t.eventfd(0) }, ""),
		simulated("eventfd2", free, func(t *thread) int64 { return t.eventfd(t.arg[1]) }, ""),
		refused("msgget msgsnd msgrcv msgctl mq_open mq_unlink mq_timedsend mq_timedreceive mq_notify mq_getsetattr", unix.ENOSYS, "there are no message queues"),

		// Signals.
		simulated("kill", timed, func(t *thread) int64 { return t.kill(t.int(0), t.sending(t.int(1), sentByKill)) }, "no signal writes a core file"),
		simulated("tkill", timed, func(t *thread) int64 { return t.killThread(-1, t.int(0), t.sending(t.int(1), sentByTgkill)) }, ""),
		simulated("tgkill", timed, func(t *thread) int64 {
			return t.killThread(max(t.int(0), 0), t.int(1), t.sending(t.int(2), sentByTgkill))
		}, ""),
		simulated("rt_sigqueueinfo", timed, func(t *thread) int64 { return t.kill(max(t.int(0), initID), t.loadSignal(t.int(1), t.arg[2])) }, ""),
		simulated("rt_tgsigqueueinfo", timed, func(t *thread) int64 {
			return t.killThread(max(t.int(0), 0), t.int(1), t.loadSignal(t.int(2), t.arg[3]))
		}, ""),
		simulated("pidfd_send_signal", timed, (*thread).pidfdSignal, "a directory of /proc is no pidfd"),
		simulated("rt_sigaction", free, (*thread).sigaction, "a handler runs when its thread returns from a system call, never between two instructions"),
		simulated("rt_sigpending", free, (*thread).sigpending, ""),
		simulated("rt_sigsuspend", timed, (*thread).sigsuspend, ""),
		simulated("rt_sigtimedwait", timed, (*thread).sigtimedwait, ""),
		simulated("pause", timed, func(*thread) int64 { return blocked }, ""),
		simulated("signalfd", free, func(t *thread) int64 { return t.signalfd(0) }, ""),
		simulated("signalfd4", free, func(t *thread) int64 { return t.signalfd(uint64(uint32(t.arg[3]))) }, ""),
		passed("rt_sigprocmask rt_sigreturn sigaltstack", ""),
		simulated("restart_syscall", free, func(*thread) int64 { return fail(unix.EINTR) }, ""),

		// Time.
		simulated("clock_gettime", timed, (*thread).clockGettime, "computing takes no time, so processor time counts only system calls and readings of the clock"),
		simulated("gettimeofday", timed, (*thread).gettimeofday, ""),
		simulated("time", timed, (*thread).time, ""),
		simulated("clock_getres", free, (*thread).clockGetres, ""),
		simulated("times", timed, (*thread).times, "see clock_gettime"),
		simulated("getrusage", timed, (*thread).getrusage, "it has only the processor time, and a fixed size of memory"),
		simulated("adjtimex", free, func(t *thread) int64 { return t.adjustClock(t.arg[0]) }, "changes are refused"),
		simulated("clock_adjtime", free, func(t *thread) int64 { return t.adjustClock(t.arg[1]) }, "changes are refused"),
		simulated("nanosleep", timed, func(t *thread) int64 { return t.sleep(unix.CLOCK_MONOTONIC, 0, t.arg[0], t.arg[1]) },
			"in a loop, a sleep of less than 20 µs grows to 2 ms"),
		simulated("clock_nanosleep", timed, func(t *thread) int64 { return t.sleep(t.arg[0], t.arg[1], t.arg[2], t.arg[3]) }, "see nanosleep"),
		simulated("alarm", free, (*thread).alarm, ""),
		simulated("setitimer", free, func(t *thread) int64 { return t.exchange(t.p.itimer(t.int(0)), t.arg[1], t.arg[2], micro, false) }, ""),
		simulated("getitimer", timed, (*thread).getitimer, ""),
		simulated("timer_create", free, (*thread).timerCreate, ""),
		simulated("timer_settime", free, func(t *thread) int64 {
			return t.exchange(t.posixTimer(), t.arg[2], t.arg[3], 1, t.arg[1]&unix.TIMER_ABSTIME != 0)
		}, ""),
		simulated("timer_gettime", free, func(t *thread) int64 { return t.exchange(t.posixTimer(), 0, t.required(t.arg[1]), 1, false) }, ""),
		simulated("timer_getoverrun", free, (*thread).timerOverruns, ""),
		simulated("timer_delete", free, (*thread).timerDelete, ""),
		simulated("timerfd_create", free, (*thread).timerfd, ""),
		simulated("timerfd_settime", free, func(t *thread) int64 { return t.exchangeTimerfd(t.required(t.arg[2]), t.arg[3]) }, ""),
		simulated("timerfd_gettime", free, func(t *thread) int64 { return t.exchangeTimerfd(0, t.required(t.arg[1])) }, ""),

		// Scheduling.
		simulated("sched_yield", timed, (*thread).yield, "in a loop it sleeps for up to 2 ms"),
		simulated("sched_getaffinity", free, onThread(getAffinity), "a machine has one processor"),
		simulated("sched_setaffinity", free, onThread(setAffinity), ""),
		simulated("getcpu", free, (*thread).getcpu, ""),
		simulated("getpriority", free, (*thread).getpriority, ""),
		simulated("sched_getscheduler", free, onThread(getScheduler), ""),
		simulated("sched_getparam", free, onThread(getParam), ""),
		simulated("sched_getattr", free, onThread(getAttributes), ""),
		simulated("sched_rr_get_interval", free, onThread(getInterval), ""),
		simulated("sched_get_priority_min", free, priorityBound(1), ""),
		simulated("sched_get_priority_max", free, priorityBound(99), ""),
		harmless("setpriority", seedChooses).by((*thread).setpriority),
		harmless("sched_setscheduler", seedChooses).by(onThread(setScheduler)),
		harmless("sched_setparam", seedChooses).by(onThread(setParam)),
		harmless("sched_setattr", seedChooses).by(onThread(setAttributes)),
		harmless("ioprio_set ioprio_get", "files take no time"),

		// Memory.
		simulated("brk", free, (*thread).brk, ""),
		passed("mprotect munmap mincore pkey_alloc pkey_free pkey_mprotect", ""),
		passed("madvise", "with a memory limit, MADV_FREE frees the pages at once").by((*thread).madvise),
		harmless("mlock mlock2 munlock mlockall munlockall", "a machine has no swap"),
		refused("get_mempolicy set_mempolicy set_mempolicy_home_node mbind migrate_pages move_pages", unix.ENOSYS, "as on a kernel without NUMA").with(unnamed),
		refused("mseal map_shadow_stack", unix.ENOSYS, "the C library does without").with(unnamed),
		refused("remap_file_pages memfd_secret modify_ldt set_thread_area get_thread_area", unix.ENOSYS, "as on a kernel without them").with(usual),

		// Users and the system.
		simulated("getuid getgid", free, (*thread).realID, "without an image programs run as the user app, with the id 1000"),
		simulated("geteuid getegid setfsuid setfsgid", free, (*thread).effectiveID, ""),
		simulated("getresuid getresgid", free, (*thread).getIDs, ""),
		simulated("getgroups", free, (*thread).getgroups, ""),
		simulated("setuid setgid", free, (*thread).setID, "only an image has other users"),
		simulated("setgroups", free, (*thread).setgroups, "it needs root in an image"),
		simulated("chroot", free, (*thread).chroot, "it needs root in an image; other directories than / are refused"),
		simulated("setreuid setregid", free, (*thread).setTwoIDs, "only an image has other users"),
		simulated("setresuid setresgid", free, (*thread).setThreeIDs, "only an image has other users"),
		simulated("capget", free, (*thread).capget, ""),
		simulated("capset", free, (*thread).capset, "only root in an image has capabilities, those of Docker"),
		simulated("personality", free, (*thread).personality, "addresses are never random; other changes are refused"),
		simulated("getrandom", free, (*thread).getrandom, "the bytes follow from the seed"),
		simulated("uname", free, (*thread).uname, "the release is 5.15.0"),
		simulated("sysinfo", free, (*thread).sysinfo, ""),
		refused("pivot_root mount umount2 open_tree move_mount fsopen fsconfig fsmount fspick mount_setattr swapon swapoff "+
			"quotactl quotactl_fd acct reboot kexec_load kexec_file_load init_module finit_module delete_module iopl ioperm vhangup syslog "+
			"sethostname setdomainname settimeofday clock_settime", unix.EPERM, "it needs root"),
		refused("perf_event_open bpf userfaultfd keyctl add_key request_key", unix.EPERM, "as in a container").with(usual),
		refused("landlock_create_ruleset landlock_add_rule landlock_restrict_self", unix.ENOSYS, "as on a kernel without Landlock").with(usual),
		refused("futex_waitv futex_wake futex_wait futex_requeue statmount listmount lsm_get_self_attr lsm_set_self_attr lsm_list_modules "+
			"open_tree_attr listns rseq_slice_yield uretprobe uprobe", unix.ENOSYS, "newer than Linux 5.15").with(unnamed),
		refused("uselib ustat sysfs _sysctl create_module get_kernel_syms query_module nfsservctl getpmsg putpmsg afs_syscall tuxcall security "+
			"lookup_dcookie epoll_ctl_old epoll_wait_old vserver", unix.ENOSYS, "obsolete on Linux").with(unnamed),
	}
}

const seedChooses = "the seed chooses the thread that runs"
