package testapp

import (
	"fmt"
	"os"
	"unsafe"

	"golang.org/x/sys/unix"

	"trial/sim/program/rdtsc"
)

func init() { programs[GeneratedReader] = printCounter }

// printCounter reads the counter in code that no file has, so Trial cannot rewrite it.
func printCounter(testService) {
	code := fatal(unix.Mmap(-1, 0, len(rdtsc.Function), unix.PROT_READ|unix.PROT_WRITE|unix.PROT_EXEC, unix.MAP_PRIVATE|unix.MAP_ANON))
	copy(code, rdtsc.Function)
	closure := new(&code[0])
	fmt.Println((*(*func() uint64)(unsafe.Pointer(&closure)))())
	os.Exit(1)
}
