package detruntime

// fileEdits report the open files and the file locks of simulated processes, so that a kill can release them, and their
// writes and syncs. See _src/internal/poll and _src/syscall.
var fileEdits = []edit{
	{
		file:   "internal/poll/fd_unix.go",
		why:    "a file, pipe or socket belongs to the process that opens it",
		anchor: "func (fd *FD) Init(net string, pollable bool) error {\n",
		after:  "\tfd.detOpened()\n",
	},
	{
		file:   "internal/poll/fd_unix.go",
		why:    "the number of a closed descriptor is used again",
		anchor: "func (fd *FD) destroy() error {\n",
		after:  "\tfd.detClosing()\n",
	},
	{
		file:   "syscall/syscall_linux.go",
		why:    "a file lock belongs to the process that takes it; golang.org/x/sys/unix calls this function, too",
		anchor: "func Syscall(trap, a1, a2, a3 uintptr) (r1, r2 uintptr, err Errno) {\n",
		after:  "\tif detLocks(trap, a2) && detLockHook != nil {\n\t\treturn detFileLock(trap, a1, a2, a3)\n\t}\n",
	},
	{
		file:   "syscall/syscall_linux.go",
		why:    "Syscall and Syscall6: a power failure needs to know which files were written and not synced",
		anchor: "\truntime_exitsyscall()\n",
		count:  2,
		after:  "\tif err == 0 && detCallHook != nil {\n\t\tdetCallHook(trap, a1, a3)\n\t}\n",
	},
}
