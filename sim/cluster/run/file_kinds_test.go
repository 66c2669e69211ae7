package run

import (
	"os"
	"slices"
	"strings"
	"testing"

	"trial/checks"
	"trial/disk/simdisk"
	"trial/engine"
	"trial/faults"
	"trial/sim/cluster/plan"
)

// fileUse records the operations of a volume by kind of file.
type fileUse struct {
	t    *testing.T
	vol  *simdisk.Volume
	seen map[string][]engine.DiskOpKind
}

func (u *fileUse) Applies(op *engine.DiskOp, _ bool) simdisk.Reaction {
	p := u.vol.Path(op)
	kind := plan.FileKindOf(p)
	if kind == "" && op.Kind != engine.OpFree {
		u.t.Errorf("%s belongs to no kind of file in plan.FileKinds", p)
	}
	if !slices.Contains(u.seen[kind], op.Kind) {
		u.seen[kind] = append(u.seen[kind], op.Kind)
	}
	return simdisk.Reaction{}
}

func (u *fileUse) Applied(*engine.DiskOp) {}

// A run that uses all kinds of files: transactions that abort, small segments, metadata snapshots, and a restart.
const everyFile = `plan 1
seed 7
scenario mixed
mode budget
for 5s
brokers 1
txn 2
net latency=0.0002s jitter=0s tail.one.in=0 tail=0s bytes.per.ms=1000000 tcp.timeout=5s
disk latency=0s jitter=0s sync=0.0001s bytes.per.ms=1000000
set broker.session.timeout.ms=1000
set broker.heartbeat.interval.ms=200
set internal.segment.bytes=3000
set metadata.log.max.record.bytes.between.snapshots=1500
set offsets.topic.num.partitions=1
set offsets.topic.replication.factor=1
set replica.high.watermark.checkpoint.interval.ms=200
set transaction.state.log.min.isr=1
set transaction.state.log.num.partitions=1
set transaction.state.log.replication.factor=1
topic t partitions=1 replicas=1 retention.bytes=5000 file.delete.delay.ms=100
client c1 producer partitions=1 rate=40 record.bytes=100 batch.bytes=1000 delivery.ms=20000 request.ms=2000 retry.ms=100 metadata.age.ms=10000
client c2 consumer partitions=1 committed=1 fetch.wait.ms=100 partition.bytes=100000 request.ms=2000 retry.ms=100 metadata.age.ms=10000
client c3 transactor partitions=1 until.ms=5000 rate=50 records=3 record.bytes=100 batch.bytes=1000 delivery.ms=20000 every.ms=100 aborts=2 txn.id=3 txn.timeout.ms=5000 request.ms=2000 retry.ms=100 metadata.age.ms=10000
faults
  3s stop n1 for 0.2s
`

func TestEveryFileThatBrokersCreateHasAKind(t *testing.T) {
	p, err := plan.ParsePlan(everyFile)
	if err != nil {
		t.Fatal(err)
	}
	seen := map[string][]engine.DiskOpKind{}
	r := newRun(p, RunOptions{})
	r.EachVolume(func(_ engine.NodeID, vol *simdisk.Volume) { vol.Watch(&fileUse{t, vol, seen}) })
	r.execute()
	if res := r.result(); res.Verdict != Pass {
		t.Fatal(res.Sentence())
	}
	ops := map[engine.DiskOpKind]faults.Operation{
		engine.OpAppend: faults.ToAppend, engine.OpSyncFile: faults.ToSync, engine.OpReadAt: faults.ToRead, engine.OpCreate: faults.ToCreate,
		engine.OpRename: faults.ToRename, engine.OpRemove: faults.ToDelete, engine.OpTruncate: faults.ToTruncate,
	}
	for _, k := range plan.FileKinds {
		if len(seen[k.Name]) == 0 {
			t.Errorf("the run has used no file of the kind %s", k.Name)
		}
		for _, op := range seen[k.Name] {
			if o, ok := ops[op]; ok && !slices.Contains(k.Ops, o) {
				t.Errorf("brokers %s files of the kind %s, but plan.FileKinds does not list that", o, k.Name)
			}
		}
	}
}

// Faults that name a kind of file affect such a file. The checkers are told which one.
func TestFaultsAffectTheKindOfFileThatTheyName(t *testing.T) {
	text, _, _ := strings.Cut(everyFile, "faults\n")
	p, err := plan.ParsePlan(strings.Replace(text, "mode budget", "mode unbounded", 1) + `faults
  1s    slowdisk log of n1 by 0.05s for 0.3s
  1.4s  failsync producer-snapshot of n1 for 0.2s
  1.5s  kill n1 between append and sync of quorum-state for 0.2s
  2.5s  power n1 after rename of replication-offset-checkpoint for 0.2s
`)
	if err != nil {
		t.Fatal(err)
	}
	var hits, told []string
	res := Run(p, RunOptions{
		OnFault: func(s Struck) {
			if !s.Ended {
				hits = append(hits, s.Fault.File.Hit+s.Skipped)
			}
		},
		OnChange: func(e checks.FaultEvent) {
			if e.Hit != "" && !slices.Contains(told, e.Hit) {
				told = append(told, e.Hit)
			}
		},
	})
	if res.Verdict != Pass {
		t.Fatal(res.Sentence())
	}
	want := []string{"the ", "the sync of ", "just before the sync after the append to ", "just after the rename of "}
	files := []string{".log", ".snapshot", "quorum-state.tmp", "replication-offset-checkpoint"}
	if len(hits) != len(want) || !slices.Equal(hits, told) {
		t.Fatalf("the faults affected %q, the checkers were told %q", hits, told)
	}
	for i, hit := range hits {
		if !strings.HasPrefix(hit, want[i]) || !strings.HasSuffix(hit, files[i]) {
			t.Errorf("fault %d affected %q, want %s…%s", i+1, hit, want[i], files[i])
		}
	}
}

func TestTheDocumentListsEveryKindOfFile(t *testing.T) {
	page, err := os.ReadFile("../../../docs/reference/faults.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, k := range plan.FileKinds {
		if !strings.Contains(string(page), "`"+k.Name+"`") {
			t.Errorf("docs/reference/faults.md does not list the kind %s", k.Name)
		}
	}
}
