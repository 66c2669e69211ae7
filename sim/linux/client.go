package linux

import (
	"fmt"
	"slices"
	"syscall"
	"time"

	"trial/sim/linux/supervisor"
)

// Client is a machine without a program of its own, on which the caller runs one command at a time. It belongs to no service,
// so generated faults spare it.
type Client struct{ *Machine }

// Watcher gets the traffic of a connection that a client has begun.
type Watcher interface {
	Sent(at time.Duration, b []byte)
	Received(at time.Duration, b []byte)
	Failed()
}

// Task is a command for a Client.
type Task struct {
	Args, Env []string
	// Number gives the processes of different tasks different ids, from which scripts make names.
	Number int
	// Prefers has machines that localhost reaches while they are ready. Otherwise Number selects the replica.
	Prefers []string
	// Watch is called for each connection, except for those to brokers.
	Watch  func() Watcher
	Exited func(supervisor.Status)
	// Lookups and OnSocket are those of supervisor.Command. Only virtual time has them.
	Lookups  *supervisor.Lookups
	OnSocket func(supervisor.Socket)
}

// pick returns the replica of a service that the task reaches at localhost.
func (t Task) pick(s *Service) *Machine {
	for _, m := range s.machines {
		if slices.Contains(t.Prefers, m.name) && m.Available() {
			return m
		}
	}
	return s.Pick(t.Number)
}

// AddClient adds a client with the files of an image, or for nil those of the host. dir is its working directory.
func (w *World) AddClient(name, dir string, root *supervisor.Root) (Client, error) {
	m, err := w.AddMachine(&Service{Name: name, Names: []string{name}, Dir: dir, Root: root, Dependency: true}, name)
	if err == nil {
		m.done, m.printed = true, true
	}
	return Client{m}, err
}

// Each task has idsOfTask process ids. They begin again after distinctTasks, below the limit of Linux.
const idsOfTask, distinctTasks = 101, 30_000

// Start runs a task. The caller calls Clear before the next one.
func (c Client) Start(t Task) {
	c.Starts++
	c.task = t
	c.note("starts")
	if ids, ok := c.computer.(interface{ SkipIDs(int) }); ok {
		ids.SkipIDs(t.Number % distinctTasks * idsOfTask)
	}
	command := supervisor.Command{Args: t.Args, Env: t.Env, Dir: c.Service.Dir, Lookups: t.Lookups, OnSocket: t.OnSocket, Output: c.print}
	command.Exited = func(status supervisor.Status) {
		c.later(func() {
			c.note("has ended: %v", status)
			t.Exited(status)
		})
	}
	_, err := c.computer.start(command)
	if err != nil {
		c.w.fail(fmt.Errorf("%s cannot start: %w", c.name, err))
	}
}

// Clear kills what is left of a task, and removes the files that it has written.
func (c Client) Clear() { c.computer.kill() }

// watchedPeer shows a Watcher what a peer gets.
type watchedPeer struct {
	supervisor.Peer
	l *link
}

// Data implements supervisor.Peer.
func (p watchedPeer) Data(b []byte) {
	p.l.watcher.Received(p.l.n.w.Now(), b)
	p.Peer.Data(b)
}

// Ended implements supervisor.Peer.
func (p watchedPeer) Ended(no syscall.Errno) {
	if no != 0 {
		p.l.watcher.Failed()
	}
	p.Peer.Ended(no)
}

func (l *link) beginWatch() {
	if l.n.task.Watch != nil {
		l.watcher = l.n.task.Watch()
		l.peer = watchedPeer{l.peer, l}
	}
}
