//go:build linux && (amd64 || arm64)

package supervisor

import "golang.org/x/sys/unix"

// capabilities are the sets of capabilities(7). They are empty on a machine without a Root.
type capabilities struct{ effective, permitted, inheritable, bounding uint64 }

// containerCapabilities are those that Docker gives to root.
const containerCapabilities = 0xa804_25fb

func (c *capabilities) can(capability uint64) bool { return c.effective>>capability&1 != 0 }

// capabilitiesSize reads the header of capget and capset, and returns the size of their data. It is 0 for an unknown version.
func (t *thread) capabilitiesSize() int {
	switch header := t.required(t.arg[0]); t.load32(header) {
	case unix.LINUX_CAPABILITY_VERSION_1:
		return 12
	case unix.LINUX_CAPABILITY_VERSION_2, unix.LINUX_CAPABILITY_VERSION_3:
		return 24
	default:
		t.store32(header, unix.LINUX_CAPABILITY_VERSION_3)
		return 0
	}
}

func (t *thread) capget() int64 {
	size, to, c := t.capabilitiesSize(), t.arg[1], t.p.capabilities
	sets := [6]uint32{uint32(c.effective), uint32(c.permitted), uint32(c.inheritable)} // nobody has one of the upper halves
	t.store(to, bytesOf(&sets)[:size])
	return when(size == 0 && to != 0, fail(unix.EINVAL))
}

func (t *thread) capset() int64 {
	size, c := t.capabilitiesSize(), &t.p.capabilities
	var sets [6]uint32
	copy(bytesOf(&sets), t.load(t.required(t.arg[1]), size))
	set := func(i int) uint64 { return uint64(sets[i]) | uint64(sets[i+3])<<32 }
	next := capabilities{set(0), set(1), set(2), c.bounding}
	switch {
	case size == 0 || t.faulted:
		return fail(unix.EINVAL)
	case next.effective&^next.permitted != 0 || next.permitted&^c.permitted != 0 || next.inheritable&^(c.inheritable|c.permitted) != 0:
		return t.needsRoot("capabilities")
	}
	*c = next
	return 0
}

func (t *thread) readBounding() int64 {
	if t.arg[1] > unix.CAP_LAST_CAP {
		return fail(unix.EINVAL)
	}
	return int64(t.p.bounding >> t.arg[1] & 1)
}

func (t *thread) dropBounding() int64 {
	if !t.p.can(unix.CAP_SETPCAP) {
		return fail(unix.EPERM)
	} else if t.arg[1] > unix.CAP_LAST_CAP {
		return fail(unix.EINVAL)
	}
	t.p.bounding &^= 1 << t.arg[1]
	return 0
}
