//go:build unix

package child

import (
	"net/netip"
	"path/filepath"
	"syscall"
)

// realPeers returns the addresses to which this process has real connections, such as those of a pool from before the run.
func realPeers() (list []string) {
	const firstFile, usualFiles = 3, 256
	for fd := firstFile; fd < usualFiles; fd++ {
		peer, _ := syscall.Getpeername(fd) // most numbers are no sockets
		switch peer := peer.(type) {
		case *syscall.SockaddrInet4:
			list = append(list, netip.AddrPortFrom(netip.AddrFrom4(peer.Addr), uint16(peer.Port)).String())
		case *syscall.SockaddrInet6:
			list = append(list, netip.AddrPortFrom(netip.AddrFrom16(peer.Addr), uint16(peer.Port)).String())
		case *syscall.SockaddrUnix:
			if filepath.IsAbs(peer.Name) {
				list = append(list, peer.Name)
			}
		}
	}
	return list
}
