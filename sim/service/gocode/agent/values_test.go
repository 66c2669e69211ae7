//go:build linux

package agent

import (
	"syscall"
	"testing"
)

func TestUnreadableMemoryDoesNotEndTheProgram(t *testing.T) {
	data, err := syscall.Mmap(-1, 0, 4096, syscall.PROT_NONE, syscall.MAP_ANON|syscall.MAP_PRIVATE)
	if err != nil {
		t.Fatal(err)
	}
	defer syscall.Munmap(data)
	if fields := valuesOf([]any{data}); fields != "" {
		t.Errorf("it has read %s", fields)
	}
}
