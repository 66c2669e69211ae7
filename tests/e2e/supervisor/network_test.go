//go:build linux && (amd64 || arm64)

package supervisor_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"trial/sim/linux/supervisor"
)

var _ = addGuests(map[string]func(){
	"resolver": resolverGuest, "liveness": livenessGuest, "udp-echo": udpEchoGuest, "udp-client": udpClientGuest, "dual-stack": dualStackGuest,
	"short-waits": shortWaitsGuest,
})

// faultyNetwork has one connection, whose other side never writes. fault says how the path behaves at a time.
type faultyNetwork struct {
	noNetwork
	l     *lab
	fault func(at time.Duration) supervisor.Probe
}

func (n *faultyNetwork) Dial(_, _ netip.AddrPort, p supervisor.Peer) supervisor.Conn {
	if !n.Probe().Silent {
		n.l.at(n.l.Now()+time.Millisecond, p.Opened)
	}
	return n
}

func (n *faultyNetwork) Path(to netip.Addr) supervisor.Path {
	open := !n.Probe().Silent
	return when(to.As4()[0] == 10, supervisor.Path{Known: true, Out: open, Back: open, Latency: time.Millisecond})
}

func (n *faultyNetwork) Probe() supervisor.Probe { return n.fault(n.l.Now()) }
func (*faultyNetwork) Write([]byte)              {}
func (*faultyNetwork) Unsent() int               { return 0 }
func (*faultyNetwork) SetReading(bool)           {}
func (*faultyNetwork) CloseWrite()               {}
func (*faultyNetwork) Close(bool)                {}

func newFaultyLab(t *testing.T, fault func(time.Duration) supervisor.Probe) *lab {
	n := &faultyNetwork{fault: fault}
	n.l = newLab(t, supervisor.Config{}, newDir(t), func(m *supervisor.MachineConfig) { m.Net = n })
	return n.l
}

func during(from, to time.Duration, p supervisor.Probe) func(time.Duration) supervisor.Probe {
	return func(at time.Duration) supervisor.Probe { return when(at >= from && at < to, p) }
}

// livenessGuest connects, writes at a second of its arguments if that is not 0, and reads for ten minutes.
func livenessGuest() {
	number := func(i int) int { return ok(strconv.Atoi(os.Args[3+i])) }
	begin, s := time.Now(), newSock("10.0.0.2", unix.SOCK_STREAM)
	s.set(unix.SOL_SOCKET, unix.SO_KEEPALIVE, number(0))
	s.set(unix.SOL_TCP, unix.TCP_KEEPIDLE, 10)
	s.set(unix.SOL_TCP, unix.TCP_KEEPINTVL, 2)
	s.set(unix.SOL_TCP, unix.TCP_KEEPCNT, 3)
	s.set(unix.SOL_TCP, unix.TCP_USER_TIMEOUT, 1000*number(1))
	ok(0, unix.SetsockoptTimeval(int(s), unix.SOL_SOCKET, unix.SO_RCVTIMEO, &unix.Timeval{Sec: 600}))
	err := unix.Connect(int(s), sockaddr("10.0.0.2", 80))
	if err == nil && number(2) > 0 {
		time.Sleep(time.Duration(number(2)) * time.Second)
		s.write("x")
	}
	if err == nil {
		_, err = unix.Read(int(s), make([]byte, 1))
	}
	if errors.Is(err, unix.EAGAIN) {
		fmt.Print("alive")
		return
	}
	fmt.Print(err, " after ", time.Since(begin).Round(time.Second))
}

func TestKeepaliveAndUserTimeout(t *testing.T) {
	const s = time.Second
	cut := during(s, time.Hour, supervisor.Probe{Silent: true})
	for _, c := range []struct {
		name  string
		args  string // keepalive, user timeout, time of a write
		fault func(time.Duration) supervisor.Probe
		want  string
	}{
		{"healthy", "1 4 2", during(0, 0, supervisor.Probe{}), "alive"},
		{"slow", "1 4 2", during(s, time.Hour, supervisor.Probe{InFlight: true}), "alive"},
		{"no options", "0 0 2", cut, "alive"},
		{"idle", "1 0 0", cut, "connection timed out after 16s"},
		{"the cut ends between probes", "1 0 0", during(s, 13*s, supervisor.Probe{Silent: true}), "alive"},
		{"the user timeout replaces the count", "1 30 0", cut, "connection timed out after 30s"},
		{"no probe while data waits", "1 0 2", cut, "alive"},
		{"data waits", "0 4 2", cut, "connection timed out after 6s"},
		{"data gets through in time", "0 4 2", during(s, 5*s, supervisor.Probe{Silent: true}), "alive"},
		{"data was acknowledged before the cut", "0 4 2", during(2100*time.Millisecond, time.Hour, supervisor.Probe{Silent: true}), "alive"},
		{"the peer has restarted", "1 0 0", during(s, time.Hour, supervisor.Probe{Reset: true}), "connection reset by peer after 10s"},
		{"connect", "0 4 0", during(0, time.Hour, supervisor.Probe{Silent: true}), "connection timed out after 4s"},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := newFaultyLab(t, c.fault)
			defer l.Close()
			if got := strings.TrimSpace(l.run(strings.Fields("liveness " + c.args)...)); got != c.want {
				t.Errorf("%q, want %q", got, c.want)
			}
		})
	}
}

func udpEchoGuest() {
	c, b := ok(net.ListenPacket("udp", ":8125")), make([]byte, 99)
	for {
		n, from, _ := c.ReadFrom(b)
		ok(c.WriteTo(append(b[:n], " from "+from.(*net.UDPAddr).IP.String()...), from))
	}
}

func udpClientGuest() {
	for _, to := range []string{"10.0.0.2:8125", "10.0.0.2:8125", "10.0.0.2:9", "192.0.2.1:8125"} {
		time.Sleep(time.Second)
		c, b := ok(net.Dial("udp", to)), make([]byte, 99)
		_ = c.SetDeadline(time.Now().Add(time.Second))
		ok(c.Write([]byte("ping")))
		n, err := c.Read(b)
		say(string(b[:n]), errors.Unwrap(err))
	}
}

func TestDatagramsReachOtherMachines(t *testing.T) {
	l := newFaultyLab(t, during(1500*time.Millisecond, 2500*time.Millisecond, supervisor.Probe{Silent: true}))
	defer l.Close()
	other := l.NewMachine(supervisor.MachineConfig{Name: "other", IP: netip.MustParseAddr("10.0.0.2"), Net: l.machine.Net})
	ok(other.Start(supervisor.Command{Args: self("udp-echo").Args, Dir: "/", Output: func(int, string) {}}))
	if got, want := l.run("udp-client"), "ping from 10.0.0.1: <nil>\n: i/o timeout\n: connection refused\n: i/o timeout\n"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	if got, want := l.Ignored(), []string{"datagrams to addresses outside the simulation"}; !slices.Equal(got, want) {
		t.Errorf("ignored: %q, want %q", got, want)
	}
}

func resolverGuest() {
	// The first lookup reads /etc/hosts. Without the file the others must ask the server.
	fmt.Println(net.LookupHost("localhost"))
	ok(0, os.Remove("/etc/hosts"))
	time.Sleep(time.Minute)
	overTCP := &net.Resolver{PreferGo: true, Dial: func(_ context.Context, _, server string) (net.Conn, error) { return net.Dial("tcp", server) }}
	for _, r := range []*net.Resolver{{PreferGo: true}, overTCP} {
		for _, name := range []string{"DB", "many", "example.org", "a.invalid"} {
			addresses, err := r.LookupHost(context.Background(), name)
			missing, _ := errors.AsType[*net.DNSError](err)
			fmt.Println(name, len(addresses), addresses[:min(len(addresses), 2)], missing != nil && missing.IsNotFound)
		}
		fmt.Println(r.LookupAddr(context.Background(), "10.0.0.3"))
		_, _ = r.LookupAddr(context.Background(), "10.9.9.9")
		_, _ = r.LookupTXT(context.Background(), "_grpc_config.db")
	}
}

func TestTheNameServerKnowsTheHosts(t *testing.T) {
	hosts := "10.0.0.2 db-1\n10.0.0.3 db-2\n10.0.0.2 db\n10.0.0.3 db\n"
	for i := range 99 { // too many for a datagram
		hosts += fmt.Sprintf("10.0.1.%d many\n", i)
	}
	l := newLab(t, supervisor.Config{}, newDir(t), func(m *supervisor.MachineConfig) { m.Hosts = func() string { return hosts } })
	defer l.Close()
	want := "[::1 127.0.0.1] <nil>\n" + strings.Repeat("DB 2 [10.0.0.2 10.0.0.3] false\nmany 99 [10.0.1.0 10.0.1.1] false\nexample.org 0 [] true\na.invalid 0 [] true\n[db-2.] <nil>\n", 2)
	if got := strings.Replace(l.run("resolver"), "127.0.0.1 ::1", "::1 127.0.0.1", 1); got != want {
		t.Errorf("%s\nwant\n%s", got, want)
	}
	if got, want := l.Refused(), []string{`a lookup of the name "example.org", which is outside the simulation`}; !slices.Equal(got, want) {
		t.Errorf("refused: %q, want %q", got, want)
	}
}

// dualStackGuest listens at all addresses, which a native run must not.
func dualStackGuest() {
	all, own, local := listeningSock("::", 80), listeningSock("10.0.0.1", 81), listeningSock("127.0.0.1", 81)
	for _, c := range []struct {
		ip string
		l  sock
	}{{"::1", all}, {"127.0.0.1", all}, {"10.0.0.1", all}, {"10.0.0.1", own}, {"0.0.0.0", local}} {
		ok(dialSock(c.ip, c.l.port()))
		fmt.Println(addrPort(ok(unix.Getsockname(int(c.l.accept())))))
	}
	_, err := dialSock("::1", 81)
	say("no listener of IPv6", err)
	fmt.Print(string(ok(os.ReadFile("/sys/class/net/eth0/address"))))
	fmt.Println(ok(net.InterfaceAddrs()), strings.Count(string(ok(os.ReadFile("/proc/net/tcp"))), ":0051 00000000:0000 0A"))
}

func TestListenersAreFoundByAddress(t *testing.T) {
	l := newLab(t, supervisor.Config{}, newDir(t))
	defer l.Close()
	want := "[::1]:80\n[::ffff:127.0.0.1]:80\n[::ffff:10.0.0.1]:80\n10.0.0.1:81\n127.0.0.1:81\nno listener of IPv6: connection refused\n" +
		"02:00:0a:00:00:01\n[127.0.0.1/8 ::1/128 10.0.0.1/16] 2\n"
	if got := l.run("dual-stack"); got != want {
		t.Errorf("%s\nwant\n%s", got, want)
	}
}

func shortWaitsGuest() {
	idle, _ := unixPair(unix.SOCK_STREAM)
	for _, fds := range [][]unix.PollFd{nil, {{Fd: int32(idle), Events: unix.POLLIN}}} {
		begin := time.Now()
		for range 100 {
			_, _ = unix.Poll(fds, 1)
		}
		fmt.Println(time.Since(begin).Truncate(100 * time.Millisecond))
	}
}

func TestOnlyIdleWaitsForFilesAreStretched(t *testing.T) {
	l := newLab(t, supervisor.Config{}, newDir(t))
	defer l.Close()
	if got, want := l.run("short-waits"), "100ms\n1s\n"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
