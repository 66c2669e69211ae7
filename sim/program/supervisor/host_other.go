//go:build !linux || !(amd64 || arm64)

package supervisor

// RelaxTimers does nothing on this system.
func RelaxTimers() (restore func()) { return func() {} }
