//go:build linux && (amd64 || arm64)

package supervisor

import (
	"fmt"
	"slices"

	"golang.org/x/sys/unix"
)

// Users exist only in the supervisor. For the kernel all programs belong to the user who has started it.

// userID is that of the only user and group of a machine without a Root. It is not root, as PostgreSQL requires.
const userID = 1000

// ids are the user ids or the group ids of a process.
type ids struct{ real, effective, saved uint32 }

// sameID is the argument that leaves an id as it is.
const sameID = ^uint32(0)

func (i ids) has(id uint32) bool { return id == i.real || id == i.effective || id == i.saved }

// idKind is the index of ids in an account.
type idKind int

const (
	ofUser idKind = iota
	ofGroup
)

// account says who a process is. Its threads share it, as they do with every C library.
type account struct {
	ids    [2]ids
	groups []uint32
	capabilities
}

// owner is the user and the group of a file.
type owner struct{ uid, gid uint32 }

func (m *Machine) firstAccount() account {
	u, bounding := User{UID: userID, GID: userID, Groups: []uint32{userID}}, uint64(0)
	if m.hasRoot() {
		u, bounding = m.cfg.Root.User, containerCapabilities
	}
	a := account{ids: [2]ids{{u.UID, u.UID, u.UID}, {u.GID, u.GID, u.GID}}, groups: u.Groups}
	a.bounding = bounding
	a.beginProgram()
	return a
}

// beginProgram is the effect of execve. No file grants privileges.
func (a *account) beginProgram() {
	a.ids[ofUser].saved, a.ids[ofGroup].saved = a.uid(), a.gid()
	a.permitted = when(a.ids[ofUser].has(0), a.bounding)
	a.effective = when(a.uid() == 0, a.bounding)
}

func (a *account) uid() uint32 { return a.ids[ofUser].effective }
func (a *account) gid() uint32 { return a.ids[ofGroup].effective }

func (a *account) isIn(group uint32) bool {
	return group == a.gid() || slices.Contains(a.groups, group)
}

// ownerOf returns the owner of a file. One that has none belongs to whoever asks.
func (a *account) ownerOf(in *inode) owner {
	if in.owner == nil {
		return owner{a.uid(), a.gid()}
	}
	return *in.owner
}

// ownerIn returns the owner of a new file in a directory.
func (a *account) ownerIn(dir *inode) *owner {
	if dir.mode&unix.S_ISGID != 0 {
		return &owner{a.uid(), a.ownerOf(dir).gid}
	}
	return &owner{a.uid(), a.gid()}
}

// denies reports whether the permission bits forbid a thread a use, as for access.
func (in *inode) denies(t *thread, use uint32) bool {
	p, bits := t.p, in.mode
	switch o := p.ownerOf(in); {
	case !in.guarded || p.can(unix.CAP_DAC_OVERRIDE) && !in.isSynthetic():
		return false
	case o.uid == p.uid():
		bits >>= 6
	case p.isIn(o.gid):
		bits >>= 3
	}
	return bits&use != use
}

// ipcOwner returns the permissions of a segment or of semaphores. They belong to whoever asks.
func (a *account) ipcOwner(key int32, mode uint32) unix.SysvIpcPerm {
	return unix.SysvIpcPerm{Key: key, Uid: a.uid(), Gid: a.gid(), Cuid: a.uid(), Cgid: a.gid(), Mode: mode}
}

// idLines returns the lines of /proc/PID/status about the ids.
func (a *account) idLines() (text string) {
	for kind, name := range []string{"Uid", "Gid"} {
		i := a.ids[kind]
		text += fmt.Sprintf("%s:\t%d\t%d\t%d\t%[3]d\n", name, i.real, i.effective, i.saved)
	}
	return text
}

// idKind returns which ids the current call is about.
func (t *thread) idKind() idKind {
	switch t.nr {
	case unix.SYS_GETGID, unix.SYS_GETEGID, unix.SYS_GETRESGID, unix.SYS_SETGID, unix.SYS_SETREGID, unix.SYS_SETRESGID, unix.SYS_SETFSGID:
		return ofGroup
	}
	return ofUser
}

func (t *thread) realID() int64      { return int64(t.p.ids[t.idKind()].real) }
func (t *thread) effectiveID() int64 { return int64(t.p.ids[t.idKind()].effective) }

// getIDs is getresuid and getresgid.
func (t *thread) getIDs() int64 {
	i := t.p.ids[t.idKind()]
	for n, id := range [...]uint32{i.real, i.effective, i.saved} {
		t.store32(t.required(t.arg[n]), id)
	}
	return 0
}

func (t *thread) maySetIDs() bool {
	return t.p.can([...]uint64{ofUser: unix.CAP_SETUID, ofGroup: unix.CAP_SETGID}[t.idKind()])
}

// setID is setuid and setgid.
func (t *thread) setID() int64 {
	id := uint32(t.arg[0])
	if t.maySetIDs() {
		return t.changeIDs(id, id, id)
	}
	return t.changeIDs(sameID, id, sameID)
}

// setTwoIDs is setreuid and setregid.
func (t *thread) setTwoIDs() int64 {
	old, real, effective, saved := t.p.ids[t.idKind()], uint32(t.arg[0]), uint32(t.arg[1]), sameID
	if real != sameID || effective != sameID && effective != old.real {
		saved = idOr(effective, old.effective)
	}
	return t.changeIDs(real, effective, saved)
}

// setThreeIDs is setresuid and setresgid.
func (t *thread) setThreeIDs() int64 {
	return t.changeIDs(uint32(t.arg[0]), uint32(t.arg[1]), uint32(t.arg[2]))
}

func idOr(id, old uint32) uint32 {
	if id == sameID {
		return old
	}
	return id
}

func (t *thread) changeIDs(real, effective, saved uint32) int64 {
	p, kind := t.p, t.idKind()
	old := p.ids[kind]
	next := ids{idOr(real, old.real), idOr(effective, old.effective), idOr(saved, old.saved)}
	if !t.maySetIDs() && !(old.has(next.real) && old.has(next.effective) && old.has(next.saved)) {
		return t.needsRoot("other users than app")
	}
	p.ids[kind] = next
	if kind == ofUser && old.has(0) && !next.has(0) && p.settings[unix.PR_GET_KEEPCAPS] == 0 {
		p.permitted, p.effective = 0, 0
	} else if kind == ofUser && (old.effective == 0) != (next.effective == 0) {
		p.effective = when(next.effective == 0, p.permitted)
	}
	return 0
}

// needsRoot fails a call. That is a limit of the simulation only on a machine on which nobody can be root.
func (t *thread) needsRoot(what string) int64 {
	if t.p.m.hasRoot() {
		return fail(unix.EPERM)
	}
	return t.refuse(what, unix.EPERM)
}

func (t *thread) getgroups() int64 {
	room, groups := t.int(0), t.p.groups
	if room != 0 && room < len(groups) {
		return fail(unix.EINVAL)
	}
	for i, id := range when(room > 0, groups) {
		t.store32(t.required(t.arg[1])+4*uint64(i), id)
	}
	return int64(len(groups))
}

func (t *thread) setgroups() int64 {
	const mostGroups = 65536
	if !t.p.can(unix.CAP_SETGID) {
		return t.needsRoot("the system call setgroups")
	} else if uint32(t.arg[0]) > mostGroups {
		return fail(unix.EINVAL)
	}
	groups := make([]uint32, t.int(0))
	for i := range groups {
		groups[i] = t.load32(t.required(t.arg[1]) + 4*uint64(i))
	}
	if !t.faulted {
		slices.Sort(groups)
		t.p.groups = groups
	}
	return 0
}

// chroot accepts only /. Entry points change their user with chroot --userspec.
func (t *thread) chroot() int64 {
	if !t.p.can(unix.CAP_SYS_CHROOT) {
		return t.needsRoot("the system call chroot")
	}
	return t.on(t.cwd(0), true, func(in *inode) int64 {
		if in != t.p.m.root {
			return t.refuse("chroot to another directory than /", unix.EPERM)
		}
		return 0
	})
}
