package supervisor

// Root gives a machine the files of a container image in place of those of the host.
type Root struct {
	Files  *RootFile
	Mounts []Mount
	Tmpfs  []Tmpfs
	Texts  []Text
	// User runs each command that Machine.Start starts.
	User User
	// Init gives the machine an init process. Without one its first process has the id 1.
	Init bool
}

// RootFile is a file of an image. Machines share it, and never change it.
type RootFile struct {
	Mode     uint32 // st_mode of Linux
	UID, GID uint32
	Modified int64 // nanoseconds since 1970
	Size     int64
	Content  string               // of a regular file: an executable file of the host, by a path without links
	Target   string               // of a symbolic link
	Entries  map[string]*RootFile // of a directory
}

// Mount shows a file or directory of the host in a Root. Changes stay in the machine.
type Mount struct {
	Source string // absolute, and without links
	Target string
}

// Text is a file that a machine has in memory at each start. So a secret never reaches a disk of the host.
type Text struct {
	Target, Content string
	Mode, UID, GID  uint32
}

// Tmpfs is a file system in memory, which is empty at each start.
type Tmpfs struct {
	Target   string
	Mode     uint32 // the permission bits of its directory
	UID, GID uint32
}

// User has the ids of a process.
type User struct {
	UID, GID uint32
	Groups   []uint32
}
