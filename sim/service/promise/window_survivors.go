package promise

import (
	"slices"
	"time"

	"trial/internal/data/xslices"
)

// ProcessEnd is the end of a process that shares its memory with others.
type ProcessEnd struct {
	Machine string
	At      time.Duration
}

// Survivor is a record that has got its first effect after the end of the process that had it, and was not delivered again.
type Survivor struct {
	ProcessEnd
	ID, Value, Topic string
	Got, Done        time.Duration // the times of its delivery, which is 0 for a request, and of its effect
	By               string        // the machine of the effect, or ""
	// MayBeStored says that the process has written to a store since the delivery. That write may have the record in any encoding.
	MayBeStored bool
}

// findSurvivors calls Exposure.Survived and Exposure.Redelivered.
func (f *windowFinder) findSurvivors(holds []*hold, sent Records) {
	if len(f.Ends) == 0 {
		return
	}
	for _, h := range holds {
		end := f.endOf(h)
		for _, id := range h.ids {
			if x := f.effects[id]; len(x) == 1 && slices.ContainsFunc(f.Ends, func(e ProcessEnd) bool { return x[0].left <= e.At && e.At <= h.got }) {
				f.Redelivered()
			}
			if f.Kind == AtMostOnce || end == nil || h.freed == nil && !h.asked || len(f.effects[id]) == 0 { // without a release the record can still come again
				continue
			}
			x := f.effects[id][0]
			isLater := x.left > end.At || x.left == end.At && x.machine != h.machine
			if !isLater || f.isOfOtherReader(h, x) || slices.ContainsFunc(holds, func(o *hold) bool { return slices.Contains(o.ids, id) && f.takesOver(o, h, x) }) {
				continue
			}
			s := Survivor{ProcessEnd: *end, ID: id, Value: h.Value, Topic: h.Topic, Done: x.left, By: x.machine}
			if !h.IsRequest() {
				s.Got = h.got
			}
			s.MayBeStored = f.hasWritten(s, sent)
			f.Survived(s)
		}
	}
}

// endOf returns the end of the process of a hold, or nil.
func (f *windowFinder) endOf(h *hold) *ProcessEnd {
	return xslices.Find(f.Ends, func(e *ProcessEnd) bool { return e.Machine == h.machine && e.At >= h.got })
}

// takesOver reports whether another delivery of the same id can have caused the effect x, after the process of h has ended.
func (f *windowFinder) takesOver(other, h *hold, x timedWrite) bool {
	if other.carrier != h.carrier && other.got > h.got { // a later copy from this service has come from memory, too
		return other.Send() == nil || other.Send().At <= f.endOf(h).At || ServiceOf(other.Send().Producer) != ServiceOf(h.machine)
	}
	end := f.endOf(other)
	hasLived := (other.machine == x.machine || x.machine == "") && (end == nil || end.At >= x.left)
	return other != h && (hasLived || other.got > h.got && ServiceOf(other.machine) == ServiceOf(h.machine))
}

// hasWritten reports whether the process of a survivor has written to a database or to another topic while it had the record.
func (f *windowFinder) hasWritten(s Survivor, sent Records) bool {
	meanwhile := func(machine string, at time.Duration) bool { return machine == s.Machine && s.Got <= at && at <= s.At }
	for _, x := range f.Transactions {
		if len(x.Args) > 0 && meanwhile(x.Machine, x.Sent) {
			return true
		}
	}
	return slices.ContainsFunc(sent, func(r Record) bool { return r.Topic != f.Output && meanwhile(r.Send().Producer, r.Send().At) })
}
