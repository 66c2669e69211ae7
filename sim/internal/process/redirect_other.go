//go:build !linux || !amd64 || detruntime

package process

// RedirectDials reports whether net.Dialer uses the Network of UseNetwork; see redirect.go.
func RedirectDials() bool { return CanKill }
