//go:build linux && (amd64 || arm64)

package supervisor

import (
	"errors"
	"fmt"
	"os"
	"unsafe"

	"golang.org/x/sys/unix"
)

// hostKernel has the properties of the host's Linux that the supervisor depends on.
type hostKernel struct {
	release  string
	pageSize int
	mapsAt   uint64 // an address that it has chosen for a mapping
}

// checkHost returns an error if the kernel lacks something.
func checkHost() error {
	var name unix.Utsname
	_ = unix.Uname(&name)
	page, err := unix.Mmap(-1, 0, pageSize, unix.PROT_NONE, unix.MAP_PRIVATE|unix.MAP_ANONYMOUS)
	if err != nil {
		return err
	}
	defer unix.Munmap(page)
	return hostKernel{unix.ByteSliceToString(name.Release[:]), os.Getpagesize(), uint64(uintptr(unsafe.Pointer(unsafe.SliceData(page))))}.check()
}

func (k hostKernel) check() error {
	const smallSpace = 1 << 39 // the other choice of a kernel for arm64 with pages of 4 KiB
	switch why := CheckRelease(k.release); {
	case why != nil:
		return why
	case k.pageSize != pageSize:
		return fmt.Errorf("virtual time needs a kernel with pages of 4 KiB, and this one has %d KiB", k.pageSize>>10)
	case k.mapsAt < smallSpace:
		return errors.New("virtual time needs a kernel with addresses of at least 48 bits, and this one has 39")
	}
	return nil
}
