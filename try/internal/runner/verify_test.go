package runner

import (
	"strings"
	"testing"

	"trial/sim/linux/supervisor"
)

func TestTwoRunsDifferInTheWholeDataOfACall(t *testing.T) {
	call := func(end string) event {
		return newEvent(supervisor.Event{Machine: "app-1", Call: "write", Data: []byte(strings.Repeat("x", 100) + end)})
	}
	if a := call("a"); !a.equal(call("a")) || a.equal(call("b")) || a.equal(event{}) {
		t.Errorf("%v", a)
	}
}
