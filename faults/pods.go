package faults

import (
	"slices"

	"trial/clock"
)

// Pods is an optional interface of a World whose nodes are Kubernetes pods: an operator deletes and
// creates them again, and some of their volumes are ephemeral.
type Pods interface {
	// NewPod creates the pod of a node again, while its process does not run. Its ephemeral volumes are
	// empty then.
	NewPod(node string)
	// Zone returns the nodes whose hosts are in a zone.
	Zone(name string) []string
	// Ready reports whether a replaced node is ready. Only then does the operator continue with the
	// next one.
	Ready(node string) bool
	// Spare reports whether an operator may stop a node now. queue contains the nodes that are still to
	// be replaced, including this one.
	Spare(node string, queue []string) bool
}

// Grace is the default time for the clean shutdown of a pod, after which it is killed
// (terminationGracePeriodSeconds of Kubernetes and Strimzi).
const Grace = 30 * clock.Second

// Graces is an optional interface of a World whose pods have grace periods of their own.
type Graces interface {
	// GraceOf returns the time for the clean shutdown of a node's pod. With 0 the pod is killed at once.
	GraceOf(node string) clock.Duration
}

// rollPoll is the interval at which a rolling update checks whether it can continue.
const rollPoll = 250 * clock.Millisecond

// pod is the replacement of one node: stop the process, create the pod, start the process.
type pod struct {
	in    *Injector
	node  string
	life  uint64
	began clock.Instant
	grace clock.Duration
	back  clock.Instant // earliest start of the new pod
	made  bool          // the new pod exists
	done  func(at clock.Instant)
}

// replace deletes the pod of a node and creates it again after the duration away. It calls done, if not
// nil, when the node starts.
func (in *Injector) replace(node string, at clock.Instant, away clock.Duration, done func(clock.Instant)) *pod {
	p := &pod{in: in, node: node, life: in.world.Life(node), began: at, grace: Grace, back: at.Add(away), done: done}
	if g, ok := in.world.(Graces); ok {
		p.grace = g.GraceOf(node)
	}
	if p.grace > 0 {
		in.world.Stop(node)
	}
	p.watch(at)
	return p
}

// watch checks periodically whether the old pod has ended and the new one can be created.
func (p *pod) watch(at clock.Instant) {
	if p.made {
		return
	}
	w := p.in.world
	if w.Up(p.node) && w.Life(p.node) == p.life && at.Sub(p.began) >= p.grace {
		w.Kill(p.node)
	}
	if gone := !w.Up(p.node); gone && (at >= p.back || p.in.stopped) {
		p.start(at)
		return
	}
	if w.Life(p.node) != p.life {
		return // another fault has already started it
	}
	next := at.Add(stopPoll)
	w.At(next, func() { p.watch(next) })
}

// start creates the new pod and starts the node in it.
func (p *pod) start(at clock.Instant) {
	p.made = true
	if pods, ok := p.in.world.(Pods); ok {
		pods.NewPod(p.node)
	}
	p.in.world.Start(p.node)
	if p.done != nil {
		p.done(at)
	}
}

// heal ends the replacement early: if the node is down, it starts now in its new pod.
func (p *pod) heal() {
	if !p.made && !p.in.world.Up(p.node) {
		p.start(p.began)
	}
}

// lose simulates the failure of a node's host. The pod is created again on another one.
func (in *Injector) lose(node string) {
	in.world.PowerFail(node)
	if pods, ok := in.world.(Pods); ok {
		pods.NewPod(node)
	}
}

// roll is a rolling update in progress: nodes are replaced one after the other. Each must wait until
// the cluster can continue without it and the previous node is ready (Strimzi's KafkaRoller).
type roll struct {
	in     *Injector
	pods   Pods
	f      Fault
	queue  []string
	last   string // the node that was replaced last
	tries  int    // successive checks in which no node could be stopped
	active *pod
}

// maxRollTries is the number of such checks after which the rolling update stops: ten minutes.
const maxRollTries = 10 * 60 * 4

func (in *Injector) roll(f Fault, nodes []string) bool {
	pods, ok := in.world.(Pods)
	if !ok {
		in.skip(f, nodes, "the nodes of this simulation are not pods")
		return false
	}
	in.log(f, nodes, "", false)
	r := &roll{in: in, pods: pods, f: f, queue: slices.Clone(nodes)}
	in.ends = append(in.ends, r.heal)
	r.next(f.At)
	return true
}

// next replaces the first node of the queue that can be stopped, or checks again later.
func (r *roll) next(at clock.Instant) {
	if r.in.stopped {
		return
	}
	if len(r.queue) == 0 {
		if r.last == "" || r.pods.Ready(r.last) {
			r.in.log(r.f, nil, "", true)
			return
		}
	} else if r.last == "" || r.pods.Ready(r.last) {
		for i, n := range r.queue {
			if !r.in.world.Up(n) || !r.pods.Spare(n, r.queue) || !r.allowed(n) {
				continue
			}
			r.queue, r.last, r.tries = slices.Delete(r.queue, i, i+1), n, 0
			r.active = r.in.replace(n, at, r.f.For, func(back clock.Instant) { r.again(back) })
			return
		}
	}
	if r.tries++; r.tries > maxRollTries {
		r.in.skip(r.f, r.queue, "rolling restart stopped: for 10 minutes no node could be restarted safely")
		return
	}
	r.again(at)
}

func (r *roll) allowed(n string) bool {
	if r.in.budget == nil {
		return true
	}
	ok, _ := r.in.budget.Allow(Replace, n)
	return ok
}

func (r *roll) again(at clock.Instant) {
	at = at.Add(rollPoll)
	r.in.world.At(at, func() { r.next(at) })
}

func (r *roll) heal() {
	if r.active != nil {
		r.active.heal()
	}
}
