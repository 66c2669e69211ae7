package simtest

import (
	"slices"
	"strings"

	"trial/clock"
	"trial/faults"
	"trial/internal/xslices"
	"trial/sim/service"
	"trial/sim/service/promise"
)

// feed has the records of one call of SendEvery. The events of a situation change when they are sent.
type feed struct {
	p       *Producer
	topic   string
	left    []pair
	latest  pair
	silence clock.Duration // by which the records that are left come later
}

type pair struct{ key, value string }

// feedEvents are the events that a feed can have.
var feedEvents = []faults.Action{service.Burst, service.Silence, service.RepeatedRecord, service.Tombstone, service.MalformedRecord, service.OversizedRecord,
	service.VariedRecord}

// feedInputs returns the variations of a feed. The test owns its keys and values, so only timestamps vary. Go tests do not shrink
// warnings, so each variation has its own situation.
func feedInputs() []service.Input {
	list := service.TimeInputs(service.Timestamp)
	for i, name := range []string{"a timestamp that is out of order", "a timestamp that is late", "a timestamp that is ahead"} {
		list[i].Situation = name
	}
	return list
}

// vary sends the next record now, with another timestamp.
func (f *feed) vary(v service.Variation) varied {
	f.latest, f.left = f.left[0], f.left[1:]
	f.p.due--
	sent := f.p.p.SendSkewed(f.topic, -1, keyBytes(f.latest.key), []byte(f.latest.value), nil, v.Shift)
	return varied{f.p, f.p.add(f.topic, f.latest.key, f.latest.value, sent), v}
}

// varied is a record of a feed that a service may drop.
type varied struct {
	p    *Producer
	sent *Sent
	service.Variation
}

// withoutVaried returns the records that the checks of effects cover.
func (c *Cluster) withoutVaried(all Records) Records {
	s := c.situation
	if s == nil {
		return all
	}
	return xslices.Filter(all, func(r Record) bool {
		return !slices.ContainsFunc(s.varied, func(v varied) bool {
			x := v.sent.s
			return x.Topic == r.Topic && int(x.Partition) == r.Partition && x.Offset == r.Offset
		})
	})
}

// tellVaried adds the varied records to the story of a broken promise.
func (c *Cluster) tellVaried(f *promise.Failure) {
	if s := c.situation; s != nil {
		all := xslices.Map(s.varied, func(v varied) promise.Varied { return promise.Varied{Record: simulated(v.p, v.sent), How: v.How()} })
		f.TellVaried(all, c.Now())
	}
}

// due is called at the planned time of each record.
func (f *feed) due() {
	if stage := f.p.c.stage; f.silence > 0 {
		stage.At(stage.Now().Add(f.silence), f.next)
	} else {
		f.next()
	}
}

func (f *feed) next() {
	if len(f.left) == 0 { // a burst has sent it
		return
	}
	f.latest, f.left = f.left[0], f.left[1:]
	f.p.due--
	f.p.send(f.topic, -1, f.latest.key, f.latest.value)
}

func (f *feed) change(event faults.Fault) {
	sendOdd := func(value []byte) { f.p.p.Send(f.topic, -1, keyBytes(f.latest.key), value) }
	switch value := f.latest.value; event.Action {
	case service.Silence:
		f.silence = event.For
	case service.Burst: // some records stay for the time after it
		for range min(int(service.BurstRate*event.For.Ms()/1000), len(f.left)*3/4) {
			f.next()
		}
	case service.RepeatedRecord:
		sendOdd([]byte(value))
	case service.Tombstone:
		sendOdd(nil)
	case service.MalformedRecord:
		sendOdd([]byte(value[:len(value)/2]))
	case service.OversizedRecord:
		sendOdd([]byte(value + strings.Repeat(" ", max(service.OversizedSize-len(value), 0))))
	}
}
