package linux

import (
	"fmt"
	"strconv"
	"strings"
	"syscall"
)

// Signal is a signal with its name.
type Signal struct {
	Name   string
	Number syscall.Signal
}

var terminate = Signal{"SIGTERM", syscall.SIGTERM}

// ParseSignal takes the forms of Compose: SIGINT, INT or 2.
func ParseSignal(text string) (Signal, error) {
	name := "SIG" + strings.TrimPrefix(strings.ToUpper(text), "SIG")
	for number := syscall.Signal(1); number < 32; number++ {
		if known := signalName(number); known != "" && (known == name || text == strconv.Itoa(int(number))) {
			return Signal{known, number}, nil
		}
	}
	return Signal{}, fmt.Errorf("this system has no signal %q; write one such as SIGTERM or SIGINT", text)
}
