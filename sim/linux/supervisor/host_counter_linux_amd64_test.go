package supervisor

import (
	"debug/elf"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"trial/sim/linux/supervisor/internal/rdtsc"
	"trial/sim/testkit/faultyhost"
)

//go:linkname cputicks runtime.cputicks
func cputicks() int64

var _ = addGuests(map[string]func(){
	"ticks":   func() { fmt.Println("ticks", cputicks()) },
	"readers": readersGuest,
	"rdrand":  randomGuest,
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

// randomGuest maps a file with functions that return rdrand and rdseed, in registers of each size.
func randomGuest() {
	const returnsCarry = "\x48\x19\xdb\xc3"                                                                                 // sbb rbx, rbx; ret
	for _, code := range []string{"\x48\x0f\xc7\xf0", "\x0f\xc7\xf8", "\x66\x0f\xc7\xf0", "\x49\x0f\xc7\xf9\x4c\x89\xc8"} { // the last one moves r9 to rax
		code += returnsCarry
		const headers = 64 * 4
		header := elf.Header64{Machine: uint16(elf.EM_X86_64), Version: 1, Shoff: 64, Shentsize: 64, Shnum: 3}
		copy(header.Ident[:], "\x7fELF\x02\x01\x01")
		sections := [3]elf.Section64{1: {Type: uint32(elf.SHT_SYMTAB), Off: headers, Size: elf.Sym64Size},
			2: {Type: uint32(elf.SHT_PROGBITS), Flags: uint64(elf.SHF_EXECINSTR), Off: headers + elf.Sym64Size, Size: uint64(len(code))}}
		symbol := elf.Sym64{Info: byte(elf.STT_FUNC), Size: uint64(len(code))}
		name := fmt.Sprintf("%x.so", code)
		ok(0, os.WriteFile(name, slices.Concat(bytesOf(&header), bytesOf(&sections), bytesOf(&symbol), []byte(code)), 0o755))
		mapped := ok(unix.Mmap(int(ok(os.Open(name)).Fd()), 0, pageSize, unix.PROT_READ|unix.PROT_EXEC, unix.MAP_PRIVATE))
		closure := new(&mapped[headers+elf.Sym64Size])
		value, carry := (*(*func(before uint64) (uint64, int64))(unsafe.Pointer(&closure)))(1<<64 - 1)
		fmt.Printf("%016x %d\n", value, carry)
	}
}

func TestTheSeedGivesTheProcessorsRandomNumbers(t *testing.T) {
	var outputs [3]string
	for i, seed := range []uint64{1, 1, 2} {
		outputs[i] = story{t: t, dir: "/tmp", guest: "rdrand", seed: seed}.play(nil).output
	}
	want := regexp.MustCompile(`^\w{16} -1\n0{8}\w{8} -1\nf{12}\w{4} -1\n\w{16} -1\n$`)
	if outputs[0] != outputs[1] || outputs[0] == outputs[2] || !want.MatchString(outputs[0]) {
		t.Errorf("%q", outputs)
	}
}
