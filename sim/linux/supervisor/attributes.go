//go:build linux && (amd64 || arm64)

package supervisor

import (
	"maps"
	"math"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

func (t *thread) access(mode uint64) func(*inode) int64 {
	return func(in *inode) int64 {
		use := uint32(mode)
		if use&^(unix.R_OK|unix.W_OK|unix.X_OK) != 0 {
			return fail(unix.EINVAL)
		}
		return when(in.denies(t, use) || use&unix.X_OK != 0 && in.mode&0o111 == 0, fail(unix.EACCES))
	}
}

// changeInode returns a function that changes an attribute of an inode.
func (t *thread) changeInode(change func(in *inode) unix.Errno) func(*inode) int64 {
	return func(in *inode) int64 {
		if in.isSynthetic() || t.faulted {
			return fail(unix.EPERM)
		}
		no := change(in)
		if no != 0 {
			return fail(no)
		}
		in.ctime = t.p.m.wall()
		in.notify(unix.IN_ATTRIB)
		return 0
	}
}

func (t *thread) chmod(mode uint64) func(*inode) int64 {
	return t.changeInode(func(in *inode) unix.Errno {
		if in.kind() == unix.S_IFLNK {
			return unix.EOPNOTSUPP
		} else if t.p.ownerOf(in).uid != t.p.uid() && !t.p.can(unix.CAP_FOWNER) {
			return unix.EPERM
		}
		in.mode, in.guarded = in.kind()|uint32(mode)&0o7777, true
		return 0
	})
}

// chown takes the user from an argument, and the group from the next one.
func (t *thread) chown(arg int) func(*inode) int64 {
	return t.changeInode(func(in *inode) unix.Errno {
		p, old := t.p, t.p.ownerOf(in)
		next := owner{idOr(uint32(t.arg[arg]), old.uid), idOr(uint32(t.arg[arg+1]), old.gid)}
		staysOwn := old.uid == p.uid() && next.uid == old.uid && p.isIn(next.gid)
		if next != old && !staysOwn && !p.can(unix.CAP_CHOWN) {
			return unix.Errno(-t.needsRoot("files of other users than app (chown)"))
		}
		in.owner = &next
		in.dropPrivileges()
		return 0
	})
}

// dropPrivileges clears the bits for the user and group id, as a write and chown do.
func (in *inode) dropPrivileges() {
	if !in.isDir() {
		in.mode &^= unix.S_ISUID | when[uint32](in.mode&unix.S_IXGRP != 0, unix.S_ISGID)
	}
}

// touch sets the times of the last read and change. at is null for now, or has two timespecs (unit 1), timevals (micro) or
// numbers of seconds (second).
func (t *thread) touch(at uint64, unit int64) func(*inode) int64 {
	given := [2]unix.Timespec{{Nsec: unix.UTIME_NOW}, {Nsec: unix.UTIME_NOW}}
	valid := true
	t.p.m.Stir()
	for i := range uint64(when(at != 0, 2)) {
		if unit == second {
			given[i] = unix.Timespec{Sec: int64(t.load64(at + 8*i))}
			continue
		}
		part := int64(t.load64(at + 16*i + 8))
		given[i] = unix.Timespec{Sec: int64(t.load64(at + 16*i)), Nsec: part * unit}
		valid = valid && (part >= 0 && part < second/unit || unit == 1 && (part == unix.UTIME_NOW || part == unix.UTIME_OMIT))
	}
	if !valid {
		return func(*inode) int64 { return fail(unix.EINVAL) }
	} else if given[0].Nsec == unix.UTIME_OMIT && given[1].Nsec == unix.UTIME_OMIT {
		return exists
	}
	return t.changeInode(func(in *inode) unix.Errno {
		for i, to := range [...]*int64{&in.atime, &in.mtime} {
			if v := given[i]; v.Nsec == unix.UTIME_NOW {
				*to = t.p.m.wall()
			} else if v.Nsec != unix.UTIME_OMIT {
				*to = min(max(v.Sec, math.MinInt32), math.MaxInt64/second-1)*second + v.Nsec
			}
		}
		return 0
	})
}

// touchAt is futimesat and utimensat. Without a path they mean the descriptor.
func (t *thread) touchAt(flags uint64, unit int64) int64 {
	touch := t.touch(t.arg[2], unit)
	if t.arg[1] != 0 || t.int(0) == unix.AT_FDCWD {
		return t.onAt(flags, unix.AT_SYMLINK_NOFOLLOW|unix.AT_EMPTY_PATH, touch)
	} else if uint32(flags) != 0 {
		return fail(unix.EINVAL)
	}
	return t.onOpen(touch)
}

// Limits of extended attributes. ext4 keeps those of a file in one block.
const (
	longestAttribute = 64 << 10
	attributeBytes   = pageSize
)

// attributeCall returns the handler of the three calls for one use of extended attributes: with a path, with the path of a link,
// and with a descriptor. Their numbers begin with first.
func attributeCall(first uint64, use func(*thread, *inode) int64) func(*thread) int64 {
	return func(t *thread) int64 {
		f := func(in *inode) int64 { return use(t, in) }
		if t.nr == first+2 {
			return t.onOpen(f)
		}
		return t.on(t.cwd(0), t.nr == first, f)
	}
}

// attributeName reads the name of an attribute, and returns why it cannot be used as for access.
func (t *thread) attributeName(in *inode, use uint32) (string, unix.Errno) {
	name := t.loadString(t.required(t.arg[1]))
	space, rest, _ := strings.Cut(name, ".")
	missing := unix.ENODATA
	if use == unix.W_OK {
		missing = unix.EPERM
	}
	switch {
	case name == "" || len(name) > longestEntry:
		return name, unix.ERANGE
	case in.isSynthetic():
		return name, unix.EOPNOTSUPP
	case isACL(name):
		return name, 0
	case space == "security" || space == "trusted" || space == "user" && !in.isRegular() && !in.isDir():
		return name, missing
	case space != "user":
		return name, unix.EOPNOTSUPP
	case rest == "":
		return name, unix.EINVAL
	}
	return name, when(in.denies(t, use), unix.EACCES)
}

func isACL(name string) bool {
	return name == "system.posix_acl_access" || name == "system.posix_acl_default"
}

// storeAttribute stores a value in the buffer that two arguments describe. With the size 0 it only returns the size.
func (t *thread) storeAttribute(arg int, value []byte) int64 {
	if n := t.arg[arg+1]; n != 0 && n < uint64(len(value)) {
		return fail(unix.ERANGE)
	} else if n != 0 && len(value) > 0 {
		t.store(t.required(t.arg[arg]), value)
	}
	return int64(len(value))
}

func (t *thread) getAttribute(in *inode) int64 {
	name, no := t.attributeName(in, unix.R_OK)
	value, has := in.attributes[name]
	if no != 0 {
		return fail(no)
	} else if !has {
		return fail(unix.ENODATA)
	}
	return t.storeAttribute(2, value)
}

func (t *thread) listAttributes(in *inode) int64 {
	var list []byte
	for _, name := range slices.Sorted(maps.Keys(in.attributes)) {
		list = append(append(list, name...), 0)
	}
	return t.storeAttribute(1, list)
}

func (t *thread) setAttribute(in *inode) int64 {
	name, no := t.attributeName(in, unix.W_OK)
	_, has := in.attributes[name]
	switch flags := t.int(4); {
	case flags&^(unix.XATTR_CREATE|unix.XATTR_REPLACE) != 0:
		return fail(unix.EINVAL)
	case no != 0:
		return fail(no)
	case t.arg[3] > longestAttribute:
		return fail(unix.E2BIG)
	case has && flags&unix.XATTR_CREATE != 0:
		return fail(unix.EEXIST)
	case !has && flags&unix.XATTR_REPLACE != 0:
		return fail(unix.ENODATA)
	}
	value := []byte{}
	if t.arg[3] > 0 {
		value = t.load(t.required(t.arg[2]), int(t.arg[3]))
	}
	if isACL(name) {
		return t.setACL(in, name, value)
	}
	return t.changeInode(func(in *inode) unix.Errno {
		used := len(name) + len(value)
		for other, v := range in.attributes {
			used += when(other != name, len(other)+len(v))
		}
		if used > attributeBytes {
			return unix.ENOSPC
		} else if in.attributes == nil {
			in.attributes = map[string][]byte{}
		}
		in.attributes[name] = value
		return 0
	})(in)
}

// setACL takes an access control list that says no more than permission bits. cp and install set the mode in this way.
func (t *thread) setACL(in *inode, name string, acl []byte) int64 {
	const header, entry, permissions = 4, 8, 2
	if len(acl) <= header {
		return 0
	} else if len(acl) != header+3*entry || name != "system.posix_acl_access" {
		return t.refuse("access control lists (setxattr)", unix.EOPNOTSUPP)
	}
	mode := uint64(in.mode & 0o7000)
	for i := range 3 {
		mode |= uint64(acl[header+i*entry+permissions]&7) << (6 - 3*i)
	}
	return t.chmod(mode)(in)
}

func (t *thread) removeAttribute(in *inode) int64 {
	name, no := t.attributeName(in, unix.W_OK)
	if no != 0 || isACL(name) {
		return fail(no)
	}
	return t.changeInode(func(in *inode) unix.Errno {
		_, has := in.attributes[name]
		delete(in.attributes, name)
		return when(!has, unix.ENODATA)
	})(in)
}
