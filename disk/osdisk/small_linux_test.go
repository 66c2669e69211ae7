package osdisk

import (
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"trial/disk/internal/disktest"
)

// smallDriver is a disk on a separate file system, whose size can be set.
type smallDriver struct {
	*driver
	mount string
}

const large = 64 << 20 // size of the file system without a limit

// newSmallDriver needs the permission to mount a file system.
func newSmallDriver(t *testing.T) *smallDriver {
	t.Helper()
	x := &smallDriver{mount: t.TempDir()}
	if err := syscall.Mount("tmpfs", x.mount, "tmpfs", 0, fmt.Sprintf("size=%d", large)); err != nil {
		t.Skipf("no disk can be made full here: mounting a small file system needs privileges: %v", err)
	}
	t.Cleanup(func() {
		if err := syscall.Unmount(x.mount, syscall.MNT_DETACH); err != nil {
			t.Error(err)
		}
	})
	dir := filepath.Join(x.mount, "volume")
	if err := os.Mkdir(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	x.driver = newDriver(t, dir)
	return x
}

// Limit changes the size of the file system. The size is a number of pages, so the last page of a
// file may have additional space.
func (x *smallDriver) Limit(bytes int64) (most int64) {
	x.t.Helper()
	size := int64(large)
	if bytes >= 0 {
		var st syscall.Statfs_t
		if err := syscall.Statfs(x.mount, &st); err != nil {
			x.t.Fatal(err)
		}
		page := int64(st.Bsize)
		pages := (bytes + page - 1) / page
		size, most = (int64(st.Blocks-st.Bfree)+pages)*page, (pages+1)*page
	}
	if err := syscall.Mount("tmpfs", x.mount, "tmpfs", syscall.MS_REMOUNT, fmt.Sprintf("size=%d", size)); err != nil {
		x.t.Fatal(err)
	}
	return most
}

func TestPassesTheSuiteOnAFileSystemThatFillsUp(t *testing.T) {
	newSmallDriver(t) // skips
	disktest.Run(t, func(t *testing.T) disktest.Disk { return newSmallDriver(t) })
}
