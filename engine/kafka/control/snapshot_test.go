package control

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"

	"trial/clock"
	"trial/engine/kafka/control/image"
	"trial/internal/kafka/record"
)

// batch encodes metadata records at an offset and in an epoch.
func batch(offset int64, epoch int32, recs ...image.Record) []byte {
	var w record.Builder
	w.Reset(nil)
	w.SetBase(offset, epoch)
	for _, r := range recs {
		w.Add(1, nil, image.Append(nil, r))
	}
	return w.Batch()
}

const (
	metaDir    = "__cluster_metadata-0/"
	snapshotAt = metaDir + "%020d-%010d.checkpoint"
	segmentAt  = metaDir + "%020d.log"
)

// kept is a snapshot up to offset 100 with a topic that is in no log.
func kept() []byte {
	var w record.Builder
	w.Reset(nil)
	w.SetControl()
	w.AddControl(1, 3, []byte{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0}) // SnapshotHeaderRecord
	return append(w.Batch(), batch(1, 3, &image.FeatureLevel{Name: "metadata.version", Level: 30}, &image.TopicRecord{Name: "t", TopicID: testTopic},
		&image.PartitionRecord{TopicID: testTopic, Replicas: ints(1), ISR: ints(1), Leader: 1, LeaderEpoch: 4})...)
}

func TestAMetadataLogContinuesAfterASnapshot(t *testing.T) {
	u := &image.TopicRecord{Name: "u", TopicID: image.UUID{7: 7}}
	for _, c := range []struct {
		name  string
		files map[string][]byte
		has   string // topics in the image at the end
		want  string // expected error
	}{
		{"records behind it", map[string][]byte{
			fmt.Sprintf(snapshotAt, 100, 3): kept(), fmt.Sprintf(segmentAt, 90): append(batch(90, 2, make10(&image.NoOp{})...), batch(100, 3, u)...)}, "tu", ""},
		{"nothing behind it", map[string][]byte{
			fmt.Sprintf(snapshotAt, 100, 3): kept(), fmt.Sprintf(segmentAt, 100): nil}, "t", ""},
		{"the log ends before it", map[string][]byte{
			fmt.Sprintf(snapshotAt, 100, 3): kept(), fmt.Sprintf(segmentAt, 40): batch(40, 2, u)}, "t", ""},
		{"an older one, too, and one that was not finished", map[string][]byte{
			fmt.Sprintf(snapshotAt, 70, 2): nil, fmt.Sprintf(snapshotAt, 100, 3): kept(), fmt.Sprintf(snapshotAt, 110, 3) + ".part": nil,
			fmt.Sprintf(segmentAt, 70): append(batch(70, 2, make10(&image.NoOp{})...), batch(80, 2, append(make10(&image.NoOp{}), make10(&image.NoOp{})...)...)...)}, "t", ""},
		{"none", map[string][]byte{fmt.Sprintf(segmentAt, 40): batch(40, 2, u)}, "", "the log in __cluster_metadata-0 starts at offset 40, but the directory has no snapshot"},
		{"damage", map[string][]byte{
			fmt.Sprintf(snapshotAt, 100, 3): kept()[:200], fmt.Sprintf(segmentAt, 100): nil}, "", "0100-0000000003.checkpoint, around position 83: record: batch ends early"},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t, 1, 1, 1, false)
			for name, data := range c.files {
				w.Volume(1, 0).WriteFile(name, data)
			}
			w.start()
			if c.want != "" {
				w.Run(clock.Second)
				if _, err := w.Ended(1); err == nil || !strings.Contains(err.Error(), c.want) {
					t.Errorf("the node ends with %v, want %q", err, c.want)
				}
				return
			}
			for range 2 { // the log stays: after a restart the result is the same
				w.awaitLeader(clock.Second)
				w.Run(clock.Second)
				got := ""
				im := w.prog(1).node.Image()
				for _, top := range im.Topics() {
					got += top.Name
				}
				if p := im.Partition("t", 0); got != c.has || p == nil || p.LeaderEpoch != 4 || im.Offset() <= 100 {
					t.Errorf("at offset %d there are topics %q, want %q; t-0 is %+v", im.Offset(), got, c.has, p)
				}
				if e, ok := w.prog(1).node.log.LastEpoch(); !ok || e <= 3 {
					t.Errorf("epoch %d follows one of the snapshot", e)
				}
				w.Kill(1)
				w.Start(1)
			}
		})
	}
}

func make10(r image.Record) (out []image.Record) {
	for range 10 {
		out = append(out, r)
	}
	return out
}

// A follower whose log ends below its leader's log start offset fetches the snapshot first.
func TestAFollowerFetchesTheSnapshotThatItNeeds(t *testing.T) {
	w := newWorld(t, 1, 3, 3, false)
	for _, id := range w.nodes[:2] {
		w.Volume(id, 0).WriteFile(fmt.Sprintf(snapshotAt, 100, 3), kept())
		w.Volume(id, 0).WriteFile(fmt.Sprintf(segmentAt, 100), batch(100, 3, &image.NoOp{}))
	}
	w.Volume(3, 0).WriteFile(fmt.Sprintf(segmentAt, 0), batch(0, 1, &image.NoOp{}, &image.TopicRecord{Name: "old", TopicID: image.UUID{9}}))
	w.start()
	w.awaitLeader(10 * clock.Second)
	w.Run(5 * clock.Second)
	for range 2 {
		n := w.prog(3).node
		if im := n.Image(); len(im.Topics()) != 1 || im.Topic("t") == nil || im.Offset() < 101 || n.log.Start() != 100 {
			t.Errorf("node 3 has topics %v at offset %d, and its log begins at %d", im.Topics(), im.Offset(), n.log.Start())
		}
		if got, _ := w.Volume(3, 0).ReadFile(fmt.Sprintf(snapshotAt, 100, 3)); !bytes.Equal(got, kept()) {
			t.Errorf("node 3 has a snapshot of %d bytes, sent were %d", len(got), len(kept()))
		}
		w.PowerFail(3)
		w.Start(3)
		w.Run(5 * clock.Second)
	}
}

// A log that was restarted at its newest snapshot can have older snapshots next to it. A
// follower whose log ends at the newest snapshot must not be told to fetch a snapshot again and
// again.
func TestAnOlderSnapshotDoesNoDamage(t *testing.T) {
	w := newWorld(t, 1, 3, 3, false)
	for _, id := range w.nodes {
		w.Volume(id, 0).WriteFile(fmt.Sprintf(snapshotAt, 70, 2), kept())
		w.Volume(id, 0).WriteFile(fmt.Sprintf(snapshotAt, 100, 3), kept())
		w.Volume(id, 0).WriteFile(fmt.Sprintf(segmentAt, 100), nil)
	}
	w.start()
	w.awaitLeader(10 * clock.Second)
	w.Run(5 * clock.Second)
	for _, id := range w.nodes {
		if at := w.prog(id).node.Image().Offset(); at <= 100 {
			t.Errorf("node %d has nothing behind the snapshot: it is at offset %d", id, at)
		}
		if _, err := w.Volume(id, 0).ReadFile(fmt.Sprintf(snapshotAt, 70, 2)); err == nil {
			t.Errorf("node %d keeps a snapshot of what lies before its log", id)
		}
	}
}

// The records of a transaction take effect when it has ended. If its controller has failed
// before, they never do.
func TestTransactionsOfKafkasController(t *testing.T) {
	w, _ := office(t)
	write := func(recs ...image.Record) {
		t.Helper()
		var values [][]byte
		for _, r := range recs {
			values = append(values, image.Append(nil, r))
		}
		n := w.prog(1).node
		end := n.q.Next() + int64(len(recs))
		if _, err := n.q.Append(values); err != nil {
			t.Fatal(err)
		}
		if !w.Reaches(clock.Second, func() bool { return n.apply.next == end }) {
			t.Fatalf("up to %d was read, want %d", n.apply.next, end)
		}
	}
	has := func(want string) {
		t.Helper()
		got := ""
		for _, top := range w.prog(1).node.Image().Topics() {
			got += top.Name
		}
		if got != want {
			t.Errorf("topics %q, want %q", got, want)
		}
	}
	a, b := &image.TopicRecord{Name: "a", TopicID: image.UUID{1}}, &image.TopicRecord{Name: "b", TopicID: image.UUID{2}}
	write(a, &image.BeginTransaction{}, b)
	has("a") // the records before the transaction take effect at once
	write(&image.NoOp{})
	has("a")
	write(&image.EndTransaction{}, &image.TopicRecord{Name: "c", TopicID: image.UUID{3}})
	has("abc")
	write(&image.BeginTransaction{}, &image.RemoveTopic{TopicID: image.UUID{1}})
	write(&image.AbortTransaction{}, &image.RemoveTopic{TopicID: image.UUID{2}})
	has("ac")
	write(&image.BeginTransaction{}, &image.RemoveTopic{TopicID: image.UUID{1}})
	w.Kill(1)
	w.Start(1)
	w.awaitLeader(clock.Second)
	has("ac")
	w.Run(clock.Second)
	if got := w.prog(1).node.Image().Offset(); got != w.prog(1).node.HW() {
		t.Errorf("the image ends at %d, committed is up to %d", got, w.prog(1).node.HW())
	}
	for _, rec := range []image.Record{&image.EndTransaction{}, &image.AbortTransaction{}} {
		if err := w.prog(1).node.apply.apply(rec, 0); !errors.Is(err, image.ErrBadRecord) {
			t.Errorf("%T without a beginning: %v", rec, err)
		}
	}
}

// A cluster that was formatted by Kafka starts with the records that Kafka wrote.
func TestBootstrapRecordsOfAFormattedCluster(t *testing.T) {
	secret := image.Append(nil, &image.UserCredential{Name: "u", Mechanism: 1, Salt: []byte("s"), StoredKey: []byte("k"), ServerKey: []byte("k"), Iterations: 4096})
	w, ctl := office(t, func(c *Config) {
		c.ELR = true
		c.Bootstrap = [][]byte{image.Append(nil, &image.FeatureLevel{Name: "metadata.version", Level: 25}), secret}
	})
	if im := ctl.workingImage; im.Feature("metadata.version") != 25 || im.Feature(elrFeature) != 0 || len(im.Features()) != 1 {
		t.Errorf("features are %v", im.Features())
	}
	if log, _ := w.Volume(1, 0).ReadFile(fmt.Sprintf(segmentAt, 0)); !bytes.Contains(log, secret) {
		t.Error("the credential is not in the log")
	}
	if ctl.workingImage.Credential("u", 1) == nil {
		t.Error("the credential is not in the image")
	}
}
