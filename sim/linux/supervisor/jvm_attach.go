//go:build linux && (amd64 || arm64)

package supervisor

import (
	"fmt"
	"net/netip"
	"regexp"
	"strings"

	"golang.org/x/sys/unix"
)

// The dump that HotSpot prints at SIGQUIT lacks virtual threads. This file does what "jcmd PID Thread.dump_to_file" does, inside the
// simulated machine. That needs neither the agent nor jcmd, which most images lack.

// hasVirtualThreads matches a thread in the dumps of Java 19 and later. The version in a dump is no help: Java 8 calls itself 25.
var hasVirtualThreads = regexp.MustCompile(`" #\d+ \[\d+\] `)

const (
	// dumpRequest has the version of the attach protocol, the operation, and its three arguments.
	dumpRequest = "1\x00jcmd\x00Thread.dump_to_file -overwrite /dev/stdout\x00\x00\x00"
	// longestVirtualDump has room for about 200,000 threads.
	longestVirtualDump = 256 << 20
)

// virtualThreads returns a dump of all threads of a JVM. It is incomplete if the JVM refuses or doesn't respond.
func (p *Process) virtualThreads() (text string, complete bool) {
	if p.attachListener() == nil {
		p.capture(1, longestDump, p.startAttachListener)
	}
	var client *socket
	text = p.capture(1, longestVirtualDump, func() {
		if listener := p.attachListener(); listener != nil {
			client = p.m.newSocket(unix.AF_UNIX, unix.SOCK_STREAM, p.id)
			join(client, listener.admit(netip.AddrPort{}, netip.AddrPort{}))
			client.postStream(message{data: []byte(dumpRequest), sender: p.id})
		}
	})
	if client == nil || client.buffered == 0 {
		return text, false
	}
	reply, _ := client.front(client.buffered)
	return text, strings.HasPrefix(string(reply.data), "0\nCreated ") // the status is also 0 if the command has failed
}

// attachListener returns the socket at which the JVM takes commands, or nil.
func (p *Process) attachListener() *socket {
	f, _ := p.m.walk(nil, p.m.root, fmt.Sprint("/tmp/.java_pid", p.id), true)
	if f.inode == nil || f.inode.socket == nil || f.inode.socket.state != listening {
		return nil
	}
	return f.inode.socket
}

// startAttachListener creates the file with which SIGQUIT makes the JVM listen.
func (p *Process) startAttachListener() {
	f, no := p.m.walk(nil, p.m.root, fmt.Sprint("/tmp/.attach_pid", p.id), false)
	if no != 0 {
		return
	}
	trigger := p.m.newInode(unix.S_IFREG | 0o600)
	trigger.text = func(*thread) string { return "" }
	f.dir.put(f.name, trigger)
	p.askForStacks(JVM)
}
