//go:build !(detruntime && linux)

package process

// Disk tracks the files that the processes of one machine have written and not synced. Like the kernel's page cache, it outlives
// a killed process. It sees nothing without Linux and the patched runtime.
type Disk struct{}

// Attach makes d track the calling process.
func (d *Disk) Attach() {}

// TakeUnsynced returns the paths of the unsynced files that still exist, and forgets them.
func (d *Disk) TakeUnsynced() []string { return nil }
