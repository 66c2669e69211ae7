//go:build linux && (amd64 || arm64)

package supervisor

import (
	"os"
	"testing"

	"golang.org/x/sys/unix"
)

func TestAClaimedProcessorIsTheLastChoice(t *testing.T) {
	first := 512 + 2*(os.Getpid()%256) // other tests run on the real ones
	var allowed unix.CPUSet
	allowed.Set(first)
	allowed.Set(first + 1)
	pinned.Lock()
	defer pinned.Unlock()
	for _, want := range []int{first, first + 1, first} {
		cpu, claim := chooseProcessor(&allowed, first)
		t.Cleanup(func() { _ = claim.Close() })
		if cpu != want {
			t.Errorf("processor %d, want %d", cpu, want)
		}
	}
}
