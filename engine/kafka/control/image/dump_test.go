package image_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"trial/engine/kafka/control/image"
)

// randomImage makes an image from random records that fit.
func randomImage(t *rapid.T, from *image.Image, steps int) *image.Image {
	im := from
	for i := range steps {
		id := image.UUID{15: byte(rapid.IntRange(1, 4).Draw(t, "topic"))}
		name := string(rune('a' + id[15]))
		var rec image.Record
		switch rapid.IntRange(0, 14).Draw(t, "kind") {
		case 0:
			rec = &image.RegisterBroker{BrokerID: rapid.Int32Range(1, 4).Draw(t, "broker"), BrokerEpoch: int64(i), Fenced: rapid.Bool().Draw(t, "fenced")}
		case 1:
			rec = &image.TopicRecord{Name: name, TopicID: id}
		case 2:
			rec = &image.RemoveTopic{TopicID: id}
		case 3:
			rec = &image.PartitionRecord{TopicID: id, PartitionID: rapid.Int32Range(0, 2).Draw(t, "partition"), Replicas: []int32{1, 2}, ISR: genInts(t, "isr"),
				ELR: genInts(t, "elr"), Leader: 1, LeaderEpoch: int32(i), Directories: []image.UUID{{1}, {2}}}
		case 4:
			rec = &image.ConfigRecord{image.ResourceTopic, name, rapid.StringMatching("[xyz]").Draw(t, "key"), genStr(t, "value")}
		case 5:
			rec = &image.FeatureLevel{rapid.StringMatching("[fg]").Draw(t, "feature"), rapid.Int16Range(0, 2).Draw(t, "level")}
		case 6:
			rec = &image.RegisterController{ControllerID: rapid.Int32Range(1, 3).Draw(t, "controller"), IncarnationID: genUUID(t, "incarnation")}
		case 7:
			rec = genQuota(t)
		case 8:
			rec = genCredential(t)
		case 9:
			rec = &image.RemoveUserCredential{rapid.StringMatching("[uv]").Draw(t, "user"), 1}
		case 10:
			rec = &image.AccessControlEntry{ID: id, ResourceType: 2, ResourceName: name, PatternType: 3, Principal: "User:u", Host: "*", Operation: 3, PermissionType: rapid.Int8Range(2, 3).Draw(t, "permission")}
		case 11:
			rec = &image.RemoveAccessControlEntry{ID: id}
		case 12:
			rec = &image.DelegationToken{Owner: "User:u", Requester: "User:v", Renewers: []string{"User:w"}, IssueTimestamp: 1, MaxTimestamp: 9, ExpirationTimestamp: int64(i), TokenID: name}
		case 13:
			rec = &image.RemoveDelegationToken{TokenID: name}
		default:
			rec = &image.ProducerIDs{NextProducerID: int64(1000 * i)}
		}
		if e := im.Edit(); e.Apply(rec, int64(i)) == nil { // otherwise the record does not fit
			im, _ = e.Done(int64(steps), 1)
		}
	}
	return im
}

// The records of a snapshot create the same image, and Between finds the changes that an edit
// would report.
func TestADumpRestoresTheImage(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		old := randomImage(t, image.Empty(), rapid.IntRange(0, 30).Draw(t, "steps"))
		im := randomImage(t, old, rapid.IntRange(0, 30).Draw(t, "more"))
		e := image.Empty().Edit()
		for d := im.Dump(); ; {
			rec := d.Next()
			if rec == nil {
				break
			}
			again, err := image.Decode(image.Append(nil, rec))
			if err != nil {
				t.Fatal(err)
			}
			if err := e.Apply(again, 0); err != nil {
				t.Fatal(err)
			}
		}
		made, _ := e.Done(im.Offset(), im.Epoch())
		if made.Hash() != im.Hash() || len(made.Topics()) != len(im.Topics()) || len(made.Resources()) != len(im.Resources()) {
			t.Fatalf("hash %x, want %x", made.Hash(), im.Hash())
		}
		if d := image.Between(im, made); !d.Empty() {
			t.Fatalf("the same image differs: %+v", d)
		}
		d := image.Between(old, im)
		if d.Empty() != (old.Hash() == im.Hash()) {
			t.Fatalf("hashes %x and %x, but the difference is %+v", old.Hash(), im.Hash(), d)
		}
		for _, p := range d.Partitions {
			was, is := old.TopicByID(image.UUID(p.ID)).Partition(p.Partition), im.TopicByID(image.UUID(p.ID)).Partition(p.Partition)
			if !cmp.Equal(was, p.Old) || !cmp.Equal(is, p.New) {
				t.Fatalf("partition %v went from %+v to %+v, but the difference says from %+v to %+v", p.TP, was, is, p.Old, p.New)
			}
		}
	})
}
