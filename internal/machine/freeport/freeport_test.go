package freeport

import (
	"net"
	"testing"
)

func reserve(t *testing.T, distances ...int) *Port {
	t.Helper()
	p, err := Reserve(distances...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Release)
	return p
}

func TestAServerCanListenOnEachReservedPort(t *testing.T) {
	p := reserve(t, 1, 1000)
	for _, addr := range []string{p.Addr(), address(p.Number + 1), address(p.Number + 1000)} {
		l, err := net.Listen("tcp", addr)
		if err != nil {
			t.Fatal(err)
		}
		l.Close()
	}
}

func TestAPortIsReservedOnce(t *testing.T) {
	p := reserve(t, 1000)
	for _, d := range []int{0, 1000} {
		if other := (&Port{Number: p.Number + d}); other.lock(nil) == nil {
			other.Release()
			t.Errorf("port %d is reserved twice", other.Number)
		}
	}
	p.Release()
	if err := p.lock([]int{1000}); err != nil {
		t.Errorf("after the release: %v", err)
	}
}

func TestAPortWithAListenerIsNotReserved(t *testing.T) {
	p := reserve(t, 1)
	l, err := net.Listen("tcp", address(p.Number+1))
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	p.Release()
	if p.lock([]int{1}) == nil {
		t.Error("a port with a listener is reserved")
	}
	if err := p.lock(nil); err != nil {
		t.Errorf("the failed attempt has kept a port: %v", err)
	}
}
