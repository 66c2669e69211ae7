package testapp

import (
	"fmt"
	"os"
	"unsafe"

	"golang.org/x/sys/unix"
)

// readCounter is rdtsc; shl rdx, 32; or rax, rdx; ret.
const readCounter = "\x0f\x31\x48\xc1\xe2\x20\x48\x09\xd0\xc3"

func init() { programs[GeneratedReader] = printCounter }

// printCounter reads the counter in code that no file has, so Trial cannot rewrite it.
func printCounter(testService) {
	code := fatal(unix.Mmap(-1, 0, len(readCounter), unix.PROT_READ|unix.PROT_WRITE|unix.PROT_EXEC, unix.MAP_PRIVATE|unix.MAP_ANON))
	copy(code, readCounter)
	closure := new(&code[0])
	fmt.Println((*(*func() uint64)(unsafe.Pointer(&closure)))())
	os.Exit(1)
}
