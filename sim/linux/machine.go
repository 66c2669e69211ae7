package linux

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"syscall"
	"time"

	"trial/engine"
	"trial/faults"
	"trial/sim/linux/clientlink"
	"trial/sim/linux/exits"
	"trial/sim/linux/supervisor"
)

// Machine is a node that runs one replica of a service. Like a container it ends with its program.
type Machine struct {
	*Node
	Service *Service
	Replica int // from 1
	// Starts counts the starts of the program, and Exits has its ends that no fault has caused.
	Starts int
	Exits  []Exit
	// ReadyAt is when the machine last became ready or healthy.
	ReadyAt time.Duration
	// Lost has the files outside volumes that were lost with the program.
	Lost []string
	// PowerLosses has the power failures that discarded unsynced changes.
	PowerLosses []PowerLoss

	computer computer
	spares   []*spare
	pace     pace
	code     machineCode
	signal   func(syscall.Signal) // nil while the program does not run
	begun    time.Duration
	backOff  clientlink.BackOff
	stopping bool
	printed  bool // its ReadyLine
	races    exits.RaceReader
	ready    bool
	done     bool // it does not start again
	health   Health
	ailment  error // of the last health check
	// wasReady and wasHealthy stay set.
	wasReady, wasHealthy bool
	executions           []*execution
	lookups              supervisor.Lookups // of all starts of the program
	lack                 lack
	paused               bool
	probes               probeState
	ailing               bool          // a probe has failed, and the liveness probe has not succeeded since
	restartAt            time.Duration // after the latest crash
	interrupted          time.Duration // when a fault last ended the working program
	// previous says that the machine has Service.Previous, and nextPrevious that its next start has.
	previous, nextPrevious bool
	// replacing says that a rollout has stopped the machine and will start it, and removed that one has stopped it for good.
	replacing, removed bool
	stopAsked          bool // by a rollout, and the stop has not begun
}

// probeEvery is the time between two checks whether a machine is ready.
const probeEvery = 250 * time.Millisecond

// Ready reports whether the machine is ready; see Service.
func (m *Machine) Ready() bool { return m.ready }

// Failed reports whether the machine will never be ready: its program has failed and does not start again, or a dependency has.
func (m *Machine) Failed() bool { return m.done && !m.ready }

// Done reports whether the program does not start again.
func (m *Machine) Done() bool { return m.done }

// Running reports whether the program runs.
func (m *Machine) Running() bool { return m.signal != nil }

// Stopping reports whether the program has got its stop signal, and still runs.
func (m *Machine) Stopping() bool { return m.stopping && m.Running() }

// StartedAt returns the time of the latest start of the program.
func (m *Machine) StartedAt() time.Duration { return m.begun }

// Address returns the address at which the programs of the machine reach host:port.
func (m *Machine) Address(to string) string { return m.computer.address(to) }

// Brokers returns the value of bootstrap.servers.
func (m *Machine) Brokers() string {
	addrs := m.w.live.Addrs()
	for i, a := range addrs {
		addrs[i] = m.Address(a)
	}
	return strings.Join(addrs, ",")
}

// Port returns the port at which the program must listen. In real time only one replica can have the port of the service.
func (m *Machine) Port() int { return m.computer.port() }

// CAFile is the name of the file that every machine has with the certificate for TLS to the brokers.
const CAFile = "ca.pem"

// File returns the path of CAFile or of a file of Service.Files.
func (m *Machine) File(name string) string { return m.computer.file(name) }

func (m *Machine) files() map[string][]byte {
	files := map[string][]byte{CAFile: m.w.authority.PEM(), javaFlagsFile: []byte(m.javaFlags())}
	m.addAgentFiles(files)
	maps.Copy(files, m.Release().Files)
	m.addDebuggerFiles(files)
	return files
}

// ReadFile returns the content of a file that the programs have written to a volume, or nil.
func (m *Machine) ReadFile(path string) []byte { return m.computer.readFile(path) }

// Waiting describes the threads that wait without a timeout.
func (m *Machine) Waiting() []string { return m.computer.waiting() }

// stall delays one thread, see supervisor.Machine.Stall.
func (m *Machine) stall(calls int, d time.Duration, began func(thread string)) {
	tell := func(thread string) {
		m.note("thread %s stalls for %v", thread, d)
		m.w.later(func() { began(thread) })
	}
	atLine := m.stallAtLine(d, tell)
	if !atLine {
		m.computer.stall(calls, d, tell)
	}
}

func (m *Machine) note(format string, args ...any) {
	m.w.addLine(Line{At: m.w.Now(), Machine: m.name, Text: fmt.Sprintf(format, args...)})
}

// in calls f after some time, unless the node has ended or started since.
func (m *Machine) in(d time.Duration, f func()) {
	life := m.life
	m.w.At(m.w.Now()+d, func() {
		if m.life == life {
			f()
		}
	})
}

// whileRunning is in for work that needs the program.
func (m *Machine) whileRunning(d time.Duration, f func()) {
	m.in(d, func() {
		if m.Running() {
			f()
		}
	})
}

func (m *Machine) boot() {
	s := m.Service
	m.life++
	switch need := m.Awaited(); {
	case m.done:
		return
	case need != nil && need.FailedAt() != nil:
		m.note("does not start, because its dependency %s has failed", need.Name)
		m.done = true
		return
	case need != nil || m.awaitsTurn():
		m.in(probeEvery, m.boot)
		return
	}
	m.install()
	m.w.Stir()
	m.w.addLine(Line{At: m.w.Now(), Machine: m.name, Text: "starts", Starts: true})
	m.pace, m.code = pace{}, machineCode{}
	m.restartAt = min(m.restartAt, m.w.Now())
	m.Starts, m.begun, m.stopping, m.printed = m.Starts+1, m.w.Now(), false, s.ReadyLine == nil
	m.races = exits.RaceReader{}
	command := m.debugged(m.command())
	command.Lookups = &m.lookups
	signal, err := m.start(command)
	if err != nil {
		m.w.fail(fmt.Errorf("%s cannot start: %w", m.name, err))
		return
	}
	m.signal = signal
	if !s.Job {
		m.beginProbes()
		m.probe()
	}
	if s.HealthCommand != nil {
		m.checkHealth(0)
	}
}

func (m *Machine) command() supervisor.Command {
	args, env := m.Service.Command(m)
	return supervisor.Command{Args: args, Env: env, Prefixes: append(m.agentPrefixes(), m.archivePrefixes()...), Dir: m.Release().Dir, Output: m.print, Exited: func(status supervisor.Status) {
		m.later(func() { m.exited(status) })
	}}
}

func (m *Machine) print(stream int, text string) {
	l := Line{At: m.w.Now(), Machine: m.name, Stream: stream, Text: strings.TrimSuffix(text, "\r")}
	if IsJavaGreeting(text) {
		return
	}
	m.printed = m.printed || m.Service.ReadyLine.MatchString(l.Text)
	m.w.addLine(l)
	m.noteRace(l)
	m.did(newAct(faults.After, faults.LinePrinted, l.Text))
	m.retried()
	if m.w.OnLine != nil {
		m.w.OnLine(m, l)
	}
}

// probe checks until the machine is ready.
func (m *Machine) probe() {
	s := m.Service
	again := func() { m.whileRunning(probeEvery+(m.w.Now()-m.begun)/8, m.probe) }
	switch probe, _ := m.awaitsProbe(); {
	case !m.printed || probe != "" || m.awaitsPort():
		again()
	case s.ReadyCommand != nil:
		m.Exec(s.ReadyCommand(m), func(_ []string, err error) {
			if err == nil {
				m.becomeReady()
			} else {
				again()
			}
		})
	default:
		m.becomeReady()
	}
}

// guessLimit is how long a program has to listen at a port that is only guessed.
const guessLimit = time.Minute

// portsApart is the longest time between the openings of two ports of a program that starts.
const portsApart = 3 * time.Second

func (m *Machine) awaitsPort() bool {
	s := m.Service
	if s.AnyPort {
		return (m.listenedAt <= m.begun || m.w.Now() < m.listenedAt+portsApart) && m.w.Now() < m.begun+guessLimit
	}
	return s.Port != 0 && !m.computer.listens() && (!s.GuessedPort || m.w.Now() < m.begun+guessLimit)
}

func (m *Machine) becomeReady() {
	m.ready, m.ReadyAt = true, m.w.Now()
	m.keepInitialState(&m.wasReady)
}

func (m *Machine) pause(on bool) {
	if m.Running() {
		m.note("%s", map[bool]string{true: "is paused", false: "continues"}[on])
		m.paused = on
		m.computer.pause(on)
	}
}

// stop asks the program to end. It is killed if it takes too long.
func (m *Machine) stop() {
	m.stopAsked = false
	m.noteInterruption()
	if !m.Running() {
		m.leave()
		return
	}
	if m.probes.verdict != "" { // the stop has begun, and now it is the caller who starts the machine again
		m.Exits, m.probes.verdict = append(m.Exits, Exit{Began: m.begun, At: m.w.Now(), Cause: m.probes.verdict}), ""
		return
	}
	m.terminate(m.Service.Grace)
}

// leastGrace is the time that a program has after a hook that has used up the grace period.
const leastGrace = 2 * time.Second

// terminate runs the hook preStop, and sends the stop signal. The grace period is for both.
func (m *Machine) terminate(grace time.Duration) {
	m.stopping = true
	signal := func(left time.Duration) {
		m.note("gets %s", m.Service.StopSignal.Name)
		m.signal(m.Service.StopSignal.Number)
		m.in(left, func() { m.overdue(grace) })
	}
	hook, end := m.Release().Probes.PreStop, m.w.Now()+grace
	if hook == nil {
		signal(grace)
		return
	}
	m.note("runs its preStop hook")
	m.act(hook, grace, func(err error) {
		if err != nil {
			m.note("its preStop hook has failed: %v", err)
		}
		signal(max(end-m.w.Now(), leastGrace))
	})
}

func (m *Machine) overdue(grace time.Duration) {
	m.note("has not ended within %v", grace)
	runsOn := m.w.OnOverdue != nil && m.w.OnOverdue(m, grace)
	if runsOn {
		return
	}
	m.w.cluster.Target().Kill(m.name)
	if m.probes.verdict != "" {
		m.restartAfter(supervisor.Status{Signal: syscall.SIGKILL})
	}
}

// killed is called when a fault has ended the node.
func (m *Machine) killed() {
	m.noteInterruption()
	if m.Running() {
		m.note("is killed")
	}
	m.end()
}

// end kills what is left of the machine's programs.
func (m *Machine) end() {
	executions := m.executions
	m.paused = false
	m.signal, m.ready, m.health, m.executions = nil, m.ready && m.done, Undecided, nil
	m.Lost = slices.Compact(slices.Sorted(slices.Values(append(m.Lost, m.computer.kill()...))))
	for _, x := range executions {
		x.finish(fmt.Errorf("%s has ended", m.name))
	}
}

// leave ends the node after the data that its programs have written.
func (m *Machine) leave() {
	m.end()
	m.later(func() {
		m.life++
		m.w.cluster.Call(m.id, func(h engine.Host) {
			for _, l := range slices.Clone(m.links) {
				l.forget()
			}
			h.Exit(nil)
		})
	})
}

// restarts reports whether the program starts again after its last exit.
func (m *Machine) restarts(e Exit) bool {
	switch s := m.Service; s.Restart {
	case Never:
		return false
	case OnFailure:
		return e.Failed() && (s.MostRestarts == 0 || len(m.Exits) <= s.MostRestarts)
	}
	return true
}

func (m *Machine) exited(status supervisor.Status) {
	m.note("has ended: %v", status)
	m.notePanic()
	m.noteEnding(status)
	m.leave()
	if !m.stopping || m.probes.verdict != "" {
		m.restartAfter(status)
		m.endedByItself()
	}
}

// restartAfter notes an exit that no fault has caused, and applies the restart policy.
func (m *Machine) restartAfter(status supervisor.Status) {
	now := m.w.Now()
	e := Exit{m.begun, now, status, m.probes.verdict}
	m.Exits, m.probes.verdict = append(m.Exits, e), ""
	if !m.restarts(e) {
		m.done = true
		if !e.Failed() {
			m.becomeReady()
		}
		return
	}
	wait := m.backOff.Failed(now - m.begun)
	m.restartAt = now + wait
	m.w.later(func() { m.in(wait, func() { m.w.cluster.Target().Start(m.name) }) }) // after leave has ended this life
}
