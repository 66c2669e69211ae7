package supervisor

import "time"

// VolumeFailure is a way in which the volumes of a machine fail.
type VolumeFailure uint8

// The failures. The first two last; each of the others affects one operation.
const (
	Full          VolumeFailure = iota + 1 // whatever needs space gets ENOSPC
	SlowSyncs                              // each sync takes longer
	WriteIsShort                           // a write takes only a part of its bytes
	WriteFails                             // with EIO and without an effect, like those below
	CreateFails                            // of a file, a directory or a link
	RenameFails                            // of a file or a directory
	DeleteFails                            // of a file or a directory
	TruncateFails                          // truncate or ftruncate
	DirSyncFails                           // the sync of a directory
	SyncFails                              // the sync of a file; no later sync writes the pages that it has failed to write
)

// VolumeFault is a fault of all volumes of a machine.
type VolumeFault struct {
	Failure VolumeFailure
	Delay   time.Duration // of SlowSyncs
	// Met is called within the first system call that the fault affects. what is a text such as "fsync of /data/log".
	Met func(what string)
}

// VolumeUse counts what the programs of a machine have asked of its volumes, in all its lives.
type VolumeUse struct {
	Writes  int // system calls; writes through a mapping are not seen
	Syncs   int // of files, of directories and of all volumes
	Renames int
}

// FileWrite is a write to a file in a volume.
type FileWrite struct {
	At   time.Duration
	Path string
}

// FileLoss is what a power failure did to a file or a directory of a volume.
type FileLoss struct {
	Path   string
	Effect string // such as "is gone"
}
