package group

import (
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/engine/kafka/coord"
)

// edit contains the changes of a request to a managed group: the records, and the group after these records.
type edit[G managedGroup] struct {
	c         *Coordinator
	g, before G
	copied    bool
	records   []coord.Record
}

func newEdit[G managedGroup](c *Coordinator, g G) *edit[G] { return &edit[G]{c: c, g: g, before: g} }

// editGroup finds the group of a request. If the request may create the group, that can also be in place of an empty
// classic group.
func editGroup[G managedGroup](c *Coordinator, k *groupKind, create func(string) G, id string, creates bool) (*edit[G], *requestError) {
	found := c.groups[id]
	switch {
	case found == nil && creates:
		return newEdit(c, create(id)), nil
	case found == nil:
		return nil, newRequestError(kerr.GroupIDNotFound, "%s group %s not found.", strings.ToUpper(k.name[:1])+k.name[1:], id)
	case creates && k.commits && found.kind() == classicKind && found.empty():
		d := newEdit(c, create(id))
		d.records = found.tombstones()
		return d, nil
	}
	g, r := asKind[G](k, id, found)
	if r != nil {
		return nil, r
	}
	return newEdit(c, g), nil
}

// add adds a record and applies it to the new group. Most heartbeats add none, so the group is copied only here.
func (d *edit[G]) add(r coord.Record, name string) {
	if !d.copied {
		d.g, d.copied = d.g.clone().(G), true
	}
	d.records = append(d.records, r)
	applyRecord(d.g, recordKind(r.Key), name, r.Value)
}

// removeRecords adds the tombstones for all records of a member.
func (d *edit[G]) removeRecords(id string) {
	k := d.g.kind()
	for _, record := range []int16{k.currentRecord, k.targetRecord, k.memberRecord} {
		d.add(tombstoneOf(record, d.g.header().id, id), id)
	}
}

// assignmentDue reports whether the group needs a new target assignment, and the assignment interval allows it.
func (d *edit[G]) assignmentDue() bool {
	g := d.g.header()
	if g.targetEpoch >= g.epoch {
		return false
	}
	every := d.c.limits(g).AssignmentInterval.Ms()
	return g.targetTimeMs == 0 || every == 0 || d.c.env.WallMs() >= g.targetTimeMs+every
}

// completeAssignment adds the record which says that the target assignment belongs to the group epoch.
func (d *edit[G]) completeAssignment(nowMs int64) {
	g := d.g.header()
	d.add(targetEpochRecord(g.kind(), g.id, g.epoch, nowMs), "")
}

// completeIfEmpty ends the assignment of a group that has lost its last member. The next member then need not wait for
// the assignment interval.
func (d *edit[G]) completeIfEmpty() {
	if d.g.empty() && !d.c.env.Settings().LeavesEmptyUnassigned {
		d.completeAssignment(0)
	}
}

func (d *edit[G]) batch() coord.Batch { return coord.Batch{Records: d.records, ProducerID: -1} }

// write writes the records. done is called once: when they and all earlier ones are committed, or with an error.
func (d *edit[G]) write(done func(code int16)) {
	if code := d.c.write(d.batch(), done); code != 0 {
		done(code)
	}
}

// editForHeartbeat finds the group of a heartbeat with this member epoch.
func editForHeartbeat[G managedGroup](c *Coordinator, k *groupKind, create func(string) G, id string, epoch int32) (*edit[G], *requestError) {
	if _, r := asKind[G](k, id, c.groups[id]); r != nil && epoch < 0 { // Kafka has another message for a member that leaves
		return nil, r
	}
	return editGroup(c, k, create, id, epoch == epochJoin)
}
