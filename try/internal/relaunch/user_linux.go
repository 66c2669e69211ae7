package relaunch

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"syscall"
)

// The container starts as root, and simrun in it chooses its user by what a mount shows. A daemon of root shows the owners of
// the host, so simrun must become the user. A rootless engine, and Docker Desktop for Linux, show the user's files as those of
// root, and any other id could not write them. The name of an engine does not tell: Docker Desktop in WSL is of the first kind.

// userVariable has an identity as JSON.
const userVariable = "TRIAL_HOST_USER"

// identity is the user of the host, with a mounted folder and the owner that it has there.
type identity struct {
	UID, GID int
	Groups   []int
	Folder   string
	Owner    int
}

// ownerOf returns -1 for a file that does not exist.
func ownerOf(name string) int {
	var st syscall.Stat_t
	err := syscall.Stat(name, &st)
	if err != nil {
		return -1
	}
	return int(st.Uid)
}

// UserVariables returns what BecomeUser needs in a container that mounts a folder.
func UserVariables(folder string) []string {
	groups, _ := os.Getgroups()
	text, _ := json.Marshal(identity{os.Geteuid(), os.Getegid(), groups, folder, ownerOf(folder)})
	return []string{userVariable + "=" + string(text)}
}

// BecomeUser gives simrun in the container the ids with which its files belong to the user. It must run before the first write.
func BecomeUser() error {
	var id identity
	unset := json.Unmarshal([]byte(os.Getenv(userVariable)), &id)
	_ = os.Unsetenv(userVariable) // a run must not depend on it
	if unset != nil || id.UID == 0 || os.Geteuid() != 0 || ownerOf(id.Folder) != id.Owner {
		return nil
	}
	for _, f := range []*os.File{os.Stdout, os.Stderr} { // for --junit /dev/stdout
		if info, err := f.Stat(); err == nil && info.Mode().Type() == fs.ModeNamedPipe {
			_ = f.Chown(id.UID, id.GID)
		}
	}
	_ = syscall.Setgroups(id.Groups) // a user namespace may lack them
	err := syscall.Setgid(id.GID)
	if err == nil {
		err = syscall.Setuid(id.UID)
	}
	if err != nil {
		return fmt.Errorf("simrun in the container cannot become the user %d:%d: %w", id.UID, id.GID, err)
	}
	// The change has closed /proc/PID/fd, through which programs open the files of their machines.
	_, _, _ = syscall.RawSyscall(syscall.SYS_PRCTL, syscall.PR_SET_DUMPABLE, 1, 0)
	return nil
}

// CheckNotOfRoot returns an error for the first path that the user cannot write because it belongs to root.
func CheckNotOfRoot(paths ...string) error {
	const write = 2
	for _, name := range paths {
		if ownerOf(name) == 0 && syscall.Access(name, write) == syscall.EACCES {
			return fmt.Errorf("%s belongs to root, so Trial cannot write there. If a container created it, move it away, or take it back with sudo chown -R %d:%d",
				name, os.Geteuid(), os.Getegid())
		}
	}
	return nil
}
