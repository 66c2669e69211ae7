//go:build linux && (amd64 || arm64)

package supervisor

import (
	"maps"
	"strings"

	"golang.org/x/sys/unix"
)

var prctlOptions = options{call: "prctl", other: refused("", unix.EINVAL, "as on a kernel without them").with(usual), rows: []option{
	{unix.PR_SET_NAME, simulated("PR_SET_NAME", free, (*thread).setName, "")},
	{unix.PR_GET_NAME, simulated("PR_GET_NAME", free, (*thread).getName, "")},
	{unix.PR_SET_PDEATHSIG, simulated("PR_SET_PDEATHSIG", free, (*thread).setDeathSignal, "")},
	{unix.PR_GET_PDEATHSIG, simulated("PR_GET_PDEATHSIG", free, func(t *thread) int64 { return t.storeOption(int(t.p.deathSignal)) }, "")},
	{unix.PR_SET_CHILD_SUBREAPER, simulated("PR_SET_CHILD_SUBREAPER", free, (*thread).setSubreaper, "")},
	{unix.PR_GET_CHILD_SUBREAPER, simulated("PR_GET_CHILD_SUBREAPER", free, func(t *thread) int64 { return t.storeOption(when(t.p.reapsOthers, 1)) }, "")},
	{unix.PR_GET_TID_ADDRESS, simulated("PR_GET_TID_ADDRESS", free, (*thread).getTIDAddress, "")},
	{unix.PR_SET_DUMPABLE, harmless("PR_SET_DUMPABLE", "no process writes a core file").by(setting(unix.PR_GET_DUMPABLE))},
	{unix.PR_GET_DUMPABLE, simulated("PR_GET_DUMPABLE", free, settingOr(1), "")},
	{unix.PR_SET_NO_NEW_PRIVS, harmless("PR_SET_NO_NEW_PRIVS", "no program gains privileges").by(setting(unix.PR_GET_NO_NEW_PRIVS))},
	{unix.PR_GET_NO_NEW_PRIVS, simulated("PR_GET_NO_NEW_PRIVS", free, settingOr(0), "")},
	{unix.PR_SET_KEEPCAPS, simulated("PR_SET_KEEPCAPS", free, setting(unix.PR_GET_KEEPCAPS), "")},
	{unix.PR_GET_KEEPCAPS, simulated("PR_GET_KEEPCAPS", free, settingOr(0), "")},
	{unix.PR_SET_TIMERSLACK, harmless("PR_SET_TIMERSLACK", "timers are exact").by(setting(unix.PR_GET_TIMERSLACK))},
	{unix.PR_GET_TIMERSLACK, simulated("PR_GET_TIMERSLACK", free, settingOr(50_000), "")},
	{unix.PR_CAPBSET_READ, simulated("PR_CAPBSET_READ", free, (*thread).readBounding, "")},
	{unix.PR_GET_SECUREBITS, simulated("PR_GET_SECUREBITS", free, settingOr(0), "")},
	{unix.PR_GET_SECCOMP, simulated("PR_GET_SECCOMP", free, settingOr(0), "")},
	{unix.PR_SET_THP_DISABLE, passed("PR_SET_THP_DISABLE", "with a memory limit, huge pages stay off").by((*thread).setHugePages)},
	{unix.PR_GET_THP_DISABLE, passed("PR_GET_THP_DISABLE", "")},
	{unix.PR_SET_PTRACER, harmless("PR_SET_PTRACER", "no program can trace another")},
	{unix.PR_SET_VMA, refused("PR_SET_VMA", unix.EINVAL, "names of memory regions, as on Linux 5.15").with(unnamed)},
	{unix.PR_GET_AUXV, refused("PR_GET_AUXV", unix.EINVAL, "as on Linux 5.15").with(unnamed)},
	{unix.PR_CAP_AMBIENT, simulated("PR_CAP_AMBIENT", free, (*thread).ambientCapability, "processes have no ambient capabilities")},
	{unix.PR_CAPBSET_DROP, simulated("PR_CAPBSET_DROP", free, (*thread).dropBounding, "it needs root in an image")},
	{unix.PR_SET_SECUREBITS, refused("PR_SET_SECUREBITS", unix.EPERM, "it needs root").with(usual)},
	{unix.PR_SET_MM, refused("PR_SET_MM", unix.EPERM, "it needs root").with(usual)},
	{unix.PR_SET_SECCOMP, refused("PR_SET_SECCOMP", unix.EINVAL, "the supervisor has the filter")},
	{unix.PR_SET_TSC, refused("PR_SET_TSC", unix.EINVAL, "the supervisor traps the time stamp counter")},
}}

const longestName = 15

func (t *thread) setName() int64 {
	name := t.loadString(t.required(t.arg[1]))
	if !t.faulted {
		t.name = name[:min(len(name), longestName)]
		t.urgent = strings.Contains(t.name, " CompilerThre")
	}
	return 0
}

func (t *thread) getName() int64 {
	b := make([]byte, longestName+1)
	copy(b[:longestName], t.name)
	t.store(t.required(t.arg[1]), b)
	return 0
}

func (t *thread) setDeathSignal() int64 {
	if t.arg[1] > lastSignal {
		return fail(unix.EINVAL)
	}
	t.p.deathSignal = unix.Signal(t.arg[1])
	return 0
}

func (t *thread) setSubreaper() int64 {
	t.p.reapsOthers = t.arg[1] != 0
	return 0
}

func (t *thread) getTIDAddress() int64 {
	t.store64(t.required(t.arg[1]), t.clearTID)
	return 0
}

func (t *thread) storeOption(value int) int64 {
	t.store32(t.required(t.arg[1]), uint32(value))
	return 0
}

func (t *thread) ambientCapability() int64 {
	switch operation, capability := t.arg[1], t.arg[2]; {
	case operation < unix.PR_CAP_AMBIENT_IS_SET || operation > unix.PR_CAP_AMBIENT_CLEAR_ALL || capability > unix.CAP_LAST_CAP:
		return fail(unix.EINVAL)
	case operation == unix.PR_CAP_AMBIENT_RAISE:
		return t.refuse("capabilities", unix.EPERM)
	}
	return 0
}

// setting returns the handler of a prctl option that only stores its argument. The option getter reads it back.
func setting(getter uint64) func(*thread) int64 {
	return func(t *thread) int64 {
		settings := map[uint64]uint64{} // the parent shares the old map
		maps.Copy(settings, t.p.settings)
		settings[getter], t.p.settings = t.arg[1], settings
		return 0
	}
}

// settingOr returns the handler of an option that reads a setting. initial is its value until the program sets one.
func settingOr(initial int64) func(*thread) int64 {
	return func(t *thread) int64 {
		if value, set := t.p.settings[uint64(t.int(0))]; set {
			return int64(value)
		}
		return initial
	}
}
