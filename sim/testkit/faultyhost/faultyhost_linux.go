package faultyhost

import (
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Call is a system call with its first argument.
type Call struct{ Number, First uint32 }

// CounterTrap returns the call that makes readings of the processor's counter fault.
func CounterTrap() Call { return Call{unix.SYS_PRCTL, unix.PR_SET_TSC} }

const variable = "FAULTY_HOST_TEST"

// Run calls test in a new process of the test binary. There, and in all descendants, the call succeeds and does nothing.
func Run(t *testing.T, c Call, test func()) {
	t.Helper()
	if os.Getenv(variable) == t.Name() {
		test()
		return
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(self, "-test.v", "-test.run=^"+regexp.QuoteMeta(t.Name())+"$")
	cmd.Env = append(os.Environ(), variable+"="+t.Name())
	var output []byte
	done := make(chan bool)
	go func() {
		defer close(done)
		runtime.LockOSThread() // the thread ends with the goroutine, and so does its filter
		err = c.disable()
		if err == nil {
			output, err = cmd.CombinedOutput()
		}
	}()
	<-done
	if err != nil || !strings.Contains(string(output), "--- PASS: "+t.Name()) {
		t.Fatalf("%v\n%s", err, output)
	}
}

// SameWithoutTrap expects one result on this computer and on one without the trap of the counter.
func SameWithoutTrap(t *testing.T, run func() string) {
	const variable = "RESULT_ON_THIS_COMPUTER"
	got := run()
	if os.Getenv(variable) == "" {
		t.Setenv(variable, got)
	}
	Run(t, CounterTrap(), func() {
		if want := os.Getenv(variable); got != want {
			t.Errorf("without the trap:\n%s\nwant:\n%s", got, want)
		}
	})
}

// disable gives this thread a seccomp filter that answers the call with the error number 0.
func (c Call) disable() error {
	const load, equal = unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, unix.BPF_JMP | unix.BPF_JEQ
	const number, firstArgument = 0, 16 // offsets in struct seccomp_data
	code := []unix.SockFilter{
		{Code: load, K: number}, {Code: equal, Jf: 3, K: c.Number},
		{Code: load, K: firstArgument}, {Code: equal, Jf: 1, K: c.First},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ERRNO}, {Code: unix.BPF_RET, K: unix.SECCOMP_RET_ALLOW},
	}
	err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)
	if err != nil {
		return err
	}
	program := unix.SockFprog{Len: uint16(len(code)), Filter: &code[0]}
	_, _, no := unix.Syscall(unix.SYS_PRCTL, unix.PR_SET_SECCOMP, unix.SECCOMP_MODE_FILTER, uintptr(unsafe.Pointer(&program)))
	if no != 0 {
		return no
	}
	return nil
}
