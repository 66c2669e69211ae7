//go:build !linux || !(amd64 || arm64)

package supervisor

// RelaxTimers does nothing on this system.
func RelaxTimers() (restore func()) { return func() {} }

// MissingMechanisms returns nil, because no program runs in virtual time on this system.
func MissingMechanisms() []Mechanism { return nil }
