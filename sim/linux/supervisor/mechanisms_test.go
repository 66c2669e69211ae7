//go:build linux && (amd64 || arm64)

package supervisor

import (
	"slices"
	"testing"

	"golang.org/x/sys/unix"

	"trial/sim/testkit/faultyhost"
)

func TestATrapWithoutEffectIsNamed(t *testing.T) {
	faultyhost.Run(t, faultyhost.CounterTrap(), func() {
		if got := MissingMechanisms(); !slices.Contains(got, counterTrap) {
			t.Errorf("%v, %v", got, Available())
		}
	})
}

func TestNoProgramRunsUnderAFilterWithoutEffect(t *testing.T) {
	faultyhost.Run(t, faultyhost.Call{Number: unix.SYS_SECCOMP, First: unix.SECCOMP_SET_MODE_FILTER}, func() {
		_, err := New(Config{})
		if err == nil || err.Error() != callStops.Note() || Available() == nil {
			t.Error(err)
		}
	})
}

func TestTheProbeSeesAnotherLayout(t *testing.T) {
	l := newLab(t, Config{}, newDir(t))
	defer l.Close()
	first := ok(l.m.Start(Command{Args: self().Args, Dir: "/"})).threads[0]
	_, _, vector := first.startLists()
	first.store64(vector, 0, 0)
	first.syscall(unix.SYS_MUNMAP, sharedAt+sharedSize, memoryEnd-sharedAt-sharedSize)
	hasVDSO, isFixed := first.hasOwnVDSO(), first.hasFixedAddresses()
	if hasVDSO || isFixed {
		t.Errorf("vDSO: %v, fixed addresses: %v", hasVDSO, isFixed)
	}
}
