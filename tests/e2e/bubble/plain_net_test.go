//go:build detruntime

package bubble_test

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"trial/sim/bubble"
)

// TestOneSeedIsOneRunInEveryProcess builds and runs the tests of this file.

// plainRun runs f without faults. A name that the simulation fails to resolve reaches no real DNS server.
func plainRun(t *testing.T, f func(t *testing.T, c *bubble.Cluster)) bubble.Result {
	t.Helper()
	defer func(first *net.Resolver) { net.DefaultResolver = first }(net.DefaultResolver)
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) { return nil, errRealSocket }}
	return bubble.Run(t, bubble.Config{Plan: quick(t, 1), Patience: 10 * time.Second}, f)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

var errRealSocket = errors.New("a real socket")

// noSockets is a dialler that fails before it connects a real socket.
var noSockets = &net.Dialer{Timeout: time.Second, Control: func(string, string, syscall.RawConn) error { return errRealSocket }}

// get returns the body of a response, or the error.
func get(url string) string {
	res, err := (&http.Client{Timeout: time.Second}).Get(url)
	if err != nil {
		return err.Error()
	}
	defer res.Body.Close()
	b, _ := io.ReadAll(res.Body)
	return string(b)
}

var tellClient = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.Proto, " ", r.RemoteAddr) })

// serveUntil runs a server until ctx ends.
func serveUntil(ctx context.Context, srv *http.Server) error {
	context.AfterFunc(ctx, func() { _ = srv.Close() })
	return srv.ListenAndServe()
}

func TestPlainDialsOfFranzGoAreSimulatedAndDeterministic(t *testing.T) {
	var hashes [2]uint64
	for i := range hashes {
		hashes[i] = plainRun(t, func(t *testing.T, c *bubble.Cluster) {
			defer http.DefaultClient.CloseIdleConnections()
			c.Service("shop", 2, func(ctx context.Context, m *bubble.Machine) error {
				cl, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.DefaultProduceTopic("t"))
				if err != nil {
					return err
				}
				defer cl.Close()
				return serveUntil(ctx, &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					fmt.Fprint(w, cl.ProduceSync(r.Context(), kgo.StringRecord(m.Name())).FirstErr())
				})})
			})
			time.Sleep(time.Second)
			written := func(machine string) bool { return get("http://"+machine) == "<nil>" }
			if !written("shop-1") || !written("shop-2") {
				t.Error("a record was not written")
			}
			must(t, c.Strike("cut shop-1 | n1,n2,n3 for 5s"))
			must(t, c.Strike("kill shop-2 for 0.1s"))
			if written("shop-1") || !written("shop-2") {
				t.Error("a fault of one machine must hit the connections of this machine only")
			}
			cl, err := kgo.NewClient(kgo.SeedBrokers(c.Addrs()...), kgo.ConsumeTopics("t"))
			must(t, err)
			defer cl.Close()
			for n := 0; n < 3; {
				n += cl.PollFetches(c.Context()).NumRecords()
			}
		}).Hash
	}
	if hashes[0] != hashes[1] {
		t.Error("two runs differ")
	}
	t.Logf("hashes of two runs: %016x %016x", hashes[0], hashes[1])
}

func TestPlainHTTPHasConnectionsForEachProcess(t *testing.T) {
	for _, proto := range []string{"HTTP/1.1", "HTTP/2.0"} {
		plainRun(t, func(t *testing.T, c *bubble.Cluster) {
			mock := httptest.NewUnstartedServer(tellClient)
			defer mock.Close()
			if mock.EnableHTTP2 = proto == "HTTP/2.0"; mock.EnableHTTP2 {
				mock.StartTLS()
				defer func(first http.RoundTripper) { http.DefaultTransport = first }(http.DefaultTransport)
				http.DefaultTransport = mock.Client().Transport
			} else {
				mock.Start()
			}
			var seen []string
			c.Service("shop", 2, func(ctx context.Context, m *bubble.Machine) error {
				if m.Name() == "shop-2" {
					time.Sleep(time.Second) // shop-1 has an idle connection by then
				}
				first, second := get(mock.URL), get(mock.URL)
				ips, _ := net.LookupHost(m.Name())
				if !strings.HasPrefix(first, proto+" "+ips[0]+":") || second != first || slices.Contains(seen, first) {
					t.Errorf("%s at %s is %q and %q, after %q", m.Name(), ips, first, second, seen)
				}
				seen = append(seen, first)
				<-ctx.Done()
				return nil
			})
			time.Sleep(2 * time.Second)
			must(t, c.Strike("kill shop-1 for 1s"))
			time.Sleep(2 * time.Second)
			if len(seen) != 3 {
				t.Errorf("three processes ran, but the server saw %q", seen)
			}
		})
	}
}

func TestPlainDialsFindBrokers(t *testing.T) {
	plainRun(t, func(t *testing.T, c *bubble.Cluster) {
		reaches := func(dial func(network, to string) (net.Conn, error), to string) string {
			conn, err := dial("tcp", to)
			if err != nil {
				return err.Error()
			}
			defer conn.Close()
			return conn.RemoteAddr().String()
		}
		withTLS := func(network, to string) (net.Conn, error) { return tls.Dial(network, to, c.TLSConfig("")) }
		for _, d := range []struct{ got, want string }{
			{fmt.Sprint(net.LookupHost("n2")), "[203.0.113.2] <nil>"},
			{fmt.Sprint(net.LookupAddr("203.0.113.2")), "[n2] <nil>"},
			{reaches(noSockets.Dial, "n2.:9092"), "203.0.113.2:9092"},
			{reaches(noSockets.Dial, "203.0.113.2:9092"), "203.0.113.2:9092"},
			{reaches(c.Dial, "203.0.113.2:9092"), "n2:9092"},
			{reaches(withTLS, "n2:9092"), "203.0.113.2:9092"},
			{reaches(noSockets.Dial, "n2:80"), "dial tcp n2:80: connect: connection refused"},
			{reaches(noSockets.Dial, "n2"), "dial tcp: address n2: missing port in address"},
			{reaches(noSockets.Dial, "n2:65536"), "dial tcp: address 65536: invalid port"},
		} {
			if d.got != d.want {
				t.Errorf("got %s, want %s", d.got, d.want)
			}
		}
		_, err := c.Kill("n1")
		must(t, err)
		for _, to := range []string{"localhost:9092", "127.0.0.1:9092", "[::1]:9092", ":9092"} {
			if got := reaches(noSockets.Dial, to); !strings.HasPrefix(got, "203.0.113.") {
				t.Errorf("%s, while one broker is down: %s", to, got)
			}
		}
		l, err := net.Listen("tcp", "localhost:9092")
		must(t, err)
		if got := reaches(noSockets.Dial, "localhost:9092"); got != "127.0.0.1:9092" {
			t.Errorf("the machine itself listens: %s", got)
		}
		must(t, l.Close())
		must(t, c.Strike("cut app | n2 for 5s"))
		if _, err := noSockets.Dial("tcp", "n2:9092"); !os.IsTimeout(err) {
			t.Errorf("a broker that is cut off: %v", err)
		}
	})
}

func TestPlainListenersBelongToTheirMachine(t *testing.T) {
	plainRun(t, func(t *testing.T, c *bubble.Cluster) {
		c.Service("early", 1, func(context.Context, *bubble.Machine) error {
			if _, err := net.LookupHost("shop-2"); err != nil {
				t.Errorf("a service that starts at the same instant: %v", err)
			}
			return nil
		})
		done := 0
		c.Service("shop", 2, func(ctx context.Context, m *bubble.Machine) error {
			go func() { _ = serveUntil(ctx, &http.Server{Addr: "127.0.0.1:8080", Handler: tellClient}) }()
			conn, err := noSockets.Dial("tcp", "localhost:8080")
			if err != nil {
				t.Errorf("a port that opens at the same instant: %v", err)
				return nil
			}
			fmt.Fprint(conn, "GET / HTTP/1.0\r\n\r\n")
			if got, err := io.ReadAll(conn); !strings.HasSuffix(string(got), " "+conn.LocalAddr().String()) || !conn.LocalAddr().(*net.TCPAddr).IP.IsLoopback() {
				t.Errorf("%v got %q, %v", conn.LocalAddr(), got, err)
			}
			if _, ok := conn.(interface{ CloseWrite() error }); !ok {
				t.Error("a connection between machines has no CloseWrite")
			}
			if _, err := noSockets.Dial("tcp", m.Name()+":8080"); !errors.Is(err, syscall.ECONNREFUSED) {
				t.Errorf("a port of localhost only: %v", err)
			}
			if _, err := net.Listen("tcp", ":8080"); !errors.Is(err, syscall.EADDRINUSE) {
				t.Errorf("a port in use: %v", err)
			}
			if _, err := net.Listen("tcp", "n1:80"); !errors.Is(err, syscall.EADDRNOTAVAIL) {
				t.Errorf("an address of another node: %v", err)
			}
			l, err := net.Listen("tcp", "")
			if err == nil {
				_, err = noSockets.Dial("tcp", fmt.Sprint(m.Name(), ":", l.Addr().(*net.TCPAddr).Port))
			}
			if err != nil {
				t.Errorf("a free port: %v", err)
			}
			done++
			return nil
		})
		if time.Sleep(time.Second); done != 2 {
			t.Errorf("%d of 2 replicas are done", done)
		}
	})
}

func TestPlainDialsStillReachRealServers(t *testing.T) {
	server := httptest.NewServer(tellClient)
	defer server.Close()
	_, port, _ := net.SplitHostPort(server.Listener.Addr().String())
	plainRun(t, func(t *testing.T, c *bubble.Cluster) {
		ask := func(host string) error {
			conn, err := net.DialTimeout("tcp", host+":"+port, 10*time.Second)
			if err != nil {
				return err
			}
			defer conn.Close()
			fmt.Fprint(conn, "GET / HTTP/1.0\r\n\r\n")
			if got, err := io.ReadAll(conn); !strings.Contains(string(got), "200 OK") {
				return fmt.Errorf("got %q, %v", got, err)
			}
			return nil
		}
		must(t, ask("127.0.0.1"))
		s := c.Service("shop", 1, func(context.Context, *bubble.Machine) error { return ask("localhost") })
		time.Sleep(time.Second / 2)
		if exits := s.Exits(); len(exits) != 1 || exits[0].Err != nil {
			t.Errorf("the service: %v", exits)
		}
	})
}

// net/http reads the variable only once, so TestOneSeedIsOneRunInEveryProcess sets it.
func TestPlainHTTPUsesTheProxyOnlyForRealHosts(t *testing.T) {
	plainRun(t, func(t *testing.T, c *bubble.Cluster) {
		for host, want := range map[string]bool{"app": false, "198.51.100.1": false, "real.invalid": os.Getenv("HTTP_PROXY") != ""} {
			if proxy, err := http.ProxyFromEnvironment(httptest.NewRequest("GET", "http://"+host, nil)); (proxy != nil) != want || err != nil {
				t.Errorf("%s has the proxy %v, %v", host, proxy, err)
			}
		}
	})
}
