//go:build detruntime

package process

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// oneHost is a network with the host "shop". Its dials wait for their context, and its listeners fail.
type oneHost struct{ calls []string }

var (
	shopIP       = net.IPv4(198, 51, 100, 1)
	errSimulated = errors.New("simulated")
)

func (n *oneHost) Dial(ctx context.Context, _, address string) (net.Conn, bool, error) {
	n.calls = append(n.calls, fmt.Sprint(Current(), " dials ", address))
	if !strings.HasPrefix(address, "shop:") {
		return nil, false, nil
	}
	<-ctx.Done()
	return nil, true, errSimulated
}

func (n *oneHost) Listen(_, address string) (net.Listener, bool, error) {
	n.calls = append(n.calls, fmt.Sprint(Current(), " listens at ", address))
	return nil, true, errSimulated
}

func (*oneHost) Lookup(host string) net.IP {
	if host == "shop" {
		return shopIP
	}
	return nil
}

func (*oneHost) Host(ip net.IP) string {
	if ip.Equal(shopIP) {
		return "shop"
	}
	return ""
}

func (*oneHost) Private(_ any, create func() any) any { return create() }

// noDNS is a resolver that reaches no server.
var noDNS = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) { return nil, errors.New("no DNS") }}

func TestPackageNetUsesTheNetworkOfTheBubble(t *testing.T) {
	inBubble(t, 1, func(t *testing.T) {
		n := &oneHost{}
		UseNetwork(n)
		Start(7, func() {
			begun := time.Now()
			_, err := (&net.Dialer{Timeout: time.Second, Resolver: noDNS}).Dial("tcp", "shop:80")
			if err != errSimulated || time.Since(begun) != time.Second {
				t.Errorf("a dial with a timeout: %v after %v", err, time.Since(begun))
			}
		})
		time.Sleep(time.Minute)
		if _, err := net.Listen("tcp", "127.0.0.1:0"); err != errSimulated {
			t.Errorf("listen: %v", err)
		}
		if want := []string{"7 dials shop:80", "0 listens at 127.0.0.1:0"}; !slices.Equal(n.calls, want) {
			t.Errorf("the network got %q, want %q", n.calls, want)
		}
	})
}

func TestSimulatedHostsHaveAddresses(t *testing.T) {
	inBubble(t, 1, func(t *testing.T) {
		UseNetwork(&oneHost{})
		ctx := t.Context()
		for _, c := range []struct{ got, want string }{
			{fmt.Sprint(noDNS.LookupHost(ctx, "shop")), "[198.51.100.1] <nil>"},
			{fmt.Sprint(noDNS.LookupIP(ctx, "ip4", "shop")), "[198.51.100.1] <nil>"},
			{fmt.Sprint(noDNS.LookupAddr(ctx, "198.51.100.1")), "[shop] <nil>"},
			{fmt.Sprint(noDNS.LookupHost(ctx, "localhost")), "[127.0.0.1 ::1] <nil>"},
			{fmt.Sprint(noDNS.LookupTXT(ctx, "_grpc_config.shop")), "[] lookup _grpc_config.shop: no such host"},
		} {
			if c.got != c.want {
				t.Errorf("got %s, want %s", c.got, c.want)
			}
		}
	})
}

// greeter starts a real server outside of bubbles and returns its address.
func greeter(t *testing.T) *net.TCPAddr {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { check(t, l.Close()) })
	go func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			_, _ = io.WriteString(c, "hello")
			_ = c.Close()
		}
	}()
	return l.Addr().(*net.TCPAddr)
}

func TestOtherDialsUseRealSockets(t *testing.T) {
	server := greeter(t)
	greeted := func(t *testing.T) {
		c, err := net.Dial("tcp", server.String())
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		if got, err := io.ReadAll(c); string(got) != "hello" {
			t.Errorf("got %q, %v", got, err)
		}
	}
	n := &oneHost{}
	inBubble(t, 1, func(t *testing.T) { UseNetwork(n); greeted(t) })
	inBubble(t, 1, greeted)
	synctest.Test(t, greeted)
	greeted(t)
	if len(n.calls) != 1 {
		t.Errorf("only one bubble has the network, but it got %q", n.calls)
	}
}

// everywhere is a network in which every IP address belongs to a simulated host.
type everywhere struct{ oneHost }

func (*everywhere) Host(net.IP) string { return "shop" }

func TestNoRealSocketConnectsToASimulatedHost(t *testing.T) {
	server := greeter(t)
	inBubble(t, 1, func(t *testing.T) {
		UseNetwork(&everywhere{})
		if _, err := net.DialTCP("tcp", nil, server); err == nil || !strings.Contains(err.Error(), "shop is a simulated host: use net.Dial") {
			t.Errorf("DialTCP: %v", err)
		}
	})
}
