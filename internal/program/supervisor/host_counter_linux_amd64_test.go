package supervisor

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"trial/internal/program/rdtsc"
	"trial/internal/testkit/faultyhost"
)

//go:linkname cputicks runtime.cputicks
func cputicks() int64

var _ = addGuests(map[string]func(){
	"ticks":   func() { fmt.Println("ticks", cputicks()) },
	"readers": readersGuest,
})

// readersGuest executes rdtsc in four places: Go's runtime, a mapped file, a copy of its own executable, and glibc's loader.
func readersGuest() {
	fmt.Println("ticks", cputicks())
	fmt.Println("point")
	time.Sleep(time.Second)
	file := ok(os.Open(self().Path))
	code := ok(unix.Mmap(int(file.Fd()), 0, int(ok(file.Stat()).Size()), unix.PROT_READ|unix.PROT_EXEC, unix.MAP_PRIVATE))
	for _, pos := range rdtsc.Find(file) {
		closure := new(&code[pos])
		fmt.Println("ticks", (*(*func(roomForResult int64) int64)(unsafe.Pointer(&closure)))(0))
	}
	ok(0, os.WriteFile("copy", ok(os.ReadFile(file.Name())), 0o755))
	fmt.Printf("%s", ok(exec.Command("sh", "-c", "LD_DEBUG=statistics cat /dev/null; ./copy "+guestFlag+" ticks").CombinedOutput()))
}

func TestARunIsTheSameWithoutTheTrap(t *testing.T) {
	faultyhost.SameWithoutTrap(t, func() string {
		s, sn := story{t: t, dir: "/tmp", guest: "readers", seed: 1}, new(Snapshot)
		defer sn.Release()
		cold := s.play(nil)
		if strings.Count(cold.output, "ticks ") != 4 || !cold.status.OK() {
			t.Errorf("%+v", cold)
		}
		s.expect(sn, 2, cold)
		return fmt.Sprint(cold)
	})
}
