// Package freeport reserves TCP ports on loopback for servers whose address must be known before they listen.
//
// A port that a listener on port 0 has found is not safe for that: once it is closed, the system can give it to any
// other socket. The ports of this package are below those that systems assign, so they also stay free while a server
// is down.
//
// Not here: servers that can listen on port 0 and then report their address.
package freeport

import (
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"strconv"
)

// Linux assigns ports from 32768, macOS and Windows from 49152.
const lowest, count = 10_000, 20_000

// Port is a reserved port.
type Port struct {
	Number int
	// locks are UDP sockets with the reserved numbers. They exclude other reservations, also those of other
	// processes, and do not hinder a TCP listener.
	locks []io.Closer
}

// Reserve reserves a free port, and with it the ports at the given distances above it.
func Reserve(distances ...int) (*Port, error) {
	var err error
	for range 1000 {
		p := &Port{Number: lowest + rand.IntN(count)}
		if err = p.lock(distances); err == nil {
			return p, nil
		}
	}
	return nil, fmt.Errorf("no port from %d to %d is free: %w", lowest, lowest+count-1, err)
}

// lock reserves all ports or none.
func (p *Port) lock(distances []int) error {
	for _, d := range append([]int{0}, distances...) {
		if err := p.lockOne(address(p.Number + d)); err != nil {
			p.Release()
			return err
		}
	}
	return nil
}

func (p *Port) lockOne(addr string) error {
	lock, err := net.ListenPacket("udp", addr)
	if err != nil {
		return err
	}
	p.locks = append(p.locks, lock)
	l, err := net.Listen("tcp", addr)
	if err != nil {
		return err
	}
	return l.Close()
}

// Addr returns the port as "host:port".
func (p *Port) Addr() string { return address(p.Number) }

// Release ends the reservation.
func (p *Port) Release() {
	for _, l := range p.locks {
		_ = l.Close() // nothing was sent
	}
	p.locks = nil
}

func address(port int) string { return "127.0.0.1:" + strconv.Itoa(port) }

// T is the part of testing.TB that Addrs needs.
type T interface {
	Helper()
	Fatal(...any)
	Cleanup(func())
}

// Addrs returns n addresses that are reserved until the end of a test. The distances are those of Reserve.
func Addrs(t T, n int, distances ...int) (addrs []string) {
	t.Helper()
	for range n {
		p, err := Reserve(distances...)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(p.Release)
		addrs = append(addrs, p.Addr())
	}
	return addrs
}
