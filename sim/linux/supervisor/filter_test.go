//go:build linux && (amd64 || arm64)

package supervisor

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"testing"
	"unsafe"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/sys/unix"
)

// deniedByDocker has the calls that Docker's default seccomp profile fails in a container with the default capabilities.
const deniedByDocker = `clone3 _sysctl acct add_key afs_syscall bpf clock_settime create_module delete_module fanotify_init file_getattr
	file_setattr finit_module fsconfig fsmount fsopen fspick get_kernel_syms get_mempolicy getpmsg init_module io_uring_enter
	io_uring_register io_uring_setup ioperm iopl kcmp kexec_file_load kexec_load keyctl listns lookup_dcookie lsm_get_self_attr
	lsm_list_modules lsm_set_self_attr mbind migrate_pages mount mount_setattr move_mount move_pages nfsservctl open_by_handle_at
	open_tree open_tree_attr perf_event_open pidfd_getfd pivot_root process_madvise putpmsg query_module quotactl quotactl_fd reboot
	request_key rseq_slice_yield security set_mempolicy set_mempolicy_home_node setdomainname sethostname setns settimeofday swapoff
	swapon sysfs syslog tuxcall umount2 unshare uselib userfaultfd ustat vhangup vserver`

// deniedCalls returns numbers with first arguments. The profile fails a call with any argument if that is 0 here.
func deniedCalls() [][2]uint32 {
	calls := [][2]uint32{{unix.SYS_CLONE, unix.CLONE_NEWUSER}, {unix.SYS_PERSONALITY, 0x40000}, {unix.SYS_PERSONALITY, 0x400000},
		{unix.SYS_SOCKET, unix.AF_DECnet}, {unix.SYS_SOCKET, unix.AF_ALG}, {unix.SYS_SOCKET, unix.AF_VSOCK}}
	for name := range strings.FieldsSeq(deniedByDocker) {
		if nr := callNumber(name); nr >= 0 {
			calls = append(calls, [2]uint32{uint32(nr)})
		}
	}
	return calls
}

func denyCalls(calls [][2]uint32) {
	runtime.LockOSThread() // PR_SET_NO_NEW_PRIVS is for one thread
	const load, equal = unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, unix.BPF_JMP | unix.BPF_JEQ
	var code []unix.SockFilter
	for _, c := range calls {
		no := unix.EPERM
		if c[0] == unix.SYS_CLONE3 {
			no = unix.ENOSYS
		}
		code = append(code, unix.SockFilter{Code: load}, unix.SockFilter{Code: equal, Jf: 3, K: c[0]}, unix.SockFilter{Code: load, K: 16},
			unix.SockFilter{Code: equal, Jf: when[uint8](c[1] != 0, 1), K: c[1]}, unix.SockFilter{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ERRNO | uint32(no)})
	}
	code = append(code, unix.SockFilter{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ALLOW})
	ok(0, unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0))
	program := unix.SockFprog{Len: uint16(len(code)), Filter: &code[0]}
	_, _, no := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, unix.SECCOMP_FILTER_FLAG_TSYNC, uintptr(unsafe.Pointer(&program)))
	if no != 0 {
		panic(no)
	}
}

// superviseDeniedCalls prints the results of the calls, and the hash of their run.
func superviseDeniedCalls() {
	l := newLab(nil, Config{Seed: 1}, "/")
	defer l.Close()
	fmt.Println(l.try("denied calls"))
	fmt.Println(l.Hash())
}

var _ = addGuests(map[string]func(){
	"on a host":      superviseDeniedCalls,
	"in a container": func() { denyCalls(deniedCalls()); superviseDeniedCalls() },
	"without a call": func() {
		denyCalls([][2]uint32{{uint32(callNumber(os.Args[len(os.Args)-1]))}})
		fmt.Println(Available())
	},
	"denied calls": func() {
		if unix.Getpid() != firstAfterInit {
			panic("these calls are only for the supervisor")
		}
		for _, c := range deniedCalls() {
			_, _, no := unix.RawSyscall(uintptr(c[0]), uintptr(c[1]), when[uintptr](c[0] == unix.SYS_SOCKET, unix.SOCK_STREAM), 0)
			fmt.Println(callName(uint64(c[0])), c[1], no)
		}
	},
})

func TestAForbiddenCallIsNamedWithTheRemedy(t *testing.T) {
	for _, call := range []string{"ptrace", "process_vm_readv", "process_vm_writev", "seccomp", "memfd_create"} {
		got := string(ok(self("without a call", call).Output()))
		if !strings.Contains(got, call+" is not allowed") || !strings.Contains(got, "--cap-add SYS_PTRACE") || !strings.Contains(got, "containerd 1.7") {
			t.Errorf("without %s: %s", call, got)
		}
	}
}

func TestARunIsTheSameUnderDockersFilter(t *testing.T) {
	host, container := string(ok(self("on a host").Output())), string(ok(self("in a container").Output()))
	if diff := cmp.Diff(host, container); diff != "" || !strings.Contains(host, "clone3 0 function not implemented") {
		t.Errorf("-host +container\n%s\n%s", diff, host)
	}
}
