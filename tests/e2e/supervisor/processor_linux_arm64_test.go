package supervisor_test

import (
	"fmt"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// loaderDir has the loader of programs, and ownLoaderDir is another name of the same length.
const loaderDir, ownLoaderDir = "/lib/", "/own/"

func counterGuest() {
	first := evaluate(mrsCounter)
	time.Sleep(2 * time.Millisecond)
	fmt.Println("the counter runs:", first > 0 && evaluate(mrsCounter)-first > evaluate(mrsFrequency)/1000)
}

const mrsFrequency, mrsCounter = 0xd53be000, 0xd53be040 // mrs x0, cntfrq_el0; mrs x0, cntvct_el0

// evaluate returns x0 after one instruction.
func evaluate(code uint32) int {
	const ret = 0xd65f03c0
	page := mapPage(-1, unix.MAP_PRIVATE|unix.MAP_ANON)
	copy(page, le.AppendUint32(le.AppendUint32(nil, code), ret))
	must(unix.Mprotect(page, unix.PROT_READ|unix.PROT_EXEC))
	closure := new(&page[0])
	return (*(*func() int)(unsafe.Pointer(&closure)))()
}
