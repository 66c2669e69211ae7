package debugger

import (
	"context"
	"fmt"
	"net"
	"path"
	"slices"
	"strings"
	"time"

	"trial/internal/file/input"
	"trial/sim/linux"
	"trial/sim/linux/supervisor"
	"trial/sim/service/promise"
)

// Options say where and when a debugger attaches.
type Options struct {
	Port int    // UsualPort, or 0 for a free one
	On   string // a machine or a service; "" for the machine that the failure names
	At   time.Duration
	// Say tells the user what the run does.
	Say func(string)
	// Lines has a value for each line of input, with which the user goes on without a debugger. It is nil or closed without input.
	Lines <-chan struct{}
	// Typed says that a person types these lines.
	Typed bool
}

const (
	// restartWait is the real time for which the run waits after a restart, if no person can end that wait.
	restartWait = time.Minute
	// noticeAfter is the real time after which a stop is told. Debuggers also stop briefly for their own purposes.
	noticeAfter = 500 * time.Millisecond
	// longestLoan is the virtual time for which the world runs because a request of the debugger waits for it.
	longestLoan = 3 * time.Second
)

// Session is the linux.Debugger of one run.
type Session struct {
	Options
	target    Target
	rehearses bool
	ctx       context.Context
	close     context.CancelFunc
	arrivals  chan arrival
	port      net.Listener // nil before the first wait
	links     []*Link

	machine  linux.Alone
	folder   string       // of a program in an image
	suspends bool         // the agents of this start wait for a debugger
	known    map[int]bool // the processes of this start that have an agent
	process  *process     // the target, or nil
	others   []*process   // suspended, but not the target

	waits    int  // for a debugger, so far
	attached bool // ever
	left     bool // the run goes on without a debugger
	stirred  bool // the machine may have work for the debugger
	noticed  time.Duration
	loan     time.Duration // when it has begun; 0 without one
	err      error
}

// process is a process with an agent.
type process struct {
	supervisor.Socket
	suspended bool      // before its first line
	asked     time.Time // when the user was asked to attach
	ready     bool      // see Link.Ready
}

// NewSession returns the session of a run. The end of ctx ends its waits. The caller ends with Close.
func NewSession(ctx context.Context, t Target, o Options) *Session {
	s := &Session{Options: o, target: t, arrivals: make(chan arrival, 64)}
	s.ctx, s.close = context.WithCancel(ctx)
	return s
}

// NewRehearsal returns a session in which the agent runs, but no debugger attaches and no port is opened.
func NewRehearsal(t Target, at time.Duration) *Session {
	return &Session{Options: Options{At: at}, target: t, left: true, rehearses: true}
}

// Close closes the port and its connections.
func (s *Session) Close() {
	s.close()
	if s.port != nil {
		_ = s.port.Close()
	}
}

// Attached reports whether a debugger has attached.
func (s *Session) Attached() bool { return s.attached }

// Files implements linux.Debugger.
func (s *Session) Files(m *linux.Machine) map[string][]byte {
	if m.Name() != s.target.Machine {
		return nil
	}
	return s.target.runtime.files
}

// Prepare implements linux.Debugger.
func (s *Session) Prepare(m *linux.Machine, c *supervisor.Command) {
	if m.Name() != s.target.Machine || s.left && !s.rehearses {
		return
	}
	s.machine, s.known, s.others = m.Alone(), map[int]bool{}, nil
	s.suspends = s.machine.Now() >= s.At
	if m.Release().Root != nil && s.target.runtime.hasPaths {
		s.folder = c.Dir
	}
	// In this order debugpy is loaded before the agent that watches code, which would take it for code of the user.
	c.Prefixes, c.OnSocket = slices.Concat(s.target.runtime.prefixes(start{m, s.suspends, s.target.forked}), c.Prefixes), s.opened
}

// opened is called during a system call, so it only takes notes.
func (s *Session) opened(x supervisor.Socket) {
	isAgent, p := x.Accept != nil && x.Addr.Addr() == agentHost, &process{Socket: x, suspended: s.suspends}
	switch {
	case !isAgent && s.target.is(x) && x.Accept == nil && len(s.known) == 0:
		s.err = input.Errorf("--debug: %s did not start in %s on %s. %s", s.target.runtime.protocol, path.Base(x.Program), s.target.Machine, s.target.runtime.missing)
	case !isAgent || s.known[x.PID]:
	case s.target.is(x) && (s.process == nil || s.process.Ended()):
		s.forgetEnded()
		s.known[x.PID], s.process = true, p
	default:
		s.known[x.PID] = true
		if p.suspended {
			s.others = append(s.others, p)
		}
	}
}

// Attend implements linux.Debugger.
func (s *Session) Attend() error {
	for s.err == nil {
		for len(s.arrivals) > 0 {
			s.take(<-s.arrivals)
		}
		s.passOn()
		s.settle()
		s.tidy()
		s.invite()
		s.deliver()
		switch {
		case s.stirred:
		case s.lends() || !s.stands():
			return s.err
		case s.err == nil:
			s.await()
		}
	}
	return s.err
}

func (s *Session) take(a arrival) {
	if a.isNew {
		s.links = append(s.links, a.link)
	}
	a.link.In, a.link.gone = append(a.link.In, a.data...), a.ended
}

func (s *Session) say(format string, args ...any) { s.Say(fmt.Sprintf(format, args...)) }

func (s *Session) now() string { return promise.When(s.machine.Now()) }

// open reports whether a debugger can reach the target.
func (s *Session) open() bool {
	return s.process != nil && !s.process.Ended() && s.machine.Now() >= s.At && !s.machine.Paused()
}

// stands reports whether the world must wait for the debugger.
func (s *Session) stands() bool {
	holds := func(l *Link) bool { return l.agent != nil && !l.Closed && l.Protocol.Suspended() }
	return !s.left && s.open() && (!s.process.ready || slices.ContainsFunc(s.links, holds))
}

// passOn gives the debuggers what the agent has written. It reports whether there was anything.
func (s *Session) passOn() (passed bool) {
	for _, l := range s.links {
		passed = l.PassOn() || passed
		if l.Ready && !l.Closed && s.process != nil && !s.process.ready {
			s.process.ready, s.process.suspended, s.attached = true, false, true
			s.say("a debugger attached to %s", s.target.Machine)
		}
	}
	s.stirred = s.stirred || passed
	return passed
}

// settle lets the machine work without time. So the debugger does not delay the program against its timers and its peers.
func (s *Session) settle() {
	if s.stirred {
		s.runAlone(s.stands)
		s.stirred = false
	}
}

// The limits of runAlone: its steps, and how often short waits end without a message of the agent.
const mostSteps, mostBackOffs = 200_000, 50

// runAlone runs the machine until its threads wait. Unless the world stands, it also ends when the world has something to do.
func (s *Session) runAlone(stands func() bool) {
	effects, backOffs := s.machine.Effects(), 0
	for range mostSteps {
		ran, err := s.machine.StepAlone()
		if err != nil {
			s.err = err
			return
		}
		passed := s.passOn()
		if passed {
			backOffs = 0
		}
		if !stands() {
			if !ran || s.machine.Effects() > effects {
				return
			}
			continue
		}
		effects = s.machine.Effects()
		if !ran {
			backOffs++
			woke := backOffs <= mostBackOffs && s.machine.EndShortWaits()
			if !woke {
				return
			}
		}
	}
}

// tidy removes the connections and the process that have ended, and releases the processes that wait in vain.
func (s *Session) tidy() {
	if slices.ContainsFunc(s.links, func(l *Link) bool { return l.detached }) {
		s.leave("the debugger detached")
	}
	for _, l := range slices.Clone(s.links) {
		if l.Closed || l.gone && l.Protocol == nil {
			s.drop(l)
		}
	}
	s.forgetEnded()
	if p := s.process; s.left && p != nil && p.suspended {
		p.suspended, s.others = false, append(s.others, p)
	}
	for len(s.others) > 0 {
		p := s.others[0]
		s.others = s.others[1:]
		s.target.runtime.release(func() *talk { return s.dial(p) })
	}
}

func (s *Session) forgetEnded() {
	if p := s.process; p != nil && p.Ended() {
		if p.ready && !s.left {
			s.say("%s exited at %s", s.target.Machine, s.now())
		}
		s.process = nil
	}
}

func (s *Session) dial(p *process) *talk {
	t := &talk{settle: func() { s.runAlone(func() bool { return true }) }}
	t.settle() // the agent may not be complete yet
	t.agent = p.Accept(t)
	return t
}

// drop closes both ends of a connection.
func (s *Session) drop(l *Link) {
	s.links = slices.DeleteFunc(s.links, func(other *Link) bool { return other == l })
	_ = l.Client.Close()
	if l.agent == nil {
		return
	}
	if farewell := l.Protocol.farewell(); farewell != nil && !l.Closed {
		l.agent.Data(farewell)
		s.runAlone(s.stands)
	}
	l.agent.Ended(0)
	s.stirred = true
}

// leave lets the run finish without a debugger.
func (s *Session) leave(why string) {
	if !s.left {
		s.left = true
		_ = s.port.Close()
		s.say("%s, so the run resumes from %s", why, s.now())
	}
}

// invite opens the port, and asks the user to attach.
func (s *Session) invite() {
	if s.left || !s.open() || !s.process.asked.IsZero() {
		return
	}
	if s.port == nil {
		s.port, s.err = s.listen()
		if s.err != nil {
			return
		}
		go serve(s.ctx, s.port, s.arrivals)
	}
	s.process.asked, s.stirred = time.Now(), true
	s.waits++
	r, address := s.target.runtime, s.port.Addr().String()
	text := fmt.Sprintf("%s %swaits for a debugger at %s (%s), and the run is paused at %s\n  attach %s",
		s.target.Machine, choose(s.waits > 1, "restarted and ", ""), address, r.protocol, s.now(), strings.ReplaceAll(r.attach, "ADDRESS", address))
	if s.folder != "" {
		text += "\n  the program runs in " + s.folder + " of its image: map that folder to your sources (remoteRoot)"
	}
	if s.Typed {
		text += "\n  press Enter to continue without a debugger"
	} else if s.waits > 1 {
		text += "\n  without a debugger, the run resumes in a minute"
	}
	s.Say(text)
}

func (s *Session) listen() (net.Listener, error) {
	if s.Port != UsualPort {
		return listen(s.Port)
	}
	port, err := listen(s.target.runtime.port)
	if err != nil {
		return listen(0)
	}
	return port, nil
}

// deliver gives the agent one message. debugpy may notice a second one only after a timeout.
func (s *Session) deliver() {
	if s.stirred || !s.open() {
		return
	}
	for _, l := range s.links {
		if l.Protocol == nil {
			l.Protocol = s.target.runtime.read(l, s.process.suspended)
		}
		message, err := l.Next()
		if message != nil && l.agent == nil {
			l.agent = s.process.Accept(l)
		}
		switch {
		case message != nil && l.agent != nil:
			l.agent.Data(message)
		case err != nil:
			s.say("a client on the debug port does not speak the protocol of %s, so its connection is closed", s.target.runtime.protocol)
			fallthrough
		case message != nil || l.gone:
			if l.Ready && !l.Ending {
				s.leave("the debugger detached")
			}
			s.drop(l)
		default:
			continue
		}
		s.stirred = true
		return
	}
}

// lends reports whether the world runs although a thread is suspended. An expression that sleeps or asks a database needs that.
func (s *Session) lends() bool {
	waits := s.stands() && slices.ContainsFunc(s.links, func(l *Link) bool { return len(l.Pending) > 0 })
	if s.loan == 0 {
		if waits {
			s.loan = s.machine.Now()
		}
		return waits
	}
	lent := s.machine.Now() - s.loan
	switch {
	case waits && lent < longestLoan:
		return true
	case waits:
		s.say("a debugger request is still pending after %v of virtual time; the run is paused again, at %s", longestLoan, s.now())
		for _, l := range s.links {
			clear(l.Pending)
		}
	case lent >= time.Millisecond:
		s.say("a debugger request had to wait, so the run advanced to %s", s.now())
	}
	s.loan, s.noticed = 0, s.machine.Now()
	return false
}

// await waits in real time for the debugger or the user.
func (s *Session) await() {
	var notice, limit <-chan time.Time
	switch p := s.process; {
	case p.ready && s.noticed != s.machine.Now():
		notice = time.After(noticeAfter)
	case !p.ready && s.waits > 1 && !s.Typed:
		limit = time.After(time.Until(p.asked.Add(restartWait)))
	}
	select {
	case a := <-s.arrivals:
		s.take(a)
	case <-notice:
		s.noticed = s.machine.Now()
		s.say("%s stopped, and the run is paused at %s", s.target.Machine, s.now())
	case <-limit:
		s.giveUp()
	case _, isLine := <-s.Lines:
		if !isLine {
			s.Lines, s.Typed = nil, false
		} else if !s.process.ready {
			s.giveUp()
		}
	case <-s.ctx.Done():
		s.err = s.ctx.Err()
	}
}

func (s *Session) giveUp() {
	for _, l := range slices.Clone(s.links) {
		s.drop(l)
	}
	s.leave("no debugger attached")
}
