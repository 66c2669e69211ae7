//go:build linux && amd64 && !detruntime

package process

import (
	"context"
	"errors"
	"net"
	"testing"
	"testing/synctest"
)

type refusingNetwork struct{ Network }

var errSimulated = errors.New("the simulated network has got the dial")

func (refusingNetwork) Dial(context.Context, string, string) (net.Conn, bool, error) {
	return nil, true, errSimulated
}

func TestOnlyDialsOfABubbleAreRedirected(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	redirected := RedirectDials()
	if !redirected {
		t.Skip("this kernel lets only a debugger change code")
	}
	UseNetwork(refusingNetwork{})
	defer network.Store(nil)
	synctest.Test(t, func(t *testing.T) {
		_, err := net.Dial("tcp", l.Addr().String())
		if !errors.Is(err, errSimulated) {
			t.Errorf("in the bubble: %v", err)
		}
	})
	c, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	c.Close()
}
