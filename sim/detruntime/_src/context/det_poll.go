package context

import _ "unsafe" // for go:linkname

//go:linkname detPoll runtime.detPoll
func detPoll()
