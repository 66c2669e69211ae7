//go:build linux && (amd64 || arm64)

package supervisor

import "golang.org/x/sys/unix"

// The seed chooses the thread that runs, so priorities only keep their values.

// onThread returns the handler of a call whose first argument is the id of a thread.
func onThread(handle func(t, of *thread) int64) func(*thread) int64 {
	return func(t *thread) int64 {
		switch of := t.sibling(t.int(0)); {
		case t.int(0) < 0 && t.nr != unix.SYS_SCHED_GETAFFINITY && t.nr != unix.SYS_SCHED_SETAFFINITY:
			return fail(unix.EINVAL)
		case t.p.m.isHiddenInit(t.int(0)):
			return handle(t, &thread{})
		case of == nil:
			return fail(unix.ESRCH)
		default:
			return handle(t, of)
		}
	}
}

// prioritized returns the thread that the arguments of getpriority and setpriority name. The caller stands for a group and a user.
func (t *thread) prioritized() (*thread, unix.Errno) {
	switch which, who := t.int(0), t.int(1); which {
	case unix.PRIO_PROCESS:
		return t.sibling(who), when(t.sibling(who) == nil, unix.ESRCH)
	case unix.PRIO_PGRP, unix.PRIO_USER:
		return t, 0
	}
	return nil, unix.EINVAL
}

func (t *thread) getpriority() int64 {
	of, no := t.prioritized()
	if no != 0 {
		return fail(no)
	}
	return int64(20 - of.nice)
}

func (t *thread) setpriority() int64 {
	of, no := t.prioritized()
	nice := min(max(t.int(2), -20), 19)
	if no != 0 {
		return fail(no)
	} else if nice < of.nice {
		return fail(unix.EACCES)
	}
	of.nice = nice
	return 0
}

func isRealTime(policy int) bool { return policy == unix.SCHED_FIFO || policy == unix.SCHED_RR }

func isOrdinary(policy int) bool {
	return policy == unix.SCHED_NORMAL || policy == unix.SCHED_BATCH || policy == unix.SCHED_IDLE
}

// priorityBound returns the handler that tells the lowest or highest priority of a policy.
func priorityBound(realTime int64) func(*thread) int64 {
	return func(t *thread) int64 {
		if policy := t.int(0); !isRealTime(policy) {
			return when(!isOrdinary(policy) && policy != unix.SCHED_DEADLINE, fail(unix.EINVAL))
		}
		return realTime
	}
}

// setPolicy fails for the policies of real time, as for any user without privileges.
func (t *thread) setPolicy(policy int, priority uint32) int64 {
	switch policy &^= unix.SCHED_RESET_ON_FORK; {
	case isOrdinary(policy) && priority == 0:
		t.policy = policy
		return 0
	case isRealTime(policy) && priority >= 1 && priority <= 99:
		return fail(unix.EPERM)
	}
	return fail(unix.EINVAL)
}

func setScheduler(t, of *thread) int64 { return of.setPolicy(t.int(1), t.load32(t.arg[2])) }
func getScheduler(_, of *thread) int64 { return int64(of.policy) }
func setParam(t, of *thread) int64     { return of.setPolicy(of.policy, t.load32(t.arg[1])) }

func getParam(t, _ *thread) int64 {
	t.store32(t.arg[1], 0)
	return 0
}

func setAttributes(t, of *thread) int64 {
	b := t.load(t.arg[1], 24)
	return of.setPolicy(int(le.Uint32(b[4:])), le.Uint32(b[20:]))
}

func getAttributes(t, of *thread) int64 {
	const size = 48
	t.store(t.arg[1], bytesOf(&unix.SchedAttr{Size: size, Policy: uint32(of.policy), Nice: int32(of.nice)})[:size])
	return 0
}

func getInterval(t, _ *thread) int64 { return t.storeTime(t.required(t.arg[1]), 4*milli, 1) }

func getAffinity(t, _ *thread) int64 {
	if size := uint32(t.arg[1]); size == 0 || size%8 != 0 {
		return fail(unix.EINVAL)
	}
	t.store64(t.required(t.arg[2]), 1)
	return 8
}

func setAffinity(t, _ *thread) int64 {
	return when(t.int(1) == 0 || t.load(t.required(t.arg[2]), 1)[0]&1 == 0, fail(unix.EINVAL))
}

func (t *thread) getcpu() int64 {
	t.store32(t.arg[0], 0)
	t.store32(t.arg[1], 0)
	return 0
}
