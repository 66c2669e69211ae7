package osdisk

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"sync"

	"trial/engine"
)

// volume is one directory. Its fields are guarded by Disk.mu, except for root and dir, which do not
// change.
type volume struct {
	disk *Disk
	dir  string
	root *os.Root
	top  *os.File // the directory of root, for openBeneath
	lock io.Closer

	broken error // why it cannot be used; then the fields below are not set

	names   queue
	run     ring
	syncs   ring // queues of files that begin with a sync; ordered together with run
	pushed  uint64
	syncing bool // a worker executes many syncs at once; later syncs wait until it has finished
	first   ring // before run: the queue of operations on names, and operations with First
	cond    *sync.Cond
	idle    int
	working int
	files   map[fileKey]*file // open files by identity

	moving sync.RWMutex                  // held while the names of open files change
	paths  map[string]map[*file]struct{} // open files by directory; guarded by Disk.mu
	nested int                           // number of directories in paths that are not at the top level

	// durable has the directories that have not changed since their last sync. No other process
	// writes to the volume, and a sync flushes the device even if there is nothing to write. Only
	// for the worker that executes operations on names.
	durable map[string]bool
	dirs    dirSyncs // of the batch that is being executed

	allDirs  allSync // only for the worker that executes operations on names
	allFiles allSync // only for the worker that has set syncing
}

func openVolume(d *Disk, dir string) (*volume, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, fmt.Errorf("cannot open directory %s: %w", dir, err)
	}
	lock, err := lockDir(dir)
	if err != nil {
		root.Close()
		return nil, fmt.Errorf("cannot lock directory %s: %w", dir, err)
	}
	v := &volume{disk: d, dir: dir, root: root, lock: lock, files: make(map[fileKey]*file), paths: make(map[string]map[*file]struct{}), durable: make(map[string]bool)}
	v.cond, v.names.vol = sync.NewCond(&d.mu), v
	if v.top, err = root.Open("."); err != nil {
		v.close()
		return nil, fmt.Errorf("cannot open directory %s: %w", dir, err)
	}
	if err := v.probe(); err != nil {
		v.close()
		return nil, fmt.Errorf("directory %s is not writable: %w", dir, err)
	}
	if !d.volatile {
		v.allDirs, v.allFiles = newAllSync(dir), newAllSync(dir)
	}
	return v, nil
}

// probe checks that files can be created. Permission bits do not show this for read-only mounts or
// files of another owner.
func (v *volume) probe() error {
	const name = ".write-probe"
	f, err := v.root.OpenFile(name, os.O_CREATE|os.O_RDWR, 0o644)
	if err != nil {
		return err
	}
	return errors.Join(f.Close(), v.root.Remove(name))
}

// failedSync records on the volume that a sync has failed, and returns the reason.
func (v *volume) failedSync(err error) error {
	if lost := v.noteFailedSync(); lost != nil {
		return fmt.Errorf("%w (and this failure could not be recorded on the volume: %v)", err, lost)
	}
	return err
}

// noteFailedSync creates the file engine.SyncFailed.
func (v *volume) noteFailedSync() error {
	f, err := v.root.OpenFile(engine.SyncFailed, os.O_CREATE|os.O_RDWR, 0o644)
	if err != nil {
		return err
	}
	return f.Close()
}

func (v *volume) close() {
	v.allDirs.close()
	v.allFiles.close()
	if v.root != nil {
		v.root.Close()
		v.top.Close()
	}
	if v.lock != nil {
		v.lock.Close()
		v.lock = nil // a disk may be closed twice, a handle of Windows must not
	}
}

// name executes an operation on names. Most of them need a descriptor temporarily.
func (v *volume) name(op *engine.DiskOp) error {
	return v.retryWithFreeDescriptors(func() error { return v.tryName(op) })
}

func (v *volume) tryName(op *engine.DiskOp) error {
	if op.Kind == engine.OpFree {
		free, total, err := spaceOf(v.dir)
		op.Size, op.Total = free, total
		return failure(err)
	}
	if !fs.ValidPath(op.Path) {
		return badPath(op.Path)
	}
	switch op.Kind {
	case engine.OpOpen:
		return v.open(op, os.O_RDWR)
	case engine.OpCreate:
		v.changed(op.Path)
		return v.open(op, os.O_RDWR|os.O_CREATE|os.O_EXCL)
	case engine.OpStat:
		fi, err := v.root.Stat(op.Path)
		if err != nil {
			return failure(err)
		}
		op.Dir, op.Size = fi.IsDir(), sizeOf(fi)
	case engine.OpList:
		return v.list(op)
	case engine.OpRename:
		if !fs.ValidPath(op.NewPath) {
			return badPath(op.NewPath)
		}
		return v.rename(op.Path, op.NewPath)
	case engine.OpRemove:
		v.changed(op.Path)
		if err := v.keepUnlinked(op.Path); err != nil {
			return failure(err)
		}
		return failure(v.remove(op.Path))
	case engine.OpMkdir:
		v.changed(op.Path)
		return v.mkdir(op.Path)
	}
	return nil
}

// openPath opens a file or a directory of the volume.
func (v *volume) openPath(name string, flag int) (*os.File, error) {
	if f, unsupported, err := openBeneath(v.top, name, flag); !unsupported {
		return f, err
	}
	return v.root.OpenFile(name, flag, 0o644)
}

func (v *volume) open(op *engine.DiskOp, flag int) error {
	f, err := v.openPath(op.Path, flag)
	if err != nil {
		return failure(err)
	}
	fi, err := f.Stat()
	if err == nil && !fi.Mode().IsRegular() {
		err = fmt.Errorf("%s is not a regular file", op.Path)
	}
	if err != nil {
		f.Close()
		return failure(err)
	}
	op.File, op.Size = v.disk.register(v, op.Path, f, fi)
	v.disk.shrink()
	return nil
}

func (v *volume) list(op *engine.DiskOp) error {
	dir, err := v.openPath(op.Path, os.O_RDONLY)
	if err != nil {
		return failure(err)
	}
	defer dir.Close()
	infos, err := dir.Readdir(-1)
	if err != nil {
		return failure(err)
	}
	op.Entries = make([]engine.DirEntry, 0, len(infos))
	for _, fi := range infos {
		op.Entries = append(op.Entries, engine.DirEntry{Name: fi.Name(), Dir: fi.IsDir(), Size: sizeOf(fi)})
	}
	slices.SortFunc(op.Entries, func(a, b engine.DirEntry) int { return cmp.Compare(a.Name, b.Name) })
	return nil
}

// changed notes that a name is about to be added or removed. It may be that of a directory.
func (v *volume) changed(name string) {
	delete(v.durable, path.Dir(name))
	delete(v.durable, name)
	for i := range v.dirs.list {
		v.dirs.moved = v.dirs.moved || v.dirs.list[i].path == name
	}
}

// mkdir creates a directory, or accepts one with exactly this name. macOS and Windows ignore case, so the name may lead
// to another directory, whose files must not be used.
func (v *volume) mkdir(name string) error {
	if !filepath.IsLocal(name) { // Windows reserves names such as aux.log-0 for devices
		return engine.ErrExist
	}
	err := v.root.Mkdir(name, 0o755)
	if !errors.Is(err, fs.ErrExist) {
		return failure(err)
	}
	if fi, err := v.root.Lstat(name); err != nil || !fi.IsDir() {
		return cmp.Or(failure(err), engine.ErrExist)
	}
	parent, err := v.openPath(path.Dir(name), os.O_RDONLY)
	if err != nil {
		return failure(err)
	}
	defer parent.Close()
	names, err := parent.Readdirnames(-1)
	if err == nil && name != "." && !slices.Contains(names, path.Base(name)) {
		return engine.ErrExist
	}
	return failure(err)
}

// sizeOf returns the length of a file, and 0 for a directory.
func sizeOf(fi fs.FileInfo) int64 {
	if fi.IsDir() {
		return 0
	}
	return fi.Size()
}
