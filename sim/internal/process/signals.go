//go:build detruntime

package process

import (
	"os"
	_ "os/signal" // it has detOnSignalChange
	"slices"
	"sync"
	"syscall"
	_ "unsafe" // for go:linkname
)

// termination is what a process does with SIGTERM. Only its bubble uses it, but the race detector needs the mutex.
type termination struct {
	sync.Mutex
	channels []chan<- os.Signal
	pending  bool
}

// terminations has them by process.
var terminations sync.Map

func terminationOf(id uint32) *termination {
	t, _ := terminations.LoadOrStore(id, new(termination))
	return t.(*termination)
}

func init() {
	terminations.Delete(uint32(0)) // the first use takes a random number, which must not be one of a bubble
	detOnSignalChange(func(c chan<- os.Signal, signals []os.Signal, wanted bool) {
		if Current() == 0 || len(signals) > 0 && !slices.Contains(signals, os.Signal(syscall.SIGTERM)) {
			return
		}
		t := terminationOf(Current())
		t.Lock()
		defer t.Unlock()
		t.channels = slices.DeleteFunc(t.channels, func(old chan<- os.Signal) bool { return c == nil || old == c })
		if wanted {
			t.channels = append(t.channels, c)
		}
		if t.pending {
			t.send()
		}
	})
}

// Terminate sends SIGTERM to a process.
func Terminate(id uint32) {
	t := terminationOf(id)
	t.Lock()
	defer t.Unlock()
	t.send()
}

func (t *termination) send() {
	isEarly := t.pending
	t.pending = len(t.channels) == 0
	for _, c := range t.channels {
		if isEarly { // the caller of Notify does not receive yet, and its channel may have no buffer
			go func() { c <- syscall.SIGTERM }()
			continue
		}
		select {
		case c <- syscall.SIGTERM:
		default:
		}
	}
}

//go:linkname detOnSignalChange os/signal.detOnChange
func detOnSignalChange(f func(c chan<- os.Signal, signals []os.Signal, wanted bool))
