package scripted

import (
	"strconv"

	"trial/sim/cluster/plan"
)

// load is what a producer sends by itself.
type load struct {
	plan.Load
	sent int
}

// next returns the key and the value of the next record.
func (d *load) next(name string) (key, value []byte) {
	if len(d.Keys) > 0 {
		key = []byte(d.Keys[d.sent%len(d.Keys)])
	}
	d.sent++
	return key, []byte(name + "-" + strconv.Itoa(d.sent))
}

func (d *load) over() bool { return d == nil || d.Every == 0 || d.Records > 0 && d.sent >= d.Records }

// setLoad changes what the producer sends by itself.
func (p *Producer) setLoad(l plan.Load) {
	sent := 0
	if p.load != nil {
		sent = p.load.sent
	}
	p.load = &load{l, sent}
	switch l := p.node.Program.(type) {
	case *producerProgram:
		p.node.Call(l.startLoad)
	case *txnProgram:
		p.node.Call(l.startLoad)
	}
}

// Load returns what the producer sends by itself.
func (p *Producer) Load() plan.Load {
	if p.load == nil {
		return plan.Load{}
	}
	return p.load.Load
}

func (l *producerProgram) startLoad() {
	l.loadTimer.Fire = l.sendLoad
	l.nextLoad()
}

func (l *producerProgram) nextLoad() {
	if d := l.p.load; d.over() || l.ending {
		l.h.StopTimer(&l.loadTimer)
	} else {
		l.h.SetTimer(&l.loadTimer, l.h.Now().Add(d.Every))
	}
}

func (l *producerProgram) sendLoad() {
	d := l.p.load
	if !d.over() && !l.ending && !(d.Wait && l.p.Open() > 0) {
		key, value := d.next(l.p.Name())
		m := l.p.newRecord(d.Topic, -1, key, value, nil, 0)
		l.unfinished = append(l.unfinished, m)
		l.take(m, nil)
	}
	l.nextLoad()
}

func (l *txnProgram) startLoad() {
	l.loadTimer.Fire = l.sendLoad
	l.nextLoad()
}

// sendLoad sends the next record in the current transaction, or begins or ends one.
func (l *txnProgram) sendLoad() {
	defer l.nextLoad()
	t, d := l.t, l.p.load
	x := t.txn
	switch {
	case d.over() || l.closes || x != nil && x.ending != nil && !x.ending.Done():
		return
	case l.broken != nil:
		t.Restart()
		return
	case t.Open() && x.ending != nil: // the commit has failed
		_, _ = t.End(false)
		return
	case !t.Open():
		if t.Begin() != nil {
			return
		}
	}
	key, value := d.next(l.p.Name())
	if _, err := t.Send(d.Topic, -1, key, value); err == nil && (d.over() || len(t.txn.records) >= d.PerTxn) {
		_, _ = t.End(true)
	}
}
