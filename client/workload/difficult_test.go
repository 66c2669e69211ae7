package workload

import (
	"testing"

	"trial/checks/bytes"
	"trial/checks/history"
	"trial/client"
	"trial/engine"
	"trial/internal/kafka/record"
)

type wallHost struct{ engine.Host }

func (wallHost) WallMs() int64 { return 1_800_000_000_000 }

// Every record is identified by what clients read and by the bytes in the log, whatever its key, value and
// headers are. A changed value is noticed.
func TestDifficultRecordsAreIdentified(t *testing.T) {
	p := &program{h: wallHost{}, rng: engine.NewStream(1, "difficult")}
	topic := client.TopicID{7}
	free := 0
	for i := range uint64(2000) {
		id := history.MakeID(3, i)
		s := p.choose(&DataSettings{Difficult: 1<<len(difficultNames) - 1}, i%2 == 0)
		m := &client.Message{Partition: 2, Key: s.key, TimestampMs: 1}
		s.fill(m, id, topic, 100)
		r := &client.Record{TopicID: topic, Partition: 2, Key: m.Key, Value: m.Value, Headers: m.Headers}
		if e := Observed(history.Delivered, r); e.Record != id || e.Bad != "" {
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
		if s.free {
			free++
			r.Value = append([]byte("x"), r.Value...)
			if e := Observed(history.Delivered, r); e.Bad == "" {
				t.Fatalf("a changed value of %s is not noticed: %+v", id.Name(), m)
			}
		}
	}
	if free < 500 {
		t.Errorf("only %d records had a free value", free)
	}
}

func TestDifficultKeysHaveEqualHashes(t *testing.T) {
	for _, k := range equalMurmur[1:] {
		if client.Murmur2(k) != client.Murmur2(equalMurmur[0]) {
			t.Errorf("murmur2 of %s and %s differ", k, equalMurmur[0])
		}
	}
	seen := map[uint64]int{}
	for i, k := range difficultKeys {
		seen[history.HashKey(k)]++
		if i < shortKeys && len(k) > 30 || i == shortKeys && len(k) <= 30 {
			t.Errorf("shortKeys=%d, but key %d has %d bytes", shortKeys, i, len(k))
		}
	}
	if len(seen) != len(difficultKeys)-1 || seen[history.HashKey(equalMD5[0])] != 2 {
		t.Errorf("%d keys have %d hashes; only the two with the same MD5 may have the same", len(difficultKeys), len(seen))
	}
}

// With EdgeBytes a record makes a batch of exactly this size, or of one byte more or less.
func TestEdgeBytes(t *testing.T) {
	p := &program{h: wallHost{}, rng: engine.NewStream(1, "edge")}
	sizes := map[int]int{}
	for range 400 {
		s := p.choose(&DataSettings{EdgeBytes: 1000}, true)
		m := &client.Message{TimestampMs: 5, Key: []byte("k1")}
		s.fill(m, 1, client.TopicID{7}, 100)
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
	if c, err := Parse(line); err != nil || c.String() != line || c.Difficult != DifficultKeys|DifficultFarTimes {
		t.Errorf("%q is read as %q, %v", line, c.String(), err)
	}
	if _, err := Parse("producer difficult=keys,colours"); err == nil {
		t.Error("an unknown kind is accepted")
	}
}
