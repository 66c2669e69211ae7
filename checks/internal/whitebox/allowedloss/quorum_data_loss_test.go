package allowedloss

import (
	"fmt"
	"slices"
	"testing"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/history"
	"trial/checks/internal/bytestest"
)

// wipe empties the disk of a node.
func (w *simulation) wipe(n int32) {
	var lost []checks.FileLoss
	for _, f := range w.disk.Files(n) {
		lost = append(lost, checks.FileLoss{Path: f.Path, Gone: true, Before: w.disk.Read(n, f)})
	}
	w.disk.Disk[n] = map[string][]byte{}
	w.disk.Put(n, "t-0")
	w.fault(checks.FaultEvent{Kind: checks.Wipe, Node: n, Lost: lost})
}

// A quorum has lost committed metadata when a majority of its voters lacks it, and only if their
// logs show that at the end.
func TestQuorumDataLoss(t *testing.T) {
	for _, c := range []struct {
		name   string
		voters []int32 // the voters with emptied disks
		back   bool    // they fetched everything again from the third one
		forgot bool
	}{
		{"one voter", []int32{1}, false, false},
		{"two voters, which got no metadata again", []int32{1, 3}, false, true},
		{"two voters, which got the metadata from the third again", []int32{1, 3}, true, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newSimulation(checks.Topic{MinISR: 2})
			w.decide()
			for _, n := range c.voters {
				w.wipe(n)
			}
			if c.back {
				w.decide()
			} else if c.forgot { // the empty majority began a new log
				w.meta, w.next = nil, 0
				w.records(bytestest.RegisterBroker(1, 1, false))
				w.disk.Put(1, bytes.MetadataDir, w.meta...)
				w.disk.Put(3, bytes.MetadataDir, w.meta...)
			}
			b := w.log.Losses(nil, w.disk)
			if (b.QuorumDataLoss != nil) != c.forgot || (w.log.QuorumDataLoss(w.disk) != nil) != c.forgot {
				t.Fatalf("forgot: %v, want %v", b.QuorumDataLoss, c.forgot)
			}
			h := &history.History{}
			for op := int64(1); op <= 3; op++ {
				h.Add(history.Event{Kind: history.SendInvoked, Op: op, Acks: -1, Topic: id})
				h.Add(history.Event{Kind: history.SendDone, Op: op, Outcome: history.OK, Offset: op - 1})
			}
			lost := int64(0)
			for _, a := range w.log.Unreadable(b, h, w.disk) {
				lost += a.Count
				if a.Case != "M" {
					t.Errorf("case %s, want M", a.Case)
				}
			}
			if want := map[bool]int64{true: 3}[c.forgot]; lost != want {
				t.Errorf("%d acknowledged records count as lost, want %d", lost, want)
			}
		})
	}
}

// Case M follows the losses from before the quorum lost its metadata, with an epoch above all that the partition had.
func TestLossesBeforeQuorumDataLoss(t *testing.T) {
	w := newSimulation(checks.Topic{MinISR: 1})
	w.append(0, 0, 1)
	w.leads(-2, 1)
	begun := len(w.meta)
	w.decide()
	w.wipe(1)
	w.leads(-1, 1)
	w.leads(1, 1)
	w.decide()
	w.wipe(1)
	w.wipe(3)
	w.meta, w.next = w.meta[:begun], int64(begun)+3
	w.leads(2, 1, 2)
	w.disk.Put(1, bytes.MetadataDir, w.meta...)
	w.disk.Put(3, bytes.MetadataDir, w.meta...)
	var got []string
	for _, e := range w.log.Losses([]checks.Loss{{EraEnd: checks.EraEnd{Part: t0, Epoch: 2, Case: "W"}, Name: "t-0"}}, w.disk).Entries {
		got = append(got, fmt.Sprint(e.Case, " in ", e.Epoch))
	}
	if want := []string{"W in 2", "M in 3"}; !slices.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}

// A partition that cannot have a leader has lost the records beyond the longest log that is left.
func TestLossesInUnreadablePartitionsAreCounted(t *testing.T) {
	w := newSimulation(checks.Topic{MinISR: 1})
	w.decide()
	w.append(0, 0, 1, 2)
	w.append(1, 0, 1)
	w.leads(-2, 1)
	w.wipe(1)
	w.leads(-1, 1)
	b := w.settle()
	h := &history.History{}
	for op := int64(1); op <= 2; op++ {
		h.Add(history.Event{Kind: history.SendInvoked, Op: op, Acks: -1, Topic: id})
		h.Add(history.Event{Kind: history.SendDone, Op: op, Outcome: history.OK, Offset: op - 1})
	}
	got := w.log.Unreadable(b, h, w.disk)
	if len(got) != 1 || got[0].Case != "W" || got[0].Count != 1 {
		t.Errorf("%+v, want one record in case W", got)
	}
	h.Add(history.Event{Kind: history.DumpEnd, Topic: id, Offset: 2})
	if got = w.log.Unreadable(b, h, w.disk); got != nil {
		t.Errorf("a partition with a final read must not be counted here: %+v", got)
	}
}

// Two empty voters may lead for a while before the third one, with the metadata, becomes leader.
// Then the final logs are complete, but brokers have been without their topics meanwhile.
func TestTemporaryQuorumDataLoss(t *testing.T) {
	for _, led := range []bool{false, true} {
		w := newSimulation(checks.Topic{MinISR: 2})
		w.decide()
		whole := w.meta
		w.wipe(1)
		w.wipe(3)
		if w.meta, w.next = nil, 0; led {
			w.records(bytestest.RegisterBroker(1, 7, false))
		}
		w.disk.Put(1, bytes.MetadataDir, w.meta...)
		w.disk.Put(3, bytes.MetadataDir, w.meta...)
		w.log.BeforeFileChange(bytestest.Path(bytes.MetadataDir), w.disk)
		w.meta = whole
		w.decide()
		if got := w.log.Losses(nil, w.disk).QuorumDataLoss != nil; got != led {
			t.Errorf("empty voters have led: %v, forgot: %v", led, got)
		}
	}
}

// setVoters appends a VotersRecord to the metadata log.
func (w *simulation) setVoters(ids ...int32) {
	value := []byte{0, 0, byte(len(ids) + 1)}
	for _, n := range ids {
		value = append(value, 0, 0, 0, byte(n))
		value = append(value, make([]byte, 16)...) // directory id
		value = append(value, 1, 0, 0, 0, 1, 0, 0) // no endpoints, kraft.version 0 to 1, no tags
	}
	w.meta = append(w.meta, bytestest.Control(w.next, 1, 6, append(value, 0)))
	w.next++
}

// Two of four voters are no majority. But while only the new voter knows of its addition, they are two of three.
func TestAMajorityOfTheFormerVotersLosesTheMetadata(t *testing.T) {
	for _, adding := range []bool{true, false} {
		w := newSimulation(checks.Topic{MinISR: 2})
		w.cfg.Brokers, w.cfg.VotersChange = []int32{1, 2, 3, 4}, true
		w.log = New(w.cfg)
		if adding {
			w.setVoters(1, 2, 3)
			w.decide()
		}
		w.setVoters(1, 2, 3, 4)
		if !adding {
			w.decide()
		}
		w.disk.Put(4, bytes.MetadataDir, w.meta...)
		w.wipe(1)
		w.wipe(2)
		if lost := len(w.log.quorumLosses) > 0; lost != adding {
			t.Errorf("adding a voter: %v, metadata lost: %v", adding, lost)
		}
	}
}

func TestASplitQuorumLosesMetadataOnlyAfterALostDisk(t *testing.T) {
	for _, c := range []struct {
		wiped bool
		why   string
		lost  bool
	}{{true, "two leaders", true}, {true, "", false}, {false, "two leaders", false}} {
		w := newSimulation(checks.Topic{MinISR: 2})
		if w.decide(); c.wiped {
			w.wipe(1)
			w.decide()
		}
		w.log.OnSplit(c.why)
		if b := w.log.Losses(nil, w.disk); (b.QuorumDataLoss != nil) != c.lost {
			t.Errorf("%+v: %v", c, b.QuorumDataLoss)
		}
	}
}
