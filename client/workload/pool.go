package workload

import (
	"trial/client/internal/pending"
	"trial/clock"
	"trial/engine"
)

// pool is an executor that processes the records of an application in other threads. It processes
// them even when another member owns their partitions by then. Only the end of the process stops
// it.
type pool struct {
	h       engine.Host
	work    func(pending.Input)
	tasks   []task
	timer   engine.Timer
	emptied func()
}

type task struct {
	in pending.Input
	at clock.Instant // when it is processed
}

func (p *pool) add(in pending.Input, takes clock.Duration) {
	p.tasks = append(p.tasks, task{in, p.h.Now().Add(takes)})
	p.arm()
}

// await calls then when no record is left to process, as ExecutorService.awaitTermination does.
func (p *pool) await(then func()) {
	if len(p.tasks) == 0 {
		then()
		return
	}
	p.emptied = then
}

func (p *pool) arm() {
	next := clock.Never
	for i := range p.tasks {
		next = min(next, p.tasks[i].at)
	}
	if next == clock.Never {
		return
	}
	p.h.SetTimer(&p.timer, next)
}

// run processes the records that are due.
func (p *pool) run() {
	var due []pending.Input
	left := p.tasks[:0]
	for _, t := range p.tasks {
		if p.h.Now().Before(t.at) {
			left = append(left, t)
		} else {
			due = append(due, t.in)
		}
	}
	p.tasks = left
	for _, in := range due {
		p.work(in)
	}
	p.arm()
	if then := p.emptied; then != nil && len(p.tasks) == 0 {
		p.emptied = nil
		then()
	}
}
