package partlog_test

import (
	"testing"

	"trial/checks"
	"trial/checks/history"
	"trial/clock"
)

// A record arrives with its key, its headers and the timestamp that message.timestamp.type requires.
func TestKeyHeadersAndTimestamp(t *testing.T) {
	label := history.Label(0).Key([]byte("k")).Header("h", nil)
	stamped, changing := checks.Topic{AppendTime: true}, checks.Topic{TimeTypeChanges: true}
	for name, s := range map[string]struct {
		topic checks.Topic
		ms    int64 // sent with timestamp 1000, read 20 ms later
		label history.Label
		ok    bool
	}{
		"as sent":                              {ms: 1000, label: label, ok: true},
		"another timestamp":                    {ms: 1001, label: label},
		"no header":                            {ms: 1000, label: history.Label(0).Key([]byte("k"))},
		"an empty header, not a null one":      {ms: 1000, label: history.Label(0).Key([]byte("k")).Header("h", []byte{})},
		"no key, but an empty one":             {ms: 1000, label: history.Label(0).Key([]byte{}).Header("h", nil)},
		"the time of the append":               {topic: stamped, ms: 1010, label: label, ok: true},
		"an append before the record was sent": {topic: stamped, ms: 999, label: label},
		"an append after it was read":          {topic: stamped, ms: 1022, label: label},
		"either, the time of the send":         {topic: changing, ms: 1000, label: label, ok: true},
		"either, the time of the append":       {topic: changing, ms: 1010, label: label, ok: true},
		"either, but neither time":             {topic: changing, ms: 1022, label: label},
	} {
		h := &history.History{}
		at := func(ms int64) clock.Instant { return clock.Instant(clock.Ms(ms)) }
		h.Add(history.Event{Kind: history.SendInvoked, At: at(500), Op: h.NewOp(), Record: a, Acks: -1, Timestamp: 1000, Label: label})
		h.Add(history.Event{Kind: history.Delivered, At: at(520), Record: a, Session: 1, Timestamp: s.ms, Label: s.label})
		got := broken(t, h, &checks.Allowances{Default: s.topic})
		if (got == nil) != s.ok || got != nil && (len(got) != 1 || got[0] != "L9") {
			t.Errorf("%s: broken rules %v", name, got)
		}
	}
}
