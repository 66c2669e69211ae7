package linux

import (
	"bufio"
	"bytes"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"trial/sim/linux/httpcodec"
	"trial/sim/linux/supervisor"
)

func command(name string) Action { return Action{Kind: ExecAction, Command: []string{name}} }

// pod starts a service whose program ends at its signal.
func (w *fakeWorld) pod(s *Service) (*Machine, *fakeComputer) {
	s.Name, s.Restart, s.AsPod = "app", Always, true
	s.Arguments = func(_ *Machine, command []string) []string { return command }
	if w.programs["app"] == nil {
		w.programs["app"] = func(p *fakeProcess) { p.onSignal = func() { p.exit(0, 0) } }
	}
	return w.start(s)
}

// failsWhile is a command that fails between two times.
func failsWhile(from, to float64) func(*fakeProcess) {
	return func(p *fakeProcess) {
		if from <= p.at && p.at < to {
			p.exit(0, 1)
		} else {
			p.exit(0, 0)
		}
	}
}

func TestLivenessRestartsWithTheDefaultsAndTheBackOffOfKubernetes(t *testing.T) {
	w := newFakeWorld(t)
	w.programs["alive"] = failsWhile(0, 1e6)
	m, c := w.pod(&Service{Probes: Probes{Liveness: &Probe{Action: command("alive")}}})
	w.until(200)
	c.wantStarts("app", 0, 31, 71, 121, 191)
	if e := m.Exits[0]; !e.Failed() || !strings.Contains(e.String(), "liveness probe has failed 3 times in a row (alive: exit status 1)") || w.Unsettled() < w.Now() {
		t.Errorf("the exit is %v, and the pod is unsettled until %v", e, w.Unsettled())
	}
}

func TestASuccessResetsTheFailuresAndASlowCheckFails(t *testing.T) {
	w := newFakeWorld(t)
	w.programs["alive"] = func(p *fakeProcess) { p.exit([]float64{0, 0, 0, 2, 2, 2, 0}[min(p.n, 6)], []int{1, 1, 0}[min(p.n, 2)]) }
	m, c := w.pod(&Service{Probes: Probes{Liveness: &Probe{Action: command("alive"), InitialDelay: 12 * time.Second, Period: 5 * time.Second}}})
	w.until(45)
	c.wantStarts("alive", 12, 17, 22, 27, 32, 37)
	if len(m.Exits) != 1 || !strings.Contains(m.Exits[0].Cause, "no result within 1s") {
		t.Error(m.Exits)
	}
}

func TestTheStartupProbeHoldsTheOthersBack(t *testing.T) {
	w := newFakeWorld(t)
	w.programs["up"], w.programs["alive"], w.programs["ready"] = failsWhile(0, 45), failsWhile(0, 45), failsWhile(0, 45)
	m, c := w.pod(&Service{Probes: Probes{Startup: &Probe{Action: command("up"), Failures: 6}, Liveness: &Probe{Action: command("alive")}, Readiness: &Probe{Action: command("ready")}}})
	w.until(49)
	early := m.Ready()
	w.until(65)
	c.wantStarts("up", 10, 20, 30, 40, 50)
	c.wantStarts("alive", 60)
	c.wantStarts("ready", 50, 60)
	if early || !m.Available() || m.Starts != 1 {
		t.Errorf("ready %v and then %v, after %d starts", early, m.Available(), m.Starts)
	}
}

func TestReadinessTakesRequestsAway(t *testing.T) {
	w := newFakeWorld(t)
	w.programs["ready"] = func(p *fakeProcess) {
		if p.c.m.Replica == 1 {
			failsWhile(25, 55)(p)
		} else {
			failsWhile(35, 65)(p)
		}
	}
	m, _ := w.pod(&Service{Names: []string{"app-1", "app-2"}, Probes: Probes{Readiness: &Probe{Action: command("ready"), Successes: 2}}})
	caller, _ := w.start(&Service{Name: "caller"})
	for _, c := range []struct {
		at   float64
		want string
	}{{15, "app-1:0"}, {45, "app-1:80"}, {55, "app-2:80"}, {65, "app-1:0"}, {75, "app-1:80"}} {
		w.until(c.at)
		if got := caller.balance(Endpoint{"app-1", 80}); got != c.want || m.Starts != 1 {
			t.Errorf("at %vs a connection goes to %s, want %s", c.at, got, c.want)
		}
	}
}

func TestProbesRestInCalmTimesUntilSomethingHappens(t *testing.T) {
	w := newFakeWorld(t)
	w.programs["alive"] = failsWhile(3600, 1e6)
	m, c := w.pod(&Service{Probes: Probes{Liveness: &Probe{Action: command("alive"), Period: 5 * time.Second}}})
	w.until(3601)
	checks := len(c.starts("alive"))
	w.Stir()
	w.until(3616)
	if checks > 50 || len(m.Exits) != 1 {
		t.Errorf("%d checks in an hour, and the exits %v", checks, m.Exits)
	}
}

func TestPreStopUsesUpTheGracePeriod(t *testing.T) {
	for sleep, want := range map[time.Duration][2]time.Duration{3: {3, 10}, 60: {10, 12}} { // unordered: separate cases
		w := newFakeWorld(t)
		w.programs["app"] = func(*fakeProcess) {}
		w.pod(&Service{Grace: 10 * time.Second, Probes: Probes{PreStop: &Action{Kind: SleepAction, Sleep: sleep * time.Second}}})
		w.until(1)
		w.fault("stop app for 100s")
		w.until(30)
		for i, note := range []string{"gets SIGTERM", "is killed"} {
			l := w.Output[slices.IndexFunc(w.Output, func(l Line) bool { return l.Text == note })]
			if got := (l.At - w.began - time.Second).Round(time.Second); got != want[i]*time.Second {
				t.Errorf("with a sleep of %d s it %s after %v", sleep, note, got)
			}
		}
	}
}

func TestAProgramThatIgnoresTheStopByItsProbeIsKilledAndRestarted(t *testing.T) {
	w := newFakeWorld(t)
	w.programs["app"] = func(*fakeProcess) {}
	m, c := w.pod(&Service{Probes: Probes{Liveness: &Probe{Action: Action{Kind: TCPAction, Port: 80}, Failures: 1, Grace: 4 * time.Second}}})
	w.until(20)
	c.wantStarts("app", 0, 15)
	if e := m.Exits[0]; e.Status.Signal != syscall.SIGKILL || !strings.Contains(e.Cause, "port 80 refuses") {
		t.Errorf("%+v", e)
	}
}

// fakeServer responds to each request with the text for its path, and then closes the connection.
type fakeServer struct {
	deaf
	conn      supervisor.Conn
	responses map[string]string
}

func (s fakeServer) Data(b []byte) {
	q, err := http.ReadRequest(bufio.NewReader(bytes.NewReader(b)))
	if err == nil && q.Header.Get("X-Probe") == "1" && strings.HasPrefix(q.UserAgent(), "kube-probe/") {
		s.conn.Write([]byte(s.responses[q.RequestURI]))
	}
	s.conn.Close(false)
}

func TestHTTPProbes(t *testing.T) {
	w := newFakeWorld(t)
	m, _ := w.pod(&Service{HTTP: httpcodec.Codec{}})
	w.until(1)
	moved := func(to string) string { return "HTTP/1.1 302 Found\r\nLocation: " + to + "\r\n\r\n" }
	m.Listen(80, func(c supervisor.Conn, _ netip.AddrPort) supervisor.Peer {
		return fakeServer{conn: c, responses: map[string]string{"/ok?a=b": "HTTP/1.0 204 OK\r\n\r\n", "/down": "HTTP/1.1 503 No\r\nContent-Length: 2\r\n\r\nno",
			"/moved": moved("/down"), "/away": moved("http://elsewhere/down"), "/loop": moved("loop")}}
	})
	for i, c := range [][2]string{{"/ok?a=b", ""}, {"/down", "status 503"}, {"/moved", "status 503"}, {"/away", ""}, {"/loop", "more than 10 redirects"}, {"/mute", errNoResponse.Error()}} {
		got := "no result"
		m.act(&Action{Kind: HTTPAction, Port: 80, Path: c[0], Headers: http.Header{"X-Probe": {"1"}}}, time.Second, func(err error) {
			got = ""
			if err != nil {
				got = err.Error()
			}
		})
		w.until(float64(3 + 2*i))
		if got != c[1] {
			t.Errorf("%s: %q, want %q", c[0], got, c[1])
		}
	}
}
