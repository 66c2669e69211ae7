package linux

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// FixedAddresses says at which addresses of their own programs have reached the brokers in virtual time.
type FixedAddresses struct {
	Localhost bool // localhost:9092
	Alias     bool // a host name such as kafka
}

// CheckRealTime returns an error if these addresses would not lead to the cluster of a run in real time. They may lead to another.
func (a FixedAddresses) CheckRealTime() error {
	if a.Alias {
		return errors.New("a program reaches the brokers at a host name that exists only in virtual time; give it {{brokers}}")
	} else if !a.Localhost {
		return nil
	}
	l, err := net.Listen("tcp", sharedAddress)
	if err != nil {
		return fmt.Errorf("a program uses localhost:%d, and another program has that port", kafkaPort)
	}
	return l.Close()
}

// sharedAddress is where all machines reach the cluster in real time.
var sharedAddress = fmt.Sprint("127.0.0.1:", kafkaPort)

// gatewayOf returns the gateway of the machine whose program has dialled from an address, so that faults of that machine hit the
// connection. Only Linux shows this; elsewhere the result is nil.
func (r *realTime) gatewayOf(from netip.AddrPort) *gateway {
	sockets := socketsBetween(from.Port(), kafkaPort)
	for _, c := range r.computers {
		if slices.ContainsFunc(c.processes, func(p *realProcess) bool { return hasSocket(strconv.Itoa(p.pid), sockets) }) {
			return c.gateway
		}
	}
	return nil
}

// socketsBetween returns the TCP sockets with a local and a remote port, as the links in /proc/PID/fd name them.
func socketsBetween(local, remote uint16) (names []string) {
	const localColumn, remoteColumn, inodeColumn = 1, 2, 9
	for _, file := range []string{"/proc/net/tcp", "/proc/net/tcp6"} {
		table, _ := os.ReadFile(file)
		for line := range strings.Lines(string(table)) {
			f := strings.Fields(line)
			if len(f) > inodeColumn && strings.HasSuffix(f[localColumn], fmt.Sprintf(":%04X", local)) && strings.HasSuffix(f[remoteColumn], fmt.Sprintf(":%04X", remote)) {
				names = append(names, "socket:["+f[inodeColumn]+"]")
			}
		}
	}
	return names
}

// hasSocket reports whether a process or one of its descendants has one of some sockets.
func hasSocket(pid string, sockets []string) bool {
	files, _ := filepath.Glob("/proc/" + pid + "/fd/*")
	for _, file := range files {
		if target, _ := os.Readlink(file); slices.Contains(sockets, target) {
			return true
		}
	}
	lists, _ := filepath.Glob("/proc/" + pid + "/task/*/children")
	return slices.ContainsFunc(lists, func(list string) bool {
		children, _ := os.ReadFile(list)
		return slices.ContainsFunc(strings.Fields(string(children)), func(child string) bool { return hasSocket(child, sockets) })
	})
}
