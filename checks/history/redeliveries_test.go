package history

import (
	"slices"
	"testing"
)

// A consumer that reads the same records again adds one event for them. Expand returns what it received.
func TestRecordsReadAgainNeedNoNewEvents(t *testing.T) {
	var h History
	var r Redeliveries
	var seen, want []Event
	h.Seen = func(e Event) { seen = append(seen, e) }
	read := func(session int32, offset int64, id RecordID) {
		e := Event{Kind: Delivered, Client: 7, Session: session, Topic: TopicID{1}, Partition: 2, Offset: offset, Record: id, Timestamp: 9}
		h.AddDelivered(&e, &r)
		e.Seq = h.Len() - 1
		want = append(want, e)
	}
	for session := range int32(3) {
		for o := range int64(5) {
			read(session, 1<<40+o, RecordID(o))
		}
	}
	if h.Len() != 5+2 {
		t.Errorf("%d events for 5 records that were read 3 times, want 7", h.Len())
	}
	read(3, 1<<40+1, 99) // another record at the same offset
	read(3, 1<<40+2, 2)
	read(4, 3, 3)     // below the first offset
	read(4, 1<<62, 4) // far above
	var got []Event
	for i := range h.Events {
		h.Expand(&h.Events[i], func(e *Event) { got = append(got, *e) })
	}
	if !slices.Equal(got, want) {
		t.Errorf("events\n%+v\nwant\n%+v", got, want)
	}
	if !slices.Equal(seen, want) {
		t.Errorf("Seen got\n%+v\nwant\n%+v", seen, want)
	}
}
