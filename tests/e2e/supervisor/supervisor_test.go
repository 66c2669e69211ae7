//go:build linux && (amd64 || arm64)

// Package supervisor_test runs real programs under sim/linux/supervisor. It compares what they see with Linux, and a branch from a
// snapshot with its cold run. The test binary is also those programs; see guests_test.go.
package supervisor_test

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"go.uber.org/goleak"

	"trial/sim/linux/supervisor"
	"trial/sim/testkit/sweep"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

type noNetwork struct{}

func (noNetwork) Dial(_, _ netip.AddrPort, _ supervisor.Peer) supervisor.Conn          { return nil }
func (noNetwork) Listen(uint16, func(supervisor.Conn, netip.AddrPort) supervisor.Peer) {}

func newDir(t *testing.T) string {
	dir := ok(os.MkdirTemp("", "lab")) // the path of a Unix socket must be short
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	if err := errors.Join(os.Mkdir(dir+"/old", 0o755), os.WriteFile(dir+"/old/a", []byte("aaa"), 0o644), os.WriteFile(dir+"/old/b", []byte("b"), 0o644)); err != nil {
		t.Fatal(err)
	}
	return dir
}

// lab is a supervisor with one machine, whose working directory has the files old/a and old/b.
type lab struct {
	*supervisor.Supervisor
	t       *testing.T
	m       *supervisor.Machine
	machine supervisor.MachineConfig
	dir     string
	alarms  []alarm // the earliest first
}

type alarm struct {
	at   time.Duration
	ring func()
}

func newLab(t *testing.T, cfg supervisor.Config, dir string, changes ...func(*supervisor.MachineConfig)) *lab {
	cfg.Epoch = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	s := ok(supervisor.New(cfg))
	go s.Watch()
	machine := supervisor.MachineConfig{Name: "m", IP: netip.MustParseAddr("10.0.0.1"), Net: noNetwork{}, Hosts: func() string { return "" }, Volumes: []string{dir + "/data"}}
	for _, change := range changes {
		change(&machine)
	}
	return &lab{Supervisor: s, t: t, m: s.NewMachine(machine), machine: machine, dir: dir}
}

func memoryLimit(bytes int64) func(*supervisor.MachineConfig) {
	return func(m *supervisor.MachineConfig) { m.MemoryLimit = bytes }
}

// at makes try call f at a time, which must not precede that of an earlier call.
func (l *lab) at(t time.Duration, f func()) { l.alarms = append(l.alarms, alarm{t, f}) }

// try runs a guest to its end, and returns its output.
func (l *lab) try(args ...string) (output string, err error) {
	var status *supervisor.Status
	_, err = l.m.Start(supervisor.Command{Args: self(args...).Args, Env: []string{"PATH=/usr/bin:/bin"}, Dir: l.dir,
		Output: func(_ int, line string) { output += line + "\n" }, Exited: func(s supervisor.Status) { status = &s }})
	for err == nil && status == nil {
		for len(l.alarms) > 0 && l.alarms[0].at <= l.Next() {
			due := l.alarms[0]
			l.alarms = l.alarms[1:]
			l.AdvanceTo(due.at)
			due.ring()
		}
		if l.AdvanceTo(l.Next()); l.Now() > 2*time.Hour {
			return output, errors.New("the guest waits: " + strings.Join(l.m.Waiting(), ", "))
		}
		err = l.Step()
	}
	if err == nil && !status.OK() {
		err = errors.New(status.String())
	}
	return output, err
}

func (l *lab) run(args ...string) string {
	l.t.Helper()
	output, err := l.try(args...)
	if err != nil {
		l.t.Fatalf("%v\n%s", err, output)
	}
	return output
}

// sameAsLinux runs guests with and without the supervisor. They must print the same.
func sameAsLinux(t *testing.T, guests ...string) {
	for _, guest := range guests {
		t.Run(guest, func(t *testing.T) {
			native := self(guest)
			native.Dir = newDir(t)
			// Go preempts with SIGURG, which would end calls with a timeout by EINTR.
			native.Env = append(native.Environ(), "GODEBUG=asyncpreemptoff=1")
			_ = os.Mkdir(native.Dir+"/data", 0o755) // the volume of the machine
			want, err := native.CombinedOutput()
			if err != nil || len(want) == 0 {
				t.Fatalf("%v\n%s", err, want)
			}
			l := newLab(t, supervisor.Config{Seed: 1}, newDir(t))
			defer l.Close()
			if diff := cmp.Diff(string(want), l.run(guest)); diff != "" {
				t.Errorf("-Linux +supervisor\n%s", diff)
			}
		})
	}
}

func TestProgramsSeeWhatLinuxShowsThem(t *testing.T) {
	sameAsLinux(t, "files", "tcp", "unix", "processes", "signals", "shared")
}

func TestTimeIsVirtual(t *testing.T) {
	l := newLab(t, supervisor.Config{}, newDir(t))
	defer l.Close()
	if got, want := l.run("clock"), "2026-01-01 1h0m1s 1 1000 m\n"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestASeedGivesOneRun(t *testing.T) {
	dir, outputs := newDir(t), map[string]bool{}
	for seed := range uint64(max(sweep.Runs(t, 2), 2)) {
		run := func() (string, uint64) {
			l := newLab(t, supervisor.Config{Seed: seed}, dir)
			defer l.Close()
			return l.run("threads") + l.run("spin"), l.Hash()
		}
		first, hash := run()
		if second, other := run(); first != second || hash != other {
			t.Errorf("seed %d: %x %s, and then %x %s", seed, hash, first, other, second)
		}
		outputs[first[:80]] = true
	}
	if len(outputs) < 2 {
		t.Errorf("all seeds have the same order of threads: %v", outputs)
	}
}

func TestTheHostIsNotChangedOrReached(t *testing.T) {
	dir := newDir(t)
	tcp, unix := ok(net.Listen("tcp", "127.0.0.1:0")), ok(net.Listen("unix", dir+"/socket"))
	defer tcp.Close()
	defer unix.Close()
	other := filepath.Join(newDir(t), "old", "a")
	l := newLab(t, supervisor.Config{}, dir)
	defer l.Close()
	want := "write: <nil>\nchmod: <nil>\ndial: connection refused\ndial: network is unreachable\ndial: no such file or directory\nlookup fails: true\n"
	if got := l.run("escape", tcp.Addr().String(), other); got != want {
		t.Errorf("%q, want %q", got, want)
	}
	list := self("list", ".", "old")
	list.Dir = dir
	want = "./old d--------- \"\"\n./socket S--------- \"\"\nold/a ---------- \"aaa\"\nold/b ---------- \"b\"\n"
	if got := string(ok(list.Output())); got != want || ok(os.Stat(other)).Mode() != 0o644 {
		t.Errorf("the host has %q, want %q", got, want)
	}
	if refused := l.Refused(); len(refused) != 2 || !strings.Contains(refused[0], "192.0.2.1:80") || !strings.Contains(refused[1], "no-such-machine") {
		t.Errorf("refused: %q", refused)
	}
}

func TestOnlyVolumesSurviveAKill(t *testing.T) {
	l := newLab(t, supervisor.Config{}, newDir(t))
	defer l.Close()
	l.run("write", "0s")
	if lost := l.m.Kill(); !slices.Equal(lost, []string{l.dir + "/scratch"}) {
		t.Errorf("lost: %q", lost)
	}
	got := l.run("list", ".", "data")
	if strings.Contains(got, "scratch") || !strings.Contains(got, `"old+more"`) || strings.Count(got, `"new"`) != 2 {
		t.Errorf("after a kill:\n%s", got)
	}
}

func TestAPowerFailureLosesOnlyWhatWasNotSynced(t *testing.T) {
	dir := newDir(t)
	after := func(seed uint64, wait string) string {
		l := newLab(t, supervisor.Config{Seed: seed}, dir)
		defer l.Close()
		l.run("write", wait)
		l.m.PowerFail()
		return l.run("list", "data")
	}
	all, withoutEntry := "", 0
	for seed := range uint64(30) {
		got := after(seed, "0s")
		if all += got; !strings.Contains(got, "created") {
			withoutEntry++
		}
		if !strings.Contains(got, `synced ---------- "old`) || strings.Count(got, "\n") < 3 {
			t.Errorf("seed %d has lost what was synced:\n%s", seed, got)
		}
	}
	for _, want := range []string{`synced ---------- "old"`, `synced ---------- "old+more"`, `overwritten ---------- "old"`, `overwritten ---------- "new"`,
		`mapped ---------- "old"`, `mapped ---------- "new"`, "created"} {
		if !strings.Contains(all, want) || withoutEntry == 0 {
			t.Errorf("no seed has %s, or none lacks the new file:\n%s", want, all)
		}
	}
	for seed := range uint64(3) {
		if got := after(seed, "31s"); !strings.Contains(got, `"old+more"`) || strings.Count(got, `"new"`) != 2 || !strings.Contains(got, "created") {
			t.Errorf("data that Linux has written back is lost:\n%s", got)
		}
	}
}

func TestAStuckProgramIsNamed(t *testing.T) {
	for guest, want := range map[string]string{
		"count": "has computed for 200ms without a system call, in " + ok(os.Executable()),
	} {
		l := newLab(t, supervisor.Config{Patience: 200 * time.Millisecond}, newDir(t))
		_, err := l.try(guest)
		if stuck := new(*supervisor.StuckError); !errors.As(err, stuck) || !strings.Contains(err.Error(), want) || !strings.HasPrefix(err.Error(), "m: thread 100 ") {
			t.Errorf("%s: %v, want %q", guest, err, want)
		}
		l.Close()
	}
}

func TestALongSpinLetsOtherThreadsRun(t *testing.T) {
	l := newLab(t, supervisor.Config{}, newDir(t))
	defer l.Close()
	if got := l.run("long spin"); got != "done\n" {
		t.Errorf("%q", got)
	}
}

func TestAStallDelaysOneThread(t *testing.T) {
	l := newLab(t, supervisor.Config{}, newDir(t))
	defer l.Close()
	stalled := ""
	l.m.Stall(1, time.Minute, func(thread string) { stalled = thread })
	if l.run("list"); stalled == "" || l.Now() < time.Minute {
		t.Errorf("thread %q, end at %v", stalled, l.Now())
	}
}

func TestTheLastLineOfAThreadThatExitedIsKnown(t *testing.T) {
	l := newLab(t, supervisor.Config{}, newDir(t))
	defer l.Close()
	printed, ended := map[string]time.Duration{}, false
	ok(l.m.Start(supervisor.Command{Args: self("last-words").Args, Dir: l.dir, Exited: func(supervisor.Status) { ended = true },
		Output: func(_ int, line string) { printed[line] = l.Now() }}))
	for !ended {
		l.AdvanceTo(l.Next())
		if err := l.Step(); err != nil {
			t.Fatal(err)
		}
	}
	if len(printed) != 2 || l.m.ThreadExit(printed["gives up"]) == 0 || l.m.ThreadExit(printed["still runs"]) != 0 {
		t.Errorf("it printed %v, and the thread exited at %v", printed, l.m.ThreadExit(printed["gives up"]))
	}
}

// If it is not slowed down, a loop takes a step for each 10 ms.
func TestEmptyLoopsOfAShellLetTheTimePass(t *testing.T) {
	for loop, want := range map[string]struct {
		until time.Duration
		steps int
	}{
		"while :; do :; done":              {5 * time.Minute, 3000},
		"while [ ! -f /none ]; do :; done": {10 * time.Second, 400}, // its calls take no virtual time, but much real time
	} {
		l := newLab(t, supervisor.Config{Shortcuts: true, Patience: time.Minute}, newDir(t), func(m *supervisor.MachineConfig) {
			m.Leeway = func() supervisor.Leeway { return supervisor.Leeway{Late: 4 * time.Second} }
		})
		_, err := l.m.Start(supervisor.Command{Args: []string{"/bin/dash", "-c", loop}, Dir: l.dir})
		for steps := 0; err == nil && l.Now() < want.until; steps++ {
			l.AdvanceTo(l.Next())
			err = l.Step()
			if steps > want.steps {
				t.Fatalf("%s: the time is %v", loop, l.Now())
			}
		}
		if err != nil {
			t.Errorf("%s: %v", loop, err)
		}
		l.Close()
	}
}

func TestNoProgramOutlivesAKilledSupervisor(t *testing.T) { killSupervisor(t, "supervise", 1) }

// killSupervisor kills a guest that supervises a number of processes. All must end with it.
func killSupervisor(t *testing.T, guest string, processes int) {
	cmd := self(guest)
	out := ok(cmd.StdoutPipe())
	ok(0, cmd.Start())
	_, err := bufio.NewReader(out).ReadString('\n')
	ids := childrenOf(cmd.Process.Pid)
	_, _ = cmd.Process.Kill(), cmd.Wait()
	if err != nil || len(ids) < processes {
		t.Fatalf("%v, with the children %v", err, ids)
	}
	runs := func(id int) bool { state, _ := processState(id); return state != "" && state != "Z" }
	for end := time.Now().Add(5 * time.Second); slices.ContainsFunc(ids, runs); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("one of the processes %v still runs", ids)
		}
	}
}

// processState returns zero values for a process that is gone.
func processState(id int) (state string, parent int) {
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", id))
	_, _ = fmt.Sscan(string(stat[bytes.LastIndexByte(stat, ')')+1:]), &state, &parent)
	return state, parent
}

func childrenOf(parent int) (ids []int) {
	for _, e := range ok(os.ReadDir("/proc")) {
		if id, err := strconv.Atoi(e.Name()); err == nil {
			if _, of := processState(id); of == parent {
				ids = append(ids, id)
			}
		}
	}
	return ids
}
