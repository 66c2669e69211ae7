//go:build linux && (amd64 || arm64)

package supervisor

import (
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
)

// The host is short of memory when less than reserve is left, and the run has taken at least as much. The reserve is what programs
// can take between two checks.
const reserve = 256 << 20

// hostMemory tells how much memory the host, and the control groups of this process, have left.
type hostMemory struct {
	root    string // of the host's files
	groups  []memoryGroup
	initial int64
}

// memoryGroup is a control group with a limit. The names of its files depend on the version.
type memoryGroup struct {
	limit       int64
	usage, stat string
	cached      []string // the fields of stat that the kernel can reclaim
}

func newHostMemory(root string) *hostMemory {
	h := &hostMemory{root: root}
	text, _ := os.ReadFile(root + "/proc/self/cgroup")
	for line := range strings.Lines(string(text)) {
		switch f := strings.SplitN(strings.TrimSpace(line), ":", 3); {
		case len(f) < 3:
		case f[1] == "":
			h.addGroups("/sys/fs/cgroup", f[2], "memory.max", "memory.current", "active_file", "inactive_file")
		case slices.Contains(strings.Split(f[1], ","), "memory"):
			h.addGroups("/sys/fs/cgroup/memory", f[2], "memory.limit_in_bytes", "memory.usage_in_bytes", "total_active_file", "total_inactive_file")
		}
	}
	h.initial = h.left()
	return h
}

// addGroups adds a group and its ancestors, as far as they have limits.
func (h *hostMemory) addGroups(mount, group, limit, usage string, cached ...string) {
	for group = path.Clean("/" + group); ; group = path.Dir(group) {
		dir := path.Join(h.root, mount, group) + "/"
		if n := numberIn(dir + limit); n > 0 && n < 1<<50 {
			h.groups = append(h.groups, memoryGroup{n, dir + usage, dir + "memory.stat", cached})
		}
		if group == "/" {
			return
		}
	}
}

func (h *hostMemory) left() int64 {
	left := fieldsOf(h.root+"/proc/meminfo", "MemAvailable:") << 10
	for _, g := range h.groups {
		unused := g.limit - numberIn(g.usage)
		if unused < 4*reserve { // the statistics are dear
			unused += fieldsOf(g.stat, g.cached...)
		}
		left = min(left, unused)
	}
	return left
}

// short returns the memory that is left, and whether that is too little.
func (h *hostMemory) short() (left int64, short bool) {
	left = h.left()
	return left, left < reserve && h.initial-left >= reserve
}

// numberIn returns the number that a file contains, or 0.
func numberIn(file string) int64 {
	text, _ := os.ReadFile(file)
	n, _ := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64)
	return n
}

// fieldsOf adds up the numbers that follow some names in the lines of a file.
func fieldsOf(file string, names ...string) (sum int64) {
	text, _ := os.ReadFile(file)
	for line := range strings.Lines(string(text)) {
		if f := strings.Fields(line); len(f) > 1 && slices.Contains(names, f[0]) {
			n, _ := strconv.ParseInt(f[1], 10, 64)
			sum += n
		}
	}
	return sum
}
