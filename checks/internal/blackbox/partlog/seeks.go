package partlog

import (
	"trial/checks"
	"trial/checks/history"
)

// control is what an application has requested for a consumer session. Each field is 1 + the Seq of an event, or 0.
type control struct {
	seek  int64 // the latest seek, until it has set the position
	pause int64
}

// onControl handles seek, pause and resume. A seek to the beginning or to the end is an offset query, and a later seek
// replaces it (KafkaConsumer.seek).
func (c *checker) onControl(e *history.Event) {
	x := c.controls[e.Session]
	switch e.Kind {
	case history.Paused:
		x.pause = e.Seq + 1
	case history.Resumed:
		x.pause = 0
	default:
		if x.seek = e.Seq + 1; e.Query < 0 {
			c.onQuery(e)
		}
	}
	c.setControl(e.Session, x)
}

func (c *checker) setControl(session int32, x control) {
	if c.controls[session] = x; x == (control{}) {
		delete(c.controls, session)
	}
}

// checkWanted checks L6: a consumer gets no record of a paused partition, and none between a seek and its result.
func (c *checker) checkWanted(p *part, e *history.Event) {
	if len(c.controls) == 0 {
		return
	}
	x := c.controls[e.Session]
	why, since := "the partition was paused", x.pause
	if since == 0 {
		why, since = "its seek had not set the position yet", x.seek
	}
	if since != 0 {
		c.r.l6.As("after-seek-or-pause").FailWith(e.Seq, e.At, p.objects(e.Offset), []checks.Evidence{c.event(since - 1), Describe(e)},
			"%v got a record from %s at offset %d, but %s", checks.Session(e.Session), p.name, e.Offset, checks.Words(why))
	}
}

// endSeek checks that a new position is the one that the latest seek has requested.
func (c *checker) endSeek(p *part, e *history.Event) {
	x := c.controls[e.Session]
	if x.seek == 0 {
		return
	}
	seek := *c.h.At(x.seek - 1)
	x.seek = 0
	c.setControl(e.Session, x)
	if e.Why == history.WhyRecreated || seek.Topic != e.Topic {
		return // another topic of this name may have responded
	}
	c.r.l6.Evaluated++
	if seek.Query < 0 {
		response := *e
		response.Op, response.Outcome = seek.Op, history.OK
		c.onResponse(&response)
	}
	wrong := seek.Query == 0 && e.Offset != seek.Offset
	startsAtZero := !p.mayDelete() && len(p.ends) == 0 && !c.a.Described
	if wrong || seek.Query == -2 && e.Offset > 0 && startsAtZero {
		c.r.l6.As("wrong-seek").FailWith(e.Seq, e.At, p.objects(e.Offset), []checks.Evidence{Describe(&seek), Describe(e)},
			"%v continues in %s at offset %d, but its latest seek was to %s", checks.Session(e.Session), p.name, e.Offset, sought(&seek))
	}
}

// sought names the target of a seek.
func sought(e *history.Event) *checks.Sentence {
	switch e.Query {
	case -1:
		return checks.Say("the end")
	case -2:
		return checks.Say("the beginning")
	}
	return checks.Say("offset %d", e.Offset)
}
