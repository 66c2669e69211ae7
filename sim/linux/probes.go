package linux

import (
	"cmp"
	"fmt"
	"strings"
	"time"
)

// Probes are the probes of Kubernetes, and its hook before a clean stop. Each may be nil.
type Probes struct {
	// Startup must succeed once before the others run. Its failure and that of Liveness stop the program, which is a crash.
	// A machine gets no requests while Readiness fails.
	Startup, Liveness, Readiness *Probe
	PreStop                      *Action
}

// Probe is a periodic check. Zero values stand for the defaults of Kubernetes.
type Probe struct {
	Action
	InitialDelay, Period, Timeout time.Duration
	// Successes and Failures are the numbers of equal results in a row that change the state.
	Successes, Failures int
	// Grace, unless it is zero, replaces Service.Grace when this probe stops the program.
	Grace time.Duration
}

func (p Probe) withDefaults() Probe {
	p.Period, p.Timeout = cmp.Or(p.Period, 10*time.Second), cmp.Or(p.Timeout, time.Second)
	p.Successes, p.Failures = cmp.Or(p.Successes, 1), cmp.Or(p.Failures, 3)
	return p
}

// Notices returns the longest time from the beginning of a failure until the probe acts on it. It is 0 for nil.
func (p *Probe) Notices() time.Duration {
	if p == nil {
		return 0
	}
	x := p.withDefaults()
	return time.Duration(x.Failures)*max(x.Period, x.Timeout) + x.Timeout
}

// Longest returns how long after the start of a program its probes may be without a result.
func (p Probes) Longest() (sum time.Duration) {
	for _, x := range []*Probe{p.Startup, p.Liveness, p.Readiness} {
		if x != nil {
			sum += x.InitialDelay + x.Notices()
		}
	}
	return sum
}

// probeState is what the probes have found since the start of the program.
type probeState struct {
	starting  bool // the startup probe has not succeeded yet
	checked   bool // the liveness probe has a result
	withdrawn bool // the readiness probe has not succeeded yet, or has failed since
	lastError error
	// verdict says why a probe stops the program, or is "".
	verdict string
}

// prober runs one probe during one run of a program.
type prober struct {
	Probe
	m    *Machine
	name string
	// decide is called for each result at or beyond its threshold.
	decide func(p *prober, err error)
	ended  bool

	failed       bool          // the latest result
	run          int           // of equal results
	since, ranAt time.Duration // the first and the latest one of them
}

// beginProbes is called when the program has started.
func (m *Machine) beginProbes() {
	p := m.Release().Probes
	m.probes = probeState{starting: true, withdrawn: p.Readiness != nil}
	if p.Startup == nil {
		m.afterStartup()
		return
	}
	m.startProber("startup", p.Startup, false, func(p *prober, err error) {
		p.ended = true
		if err != nil {
			p.stopProgram(err)
		} else {
			m.afterStartup()
		}
	})
}

func (m *Machine) afterStartup() {
	p := m.Release().Probes
	m.probes.starting = false
	m.ailing = m.ailing && p.Liveness != nil
	m.startProber("liveness", p.Liveness, false, func(p *prober, err error) {
		if err != nil {
			p.stopProgram(err)
		}
	})
	m.startProber("readiness", p.Readiness, p.Startup != nil, (*prober).setReadiness)
}

// startProber schedules the first check. The kubelet's timer begins with the pod, so that check follows one period later, unless
// the end of the startup probe triggers it.
func (m *Machine) startProber(name string, probe *Probe, atOnce bool, decide func(*prober, error)) {
	if probe == nil {
		return
	}
	p := &prober{Probe: probe.withDefaults(), m: m, name: name, decide: decide}
	wait := p.Period
	if atOnce {
		wait = 0
	}
	m.whileRunning(max(wait, m.begun+p.InitialDelay-m.w.Now()), p.tick)
}

// A check costs processor time, most of all a command. So after calmAfter without a fault and without another result, the time
// between two checks is a part of that calm time.
const calmAfter, calmParts = time.Minute, 8

// Stir says that a fault or a change of the load begins or ends now. The probes return to their periods.
func (w *World) Stir() { w.stirredAt = w.clusterTime() }

// mayRest reports whether the next check can be left out. Results that count towards a threshold never are.
func (p *prober) mayRest(now time.Duration) bool {
	threshold := p.Successes
	if p.failed {
		threshold = p.Failures
	}
	calm := now - max(p.since, p.m.w.stirredAt)
	return p.run >= threshold && calm > calmAfter && now < p.ranAt+calm/calmParts
}

func (p *prober) tick() {
	m, now := p.m, p.m.w.Now()
	switch {
	case m.stopping:
	case p.mayRest(now):
		m.whileRunning(p.Period, p.tick)
	default:
		p.ranAt = now
		m.act(&p.Action, p.Timeout, p.count)
	}
}

// afterJump is how long a program may take to notice a jump of its clocks. Until then its watchdogs see the whole jump as a delay.
const afterJump = 2 * time.Second

// count takes the result of a check, and schedules the next one.
func (p *prober) count(err error) {
	m, failed := p.m, err != nil
	if m.stopping {
		return
	} else if jumped := m.w.jumpedAt; failed && jumped > 0 && p.ranAt < jumped+afterJump {
		m.whileRunning(p.Period, p.tick)
		return
	}
	if failed != p.failed || p.run == 0 {
		p.failed, p.run, p.since = failed, 0, p.ranAt
	}
	p.run++
	if failed {
		m.probes.lastError = err
	}
	if p.name == "liveness" {
		m.probes.checked, m.ailing = true, failed
	}
	if failed && p.run >= p.Failures || !failed && p.run >= p.Successes {
		p.decide(p, err)
	}
	if !p.ended {
		m.whileRunning(max(p.ranAt+p.Period-m.w.Now(), 0), p.tick)
	}
}

// failure describes the failures in a row.
func (p *prober) failure(err error) string {
	times := "once"
	if p.run > 1 {
		times = fmt.Sprint(p.run, " times in a row")
	}
	return fmt.Sprintf("its %s probe has failed %s (%s)", p.name, times, strings.Join(strings.Fields(err.Error()), " "))
}

func (p *prober) stopProgram(err error) {
	m := p.m
	m.probes.verdict, m.ailing = p.failure(err), true
	m.addChange(ProbeStop, "is stopped, because %s", m.probes.verdict)
	m.computer.tell(stirred)
	m.terminate(cmp.Or(p.Grace, m.Service.Grace))
}

func (p *prober) setReadiness(err error) {
	m, fails := p.m, err != nil
	switch {
	case fails == m.probes.withdrawn:
	case fails:
		m.addChange(Withdrawal, "gets no requests, because %s", p.failure(err))
	default:
		m.note("has passed its readiness probe")
	}
	m.probes.withdrawn = fails
}

// Available reports whether the machine gets requests: it is ready, does not stop, and its readiness probe succeeds.
func (m *Machine) Available() bool { return m.ready && !m.stopping && !m.probes.withdrawn }

// Withdrawn reports whether the machine has a readiness probe, and is not available. No new request reaches it then.
func (m *Machine) Withdrawn() bool { return m.Release().Probes.Readiness != nil && !m.Available() }

// awaitsProbe returns the name of the probe that keeps a running program from being available, and its last error. The name is ""
// if there is none.
func (m *Machine) awaitsProbe() (name string, last error) {
	switch {
	case !m.Running():
		return "", nil
	case m.probes.starting:
		return "startup", m.probes.lastError
	case m.probes.withdrawn:
		return "readiness", m.probes.lastError
	}
	return "", nil
}

// AwaitsLiveness reports whether the program has a liveness probe that has not run yet.
func (m *Machine) AwaitsLiveness() bool {
	return m.Running() && m.Release().Probes.Liveness != nil && !m.probes.checked
}

// Unsettled returns the latest time at which a pod is known to be in trouble, or 0. That is the end of its back-off after a crash,
// or the present until its liveness probe succeeds again.
func (w *World) Unsettled() (at time.Duration) {
	for _, m := range w.allMachines() {
		if m.Service.AsPod && !m.done {
			at = max(at, m.restartAt)
		}
		if m.ailing && !m.done {
			at = max(at, w.Now())
		}
	}
	return at
}

// ForgetCrashes resets the back-off of all pods. It would keep them down for minutes after the faults that have made them crash.
func (w *World) ForgetCrashes() {
	for _, m := range w.allMachines() {
		if m.Service.AsPod {
			m.backOff.Reset()
		}
	}
}
