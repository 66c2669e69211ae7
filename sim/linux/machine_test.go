package linux

import (
	"regexp"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

func TestRestartPolicies(t *testing.T) {
	for name, c := range map[string]struct {
		policy       Restart
		most         int
		codes        []int
		starts       []float64
		done, failed bool
	}{
		"always":             {Always, 0, []int{0, 1}, []float64{0, 1, 3}, false, false},
		"the longest wait":   {Always, 0, []int{1, 1, 1, 1, 1, 1, 1}, []float64{0, 1, 3, 7, 15, 31, 61, 91}, false, false},
		"no after a failure": {Never, 0, []int{1}, []float64{0}, true, true},
		"no after a success": {Never, 0, []int{0}, []float64{0}, true, false},
		"on-failure":         {OnFailure, 0, []int{1, 1, 0}, []float64{0, 1, 3}, true, false},
		"within its limit":   {OnFailure, 2, []int{1, 1, 0}, []float64{0, 1, 3}, true, false},
		"beyond its limit":   {OnFailure, 2, []int{1, 1, 1}, []float64{0, 1, 3}, true, true},
	} {
		t.Run(name, func(t *testing.T) {
			w := newFakeWorld(t)
			w.programs["app"] = exitsWith(c.codes...)
			m, computer := w.start(&Service{Name: "app", Restart: c.policy, MostRestarts: c.most})
			w.until(100)
			computer.wantStarts("app", c.starts...)
			if m.Done() != c.done || m.Failed() != c.failed || m.Ready() == c.failed || len(m.Exits) != len(c.codes) {
				t.Errorf("done %v, failed %v, ready %v, exits %v", m.Done(), m.Failed(), m.Ready(), m.Exits)
			}
		})
	}
}

func TestALongRunResetsTheBackOff(t *testing.T) {
	w := newFakeWorld(t)
	w.programs["app"] = func(p *fakeProcess) { p.exit([]float64{0, 0, 60, 1000}[p.n], 1) }
	_, c := w.start(&Service{Name: "app", Restart: Always})
	w.until(70)
	c.wantStarts("app", 0, 1, 3, 64)
}

func TestAFaultIsNoExitAndIgnoresThePolicy(t *testing.T) {
	w := newFakeWorld(t)
	m, c := w.start(&Service{Name: "app", Restart: Never})
	w.until(1)
	w.fault("kill app for 2s")
	w.until(2)
	if m.Running() || m.Ready() {
		t.Error("the killed machine runs or is ready")
	}
	w.until(4)
	c.wantStarts("app", 0, 3)
	if len(m.Exits) > 0 || !m.Ready() {
		t.Errorf("exits %v, ready %v", m.Exits, m.Ready())
	}
}

func TestAStopSendsItsSignalAndKillsAfterTheGracePeriod(t *testing.T) {
	interrupt := Signal{"SIGINT", syscall.SIGINT}
	for name, c := range map[string]struct {
		signal Signal
		obeys  bool
		sent   syscall.Signal
		notes  string
	}{
		"it ends":    {Signal{}, true, syscall.SIGTERM, "starts; gets SIGTERM; has ended: exit status 143"},
		"it goes on": {interrupt, false, syscall.SIGINT, "starts; gets SIGINT; has not ended within 3s; is killed"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newFakeWorld(t)
			m, computer := w.start(&Service{Name: "app", Restart: Always, StopSignal: c.signal, Grace: 3 * time.Second})
			w.until(1)
			p := computer.processes[0]
			if c.obeys {
				p.onSignal = func() { p.exit(1, 143) }
			}
			w.fault("stop app for 20s")
			w.until(10)
			if notes := strings.Join(w.notes("app"), "; "); notes != c.notes || !slices.Equal(p.signals, []syscall.Signal{c.sent}) || len(m.Exits) > 0 {
				t.Errorf("%s; signals %v, exits %v", notes, p.signals, m.Exits)
			}
		})
	}
}

func TestAMachineIsReadyAfterItsPortItsLineAndItsCommand(t *testing.T) {
	w := newFakeWorld(t)
	w.programs["check"] = exitsWith(1, 0)
	m, c := w.start(&Service{Name: "db", Port: 5432, ReadyLine: regexp.MustCompile("^up$"), ReadyCommand: fakeCommand("check")})
	w.until(1)
	c.processes[0].Output(1, "up\r")
	w.until(2)
	if m.Ready() || len(c.starts("check")) > 0 {
		t.Fatal("it is ready or checked before it listens")
	}
	c.listening = true
	w.until(5)
	if !m.Ready() || len(c.starts("check")) != 2 {
		t.Fatalf("ready %v after the checks at %v", m.Ready(), c.starts("check"))
	}
	w.fault("kill db for 1s")
	w.until(7)
	c.listening = true
	w.until(10)
	if m.Ready() {
		t.Error("the line of an earlier start counts")
	}
}

func TestAJobIsReadyWhenItHasSucceededOrServes(t *testing.T) {
	w := newFakeWorld(t)
	w.programs["job"] = func(p *fakeProcess) { p.exit(5, 0) }
	job, _ := w.start(&Service{Name: "job", Restart: Never, Job: true})
	consumer, _ := w.start(&Service{Name: "consumer", Restart: Never, Job: true})
	w.until(4)
	if job.Ready() || consumer.Ready() {
		t.Error("a running job is ready")
	}
	consumer.Service.Serve()
	w.until(6)
	if !job.Ready() || !consumer.Ready() {
		t.Errorf("ready: %v and %v", job.Ready(), consumer.Ready())
	}
}

func TestPickAvoidsMachinesThatAreNotReady(t *testing.T) {
	w := newFakeWorld(t)
	m, _ := w.start(&Service{Name: "app", Names: []string{"app-1", "app-2", "app-3"}})
	w.until(1)
	w.fault("kill app-2 for 9s")
	w.until(2)
	if got := m.Service.Pick(0).Name() + " " + m.Service.Pick(1).Name() + " " + m.Service.Pick(2).Name(); got != "app-1 app-3 app-1" {
		t.Error(got)
	}
}

func TestExecReportsOutputErrorsAndTheEndOfTheMachine(t *testing.T) {
	w := newFakeWorld(t)
	w.programs["rows"] = func(p *fakeProcess) {
		p.Output(1, "a\r")
		p.Output(2, "a warning")
		p.exit(0, p.n)
	}
	m, _ := w.start(&Service{Name: "db"})
	w.until(1)
	var got []string
	for _, name := range []string{"rows", "rows", "hangs"} {
		m.Exec([]string{name}, func(lines []string, err error) {
			if err != nil {
				lines = []string{err.Error()}
			}
			got = append(got, lines...)
		})
	}
	w.until(2)
	w.fault("kill db for 9s")
	w.until(5)
	if want := []string{"a", "rows: exit status 1\na warning", "db has ended"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestAProgramThatCannotStartEndsTheRun(t *testing.T) {
	w := newFakeWorld(t)
	w.start(&Service{Name: "missing"})
	if err := w.Run(w.began + time.Second); err == nil || !strings.Contains(err.Error(), "missing cannot start") {
		t.Error(err)
	}
}

func TestEnvironment(t *testing.T) {
	for name, value := range map[string]string{"KEPT": "1", "REPLACED": "host", "GITHUB_TOKEN": "x", "https_proxy": "x", "PORT": "1", "JAVA_TOOL_OPTIONS": "-Xmx1g"} {
		t.Setenv(name, value)
	}
	m, _ := newFakeWorld(t).start(&Service{Name: "app", Port: 8080})
	env, mask := m.Environment("REPLACED=own", "KAFKA_BROKER=own"), map[string]string{"amd64": " -XX:UseAVX=2"}[runtime.GOARCH]
	for _, want := range []string{"KEPT=1", "REPLACED=own", "KAFKA_BROKER=own", "PORT=8080", "HOSTNAME=app", "PWD=/work", "KAFKA_BROKERS=" + m.Brokers(),
		"JAVA_TOOL_OPTIONS=" + quickJava + " -XX:Flags=" + m.File(javaFlagsFile) + mask + " -Xmx1g"} {
		if !slices.Contains(env, want) {
			t.Errorf("%s is missing", want)
		}
	}
	for _, unwanted := range []string{"REPLACED=host", "PORT=1", "GITHUB_TOKEN=x", "https_proxy=x"} {
		if slices.Contains(env, unwanted) {
			t.Errorf("it has %s", unwanted)
		}
	}
	for _, name := range MachineVariables(true) {
		if !slices.ContainsFunc(env, func(v string) bool { return strings.HasPrefix(v, name+"=") }) {
			t.Errorf("the machine does not set %s", name)
		}
	}
	given := m.Environment("LATER=1")
	t.Setenv("LATER", "1")
	if !slices.Equal(given, m.Environment("LATER=1")) {
		t.Error("it matters whether a variable is also inherited")
	}
}

func TestSignalsAreParsedAsInCompose(t *testing.T) {
	for _, text := range []string{"SIGINT", "int", "2"} {
		if s, err := ParseSignal(text); err != nil || s != (Signal{"SIGINT", syscall.SIGINT}) {
			t.Errorf("%s: %v, %v", text, s, err)
		}
	}
	for _, text := range []string{"", "0", "SIGNOPE"} {
		if s, err := ParseSignal(text); err == nil {
			t.Errorf("%q is %v", text, s)
		}
	}
}
