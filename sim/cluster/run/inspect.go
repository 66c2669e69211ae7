package run

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"trial/checks"
	"trial/clock"
	"trial/disk/simdisk"
	"trial/engine"
	"trial/engine/kafka"
	"trial/faults"
	"trial/sim"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

// inspection is the state of the checks of Plan.Inspect.
type inspection struct {
	nodes     []inspectedNode // by id; empty without these checks
	corrupted bool            // replicas copy corrupt records from each other
	flips     bool            // a fetched metadata snapshot is stored before its checksums are read
}

type inspectedNode struct {
	torn bool // a crash, a disk error or Plan.Start may have left incomplete files

	incarnation engine.Incarnation // of files
	listed      clock.Instant
	files       []simdisk.OpenFile
}

func (r *run) startInspection(p *plan.Plan, h *world.Hooks) {
	if !p.Inspect || p.Engine != nil || r.o.BlackBox {
		return
	}
	r.inspection.nodes = slices.Repeat([]inspectedNode{{torn: p.Start != plan.Start{}}}, int(p.Brokers)+1)
	r.inspection.flips = slices.ContainsFunc(p.Faults, func(f faults.Fault) bool { return f.Action == faults.Flip })
	onLog := h.OnLog
	h.OnLog = func(at clock.Instant, node engine.NodeID, level engine.Level, line string) {
		if level >= engine.Warn && r.inspection.groundless(node, line) {
			r.broken(node, "no fault explains the message: "+line)
		}
		if onLog != nil {
			onLog(at, node, level, line)
		}
	}
}

func (in *inspection) onFault(e *checks.FaultEvent) {
	in.corrupted = in.corrupted || e.Kind == checks.Corrupt
	if int(e.Node) < len(in.nodes) && (e.Kind.Crash() || e.Kind == checks.DiskFail) {
		in.nodes[e.Node].torn = true
	}
}

var damageReport = regexp.MustCompile(` (is (missing or )?damaged|is corrupt|not match|cannot be read|recovery keeps)\b`)

// groundless reports whether a broker has found damage that it must have caused itself. Its repair would hide the bug.
func (in *inspection) groundless(node engine.NodeID, line string) bool {
	// The time index of records without timestamps is empty. A broker cannot tell it from a lost one before it has read them.
	if int(node) >= len(in.nodes) || strings.HasSuffix(line, ": it is empty") || in.flips && strings.HasPrefix(line, "metadata snapshot") {
		return false
	}
	return strings.HasPrefix(line, "malformed response") || !in.corrupted && !in.nodes[node].torn && damageReport.MatchString(line)
}

// inconsistent inspects one broker, each in its turn, and ends the run if it breaks an invariant.
func (r *run) inconsistent() bool {
	if len(r.inspection.nodes) == 0 || !r.panel.KnowsMetadata() {
		return false
	}
	id := engine.NodeID(1 + int64(r.Now())/int64(slice)%int64(r.Plan.Brokers))
	b := r.Broker(int32(id))
	if b == nil {
		return false
	}
	why := kafka.Inconsistency(b)
	if partition, _, ofGroup := strings.Cut(why, ": group "); ofGroup && (r.panel.TombstoneMissed(partition) || r.panel.CorruptState()) {
		why = "" // the coordinator may have loaded removed members or a corrupt batch, as Kafka's would
	}
	why = cmp.Or(why, r.leak(id, b))
	if why != "" {
		r.broken(id, why)
	}
	return why != ""
}

func (r *run) broken(node engine.NodeID, why string) {
	r.Fail(sim.Violation{Rule: "ASSERT", Node: node, Reason: "broken invariant: " + why})
}

// leakAfter is far longer than a cluster without faults uses a small file, or one that is deleted.
const leakAfter = 10 * clock.Second

// leak describes a connection or a file that a broker keeps without a use, or returns "".
func (r *run) leak(id engine.NodeID, b *kafka.Broker) string {
	n, inc := &r.inspection.nodes[id], r.Incarnation(id)
	if !r.Draining || r.Limping[id-1] == inc || r.Now().Sub(n.listed) < leakAfter {
		return ""
	}
	if kept, open := b.Metrics().Connections, r.Connections(id); kept > open {
		return fmt.Sprintf("it keeps %d connections, but only %d are open", kept, open)
	}
	before := n.files
	n.files = nil
	for v := range r.Volumes(id) {
		for _, f := range simdisk.OpenFiles(r.Volume(id, engine.VolumeID(v))) {
			// A removed segment stays open for file.delete.delay.ms, even if the next compaction takes its name.
			if name := path.Base(f.Path); strings.Contains(name, ".log") && (!f.Deleted || path.Ext(name) == ".deleted") {
				continue
			}
			// A throttled cleaner notices the deletion of its log only after its pause, which can be long.
			if path.Ext(f.Path) == ".cleaned" && r.Plan.Setting("log.cleaner.io.max.bytes.per.second") != "" {
				continue
			}
			if n.incarnation == inc && slices.Contains(before, f) {
				return "it does not close " + f.Path
			}
			n.files = append(n.files, f)
		}
	}
	n.incarnation, n.listed = inc, r.Now()
	return ""
}
