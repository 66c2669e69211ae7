package allowedloss

import (
	"slices"
	"testing"

	"trial/checks"
	"trial/checks/bytes"
	"trial/checks/history"
	"trial/checks/internal/bytestest"
	"trial/clock"
)

var (
	id = [16]byte{1}
	t0 = checks.Part{Topic: id}
)

// simulation is the simulation of one test: brokers 1 to 3, and topic t with one partition on all
// of them.
type simulation struct {
	cfg  checks.Config
	disk *bytestest.DamagedDisk
	meta [][]byte // batches
	next int64
	log  *Tracker
}

func newSimulation(topic checks.Topic) *simulation {
	topic.Name, topic.Replication = "t", 3
	w := &simulation{cfg: checks.Config{Brokers: []int32{1, 2, 3}, Voters: []int32{1, 2, 3}, Topics: []checks.Topic{topic}}, disk: &bytestest.DamagedDisk{Disk: bytestest.Disk{}}}
	w.log = New(w.cfg)
	w.records(bytestest.RegisterBroker(1, 1, false), bytestest.RegisterBroker(2, 2, false), bytestest.RegisterBroker(3, 3, false))
	w.records(bytestest.Topic("t", id), bytestest.Partition(id, 0, []int32{1, 2, 3}, []int32{1, 2, 3}, 1, 0))
	for n := int32(1); n <= 3; n++ {
		w.disk.Put(n, "t-0")
	}
	return w
}

// records appends one batch to the metadata log.
func (w *simulation) records(r ...[]byte) {
	w.meta = append(w.meta, bytestest.Batch(w.next, 1, r...))
	w.next += int64(len(r))
}

// append writes a batch at the end of the logs of the nodes.
func (w *simulation) append(offset int64, epoch int32, nodes ...int32) {
	for _, n := range nodes {
		w.disk.Disk[n][bytestest.Path("t-0")] = slices.Concat(w.disk.Disk[n][bytestest.Path("t-0")], bytestest.Batch(offset, epoch, []byte{byte(offset), byte(epoch)}))
	}
}

// decide writes the metadata log to all disks.
func (w *simulation) decide() {
	for n := int32(1); n <= 3; n++ {
		w.disk.Put(n, bytes.MetadataDir, w.meta...)
	}
}

func (w *simulation) fault(e checks.FaultEvent) {
	e.At, e.Seq = clock.Instant(clock.Second), 100
	w.log.OnFault(&e, w.disk)
}

// settle writes the metadata log to two disks, the longer one to n2, and computes the allowed
// losses.
func (w *simulation) settle() *Losses {
	w.disk.Put(1, bytes.MetadataDir, w.meta[:len(w.meta)-1]...)
	w.disk.Put(2, bytes.MetadataDir, w.meta...)
	return w.log.Losses(nil, w.disk)
}

// allowances returns what the tracker adds to empty allowances.
func (w *simulation) allowances() *checks.Allowances {
	a := &checks.Allowances{Topics: map[history.TopicID]checks.KnownTopic{}, Partitions: map[checks.Part]checks.KnownPartition{}}
	w.log.AddTo(a, w.settle(), w.disk)
	return a
}

// leads changes the partition's leader and ISR.
func (w *simulation) leads(leader int32, isr ...int32) {
	w.records(bytestest.PartitionChange(id, 0, isr, leader))
}

func TestMetadataIsReplayedFromTheLongestLog(t *testing.T) {
	w := newSimulation(checks.Topic{MinISR: 2})
	w.leads(2, 2, 3)
	w.leads(-2, 2, 3, 1)
	b := w.settle()
	p := b.Metadata.Partition(checks.Part{Topic: id})
	if p == nil || b.Metadata.Node != 2 {
		t.Fatalf("%+v", b.Metadata)
	}
	if c := p.Last(); c.Leader != 2 || c.LeaderEpoch != 1 || c.PartitionEpoch != 2 || !slices.Equal(c.ISR, []int32{2, 3, 1}) {
		t.Errorf("%+v", c)
	}
	if p.Name() != "t-0" || len(w.log.epochs(p)) != 2 || b.Metadata.Removed(id) {
		t.Errorf("%s, leader epochs %v", p.Name(), w.log.epochs(p))
	}
	w.records(bytestest.RemoveTopic(id))
	if b = w.settle(); !b.Metadata.Removed(id) {
		t.Error("the deletion of the topic is missing")
	}
}

func TestAllowancesHaveTheLeadersOfEachPartition(t *testing.T) {
	w := newSimulation(checks.Topic{Partitions: 2}) // the metadata has only the first one, and n1 leads it
	w.leads(2, 2, 3)
	w.leads(-2, 2)
	w.leads(1, 1)
	w.leads(-1, 1)
	a := w.allowances()
	want := []checks.LeaderEpoch{{Leader: 1}, {Epoch: 1, Leader: 2}, {Epoch: 2, Leader: 1, NonISR: true}, {Epoch: 3, Leader: -1}}
	if k := a.Partitions[t0]; k.Missing || !slices.Equal(k.Epochs, want) || a.Name(t0) != "t-0" {
		t.Errorf("%s: %+v, want the epochs %+v", a.Name(t0), k, want)
	}
	if !a.Partitions[checks.Part{Topic: id, Partition: 1}].Missing {
		t.Error("the second partition is not marked as missing")
	}
}
