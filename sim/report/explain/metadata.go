package explain

import (
	"fmt"

	"trial/engine"
	"trial/engine/kafka/view"
)

// skippedRecord explains different metadata of two nodes by a record that only one of them has applied.
func skippedRecord(t *teller) {
	f := t.trigger.Fact.(view.MetadataApplied)
	one := t.v.Node
	_, _, other := t.past.Last(func(x view.MetadataApplied) bool { return x.Offset == f.Offset && x.Hash != f.Hash })
	if other == 0 {
		return
	}
	same := t.lastEqual(one, other)
	for _, pair := range [][2]int32{{one, other}, {other, one}} {
		skipped, applied := pair[0], pair[1]
		has := map[int64]bool{}
		for _, x := range t.upto.On(skipped) {
			offset, _ := metadataRecord(x.Fact)
			has[offset] = true
		}
		for _, x := range t.upto.On(applied) {
			offset, what := metadataRecord(x.Fact)
			if offset < same || offset >= f.Offset || has[offset] {
				continue
			}
			t.only, t.v.Node = true, skipped
			if role, since, _ := t.past.On(skipped).Last[view.QuorumRole](); role.Leader > 0 && role.Leader != skipped {
				t.tell(7, since, skipped, "n%d followed n%d, the active controller, in quorum epoch %d", skipped, role.Leader, role.Epoch)
			}
			t.tell(10, x.At, applied, "n%d applied the metadata record at offset %d: %s", applied, offset, what)
			t.did = fmt.Sprintf("n%d did not apply the metadata record at offset %d (%s) but continued with the next one, so its metadata differ from those of n%d.", skipped, offset, what, applied)
			t.should = fmt.Sprintf("n%d should have applied the record. A controller that cannot apply a committed record must stop.", skipped)
			return
		}
	}
}

// lastEqual returns the last offset at which two nodes had the same metadata.
func (t *teller) lastEqual(a, b int32) (offset int64) {
	hashes := map[int64]uint64{}
	for x, f := range t.past.All[view.MetadataApplied]() {
		if x.Node != a && x.Node != b {
			continue
		}
		if hash, known := hashes[f.Offset]; known && hash == f.Hash {
			offset = max(offset, f.Offset)
		}
		hashes[f.Offset] = f.Hash
	}
	return offset
}

// metadataRecord returns the offset of the metadata record that a fact is about, or -1, and what it changed.
func metadataRecord(fact engine.Fact) (int64, string) {
	switch f := fact.(type) {
	case view.PartitionRegistered:
		leader := chosen(f.Leader > 0, fmt.Sprintf("leader n%d", f.Leader), "no leader")
		return f.Offset, fmt.Sprintf("%s, %s, ISR %s", nameOf(&f.TP), leader, orEmpty(f.ISR))
	case view.BrokerRegistered:
		return f.Offset, fmt.Sprintf("the registration of broker n%d", f.ID)
	}
	return -1, ""
}

// oldImage explains a node whose broker uses older metadata than the node has applied.
func oldImage(t *teller) {
	v := t.v.Value
	f, at, _ := t.past.On(t.v.Node).Last[view.MetadataApplied]()
	if v.Name == "" || at < 0 || f.Offset <= v.Had {
		return
	}
	t.only = true
	old, since, _ := t.past.On(t.v.Node).Last(func(x view.MetadataApplied) bool { return x.Offset == v.Had })
	what := ""
	if since >= 0 {
		t.tell(9, since, t.v.Node, "n%d applied the metadata records below offset %d", t.v.Node, v.Had)
		if old.Hash == f.Hash {
			what = ". The later ones changed only the offset, not the content"
		}
	}
	t.tell(10, at, t.v.Node, "n%d had applied the metadata records below offset %d%s", t.v.Node, f.Offset, what)
	t.did = fmt.Sprintf("The broker n%d still used the metadata of offset %d, although n%d had applied the records below %d.", t.v.Node, v.Had, t.v.Node, f.Offset)
	t.should = fmt.Sprintf("The metadata offset of n%d should be %d: a node passes every new image on to its broker, also if only the offset has changed.", t.v.Node, v.Want)
}
