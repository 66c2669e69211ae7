package linux

import (
	"errors"
	"os/exec"
	"sync"
	"syscall"
	"unsafe"

	"golang.org/x/sys/windows"
)

// group is a process with all that it starts. Windows kills them when the last handle of their job is closed, also after a crash.
type group struct {
	id           uint32
	job, process windows.Handle
	once         *sync.Once
}

func startGroup(cmd *exec.Cmd) (g group, err error) {
	cmd.SysProcAttr = &syscall.SysProcAttr{CreationFlags: windows.CREATE_NEW_PROCESS_GROUP}
	if g.job, err = windows.CreateJobObject(nil, nil); err != nil {
		return g, err
	}
	var limits windows.JOBOBJECT_EXTENDED_LIMIT_INFORMATION
	limits.BasicLimitInformation.LimitFlags = windows.JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE
	_, err = windows.SetInformationJobObject(g.job, windows.JobObjectExtendedLimitInformation, uintptr(unsafe.Pointer(&limits)), uint32(unsafe.Sizeof(limits)))
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return g, errors.Join(err, windows.CloseHandle(g.job))
	}
	g.id, g.once = uint32(cmd.Process.Pid), new(sync.Once)
	if g.process, err = windows.OpenProcess(windows.PROCESS_SET_QUOTA|windows.PROCESS_TERMINATE|windows.PROCESS_SUSPEND_RESUME, false, g.id); err == nil {
		err = windows.AssignProcessToJobObject(g.job, g.process)
	}
	if err != nil {
		g.release()
		return g, errors.Join(err, cmd.Process.Kill())
	}
	return g, nil
}

// signal kills, or sends Ctrl-Break, which is all that Windows has in place of the other signals.
func (g group) signal(sig syscall.Signal) {
	if sig == syscall.SIGKILL {
		g.release()
		return
	}
	_ = windows.GenerateConsoleCtrlEvent(windows.CTRL_BREAK_EVENT, g.id)
}

func signalName(sig syscall.Signal) string {
	return map[syscall.Signal]string{syscall.SIGINT: "SIGINT", syscall.SIGQUIT: "SIGQUIT", syscall.SIGKILL: "SIGKILL", syscall.SIGTERM: "SIGTERM"}[sig]
}

func (g group) signalAll(syscall.Signal) { g.release() }

var ntdll = windows.NewLazySystemDLL("ntdll.dll")

// pause suspends only the first process.
func (g group) pause(on bool) {
	_, _, _ = ntdll.NewProc(map[bool]string{true: "NtSuspendProcess", false: "NtResumeProcess"}[on]).Call(uintptr(g.process))
}

func (g group) release() {
	g.once.Do(func() { _, _ = windows.CloseHandle(g.job), windows.CloseHandle(g.process) })
}

// removeAfterCrash does nothing here: Windows cleans its folder for temporary files.
func removeAfterCrash(string) (dismiss func()) { return func() {} }
