//go:build linux && (amd64 || arm64)

package supervisor

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// procSettings is what only /proc knows of a process.
type procSettings struct {
	started              int64
	oomScore, coreFilter int64
}

// The sizes that /proc has for each process of a machine without a limit, because the real ones differ between runs.
const virtualSize, residentSize = 256 << 20, 64 << 20

// procInode returns an entry of a directory in /proc, which exists only while it is used.
func (m *Machine) procInode(dir *inode, name string, mode uint32) *inode {
	return &inode{mode: mode, guarded: true, links: 1, number: numberOf(decimal(dir.number) + name), times: dir.times, system: procFS, parent: dir, name: name}
}

func (m *Machine) procLink(dir *inode, name, target string) *inode {
	in := m.procInode(dir, name, unix.S_IFLNK|0o777)
	in.target = target
	return in
}

func (m *Machine) procText(dir *inode, name string, text func() string) *inode {
	in := m.procInode(dir, name, unix.S_IFREG|0o444)
	in.text = func(*thread) string { return text() }
	return in
}

// numbered returns a directory whose entries are numbers.
func (m *Machine) numbered(parent *inode, name string, all func() []int, entry func(dir *inode, name string, n int) *inode) *inode {
	dir := m.procInode(parent, name, unix.S_IFDIR|0o555)
	dir.list = func() (names []string) {
		for _, n := range all() {
			names = append(names, strconv.Itoa(n))
		}
		return names
	}
	dir.generate = func(_ *thread, name string) *inode {
		if n, err := strconv.Atoi(name); err == nil && strconv.Itoa(n) == name {
			return entry(dir, name, n)
		}
		return nil
	}
	return dir
}

// procEntry returns the directory of a process in /proc, or a link to the caller's.
func (t *thread) procEntry(proc *inode, name string) *inode {
	m := t.p.m
	switch id, _ := strconv.Atoi(name); {
	case name == "self":
		return m.procLink(proc, name, strconv.Itoa(t.p.id))
	case name == "thread-self":
		return m.procLink(proc, name, fmt.Sprintf("%d/task/%d", t.p.id, t.id))
	case id <= 0:
		t.noteLacking("/proc/", name)
		return nil
	case m.isHiddenInit(id): // programs find out by this file whether they run in a container
		dir := m.procInode(proc, name, unix.S_IFDIR|0o555)
		dir.generate = func(_ *thread, name string) *inode {
			return when(name == "cgroup", m.procText(dir, name, func() string { return "0::/\n" }))
		}
		dir.list = func() []string { return []string{"cgroup"} }
		return dir
	case m.thread(id) != nil:
		return task{m.thread(id), id, true}.directory(proc)
	case t.process(id) != nil && len(t.process(id).threads) > 0: // it is a zombie, or its first thread has ended
		return task{t.process(id).threads[0], id, true}.directory(proc)
	}
	return nil
}

// lackingInProc are files that Linux has in /proc, or in the directory of a process there.
var lackingInProc = strings.Fields("auxv buddyinfo cmdline devices diskstats interrupts kallsyms locks mem modules ns numa_maps pagemap partitions " +
	"pressure sched schedstat slabinfo softirqs syscall sysvipc wchan zoneinfo")

// noteLacking notes the lookup of such a file.
func (t *thread) noteLacking(dir, name string) {
	if slices.Contains(lackingInProc, name) {
		t.noteRefusal("the file "+dir+name, true)
	}
}

// task is a thread as /proc shows it, or a whole process.
type task struct {
	*thread
	id    int
	whole bool
}

// taskFiles are the files in the directory of a task.
var taskFiles = []struct {
	name string
	text func(task) string
}{
	{"cgroup", func(task) string { return "0::/\n" }},
	{"cmdline", func(t task) string { return when(!t.p.ended, t.p.strings[0]) }},
	{"comm", func(t task) string { return t.comm() + "\n" }},
	{"coredump_filter", func(t task) string { return fmt.Sprintf("%08x\n", t.p.inProc.coreFilter) }},
	{"environ", func(t task) string { return t.p.strings[1] }},
	{"io", func(task) string {
		return "rchar: 0\nwchar: 0\nsyscr: 0\nsyscw: 0\nread_bytes: 0\nwrite_bytes: 0\ncancelled_write_bytes: 0\n"
	}},
	{"limits", task.limitsText},
	{"maps", task.mapsText},
	{"mountinfo", func(t task) string { return t.p.m.mounts(true) }},
	{"mounts", func(t task) string { return t.p.m.mounts(false) }},
	{"oom_score_adj", func(t task) string { return decimal(t.p.inProc.oomScore) + "\n" }},
	{"oom_score", func(task) string { return "0\n" }},
	{"smaps", task.rollupText},
	{"smaps_rollup", task.rollupText},
	{"stat", task.statText},
	{"statm", task.pagesText},
	{"status", task.statusText},
}

func (t task) pagesText() string {
	virtual, resident := t.p.shownSizes()
	return fmt.Sprintln(virtual/pageSize, resident/pageSize, 0, 0, 0, 0, 0)
}

// rollupText describes all memory as one region.
func (t task) rollupText() string {
	virtual, resident := t.p.shownSizes()
	return fmt.Sprintf("00400000-%x ---p 00000000 00:00 0 [rollup]\nSize: %d kB\nRss: %d kB\nPss: %[3]d kB\nShared_Clean: 0 kB\nShared_Dirty: 0 kB\n"+
		"Private_Clean: 0 kB\nPrivate_Dirty: %[3]d kB\nAnonymous: %[3]d kB\nAnonHugePages: 0 kB\nSwap: 0 kB\n", stackTop, virtual>>10, resident>>10)
}

func (t task) directory(parent *inode) *inode {
	dir := t.p.m.procInode(parent, strconv.Itoa(t.id), unix.S_IFDIR|0o555)
	dir.times = allTimes(t.s.epoch + t.p.inProc.started)
	dir.generate = func(caller *thread, name string) *inode {
		in := t.entry(dir, name)
		if in == nil {
			caller.noteLacking("/proc/PID/", name)
		}
		return in
	}
	dir.list = func() []string {
		names := []string{"cwd", "exe", "fd", "fdinfo", "net", "root", "task"}
		for _, f := range taskFiles {
			names = append(names, f.name)
		}
		return names
	}
	return dir
}

func (t task) entry(dir *inode, name string) *inode {
	p, m := t.p, t.p.m
	switch name {
	case "cwd":
		return m.procLink(dir, name, p.cwdVia.spell(p.cwd.path()))
	case "exe":
		return when(!p.ended, m.procLink(dir, name, m.paths().Fixed(p.exe)))
	case "root":
		return m.procLink(dir, name, "/")
	case "net":
		return m.procLink(dir, name, "/proc/net")
	case "fd":
		return m.numbered(dir, name, p.numbers, p.descriptorLink)
	case "fdinfo":
		return m.numbered(dir, name, p.numbers, func(dir *inode, name string, fd int) *inode {
			return when(p.files[fd] != nil, m.procText(dir, name, func() string { return t.descriptorText(fd) }))
		})
	case "task":
		return when(t.whole, p.taskDirectory(dir))
	}
	for _, f := range taskFiles {
		if f.name == name {
			in := m.procText(dir, name, func() string { return f.text(t) })
			in.set = t.setter(name)
			in.mode |= when[uint32](in.set != nil, 0o200)
			return in
		}
	}
	return nil
}

// setter returns the function that takes what is written to a file of the task, or nil.
func (t task) setter(name string) func(*thread, string) unix.Errno {
	number := func(to *int64, least, most int64) func(*thread, string) unix.Errno {
		return func(_ *thread, text string) unix.Errno {
			n, err := strconv.ParseInt(strings.TrimSpace(text), 0, 64)
			if err != nil || n < least || n > most {
				return unix.EINVAL
			}
			*to = n
			return 0
		}
	}
	switch name {
	case "comm":
		return func(_ *thread, text string) unix.Errno {
			t.name, _, _ = strings.Cut(text[:min(len(text), longestName)], "\x00")
			return 0
		}
	case "oom_score_adj":
		return number(&t.p.inProc.oomScore, -1000, 1000)
	case "coredump_filter":
		return number(&t.p.inProc.coreFilter, 0, 1<<32-1)
	}
	return nil
}

func (t task) comm() string { return t.name[:min(len(t.name), longestName)] }

func (p *Process) taskDirectory(parent *inode) *inode {
	ids := func() (ids []int) {
		for _, t := range p.threads {
			ids = append(ids, t.id)
		}
		return ids
	}
	dir := p.m.numbered(parent, "task", ids, func(dir *inode, _ string, id int) *inode {
		if i := slices.Index(ids(), id); i >= 0 {
			return task{p.threads[i], id, false}.directory(dir)
		}
		return nil
	})
	dir.subdirs = len(p.threads) // programs count their threads by its links
	return dir
}

// descriptorLink returns an entry of /proc/self/fd.
func (p *Process) descriptorLink(dir *inode, name string, fd int) *inode {
	f := p.files[fd]
	if f == nil {
		return nil
	}
	in, node := p.m.procLink(dir, name, "anon_inode:[file]"), p.m.nodeOf(f)
	in.file, in.mode = f, unix.S_IFLNK|when[uint32](!f.noRead, 0o500)|when[uint32](!f.noWrite, 0o300)
	switch o := f.object.(type) {
	case *diskFile:
		in.target = o.path()
	case *socket:
		in.target = "socket:[" + decimal(node.number) + "]"
	case *pipeEnd, *console, randomDevice:
		in.target = "pipe:[" + decimal(node.number) + "]"
		if node.parent != nil {
			in.target = node.path()
		}
	case *epoll:
		in.target = "anon_inode:[eventpoll]"
	case *counter:
		in.target = "anon_inode:[eventfd]"
		if o.timer != nil {
			in.target = "anon_inode:[timerfd]"
		}
	case *signalFile:
		in.target = "anon_inode:[signalfd]"
	case *notifier:
		in.target = "anon_inode:inotify"
	}
	return in
}

func (t task) descriptorText(fd int) string {
	f := t.p.files[fd]
	if f == nil || t.gone {
		return ""
	}
	in, closes := t.p.m.nodeOf(f), uint64(t.kernelInfo(fd, "flags:", 8))&unix.O_CLOEXEC
	return fmt.Sprintf("pos:\t%d\nflags:\t0%o\nmnt_id:\t%d\nino:\t%d\n", t.position(fd), f.flags()|closes, t.p.m.mountID(in), in.number)
}

func (t task) state() string {
	switch {
	case t.p.ended:
		return "Z (zombie)"
	case t.p.stopped:
		return "T (stopped)"
	case t.isReady:
		return "R (running)"
	}
	return "S (sleeping)"
}

// signalSets returns the signals that the task blocks, ignores and catches.
func (t task) signalSets() (blocked, ignored, caught sigset) {
	for sig := unix.Signal(1); sig <= lastSignal; sig++ {
		handler := t.p.actions[sig].handler
		ignored, caught = ignored|when(handler == sigIgnore, bit(sig)), caught|when(handler > sigIgnore, bit(sig))
	}
	if !t.gone {
		blocked = t.mask()
	}
	return blocked, ignored, caught
}

func (t task) statusText() string {
	p := t.p
	blocked, ignored, caught := t.signalSets()
	virtual, resident := p.shownSizes()
	return fmt.Sprintf("Name:\t%s\nUmask:\t%04o\nState:\t%s\nTgid:\t%d\nNgid:\t0\nPid:\t%d\nPPid:\t%d\nTracerPid:\t0\n",
		t.comm(), p.umask, t.state(), p.id, t.id, p.parentID()) +
		p.idLines() + fmt.Sprintf("FDSize:\t%d\nGroups:\t\n", (len(p.files)/64+1)*64) +
		fmt.Sprintf("VmPeak:\t%8d kB\nVmSize:\t%8[1]d kB\nVmLck:\t%8[3]d kB\nVmHWM:\t%8[2]d kB\nVmRSS:\t%8[2]d kB\nRssAnon:\t%8[2]d kB\nRssFile:\t%8[3]d kB\n"+
			"RssShmem:\t%8[3]d kB\nVmData:\t%8[2]d kB\nVmSwap:\t%8[3]d kB\n", virtual>>10, resident>>10, 0) +
		fmt.Sprintf("Threads:\t%d\nSigBlk:\t%016x\nSigIgn:\t%016x\nSigCgt:\t%016x\n", len(p.threads), blocked, ignored, caught) +
		fmt.Sprintf("CapInh:\t%016x\nCapPrm:\t%016x\nCapEff:\t%016x\nCpus_allowed:\t1\nCpus_allowed_list:\t0\nMems_allowed_list:\t0\n", p.inheritable, p.permitted, p.effective) +
		"voluntary_ctxt_switches:\t0\nnonvoluntary_ctxt_switches:\t0\n"
}

// statText returns the 52 fields of proc_pid_stat(5).
func (t task) statText() string {
	const low = 1<<31 - 1
	p, cpu := t.p, t.cpu
	if t.whole {
		cpu = p.cpuTime()
	}
	blocked, ignored, caught := t.signalSets()
	virtual, resident := p.shownSizes()
	return fmt.Sprintf("%d (%s) %c %d %d %d 0 -1 0 0 0 0 0 %d 0 0 0 20 0 %d 0 %d %d %d %d 0 0 %d 0 0 0 %d %d %d 0 0 0 %d%s\n",
		t.id, t.comm(), t.state()[0], p.parentID(), p.group, p.session, cpu/tick, len(p.threads), (uptime+p.inProc.started)/tick,
		virtual, resident/pageSize, uint64(unlimited), stackTop-1<<16, blocked&low, ignored&low, caught&low, unix.SIGCHLD, strings.Repeat(" 0", 14))
}

// limitNames has the names and units of the resources in order.
const limitNames = "cpu time,seconds;file size,bytes;data size,bytes;stack size,bytes;core file size,bytes;resident set,bytes;processes,processes;" +
	"open files,files;locked memory,bytes;address space,bytes;file locks,locks;pending signals,signals;msgqueue size,bytes;nice priority,;" +
	"realtime priority,;realtime timeout,us"

func (t task) limitsText() string {
	const line = "%-25s %-20s %-20s %-10s\n"
	value := func(n uint64) string {
		if n == unlimited {
			return "unlimited"
		}
		return decimal(n)
	}
	text := fmt.Sprintf(line, "Limit", "Soft Limit", "Hard Limit", "Units")
	for i, resource := range strings.Split(limitNames, ";") {
		name, unit, _ := strings.Cut(resource, ",")
		text += fmt.Sprintf(line, "Max "+name, value(t.p.limits[i].Cur), value(t.p.limits[i].Max), unit)
	}
	return text
}

// mapsText returns the kernel's list of mappings, with the numbers of devices and inodes that stat has.
func (t task) mapsText() string {
	if t.gone {
		return ""
	}
	var b strings.Builder
	for _, line := range uniformMaps(t.kernelMaps()) {
		fields := strings.SplitN(strings.TrimSuffix(line, "\n"), " ", 6)
		switch name := t.p.m.ownPath(strings.TrimLeft(fields[len(fields)-1], " ")); {
		case name == "[vsyscall]" || name == "[vdso]":
		case len(fields) == 6 && strings.HasPrefix(name, "/"):
			fmt.Fprintf(&b, "%-72s %s\n", strings.Join(fields[:3], " ")+" 00:01 "+decimal(numberOf(name)), name)
		default:
			b.WriteString(line)
		}
	}
	return b.String()
}
