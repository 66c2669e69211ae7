package client_test

import (
	"testing"

	"trial/checks/bytes"
	"trial/checks/history"
	"trial/client"
	"trial/client/internal/difficult"
	"trial/client/workload"
	"trial/engine"
	"trial/internal/kafka/record"
)

type wallHost struct{ engine.Host }

func (wallHost) WallMs() int64 { return 1_800_000_000_000 }

// Every record is identified by what clients read and by the bytes in the log, whatever its key, value and
// headers are. A changed value is noticed.
func TestDifficultRecordsAreIdentified(t *testing.T) {
	rng := engine.NewStream(1, "difficult")
	topic := client.TopicID{7}
	free := 0
	for i := range uint64(2000) {
		id := history.MakeID(3, i)
		s := difficult.Choose(wallHost{}, rng, difficult.Settings{Keys: true, Values: true, Headers: true, Times: true, FarTimes: true, Idempotent: i%2 == 0})
		m := &client.Message{Partition: 2, Key: s.Key, TimestampMs: 1}
		s.Fill(m, id, topic, 100)
		r := &client.Record{TopicID: topic, Partition: 2, Key: m.Key, Value: m.Value, Headers: m.Headers}
		if e := workload.Observed(history.Delivered, r); e.Record != id || e.Bad != "" {
			t.Fatalf("%s is read as %s, %q: %+v", id.Name(), e.Record.Name(), e.Bad, m)
		}
		var b record.Builder
		b.Reset(nil)
		b.Add(m.TimestampMs, m.Key, m.Value, m.Headers...)
		batch, err := bytes.Decode(b.Batch())
		if err != nil {
			t.Fatal(err)
		}
		if err := batch.Each(func(r bytes.Record) {
			if got, _, _, err := history.ParsePayload(r.Payload()); err != nil || got != id {
				t.Fatalf("%s is %s in the log, %v: %+v", id.Name(), got.Name(), err, m)
			}
		}); err != nil {
			t.Fatal(err)
		}
		if s.Free {
			free++
			r.Value = append([]byte("x"), r.Value...)
			if e := workload.Observed(history.Delivered, r); e.Bad == "" {
				t.Fatalf("a changed value of %s is not noticed: %+v", id.Name(), m)
			}
		}
	}
	if free < 500 {
		t.Errorf("only %d records had a free value", free)
	}
}

func TestDifficultKeysHaveEqualHashes(t *testing.T) {
	for _, k := range difficult.EqualMurmur[1:] {
		if client.Murmur2(k) != client.Murmur2(difficult.EqualMurmur[0]) {
			t.Errorf("murmur2 of %s and %s differ", k, difficult.EqualMurmur[0])
		}
	}
	seen := map[uint64]int{}
	for i, k := range difficult.Keys {
		seen[history.HashKey(k)]++
		if i < difficult.ShortKeys && len(k) > 30 || i == difficult.ShortKeys && len(k) <= 30 {
			t.Errorf("ShortKeys=%d, but key %d has %d bytes", difficult.ShortKeys, i, len(k))
		}
	}
	if len(seen) != len(difficult.Keys)-1 || seen[history.HashKey(difficult.EqualMD5[0])] != 2 {
		t.Errorf("%d keys have %d hashes; only the two with the same MD5 may have the same", len(difficult.Keys), len(seen))
	}
}

// With EdgeBytes a record makes a batch of exactly this size, or of one byte more or less.
func TestEdgeBytes(t *testing.T) {
	rng := engine.NewStream(1, "edge")
	sizes := map[int]int{}
	for range 400 {
		s := difficult.Choose(wallHost{}, rng, difficult.Settings{EdgeBytes: 1000, Idempotent: true})
		m := &client.Message{TimestampMs: 5, Key: []byte("k1")}
		s.Fill(m, 1, client.TopicID{7}, 100)
		var b record.Builder
		b.Reset(nil)
		b.Add(m.TimestampMs, m.Key, m.Value, m.Headers...)
		sizes[b.Len()]++
	}
	if len(sizes) != 4 || sizes[999] == 0 || sizes[1000] == 0 || sizes[1001] == 0 {
		t.Errorf("the batches have these sizes: %v", sizes)
	}
}

func TestParseDifficult(t *testing.T) {
	const line = "producer edge.bytes=4096 difficult=keys,far-times"
	if c, err := workload.Parse(line); err != nil || c.String() != line || c.Difficult != workload.DifficultKeys|workload.DifficultFarTimes {
		t.Errorf("%q is read as %q, %v", line, c.String(), err)
	}
	if _, err := workload.Parse("producer difficult=keys,colours"); err == nil {
		t.Error("an unknown kind is accepted")
	}
}
