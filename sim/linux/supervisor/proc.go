//go:build linux && (amd64 || arm64)

package supervisor

import (
	"cmp"
	"fmt"
	"strconv"

	"golang.org/x/sys/unix"
)

func decimal[T int | int64 | uint64](n T) string { return fmt.Sprint(n) }

// systemFiles makes the files in which programs look up their machine. They are the same on every host.
func (m *Machine) systemFiles() {
	for _, f := range [][2]string{
		{"/etc/hostname", m.hostname() + "\n"},
		{"/etc/passwd", fmt.Sprintf("root:x:0:0::/root:/bin/sh\napp:x:%d:%[1]d::%s:/bin/sh\nnobody:x:65534:65534::/nonexistent:/usr/sbin/nologin\n",
			userID, cmp.Or(m.cfg.Home, "/"))},
		{"/etc/group", fmt.Sprintf("root:x:0:\napp:x:%d:\nnogroup:x:65534:\n", userID)},
		{"/proc/sys/kernel/hostname", m.hostname() + "\n"},
		{"/proc/sys/kernel/random/boot_id", uuid(words(numberOf(m.name)*0x9e3779b97f4a7c15, uint64(m.wall())*0x9e3779b97f4a7c15))},
	} {
		if isAccounts := f[0] == "/etc/passwd" || f[0] == "/etc/group"; !isAccounts || !m.hasRoot() {
			m.generated(f[0], func(*thread) string { return f[1] })
		}
	}
	for _, f := range fixedFiles {
		m.generated(f[0], func(*thread) string { return f[1] + "\n" })
	}
	if m.isLimited() {
		m.limitFiles()
	}
	m.generated("/proc/sys/kernel/random/uuid", func(*thread) string { return uuid(m.randomBytes(16)) })
	m.generated("/proc/uptime", func(*thread) string {
		up := m.monotonic() / tick
		return fmt.Sprintf("%d.%02d %[1]d.%02[2]d\n", up/100, up%100)
	})
	m.generated("/proc/stat", func(*thread) string {
		idle := fmt.Sprintf(" 0 0 0 %d 0 0 0 0 0 0\n", m.monotonic()/tick)
		return fmt.Sprintf("cpu %scpu0%[1]sintr 0\nctxt 0\nbtime %d\nprocesses %d\nprocs_running 1\nprocs_blocked 0\n", idle, (m.wall()-m.monotonic())/second, m.lastID)
	})
	m.generated("/proc/loadavg", func(*thread) string {
		return fmt.Sprintf("0.00 0.00 0.00 1/%d %d\n", len(m.processes), m.firstID()+m.lastID-1)
	})
	m.add("/proc/mounts", unix.S_IFLNK|0o777).target = "self/mounts"
	m.add("/etc/mtab", unix.S_IFLNK|0o777).target = "/proc/self/mounts"
	proc := m.directory("/proc")
	proc.generate = func(t *thread, name string) *inode { return t.procEntry(proc, name) }
	proc.list = func() []string {
		names := []string{"self", "thread-self"}
		for _, p := range m.processes {
			names = append(names, strconv.Itoa(p.id))
		}
		return names
	}
}

// uuid returns 16 bytes as a line with a UUID of version 4.
func uuid(b []byte) string {
	b[6], b[8] = b[6]&0x0f|0x40, b[8]&0x3f|0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x\n", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
}

// fixedFiles have a path, and a text without its last line feed. The machine has one processor, and limitFiles may replace those of its cgroup.
var fixedFiles = [][2]string{
	{"/proc/cpuinfo", cpuInfo()},
	{"/proc/meminfo", fmt.Sprintf("MemTotal: %d kB\nMemFree: %[2]d kB\nMemAvailable: %[2]d kB\nBuffers: 0 kB\nCached: 0 kB\nSwapCached: 0 kB\n"+
		"Active: %[2]d kB\nInactive: 0 kB\nSwapTotal: 0 kB\nSwapFree: 0 kB\nDirty: 0 kB\nShmem: 0 kB\nSlab: 0 kB\nSReclaimable: 0 kB\n"+
		"HugePages_Total: 0\nHugePages_Free: 0\nHugepagesize: 2048 kB", memorySize>>10, memorySize>>11)},
	{"/proc/vmstat", "pgpgin 0\npgpgout 0\npswpin 0\npswpout 0\npgfault 0\npgmajfault 0"},
	{"/proc/swaps", "Filename\tType\tSize\tUsed\tPriority"},
	{"/proc/version", "Linux version 5.15.0 (trial) #1"},
	{"/proc/filesystems", "nodev\tsysfs\nnodev\ttmpfs\nnodev\tproc\nnodev\tcgroup2\n\text4"},
	{"/proc/sys/kernel/ostype", "Linux"},
	{"/proc/sys/kernel/osrelease", "5.15.0"},
	{"/proc/sys/kernel/pid_max", "4194304"},
	{"/proc/sys/kernel/threads-max", "32768"},
	{"/proc/sys/kernel/ngroups_max", "65536"},
	{"/proc/sys/kernel/cap_last_cap", "40"},
	{"/proc/sys/kernel/core_pattern", "core"},
	{"/proc/sys/kernel/random/entropy_avail", decimal(entropyBits)},
	{"/proc/sys/vm/overcommit_memory", "1"},
	{"/proc/sys/vm/max_map_count", "65530"},
	{"/proc/sys/vm/swappiness", "0"},
	{"/proc/sys/fs/file-max", "1048576"},
	{"/proc/sys/fs/nr_open", "1048576"},
	{"/proc/sys/fs/pipe-max-size", decimal(largestPipe)},
	{"/proc/sys/fs/inotify/max_queued_events", decimal(mostQueuedEvents)},
	{"/proc/sys/fs/inotify/max_user_watches", decimal(mostObservers)},
	{"/proc/sys/fs/inotify/max_user_instances", "1024"},
	{"/sys/devices/system/cpu/online", "0"},
	{"/sys/devices/system/cpu/possible", "0"},
	{"/sys/devices/system/cpu/present", "0"},
	{"/sys/devices/system/cpu/cpu0/topology/core_id", "0"},
	{"/sys/devices/system/cpu/cpu0/topology/physical_package_id", "0"},
	{"/sys/devices/system/cpu/cpu0/topology/thread_siblings_list", "0"},
	{"/sys/kernel/mm/transparent_hugepage/enabled", "always madvise [never]"},
	{"/sys/fs/cgroup/cgroup.controllers", "cpuset cpu io memory pids"},
	{"/sys/fs/cgroup/cpu.max", "max 100000"},
	{"/sys/fs/cgroup/cpu.weight", "100"},
	{"/sys/fs/cgroup/cpuset.cpus.effective", "0"},
	{"/sys/fs/cgroup/memory.max", "max"},
	{"/sys/fs/cgroup/memory.high", "max"},
	{"/sys/fs/cgroup/memory.swap.max", "max"},
	{"/sys/fs/cgroup/memory.current", decimal(memorySize / 2)},
	{"/sys/fs/cgroup/pids.max", "max"},
}
