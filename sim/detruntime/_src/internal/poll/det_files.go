package poll

import _ "unsafe" // for go:linkname

// detFileHook is called with a function that closes a new descriptor, and with nil before a descriptor is closed.
var detFileHook func(fd int, close func())

//go:linkname detOnFile
func detOnFile(f func(fd int, close func())) { detFileHook = f }
