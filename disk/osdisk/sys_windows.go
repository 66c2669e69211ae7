package osdisk

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"unsafe"

	"golang.org/x/sys/windows"
)

// windowsRules is true if directories cannot be synced, and cannot be renamed while a file in them is open.
const windowsRules = true

func renameIn(root *os.Root, from, to string) error { return root.Rename(from, to) }

// fileKey is the identity of a file in the operating system. It has the layout of FILE_ID_INFO.
type fileKey struct {
	volume uint64
	id     [2]uint64
}

func keyOf(f *os.File, _ fs.FileInfo) (key fileKey, ok bool) {
	h := windows.Handle(f.Fd())
	if windows.GetFileInformationByHandleEx(h, windows.FileIdInfo, (*byte)(unsafe.Pointer(&key)), uint32(unsafe.Sizeof(key))) == nil {
		return key, true
	}
	var info windows.ByHandleFileInformation // FAT and some servers have only ids of 64 bits
	if windows.GetFileInformationByHandle(h, &info) != nil {
		return fileKey{}, false
	}
	return fileKey{uint64(info.VolumeSerialNumber), [2]uint64{uint64(info.FileIndexHigh)<<32 | uint64(info.FileIndexLow)}}, true
}

// Descriptors returns the limit of the process for open descriptors; 0: no limit. Windows allows millions of handles.
func Descriptors() int { return 0 }

// links returns the number of names of a file. With 1 the file system frees all blocks at once.
func links(fs.FileInfo) uint64 { return 1 }

// lockDir excludes other processes of this machine. Windows cannot lock a directory, so the lock is a kernel object
// that is named after the identity of the directory. The object disappears when the process ends.
func lockDir(dir string) (io.Closer, error) {
	f, err := os.Open(dir)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	key, ok := keyOf(f, nil)
	if !ok {
		return nil, errors.New("its file system has no ids of files")
	}
	name, err := windows.UTF16PtrFromString(fmt.Sprintf(`Global\trial-volume-%x-%x-%x`, key.volume, key.id[1], key.id[0]))
	if err != nil {
		return nil, err
	}
	h, err := windows.CreateEvent(nil, 0, 0, name)
	if err == nil {
		return kernelObject(h), nil
	}
	if h != 0 {
		_ = windows.CloseHandle(h)
	}
	if errors.Is(err, windows.ERROR_ALREADY_EXISTS) || errors.Is(err, windows.ERROR_ACCESS_DENIED) { // denied: another user has it
		err = errInUse
	}
	return nil, err
}

type kernelObject windows.Handle

// Close implements io.Closer.
func (o kernelObject) Close() error { return windows.CloseHandle(windows.Handle(o)) }

// writeOnce writes all of data, or nothing if the disk is full.
func writeOnce(f *os.File, data []byte, pos int64) (int, error) { return f.WriteAt(data, pos) }

func isNoSpace(err error) bool {
	return errors.Is(err, windows.ERROR_DISK_FULL) || errors.Is(err, windows.ERROR_HANDLE_DISK_FULL) || errors.Is(err, windows.ERROR_DISK_QUOTA_EXCEEDED)
}

// spaceOf returns the free bytes of a file system that a process may use, and its total size.
func spaceOf(dir string) (free, total int64, err error) {
	name, err := windows.UTF16PtrFromString(dir + `\`) // the name of a share must end with a backslash
	if err != nil {
		return 0, 0, err
	}
	var usable, all uint64
	err = windows.GetDiskFreeSpaceEx(name, &usable, &all, nil)
	return int64(usable), int64(all), err
}
