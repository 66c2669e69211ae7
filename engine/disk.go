package engine

import "errors"

// VolumeID is the index of a volume (a disk, a log directory) of a node.
type VolumeID int32

// FileID is a handle of an open file within an incarnation. 0 means no file.
type FileID uint64

// DiskOpKind is the kind of a DiskOp.
type DiskOpKind uint8

// The operations. Paths are relative to their volume, with slashes, and clean (path.Clean); "." is
// the root of the volume. Parent directories must exist.
const (
	// OpOpen opens the existing file Path for reading and writing. It sets File and Size.
	OpOpen DiskOpKind = iota + 1
	// OpCreate creates Path, which must not exist, and opens it. It sets File.
	OpCreate
	// OpClose closes the handle File. It does not sync.
	OpClose
	// OpAppend writes Data at the end of File. It sets Pos, the position of the data, and N, the
	// number of written bytes. N < len(Data) with a nil Err is a short write; exactly N bytes were
	// written, also after an error. With AtPos it writes only if File ends at Pos; otherwise it
	// writes nothing and fails with ErrIO. A log with several appends in progress needs AtPos.
	// Without it, the data after a failed append would follow a gap.
	OpAppend
	// OpWriteAt overwrites or extends File at Pos. It sets N. A gap is filled with zeros.
	OpWriteAt
	// OpReadAt reads up to len(Data) bytes of File from Pos. It sets N. N is smaller than len(Data)
	// only at the end of the file or after a short read. After the end of the file N is 0 and Err
	// nil.
	OpReadAt
	// OpTruncate truncates File to Size, or extends it with zeros.
	OpTruncate
	// OpPreallocate reserves Size bytes for File without changing its length.
	OpPreallocate
	// OpStat sets Size and Dir for Path.
	OpStat
	// OpList lists the directory Path, sorted by name, in Entries.
	OpList
	// OpRename moves Path to NewPath in the same volume, and replaces a file there.
	OpRename
	// OpRemove removes the file or the empty directory Path.
	OpRemove
	// OpMkdir creates the directory Path; an existing directory is no error. It fails with ErrExist if something else
	// has the name. If the file system ignores case, that may be a directory whose name differs only in case.
	OpMkdir
	// OpSyncFile makes all earlier writes to File durable. After an error the unsynced data may be
	// lost, even if a second sync succeeds, so the program must treat the volume as offline.
	// SyncFailed informs later processes.
	OpSyncFile
	// OpSyncDir makes the entries of the directory Path durable.
	OpSyncDir
	// OpFree sets Size to the free bytes of the volume that the process can use, and Total to its
	// capacity.
	OpFree
)

// SyncFailed is an empty file that the host creates in the root of a volume when an OpSyncFile
// fails. From then on the page cache may have data that is not on the disk and that no later sync
// writes, because the kernel has marked it as clean. A process that finds this file must write all
// data again that has to be durable, and then remove the file. The file itself need not be durable:
// if the page cache is lost, so is the difference.
const SyncFailed = ".sync-failed"

// DiskOp is one operation on a disk. The program owns the struct, sets the fields of the request,
// passes it to Host.Disk and gets it back in Done. After that it may reuse it.
//
// Operations on one file take effect and complete in the order in which they were started. The
// exception is OpReadAt, which reads at some time between its start and its completion. Operations
// on names (open, create, stat, list, rename, remove, mkdir, syncDir) of one volume take effect and
// complete in order, too. Those with First may overtake the others, so use First for all operations
// on a directory or for none. There is no order between operations on files and on names: wait for
// the completion.
//
// Crashes: after a kill, all completed operations have taken effect, and a prefix of the unfinished
// ones, the last append possibly in part. A power failure may also lose or tear (by sector of 512
// bytes) all data that OpSyncFile had not made durable, including truncations. It may lose any
// directory entry that OpSyncDir had not made durable.
type DiskOp struct {
	Kind    DiskOpKind
	Volume  VolumeID
	File    FileID
	Path    string
	NewPath string
	Pos     int64
	AtPos   bool
	Size    int64
	Data    []byte
	// First gives the operation priority over operations without it. It is for the few operations on
	// which the availability of a node depends, when thousands of files are written at the same
	// time. A host may ignore it.
	First bool

	Total   int64
	N       int
	Dir     bool
	Entries []DirEntry
	Err     error

	// Done is called when the operation has completed, with op itself.
	Done func(op *DiskOp)
	// Next belongs to the host while the operation is in progress.
	Next *DiskOp
}

// DirEntry is one name in a directory.
type DirEntry struct {
	Name string
	Dir  bool
	Size int64 // of a file, in bytes
}

// Errors of disk operations. Hosts may wrap them so that errors.Is still finds them. ErrIO is used
// for every error without a name here.
var (
	ErrNotExist = errors.New("no such file or directory")
	ErrExist    = errors.New("file exists")
	ErrNoSpace  = errors.New("no space left on volume")
	ErrIO       = errors.New("input/output error")
	ErrOffline  = errors.New("volume is offline")
	ErrBadFile  = errors.New("file handle is closed or invalid")
)

// Errors with which a connection can end.
var (
	ErrRefused    = errors.New("connection refused")
	ErrReset      = errors.New("connection reset by peer")
	ErrClosed     = errors.New("connection closed by peer")
	ErrTimeout    = errors.New("connection timed out")
	ErrBadAddress = errors.New("no such address")
	ErrFrameSize  = errors.New("frame length is negative or over the limit")
)
