//go:build !linux || !(amd64 || arm64)

package supervisor

import "context"

// Snapshot makes no copies on this system.
type Snapshot struct {
	_ byte // without a size, two snapshots could have one address
}

// Branch is always nil on this system, which is a cold run.
type Branch struct{}

// Run calls f with nil.
func (*Snapshot) Run(_ context.Context, f func(*Branch)) error {
	f(nil)
	return nil
}

// RunOn is Run.
func (sn *Snapshot) RunOn(ctx context.Context, _ *Snapshot, f func(*Branch)) error {
	return sn.Run(ctx, f)
}

// BasePoint does nothing.
func (*Branch) BasePoint(uint64) error { return nil }

// Ready returns false.
func (*Snapshot) Ready() bool { return false }

// Err returns nil, because no run has tried to make a copy.
func (*Snapshot) Err() error { return nil }

// Release does nothing.
func (*Snapshot) Release() {}

// Point does nothing.
func (*Branch) Point(uint64) error { return nil }

// IsCopy returns false.
func (*Branch) IsCopy() bool { return false }
