package image_test

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"math"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kbin"
	"pgregory.net/rapid"

	"trial/engine/kafka/control/image"
	"trial/engine/kafka/view"
)

func genUUID(t *rapid.T, name string) (id image.UUID) {
	id[0], id[15] = 9, rapid.Byte().Draw(t, name)
	return id
}

func genInts(t *rapid.T, name string) []int32 {
	if rapid.Bool().Draw(t, name+" nil") {
		return nil
	}
	return rapid.SliceOfN(rapid.Int32(), 0, 4).Draw(t, name)
}

func genStr(t *rapid.T, name string) *string {
	if rapid.Bool().Draw(t, name+" nil") {
		return nil
	}
	s := rapid.StringN(0, 5, 40).Draw(t, name)
	return &s
}

func str(s string) *string { return &s }

func genRecord(t *rapid.T) image.Record {
	i32, i64 := func(n string) int32 { return rapid.Int32().Draw(t, n) }, func(n string) int64 { return rapid.Int64().Draw(t, n) }
	s := func(n string) string { return rapid.StringN(0, 5, 40).Draw(t, n) }
	switch rapid.IntRange(0, 20).Draw(t, "kind") {
	case 20:
		return &image.UnregisterController{i32("id")}
	case 0:
		m := &image.RegisterBroker{BrokerID: i32("id"), IncarnationID: genUUID(t, "inc"), BrokerEpoch: i64("epoch"), Rack: genStr(t, "rack"),
			Fenced: rapid.Bool().Draw(t, "fenced"), InControlledShutdown: rapid.Bool().Draw(t, "stop")}
		for range rapid.IntRange(0, 2).Draw(t, "n") {
			m.Endpoints = append(m.Endpoints, image.Endpoint{s("n"), s("h"), rapid.Uint16().Draw(t, "p"), rapid.Int16().Draw(t, "sp")})
			m.Features = append(m.Features, image.FeatureRange{s("f"), rapid.Int16().Draw(t, "a"), rapid.Int16().Draw(t, "b")})
			m.LogDirs = append(m.LogDirs, genUUID(t, "dir"))
		}
		return m
	case 1:
		return &image.UnregisterBroker{i32("id"), i64("epoch")}
	case 2:
		return &image.TopicRecord{s("name"), genUUID(t, "id")}
	case 3:
		return &image.RemoveTopic{genUUID(t, "id")}
	case 4:
		return &image.PartitionRecord{PartitionID: i32("p"), TopicID: genUUID(t, "id"), Replicas: genInts(t, "r"), ISR: genInts(t, "isr"),
			Removing: genInts(t, "rm"), Adding: genInts(t, "ad"), Leader: i32("l"), RecoveryState: rapid.Int8Range(0, 1).Draw(t, "rs"),
			LeaderEpoch: i32("le"), PartitionEpoch: i32("pe"), Directories: []image.UUID{genUUID(t, "d")}, ELR: genInts(t, "elr"), LastKnownELR: genInts(t, "lk")}
	case 5:
		return &image.PartitionChange{PartitionID: i32("p"), TopicID: genUUID(t, "id"), ISR: genInts(t, "isr"), Leader: rapid.Int32Range(-2, 9).Draw(t, "l"),
			Replicas: genInts(t, "r"), Removing: genInts(t, "rm"), Adding: genInts(t, "ad"), RecoveryState: rapid.Int8Range(-1, 1).Draw(t, "rs"),
			ELR: genInts(t, "elr"), LastKnownELR: genInts(t, "lk"), Directories: []image.UUID{genUUID(t, "d")}}
	case 6:
		return &image.ConfigRecord{rapid.Int8().Draw(t, "type"), s("res"), s("name"), genStr(t, "value")}
	case 7:
		return &image.FeatureLevel{s("name"), rapid.Int16().Draw(t, "level")}
	case 8:
		return &image.ProducerIDs{i32("id"), i64("epoch"), i64("next")}
	case 9:
		return &image.BrokerRegistrationChange{i32("id"), i64("epoch"), rapid.Int8Range(-1, 1).Draw(t, "f"), rapid.Int8Range(0, 1).Draw(t, "s"), nil,
			rapid.SampledFrom([][]image.UUID{nil, {}, {{1}}, {{1}, {2}}}).Draw(t, "cordoned")}
	case 10:
		return &image.FenceBroker{i32("id"), i64("epoch")}
	case 11:
		return &image.BeginTransaction{genStr(t, "name")}
	case 12:
		return &image.EndTransaction{}
	case 13:
		return &image.AbortTransaction{genStr(t, "why")}
	case 14:
		return &image.ClearELR{s("topic")}
	case 15:
		m := &image.RegisterController{ControllerID: i32("id"), IncarnationID: genUUID(t, "inc")}
		for range rapid.IntRange(0, 2).Draw(t, "n") {
			m.Endpoints = append(m.Endpoints, image.Endpoint{s("n"), s("h"), rapid.Uint16().Draw(t, "p"), rapid.Int16().Draw(t, "sp")})
			m.Features = append(m.Features, image.FeatureRange{s("f"), rapid.Int16().Draw(t, "a"), rapid.Int16().Draw(t, "b")})
		}
		return m
	case 16:
		return genQuota(t)
	case 17:
		return genCredential(t)
	case 18:
		return &image.RemoveUserCredential{s("name"), rapid.Int8().Draw(t, "mechanism")}
	}
	return &image.NoOp{}
}

func genQuota(t *rapid.T) *image.ClientQuota {
	m := &image.ClientQuota{Quota: rapid.StringMatching("[kl]").Draw(t, "quota"), Value: rapid.Uint64().Draw(t, "value"),
		Remove: rapid.Bool().Draw(t, "remove")}
	for _, typ := range []string{"user", "client-id"} {
		if rapid.Bool().Draw(t, typ) {
			m.Entity = append(m.Entity, image.QuotaEntity{typ, genStr(t, "entity")})
		}
	}
	return m
}

func genCredential(t *rapid.T) *image.UserCredential {
	return &image.UserCredential{Name: rapid.StringMatching("[uv]").Draw(t, "user"), Mechanism: rapid.Int8Range(1, 2).Draw(t, "mechanism"),
		Salt: []byte("s"), StoredKey: []byte("k"), ServerKey: []byte{}, Iterations: rapid.Int32Range(4096, 4098).Draw(t, "iterations")}
}

func TestRecordsDecodeToWhatWasEncoded(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		rec := genRecord(t)
		b := image.Append(nil, rec)
		got, err := image.Decode(b)
		if err != nil {
			t.Fatalf("%+v: %v", rec, err)
		}
		if again := image.Append(nil, got); !bytes.Equal(again, b) {
			t.Fatalf("%+v encodes as %x, its decoding %+v as %x", rec, b, got, again)
		}
	})
}

// The bytes were derived manually from Kafka's schemas.
func TestRecordsAreEncodedAsKafkaDoes(t *testing.T) {
	change := image.NewPartitionChange(image.UUID{15: 7}, 3)
	change.ISR, change.Leader = []int32{1}, 2
	for _, c := range []struct {
		rec  image.Record
		want string
	}{
		{&image.NoOp{}, "01 14 00 00"},
		{&image.FeatureLevel{"metadata.version", 30}, "01 0c 00 11" + hex.EncodeToString([]byte("metadata.version")) + "001e 00"},
		{&image.TopicRecord{"t", image.UUID{15: 7}}, "01 02 00 0274 00000000000000000000000000000007 00"},
		{change, "01 05 02 00000003 00000000000000000000000000000007 02 0005 02 00000001 0104 00000002"},
		{&image.BrokerRegistrationChange{BrokerID: 1, BrokerEpoch: 5, Fenced: -1}, "01 11 02 00000001 0000000000000005 01 0001 ff"},
		{&image.ConfigRecord{2, "t", "k", nil}, "01 04 00 02 0274 026b 00 00"},
		{&image.BeginTransaction{}, "01 17 00 00"},
		{&image.AbortTransaction{str("no")}, "01 19 00 01 0003 03" + hex.EncodeToString([]byte("no"))},
		{&image.ClearELR{"t"}, "01 1c 00 0274 00"},
		{&image.RegisterController{1, image.UUID{15: 7}, []image.Endpoint{{"C", "h", 9093, 0}}, []image.FeatureRange{{"f", 1, 2}}},
			"01 1b 00 00000001 00000000000000000000000000000007 00 02 0243 0268 2385 0000 00 02 0266 0001 0002 00 00"},
		{&image.ClientQuota{Entity: []image.QuotaEntity{{"ip", nil}, {"a", str("b")}}, Quota: "q", Value: math.Float64bits(2)}, "01 0e 00 03 036970 00 00 0261 0262 00 0271 4000000000000000 00 00"},
		{&image.UserCredential{"u", 1, []byte{7}, []byte{8}, nil, 4096}, "01 0b 00 0275 01 0207 0208 01 00001000 00"},
		{&image.RemoveUserCredential{"u", 2}, "01 16 00 0275 02 00"},
		{&image.AccessControlEntry{image.UUID{15: 7}, 2, "t", 3, "User:a", "*", 8, 3}, "01 12 00 00000000000000000000000000000007 02 0274 03 07" + hex.EncodeToString([]byte("User:a")) + "022a 08 03 00"},
		{&image.RemoveAccessControlEntry{image.UUID{15: 7}}, "01 13 00 00000000000000000000000000000007 00"},
		{&image.DelegationToken{"o", "r", []string{"n"}, 1, 2, 3, "i"}, "01 0a 00 026f 0272 02 026e 0000000000000001 0000000000000002 0000000000000003 0269 00"},
		{&image.RemoveDelegationToken{"i"}, "01 1a 00 0269 00"},
		{&image.ProducerIDs{1, 2, 1000}, "01 0f 00 00000001 0000000000000002 00000000000003e8 00"},
	} {
		want, err := hex.DecodeString(string(bytes.ReplaceAll([]byte(c.want), []byte(" "), nil)))
		if err != nil {
			t.Fatal(err)
		}
		if got := image.Append(nil, c.rec); !bytes.Equal(got, want) {
			t.Errorf("%T is %x, want %x", c.rec, got, want)
		}
	}
}

func TestUnusedRecordsAndUnknownTagsAreSkipped(t *testing.T) {
	rec, err := image.Decode([]byte{1, 21, 0, 1, 2, 3})
	if _, ok := rec.(*image.Unused); err != nil || !ok {
		t.Errorf("a record of no use here: %+v, %v", rec, err)
	}
	for _, newer := range [][]byte{{1, 30, 0, 0}, {1, 6, 0, 0}, {1, 20, 1, 0}, {1, 27, 1, 0}} {
		if rec, err = image.Decode(newer); !errors.Is(err, image.ErrNewer) {
			t.Errorf("type %d version %d: %+v, %v", newer[1], newer[2], rec, err)
		}
	}
	b := image.Append(nil, &image.RemoveTopic{image.UUID{1}})
	b = append(b[:len(b)-1], 1, 99, 2, 'x', 'y') // one tag, number 99, two bytes
	if rec, err = image.Decode(b); err != nil || rec.(*image.RemoveTopic).TopicID != (image.UUID{1}) {
		t.Errorf("unknown tag: %+v, %v", rec, err)
	}
	if rec, err = image.Decode(append(b, 0)); !errors.Is(err, image.ErrMalformed) {
		t.Errorf("bytes behind the record: %+v, %v", rec, err)
	}
	huge := kbin.AppendUvarint(append([]byte{1, 3, 2}, make([]byte, 20)...), 1<<31)
	if _, err = image.Decode(huge); !errors.Is(err, image.ErrMalformed) {
		t.Errorf("a huge array: %v", err)
	}
}

func FuzzDecodeNeverPanics(f *testing.F) {
	f.Add(image.Append(nil, &image.RegisterBroker{Endpoints: []image.Endpoint{{Name: "x"}}, LogDirs: []image.UUID{{1}}}))
	f.Add(image.Append(nil, &image.PartitionRecord{Replicas: []int32{1, 2}, ELR: []int32{1}}))
	f.Add(image.Append(nil, image.NewPartitionChange(image.UUID{}, 1)))
	f.Fuzz(func(t *testing.T, b []byte) {
		rec, err := image.Decode(b)
		if err != nil {
			return
		}
		if _, ok := rec.(*image.Unused); ok {
			return
		}
		if got, err := image.Decode(image.Append(nil, rec)); err != nil || got.Key() != rec.Key() {
			t.Fatalf("%+v does not survive: %v", rec, err)
		}
		e := image.Empty().Edit()
		if err := e.Apply(rec, 1); err != nil && !errors.Is(err, image.ErrBadRecord) {
			t.Fatal(err)
		}
	})
}

// history generates a sequence of records that can be applied in order.
func history(t *rapid.T) []image.Record {
	var out []image.Record
	e := image.Empty().Edit()
	for range rapid.IntRange(1, 60).Draw(t, "records") {
		var rec image.Record
		id := image.UUID{15: byte(rapid.IntRange(1, 3).Draw(t, "topic"))}
		name := fmt.Sprintf("t%d", id[15])
		switch rapid.IntRange(0, 7).Draw(t, "kind") {
		case 0:
			rec = &image.RegisterBroker{BrokerID: rapid.Int32Range(1, 3).Draw(t, "b"), BrokerEpoch: int64(len(out)), Fenced: true}
		case 1:
			b := rapid.Int32Range(1, 3).Draw(t, "b")
			if e.Image().Broker(b) == nil {
				continue
			}
			rec = &image.BrokerRegistrationChange{BrokerID: b, BrokerEpoch: e.Image().Broker(b).Epoch, Fenced: -1}
		case 2:
			rec = &image.TopicRecord{name, id}
		case 3:
			rec = &image.RemoveTopic{id}
		case 4:
			n := int32(0)
			if top := e.Image().TopicByID(id); top != nil {
				n = int32(len(top.Partitions))
			}
			rec = &image.PartitionRecord{PartitionID: n, TopicID: id, Replicas: []int32{1, 2}, ISR: []int32{1, 2}, Leader: 1}
		case 5:
			c := image.NewPartitionChange(id, 0)
			c.Leader = rapid.Int32Range(-1, 2).Draw(t, "leader")
			rec = c
		case 6:
			rec = &image.ConfigRecord{image.ResourceTopic, name, rapid.SampledFrom([]string{"a", "b"}).Draw(t, "key"), genStr(t, "v")}
		case 7:
			rec = &image.FeatureLevel{rapid.SampledFrom([]string{"x", "y"}).Draw(t, "f"), rapid.Int16Range(0, 3).Draw(t, "level")}
		}
		if e.Apply(rec, int64(len(out))) == nil {
			out = append(out, rec)
		}
	}
	return out
}

func TestImagesDoNotDependOnHowRecordsAreGroupedAndNeverChange(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		recs := history(t)
		whole := image.Empty().Edit()
		for i, r := range recs {
			if err := whole.Apply(r, int64(i)); err != nil {
				t.Fatal(err)
			}
		}
		want, _ := whole.Done(int64(len(recs)), 1)

		im := image.Empty()
		type old struct {
			im   *image.Image
			hash uint64
			dump string
		}
		var olds []old
		for at := 0; at < len(recs); {
			n := min(rapid.IntRange(1, 5).Draw(t, "group"), len(recs)-at)
			e := im.Edit()
			for i := range n {
				if err := e.Apply(recs[at+i], int64(at+i)); err != nil {
					t.Fatal(err)
				}
			}
			before := im
			var d image.Delta
			im, d = e.Done(int64(at+n), 1)
			checkDelta(t, before, im, d)
			if im.Hash() == before.Hash() && dump(im) != dump(before) {
				t.Fatalf("the hash misses the change from\n%s\nto\n%s", dump(before), dump(im))
			}
			at += n
			olds = append(olds, old{im, im.Hash(), dump(im)})
		}
		if im.Hash() != want.Hash() || dump(im) != dump(want) {
			t.Fatalf("grouped:\n%s\nwhole:\n%s", dump(im), dump(want))
		}
		if got := rehash(t, im); got != im.Hash() {
			t.Fatalf("incremental hash %x, from scratch %x", im.Hash(), got)
		}
		for _, o := range olds {
			if dump(o.im) != o.dump || o.im.Hash() != o.hash {
				t.Fatal("an image changed after it was made")
			}
		}
	})
}

// rehash returns the hash of an image that has the same content, but in which nothing was ever replaced or removed.
func rehash(t *rapid.T, im *image.Image) uint64 {
	e, d := image.Empty().Edit(), im.Dump()
	for rec := d.Next(); rec != nil; rec = d.Next() {
		if err := e.Apply(rec, 0); err != nil {
			t.Fatal(err)
		}
	}
	return e.Image().Hash()
}

func dump(im *image.Image) string {
	s := ""
	for _, b := range im.Brokers() {
		s += fmt.Sprintf("%+v\n", *b)
	}
	for _, t := range im.Topics() {
		s += t.Name + "\n"
		for _, p := range t.Partitions {
			s += fmt.Sprintf(" %+v\n", *p)
		}
	}
	for _, r := range im.Resources() {
		s += fmt.Sprintf("%+v\n", *r)
	}
	return s + fmt.Sprint(im.Features(), im.NextProducerID())
}

// checkDelta checks that a delta contains exactly the differences.
func checkDelta(t *rapid.T, old, new *image.Image, d image.Delta) {
	for _, p := range d.Partitions {
		o, n := old.TopicByID(image.UUID(p.ID)).Partition(p.Partition), new.TopicByID(image.UUID(p.ID)).Partition(p.Partition)
		if p.Old != o || p.New != n {
			t.Fatalf("delta of %v: %v -> %v, images say %v -> %v", p.TP, p.Old, p.New, o, n)
		}
	}
	for _, top := range new.Topics() {
		for id, p := range top.Partitions {
			if old.TopicByID(top.ID).Partition(int32(id)) != p && !mentioned(d, view.TP{Topic: top.Name, ID: view.TopicID(top.ID), Partition: int32(id)}) {
				t.Fatalf("partition %s-%d changed silently", top.Name, id)
			}
		}
	}
	for _, b := range d.Brokers {
		if old.Broker(b.ID) != b.Old || new.Broker(b.ID) != b.New {
			t.Fatalf("delta of broker %d is wrong", b.ID)
		}
	}
	for _, top := range d.TopicsRemoved {
		if old.TopicByID(top.ID) == nil || new.TopicByID(top.ID) == top {
			t.Fatalf("topic %s is not removed", top.Name)
		}
	}
	for _, top := range d.TopicsAdded {
		if new.TopicByID(top.ID) != top {
			t.Fatalf("topic %s is not added", top.Name)
		}
	}
}

func mentioned(d image.Delta, tp view.TP) bool {
	for _, p := range d.Partitions {
		if p.TP == tp {
			return true
		}
	}
	return false
}

func TestInvalidRecordsAreRejected(t *testing.T) {
	for _, rec := range []image.Record{&image.RemoveTopic{image.UUID{1}}, image.NewPartitionChange(image.UUID{1}, 0), &image.PartitionRecord{TopicID: image.UUID{1}},
		&image.UnregisterBroker{1, 1}, &image.BrokerRegistrationChange{BrokerID: 1}} {
		if err := image.Empty().Edit().Apply(rec, 0); !errors.Is(err, image.ErrBadRecord) {
			t.Errorf("%T on an empty image: %v", rec, err)
		}
	}
}

func TestClearedELR(t *testing.T) {
	for _, c := range []struct {
		topic string
		want  string // topics whose partition has lost its ELR
	}{{"", "ab"}, {"a", "a"}, {"c", ""}} {
		e := image.Empty().Edit()
		for i, name := range []string{"a", "b", "c"} {
			id := image.UUID{15: byte(i + 1)}
			p := &image.PartitionRecord{TopicID: id, Replicas: []int32{1, 2}, ISR: []int32{1}, Leader: 1}
			if name != "c" {
				p.ELR = []int32{2}
			}
			if err := errors.Join(e.Apply(&image.TopicRecord{name, id}, 1), e.Apply(p, 1)); err != nil {
				t.Fatal(err)
			}
		}
		if err := e.Apply(&image.ClearELR{c.topic}, 2); err != nil {
			t.Fatal(err)
		}
		got := ""
		for _, top := range e.Image().Topics() {
			if p := top.Partitions[0]; p.PartitionEpoch == 1 && len(p.ELR) == 0 && p.LeaderEpoch == 0 {
				got += top.Name
			}
		}
		if got != c.want {
			t.Errorf("ClearELR of %q changes %q, want %q", c.topic, got, c.want)
		}
	}
	if err := image.Empty().Edit().Apply(&image.ClearELR{"t"}, 0); !errors.Is(err, image.ErrBadRecord) {
		t.Errorf("of an unknown topic: %v", err)
	}
}

func TestMergeCountsEpochs(t *testing.T) {
	p := &image.Partition{Replicas: []int32{1, 2}, Directories: []image.UUID{{1}, {2}}, ISR: []int32{1, 2}, Leader: 1, LeaderEpoch: 4, PartitionEpoch: 7}
	c := image.NewPartitionChange(image.UUID{}, 0)
	c.ISR = []int32{1}
	if n := p.Merge(c); n.LeaderEpoch != 4 || n.PartitionEpoch != 8 || n.Leader != 1 || len(n.ISR) != 1 {
		t.Errorf("a shrink gives %+v", n)
	}
	c.Leader, c.Replicas = 2, []int32{2, 3}
	want := &image.Partition{Replicas: []int32{2, 3}, Directories: []image.UUID{{2}, {}}, ISR: []int32{1}, Leader: 2, LeaderEpoch: 5, PartitionEpoch: 8}
	if diff := cmp.Diff(want, p.Merge(c)); diff != "" {
		t.Error(diff)
	}
}
