package net

import (
	"context"
	"errors"
	"internal/stringslite"
	_ "unsafe" // for go:linkname
)

// detNetwork is a part of Network in trial/sim/internal/process, which describes the methods.
type detNetwork interface {
	Dial(ctx context.Context, network, address string) (c Conn, simulated bool, err error)
	Listen(network, address string) (l Listener, simulated bool, err error)
	Lookup(host string) IP
	Host(ip IP) string
}

//go:linkname runtime_detNetwork runtime.detNetwork
func runtime_detNetwork() any

// detCurrent returns the simulated network of the caller, or nil.
func detCurrent() detNetwork {
	n, _ := runtime_detNetwork().(detNetwork)
	return n
}

func detIsTCP(network string) bool { return network == "tcp" || network == "tcp4" || network == "tcp6" }

func detDial(ctx context.Context, network, address string) (c Conn, simulated bool, err error) {
	if n := detCurrent(); n != nil && detIsTCP(network) {
		return n.Dial(ctx, network, address)
	}
	return nil, false, nil
}

func detListen(network, address string) (l Listener, simulated bool, err error) {
	if n := detCurrent(); n != nil && detIsTCP(network) {
		return n.Listen(network, address)
	}
	return nil, false, nil
}

// detCheckReal returns an error if a real socket is about to connect to a simulated host. DialTCP must return a
// real socket, and UDP is not simulated.
func detCheckReal(remote Addr) error {
	n := detCurrent()
	if n == nil || remote == nil {
		return nil
	}
	ip, _, _ := SplitHostPort(remote.String())
	if host := n.Host(ParseIP(ip)); host != "" {
		return errors.New(host + " is a simulated host: use net.Dial or Dialer.DialContext with the network tcp")
	}
	return nil
}

// detLookupIP returns nil if the real resolver must look for the host. The result for localhost is fixed, so that a
// run does not depend on /etc/hosts.
func detLookupIP(host string) []IPAddr {
	n := detCurrent()
	if n == nil {
		return nil
	}
	if stringslite.TrimSuffix(host, ".") == "localhost" {
		return []IPAddr{{IP: IPv4(127, 0, 0, 1)}, {IP: ParseIP("::1")}}
	}
	if ip := n.Lookup(host); ip != nil {
		return []IPAddr{{IP: ip}}
	}
	return nil
}

func detLookupHost(host string) (addrs []string) {
	for _, a := range detLookupIP(host) {
		addrs = append(addrs, a.IP.String())
	}
	return addrs
}

// detLookupAddr is the inverse of detLookupHost. It is empty for other addresses.
func detLookupAddr(addr string) string {
	n := detCurrent()
	switch {
	case n == nil:
		return ""
	case addr == "127.0.0.1" || addr == "::1":
		return "localhost"
	}
	return n.Host(ParseIP(addr))
}

// detHasNoRecords reports whether a name belongs to a simulated host, as _grpc_config.payments-1 does.
func detHasNoRecords(name string) bool {
	for stringslite.HasPrefix(name, "_") {
		_, name, _ = stringslite.Cut(name, ".")
	}
	return detLookupIP(name) != nil
}
