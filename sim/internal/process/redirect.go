//go:build linux && amd64 && !detruntime

package process

import (
	"context"
	"net"
	"net/netip"
	"reflect"
	"strings"
	"sync"
	"time"
)

// RedirectDials lets net.Dialer use the Network of UseNetwork with Go's own runtime, and reports whether it does. It is for debuggers,
// which stop only in the binary that they have built. As they do for a breakpoint, it overwrites the first instruction of a function.
var RedirectDials = sync.OnceValue(func() bool {
	const jump = 0xe9
	return patch(reflect.ValueOf((*net.Dialer).DialContext).Pointer(), jump, dial)
})

// dial replaces Dialer.DialContext, and so cannot call it.
func dial(d *net.Dialer, ctx context.Context, kind, address string) (net.Conn, error) {
	if d.Timeout > 0 {
		limited, cancel := context.WithTimeout(ctx, d.Timeout)
		defer cancel()
		ctx = limited
	}
	now := time.Now()
	inBubble := now == now.Round(0) // only the real clock has a monotonic part
	if n := network.Load(); n != nil && inBubble && strings.HasPrefix(kind, "tcp") {
		c, simulated, err := (*n).Dial(ctx, kind, address)
		if simulated {
			return c, err
		}
	}
	c, err := dialReal(ctx, d, kind, address)
	if err != nil {
		return nil, err
	}
	return c, nil
}

func dialReal(ctx context.Context, d *net.Dialer, kind, address string) (net.Conn, error) {
	if strings.HasPrefix(kind, "unix") {
		return d.DialUnix(ctx, kind, nil, &net.UnixAddr{Name: address, Net: kind})
	}
	to, err := net.ResolveTCPAddr("tcp", address)
	if err != nil {
		return nil, err
	}
	if strings.HasPrefix(kind, "udp") {
		return d.DialUDP(ctx, kind, netip.AddrPort{}, to.AddrPort())
	}
	return d.DialTCP(ctx, kind, netip.AddrPort{}, to.AddrPort())
}
