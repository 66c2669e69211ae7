package engine_test

import (
	"testing"

	"trial/engine"
)

// A buffer that has grown must be used again, even if later requests are as small as the first.
// Otherwise the pool would keep one more buffer for each response.
func TestPoolReusesBuffersThatGrew(t *testing.T) {
	var p engine.Pool
	first := p.Get(512)
	first.B = append(first.B, make([]byte, 3000)...)
	p.Put(first)
	if got := p.Get(512); got != first {
		t.Error("the pool makes a buffer beside one that is large enough")
	}
	large := p.Get(1 << 20)
	p.Put(large)
	if got := p.Get(512); got == large {
		t.Error("a small frame gets a buffer of 1 MiB")
	}
}
