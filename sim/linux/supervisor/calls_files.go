//go:build linux && (amd64 || arm64)

package supervisor

import (
	"fmt"
	"slices"

	"golang.org/x/sys/unix"
)

func fileOptionTables() []*options { return []*options{&fcntlOptions, &ioctlOptions} }

// fileCalls are the rows of the calls for files and descriptors.
func fileCalls() []row {
	return slices.Concat(descriptorCalls(), contentCalls(), pathCalls(), attributeCalls())
}

func descriptorCalls() []row {
	const opens = "files of the host can be read and written, and the host keeps its own; /proc and /sys have only what runtimes and ps read, " +
		"with fixed figures for memory unless the machine has a limit; there are no terminals; O_DIRECT needs no alignment"
	const notifies = "no events for pread, mappings and named pipes"
	return []row{
		simulated("open", free|restarts, func(t *thread) int64 { return t.open(t.cwd(0), t.arg[1], t.arg[2]) }, opens),
		simulated("openat", free|restarts, func(t *thread) int64 { return t.open(t.at(0), t.arg[2], t.arg[3]) }, opens),
		simulated("creat", free|restarts, func(t *thread) int64 { return t.open(t.cwd(0), unix.O_CREAT|unix.O_TRUNC|unix.O_WRONLY, t.arg[1]) }, opens),
		refused("openat2", unix.ENOSYS, "programs use openat").with(usual),
		simulated("memfd_create", free, (*thread).memfd, ""),
		simulated("close", free, (*thread).closeCall, ""),
		simulated("close_range", free, (*thread).closeRange, "a thread cannot get descriptors of its own"),
		simulated("dup dup2 dup3", free, (*thread).dup, ""),
		simulated("fcntl", free|restarts, (*thread).fcntl, ""),
		simulated("ioctl", free, onFile((*thread).ioctl), ""),
		simulated("flock", free|restarts, onFile((*thread).flock), locksNote),
		simulated("pipe", free, func(t *thread) int64 { return t.newPipe(0) }, ""),
		simulated("pipe2", free, func(t *thread) int64 { return t.newPipe(t.arg[1]) }, ""),
		simulated("inotify_init", free, func(t *thread) int64 { return t.newNotifier(0) }, ""),
		simulated("inotify_init1", free, func(t *thread) int64 { return t.newNotifier(t.arg[0]) }, ""),
		simulated("inotify_add_watch", free, onFile((*thread).addObserver), notifies),
		simulated("inotify_rm_watch", free, onFile((*thread).removeObserver), ""),
		refused("name_to_handle_at open_by_handle_at fanotify_init fanotify_mark", unix.EPERM, "as in a container").with(usual),
		refused("io_uring_setup io_uring_enter io_uring_register", unix.EPERM, "as in a container; programs use threads or epoll").with(usual),
		refused("io_setup io_destroy io_submit io_cancel io_getevents io_pgetevents", unix.ENOSYS, "asynchronous I/O; programs use threads or epoll").with(usual),
	}
}

func contentCalls() []row {
	const unseen = "it sets no access time, gets a file of /proc as it was at its open, and gets nothing from /dev/urandom"
	return []row{
		simulated("pwrite64", free, atOffset((*thread).pwrite), ""),
		simulated("pwritev", free, atOffset(func(t *thread, at int64) int64 { return t.writeFile(t.file(0), at, t.spans(t.arg[1], t.arg[2])...) }), ""),
		// These two stop only after watchReads.
		passed("pread64", unseen).by(atOffset(func(t *thread, at int64) int64 { return t.readFile(at, span{t.arg[1], t.arg[2]}) })),
		passed("preadv", unseen).by(atOffset(func(t *thread, at int64) int64 { return t.readFile(at, t.spans(t.arg[1], t.arg[2])...) })),
		simulated("preadv2 pwritev2", restarts, onFile((*thread).transferWithFlags), ""),
		passed("lseek fadvise64", ""),
		simulated("copy_file_range", free, (*thread).copyFileRange, ""),
		simulated("splice", restarts, (*thread).splice, "devices are no source"),
		simulated("tee", restarts, (*thread).tee, ""),
		refused("vmsplice", unix.ENOSYS, "programs use write"),
		simulated("truncate", free, func(t *thread) int64 { return t.on(t.cwd(0), true, t.truncatePath) }, ""),
		simulated("ftruncate", free, onFile((*thread).ftruncate), ""),
		simulated("fallocate", free, onFile((*thread).fallocate), "it reserves no space, and cannot collapse or insert a range"),
		simulated("getdents getdents64", free, onFile((*thread).getdents), "the names are sorted; /tmp lists only the machine's own files"),
		simulated("fsync fdatasync", deaf, onFile((*thread).fsync), "it takes 2 ms, and also makes all changes of directories durable, as on ext4"),
		simulated("msync", deaf, (*thread).msync, ""),
		simulated("sync", deaf, (*thread).syncAll, ""),
		simulated("syncfs", deaf, onFile(func(t *thread, _ *file) int64 { return t.syncAll() }), "it syncs all volumes"),
		harmless("sync_file_range", "it makes nothing durable, as on Linux").by(onFile((*thread).syncRange)),
		harmless("readahead", "files are in memory").by(onFile(func(_ *thread, f *file) int64 { return when(!f.inKernel(), fail(unix.EINVAL)) })),
		refused("cachestat", unix.ENOSYS, "as before Linux 6.5").with(usual),
		simulated("mmap", free, (*thread).mmap,
			"private memory is passed to the kernel; a mapping of a file of the host does not show later writes"),
		simulated("mremap", free, (*thread).remap, ""),
		simulated("shmget", free, (*thread).shmget, ""),
		simulated("shmat", free, (*thread).shmat, ""),
		simulated("shmdt", free, (*thread).shmdt, ""),
		simulated("shmctl", free, (*thread).shmctl, "a removed segment has no id any more, and segments cannot be listed"),
	}
}

func pathCalls() []row {
	return []row{
		simulated("readlink", free, func(t *thread) int64 { return t.readLinkOrCall(t.cwd(0), 1) }, ""),
		simulated("readlinkat", free, (*thread).readlinkAt, ""),
		simulated("chdir", free, func(t *thread) int64 { return t.on(t.cwd(0), true, t.chdir) }, ""),
		simulated("fchdir", free, func(t *thread) int64 { return t.onDescriptor(t.chdir) }, ""),
		simulated("getcwd", free, (*thread).getcwd, ""),
		simulated("umask", free, (*thread).setUmask, ""),
		simulated("mkdir", free, func(t *thread) int64 { return t.mkdir(t.cwd(0), t.arg[1]) }, ""),
		simulated("mkdirat", free, func(t *thread) int64 { return t.mkdir(t.at(0), t.arg[2]) }, ""),
		simulated("mknod", free, func(t *thread) int64 { return t.mknod(t.cwd(0), t.arg[1]) }, ""),
		simulated("mknodat", free, func(t *thread) int64 { return t.mknod(t.at(0), t.arg[2]) }, ""),
		simulated("rmdir", free, func(t *thread) int64 { return t.unlink(t.cwd(0), unix.AT_REMOVEDIR) }, ""),
		simulated("unlink", free, func(t *thread) int64 { return t.unlink(t.cwd(0), 0) }, ""),
		simulated("unlinkat", free, func(t *thread) int64 { return t.unlink(t.at(0), t.int(2)) }, ""),
		simulated("rename", free, func(t *thread) int64 { return t.rename(t.cwd(0), t.cwd(1), 0) }, ""),
		simulated("renameat", free, func(t *thread) int64 { return t.rename(t.at(0), t.at(2), 0) }, ""),
		simulated("renameat2", free, func(t *thread) int64 { return t.rename(t.at(0), t.at(2), t.int(4)) }, "without RENAME_WHITEOUT"),
		simulated("link", free, func(t *thread) int64 { return t.on(t.cwd(0), false, t.link(t.cwd(1))) }, ""),
		simulated("linkat", free, (*thread).linkAt, ""),
		simulated("symlink", free, func(t *thread) int64 { return t.symlink(t.cwd(1)) }, ""),
		simulated("symlinkat", free, func(t *thread) int64 { return t.symlink(t.at(1)) }, ""),
	}
}

func attributeCalls() []row {
	const linkFlags = unix.AT_SYMLINK_NOFOLLOW | unix.AT_EMPTY_PATH
	const owner = "without an image the user app owns all files"
	const bits = "permission bits apply to the files of an image, and to what the machine has made, or has given a mode"
	space := fmt.Sprintf("a machine may write %d MB in %d files, without holes and preallocated space; past that the run ends", mostFileBytes>>20, mostInodes)
	return []row{
		simulated("stat", free, func(t *thread) int64 { return t.on(t.cwd(0), true, t.stat(1)) }, owner),
		simulated("lstat", free, func(t *thread) int64 { return t.on(t.cwd(0), false, t.stat(1)) }, owner),
		simulated("fstat", free, func(t *thread) int64 { return t.onDescriptor(t.stat(1)) }, owner),
		simulated("newfstatat", free, func(t *thread) int64 { return t.onAt(t.arg[3], statFlags, t.stat(2)) }, owner),
		simulated("statx", free, (*thread).statx, owner),
		simulated("statfs", free, func(t *thread) int64 { return t.on(t.cwd(0), true, t.statfs) }, space),
		simulated("fstatfs", free, func(t *thread) int64 { return t.onDescriptor(t.statfs) }, space),
		simulated("access", free, func(t *thread) int64 { return t.on(t.cwd(0), true, t.access(t.arg[1])) }, bits),
		simulated("faccessat", free, func(t *thread) int64 { return t.onAt(0, 0, t.access(t.arg[2])) }, bits),
		simulated("faccessat2", free, func(t *thread) int64 { return t.onAt(t.arg[3], linkFlags|unix.AT_EACCESS, t.access(t.arg[2])) }, bits),
		simulated("chmod", free, func(t *thread) int64 { return t.on(t.cwd(0), true, t.chmod(t.arg[1])) }, ""),
		simulated("fchmod", free, func(t *thread) int64 { return t.onOpen(t.chmod(t.arg[1])) }, ""),
		simulated("fchmodat", free, func(t *thread) int64 { return t.onAt(0, 0, t.chmod(t.arg[2])) }, ""),
		simulated("fchmodat2", free, func(t *thread) int64 { return t.onAt(t.arg[3], linkFlags, t.chmod(t.arg[2])) }, ""),
		simulated("chown", free, func(t *thread) int64 { return t.on(t.cwd(0), true, t.chown(1)) }, owner),
		simulated("lchown", free, func(t *thread) int64 { return t.on(t.cwd(0), false, t.chown(1)) }, owner),
		simulated("fchown", free, func(t *thread) int64 { return t.onOpen(t.chown(1)) }, owner),
		simulated("fchownat", free, func(t *thread) int64 { return t.onAt(t.arg[4], linkFlags, t.chown(2)) }, owner),
		simulated("utime", free, func(t *thread) int64 { return t.on(t.cwd(0), true, t.touch(t.arg[1], second)) }, ""),
		simulated("utimes", free, func(t *thread) int64 { return t.on(t.cwd(0), true, t.touch(t.arg[1], micro)) }, ""),
		simulated("futimesat", free, func(t *thread) int64 { return t.touchAt(0, micro) }, ""),
		simulated("utimensat", free, func(t *thread) int64 { return t.touchAt(t.arg[3], 1) }, "times end in the year 2262"),
		simulated("setxattr lsetxattr fsetxattr", free, attributeCall(unix.SYS_SETXATTR, (*thread).setAttribute), "there are no access control lists"),
		simulated("getxattr lgetxattr fgetxattr", free, attributeCall(unix.SYS_GETXATTR, (*thread).getAttribute), "those of the host's files are not seen"),
		simulated("listxattr llistxattr flistxattr", free, attributeCall(unix.SYS_LISTXATTR, (*thread).listAttributes), ""),
		simulated("removexattr lremovexattr fremovexattr", free, attributeCall(unix.SYS_REMOVEXATTR, (*thread).removeAttribute), ""),
		refused("setxattrat getxattrat listxattrat removexattrat file_getattr file_setattr", unix.ENOSYS, "as before Linux 6.13").with(unnamed),
	}
}
