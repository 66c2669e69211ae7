package signal

import (
	"os"
	_ "unsafe" // for go:linkname
)

// detHook is called when signals begin or cease to go to a channel. A nil channel and an empty list stand for all of them.
var detHook = func(c chan<- os.Signal, signals []os.Signal, wanted bool) {}

//go:linkname detOnChange
func detOnChange(f func(c chan<- os.Signal, signals []os.Signal, wanted bool)) { detHook = f }
