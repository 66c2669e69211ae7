package supervisor

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

var _ = addGuests(map[string]func(){"processor": processorGuest, "exclusive": exclusiveGuest, "hidden register": hiddenRegisterGuest})

type function = func(a, b, c, d, e uintptr) int

// function makes the instructions executable, at a fixed address unless that is 0.
func (a *assembler) function(at uintptr) function {
	a.op(0xd65f03c0) // ret
	flags := unix.MAP_PRIVATE | unix.MAP_ANON | when(at != 0, unix.MAP_FIXED)
	page := (*[pageSize]byte)(ok(unix.MmapPtr(-1, 0, unsafe.Add(nil, at), pageSize, unix.PROT_READ|unix.PROT_WRITE, flags)))
	copy(page[:], a.image)
	must(unix.Mprotect(page[:], unix.PROT_READ|unix.PROT_EXEC))
	closure := &page
	return *(*function)(unsafe.Pointer(&closure))
}

// libcAt is near the shared pages, as a C library is. Go has reserved those addresses, except for the gap above the stack.
var libcAt uintptr = stackTop

// likeLibc returns a function that makes a system call with the instructions of a C library.
func likeLibc(nr uint32, move string) function {
	a := &assembler{}
	a.op(0xd2800008 | nr<<5) // mov x8, #nr
	a.image = append(a.image, move+syscallCode...)
	libcAt += pageSize
	return a.function(libcAt)
}

func epollsLikeLibc() []function {
	return []function{likeLibc(unix.SYS_EPOLL_PWAIT, ""), likeLibc(unix.SYS_EPOLL_PWAIT, "\xe6\x03\x07\xaa")} // mov x6, x7
}

func TestOnlyKnownCodeGetsAShortcut(t *testing.T) {
	for code, want := range map[uint32]bool{
		0xd2800c48: true,  // mov x8, #98
		0x2a0203e1: true,  // mov w1, w2
		0x10000040: false, // adr x0, #8
		0x58000040: false, // ldr x0, #8
		0x14000002: false, // b #8
	} {
		if isMove(code) != want {
			t.Errorf("%#x: want %v", code, want)
		}
	}
}

// evaluate returns x0 after one instruction.
func evaluate(code uint32, x0 uintptr) int {
	a := &assembler{}
	a.op(code)
	return a.function(0)(x0, 0, 0, 0, 0)
}

// processorGuest prints what could come from the hardware: on a new thread, and once more after an execve.
func processorGuest() {
	done := make(chan bool)
	go func() {
		a := &assembler{}
		a.op(0xaa0003f1) // mov x17, x0
		a.op(0xd503211f) // pacia1716
		a.op(0xaa1103e0) // mov x0, x17
		runtime.LockOSThread()
		gettid := likeLibc(unix.SYS_GETTID, "")
		fmt.Println(evaluate(mrsCounter, 0)/1e9, evaluate(mrsFrequency, 0), a.function(0)(4096, 0, 0, 0, 0), gettid(0, 0, 0, 0, 0) == gettid(0, 0, 0, 0, 0))
		done <- true
	}()
	<-done
	for _, entry := range ok(unix.Auxv()) {
		const identification, sve = 1 << 11, 1 << 22
		if entry[0] == atFeatures && entry[1]&(identification|sve) != 0 || entry[0] == atFeatures2 && entry[1] != 0 {
			fmt.Printf("features %x\n", entry)
		}
	}
	if len(os.Args) == 3 {
		fmt.Print(string(ok(self("processor", "again").Output())))
	}
}

func TestNothingComesFromTheHardware(t *testing.T) {
	l := newLab(t, Config{Shortcuts: true}, newDir(t))
	defer l.Close()
	if got, want := l.run("processor"), strings.Repeat("1000 1000000000 4096 true\n", 2); got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

var exclusiveWord atomic.Uint64

// exclusiveGuest waits for a lock by swapping, or counts for ever.
func exclusiveGuest() {
	runtime.GOMAXPROCS(2) // Go cannot preempt this code
	exclusiveWord.Store(1)
	a := &assembler{}
	a.op(0xc85ffc02) // ldaxr x2, [x0]
	if os.Args[3] == "lock" {
		time.AfterFunc(time.Millisecond, func() { exclusiveWord.Store(0) })
		a.op(0xd2800023) // mov x3, #1
	} else {
		a.op(0x91000443) // add x3, x2, #1
	}
	a.op(0xc804fc03)     // stlxr w4, x3, [x0]
	a.rel(0x35000004, 0) // cbnz w4, 0
	a.rel(0xb5000002, 0) // cbnz x2, 0
	a.function(0)(uintptr(unsafe.Pointer(&exclusiveWord)), 0, 0, 0, 0)
	fmt.Println(exclusiveWord.Load())
}

func TestExclusiveStoresSucceedInSingleSteps(t *testing.T) {
	l := newLab(t, Config{Patience: time.Minute}, newDir(t))
	defer l.Close()
	if got := l.run("exclusive", "lock"); got != "1\n" {
		t.Errorf("the lock is %q", got)
	}
	l.cfg.Patience = time.Second
	_, err := l.try("exclusive", "count")
	if !strings.Contains(fmt.Sprint(err), "has computed for 1s") {
		t.Errorf("a loop that counts: %v", err)
	}
}

// hiddenRegisterGuest keeps a value in x7 during a call that the kernel executes, and during one that it skips.
func hiddenRegisterGuest() {
	page := uintptr(unsafe.Pointer(&ok(unix.Mmap(-1, 0, pageSize, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED|unix.MAP_ANON))[0]))
	a := &assembler{}
	a.op(0xd28009a7) // mov x7, #77
	a.syscall(unix.SYS_MSYNC)
	a.syscall(unix.SYS_SCHED_YIELD)
	a.op(0xaa0703e0) // mov x0, x7
	fmt.Println(a.function(0)(page, pageSize, unix.MS_ASYNC, 0, 0))
}

func TestABranchKeepsTheHiddenRegister(t *testing.T) {
	s := story{t: t, dir: newDir(t), guest: "hidden register"}
	cold := s.play(nil)
	if cold.output != "77\n" {
		t.Fatalf("%+v", cold)
	}
	for s.step = cold.steps - 6; s.step < cold.steps; s.step++ {
		var sn Snapshot
		s.expect(&sn, 1, cold)
		sn.Release()
	}
}
