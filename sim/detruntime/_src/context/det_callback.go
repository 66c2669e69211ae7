package context

import _ "unsafe" // for go:linkname

//go:linkname runtime_detProcessNow runtime.detProcessNow
func runtime_detProcessNow() uint32

//go:linkname runtime_detCallback runtime.detCallback
func runtime_detCallback(process uint32) bool

// detCallback makes f run in the process that registers it. If the process has ended, f does not run.
func detCallback(f func()) func() {
	process := runtime_detProcessNow()
	if process == 0 {
		return f
	}
	return func() {
		if runtime_detCallback(process) {
			f()
		}
	}
}
