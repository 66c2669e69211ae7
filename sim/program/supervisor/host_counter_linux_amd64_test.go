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

	"trial/internal/testkit/faultyhost"
	"trial/internal/testkit/tier"
	"trial/sim/program/rdtsc"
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

// sameWithoutTrap expects one result on this computer and on one without the trap.
func sameWithoutTrap(t *testing.T, run func() string) {
	const variable = "RESULT_ON_THIS_COMPUTER"
	got := run()
	if os.Getenv(variable) == "" {
		t.Setenv(variable, got)
	}
	faultyhost.Run(t, faultyhost.CounterTrap(), func() {
		if want := os.Getenv(variable); got != want {
			t.Errorf("without the trap:\n%s\nwant:\n%s", got, want)
		}
	})
}

func TestARunIsTheSameWithoutTheTrap(t *testing.T) {
	sameWithoutTrap(t, func() string {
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

func TestAnImageIsTheSameWithoutTheTrap(t *testing.T) {
	tier.Need(t, tier.Full, "it needs a C compiler")
	sameWithoutTrap(t, func() string {
		const source = `int printf(const char *, ...); int main() { printf("ticks %llu\n", __builtin_ia32_rdtsc()); }`
		root := newRoot(t)
		for name, flag := range map[string]string{"static": "-static", "dynamic": "-Wl,-I," + ownLoaderDir + "ld-linux-x86-64.so.2"} {
			program := t.TempDir() + "/" + name
			cc := exec.Command(tier.Tool(t, "cc"), "-s", flag, "-o", program, "-x", "c", "-")
			cc.Stdin = strings.NewReader(source)
			ok(cc.Output())
			root.Files.add("/own/"+name, &RootFile{Mode: unix.S_IFREG | 0o755, Size: ok(os.Stat(program)).Size(), Content: program})
		}
		c := newContainer(t, root, nil)
		defer c.Close()
		ok(0, c.start("sh", "-c", "static; dynamic"))
		c.pass(time.Minute)
		if strings.Count(c.output, "ticks ") != 2 {
			t.Error(c.output)
		}
		return fmt.Sprint(c.output, c.Hash())
	})
}
