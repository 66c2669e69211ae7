package run

import (
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/checks"
	"trial/checks/all"
	"trial/checks/bytes"
	"trial/checks/history"
	"trial/checks/liveness"
	"trial/client"
	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/view"
	"trial/engine/kafka/weakness"
	"trial/internal/data/xslices"
	"trial/sim/cluster/internal/audit"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

// watch collects the state of the cluster and of the clients for the liveness checker.
type watch struct {
	w      *world.Cluster
	cursor int64 // number of history events processed so far
	healed bool

	checkers *all.Panel
	losses   lossEffects
	open     openOperations
	parts    []partitionWatch
	index    map[checks.Part]int // in parts
	last     int                 // index of the latest result of part
	// blocked is the latest time at which a client waited for the metadata of a deleted topic; see noteBlocked.
	blocked    map[int32]clock.Instant
	audit      *audit.Audit            // nil if the plan has no users, ACLs or quotas
	replacedAt map[int32]clock.Instant // see replaceRestricted
	failed     map[int32]bool          // clients with a failed attempt to send

	healedAt clock.Instant
	waits    []liveness.Wait // see takeWaits
	gaveUp   map[int32]bool  // clients with a failed send
	inFlight map[int32]int   // unanswered requests of each client's transaction
	// hindered is the latest time at which a lost, offline or deleted partition could block a client; see noteHindered.
	hindered map[int32]clock.Instant
	paces    ackPaces

	stuckTxns []string // see noteStuckTransactions
}

// partitionWatch is the state of the clients of a partition.
type partitionWatch struct {
	topic       history.TopicID
	partition   int32
	producers   []liveness.Producer // clients that have sent after the fault phase
	transactors []int32             // clients that have sent in a transaction
	writers     []int32             // clients that have sent at any time
	consumers   []int32             // clients that have had a position
	acks        []lastAck
	shortened   bool // by an allowed loss
	read        clock.Instant
	atEnd       clock.Instant
	ends        logEnds
	segments    int           // segment files of the replicas outside the ISR
	latent      bool          // in the last view the partition had corruption that was undetected, or that stopped replication
	corruptAt   clock.Instant // time of the latest such view or, after the detection, of the view after it
}

// sent records a send after the fault phase.
func (p *partitionWatch) sent(client int32, at clock.Instant) {
	c := xslices.FindOrAdd(&p.producers, liveness.Producer{Client: client, Since: at}, func(c *liveness.Producer) bool { return c.Client == client })
	c.LastSend = at
	c.Open++
}

// answered records the result of a send. A send that began in the fault phase counts only if it
// succeeds.
func (p *partitionWatch) answered(client int32, at clock.Instant, sinceHealing, ok bool) {
	i := slices.IndexFunc(p.producers, func(c liveness.Producer) bool { return c.Client == client })
	if i < 0 {
		return
	}
	if sinceHealing {
		p.producers[i].Open--
	}
	if ok {
		p.producers[i].LastProduce = at
	}
}

func (t *watch) part(id history.TopicID, partition int32) *partitionWatch {
	if t.last < len(t.parts) && t.parts[t.last].partition == partition && t.parts[t.last].topic == id {
		return &t.parts[t.last]
	}
	key := checks.Part{Topic: id, Partition: partition}
	i, found := t.index[key]
	if !found {
		i = len(t.parts)
		t.index[key] = i
		t.parts = append(t.parts, partitionWatch{topic: id, partition: partition})
	}
	t.last = i
	return &t.parts[i]
}

// catchUp processes new events of the history.
func (t *watch) catchUp() {
	healing := !t.healed
	for e := range t.w.History.From(t.cursor) {
		t.cursor++
		t.paces.onEvent(e, t.healedAt)
		switch e.Kind {
		case history.Positioned:
			p := t.part(e.Topic, e.Partition)
			p.consumers = xslices.AppendNew(p.consumers, e.Client)
		case history.TxnOffsets, history.TxnEndInvoked:
			t.noteRequest(e, 1)
		case history.TxnOffsetsDone:
			t.noteRequest(e, -1)
		case history.SendInvoked:
			t.noteRequest(e, 1)
			checked := !healing && e.Client < int32(world.FirstSpareID) // sends of manual clients are not checked: their caller may not read the topic
			t.open.begin(e, "send", checked)
			p := t.part(e.Topic, e.Partition)
			p.writers = xslices.AppendNew(p.writers, e.Client)
			if e.Txn != 0 {
				p.transactors = xslices.AppendNew(p.transactors, e.Client)
			}
			if checked {
				p.sent(e.Client, e.At)
			}
		case history.SendAttempt:
			if e.Again {
				t.failed[e.Client] = true
			}
		case history.ListInvoked:
			t.open.begin(e, "list offsets", false)
		case history.DeleteInvoked:
			if e.Why != history.WhyOtherTopic { // else the first operation of this request is checked
				t.open.begin(e, "delete records", false)
			}
		case history.AdminInvoked:
			t.open.begin(e, e.Why, false)
		case history.SendDone:
			t.noteRequest(e, -1)
			if e.Outcome != history.OK {
				t.failed[e.Client] = true
			}
			if op, found := t.open.end(e.Op); found {
				t.noteSendResult(e, op.Invoked, t.part(op.topic, op.partition))
				tooLarge := e.Err == kerr.RecordListTooLarge.Code || e.Err == kerr.MessageTooLarge.Code // R3 checks the size
				t.part(op.topic, op.partition).answered(op.Client, e.At, op.healed, e.Outcome == history.OK || tooLarge)
			}
		case history.ListDone, history.DeleteDone, history.AdminDone:
			t.open.end(e.Op)
		case history.Delivered, history.DeliveredAgain:
			if e.Bad == "" {
				t.part(e.Topic, e.Partition).read = e.At
			}
		case history.Fetched:
			if !healing && e.Offset >= e.Query {
				t.part(e.Topic, e.Partition).atEnd = e.At
			}
		case history.TxnBegun, history.TxnEndDone, history.TxnReady, history.Assigned, history.Lost:
			t.noteWait(e)
		case history.ClientCrashed:
			t.dropClient(e.Client)
			t.endTransaction(e)
		}
	}
	t.healed = true
}

// ackedLate counts the acknowledgement of an expired batch as a successful request. On an overloaded partition each
// batch is sent shortly before delivery.timeout.ms ends, so it expires while the request is in flight.
func (t *watch) ackedLate(at clock.Instant, client int32, f history.AckedLate) {
	if t.healed {
		t.part(f.Topic, f.Partition).answered(client, at, false, true)
	}
}

func (t *watch) dropClient(client int32) {
	t.open.dropClient(client)
	for i := range t.parts {
		p := &t.parts[i]
		p.producers = slices.DeleteFunc(p.producers, func(c liveness.Producer) bool { return c.Client == client })
	}
}

// view returns the current state. While producers write, open operations are normal and not
// included.
func (t *watch) view(idle bool) *liveness.View {
	t.catchUp()
	v := &liveness.View{At: t.w.Now(), Nodes: make([]liveness.Node, 0, t.w.Plan.Brokers), Partitions: make([]liveness.Partition, 0, len(t.parts))}
	im := t.w.NewestImage()
	if !idle {
		t.noteLosses(v.At, im)
	}
	blocked := t.findBlocked()
	if idle {
		v.Open = t.open.ops()
	} else {
		v.Groups = t.groups(blocked)
	}
	if t.w.Plan.Recreates() {
		t.noteBlocked(v.At, func(id history.TopicID) bool { return im.TopicByID(image.UUID(id)) != nil })
		for i := range v.Open { // the timeouts of a send begin when it is no longer blocked
			v.Open[i].Invoked = max(v.Open[i].Invoked, t.blocked[v.Open[i].Client])
		}
	}
	t.noteEnds(im, t.addNodes(v, im))
	unread := slices.ContainsFunc(blocked.clients, func(id int32) bool { return t.planClient(id).Role == workload.Consumer })
	withheld := t.checkers.Withheld()
	committedOnly := !mustDeliver(t.w.Plan.Clients, true)
	for _, topic := range im.Topics() {
		for i, p := range topic.Partitions {
			c := t.part(history.TopicID(topic.ID), int32(i))
			e := &c.ends
			read := c.read
			if unread || !mustDeliver(t.w.Plan.Clients, t.mayStayOpen(c)) || t.w.Plan.PartitionAdded(topic.Name, i) {
				read = v.At // no consumer of the plan reads this partition
			}
			name := topic.Name + "-" + strconv.Itoa(i)
			c.producers = slices.DeleteFunc(c.producers, func(k liveness.Producer) bool { return blocked.has(k.Client) })
			for k := range c.producers {
				c.producers[k].Stall = t.stall(c.producers[k].Client) + t.blockedFor(c.producers[k].Client)
			}
			unwell := e.hw != e.leo || len(p.ISR) < len(p.Replicas)
			// The first view after the detection also sets corruptAt: the final read may detect corruption, and there are no views during it.
			// Likewise, retention may delete the corrupt segment of a stuck partition, whose followers can only then catch up.
			stuck := unwell && t.checkers.Stuck(name, p.Leader, p.Replicas, t.w.Disks())
			latent := stuck || !unwell && t.checkers.HasDamage(name, t.w.Disks())
			if latent || c.latent {
				c.corruptAt = v.At
			}
			c.latent = latent
			t.checkers.Excuse(t.w.Unelectable(p), "V3")
			if stuck && t.w.Plan.Setting(configs.WeaknessesRepaired) != "true" {
				t.checkers.Excuse(weakness.CorruptLeader, "V4")
			}
			misaligned := t.checkers.Misaligned(checks.Part{Topic: history.TopicID(topic.ID), Partition: int32(i)})
			unwritable := misaligned > 0 && staysBelowMinISR(p, t.minISR(im, topic), misaligned) && t.checkers.Excuse(weakness.UnregisteredLeader, "V5")
			v.Partitions = append(v.Partitions, liveness.Partition{
				Name: name, Topic: topic.ID, Leader: p.Leader, LeaderEpoch: p.LeaderEpoch, Replicas: p.Replicas, ISR: p.ISR, ELR: p.ELR,
				MayBeOffline: t.w.MayBeOffline(p) || stuck || unwritable, HW: e.hw, LEO: e.leo, Lag: lag(p, e), Idle: idle, Probed: len(c.producers) > 0 && !idle, LastFetch: read, AtEnd: c.atEnd, Producers: c.producers, Damaged: c.corruptAt,
				Ahead:     slices.ContainsFunc(p.Replicas, func(id int32) bool { return e.of(id) > e.leo }),
				AfterLoss: c.shortened || t.mayStayOpen(c), Consumers: c.consumers,
				Misaligned: misaligned > 0,
				Withheld:   withheld(name), CommittedOnly: committedOnly, DiskBusy: t.diskBusy(p), Removing: t.removing(c, name, p), Added: t.w.Plan.PartitionAdded(topic.Name, i) || t.w.Plan.Recreates(),
			})
			t.noteHindered(&v.Partitions[len(v.Partitions)-1], topic.Name, c)
		}
	}
	t.noteDeleted(im)
	v.Waits = t.takeWaits(blocked)
	return v
}

// addNodes adds the state of each node to a view, and returns their replicas.
func (t *watch) addNodes(v *liveness.View, im *image.Image) [][]view.Replica {
	replicas := make([][]view.Replica, t.w.Plan.Brokers+1) // by node
	for k := int32(1); k <= t.w.Plan.Brokers; k++ {
		n := liveness.Node{ID: k, Controller: -1, Up: t.w.Running(engine.NodeID(k)), NoBroker: !t.w.Plan.IsBroker(k)}
		epoch := int64(-1)
		if b := t.w.State(k); b != nil {
			bv := b.View()
			n.Controller, n.ControllerEpoch = bv.ControllerID, bv.ControllerEpoch
			n.Active = bv.ControllerID == k
			epoch, replicas[k] = bv.Epoch, b.Replicas()
		}
		if reg := im.Broker(k); reg != nil && reg.Epoch == epoch { // otherwise the metadata describe its previous incarnation
			n.Registered, n.Unfenced = true, !reg.Fenced && !reg.InControlledShutdown
		}
		v.Nodes = append(v.Nodes, n)
	}
	return replicas
}

// logEnds are the offsets of the replicas of a partition in the latest view.
type logEnds struct {
	hw, leo int64   // of the leader; hw is -1 if the leader does not know its role yet, so the partition is not idle
	byNode  []int64 // log end offsets
}

// of returns the log end offset of a replica, 0 without a log.
func (e *logEnds) of(node int32) int64 {
	if int(node) >= len(e.byNode) {
		return 0
	}
	return e.byNode[node]
}

// noteEnds sets the offsets of all partitions of an image from the replicas of each node.
func (t *watch) noteEnds(im *image.Image, replicas [][]view.Replica) {
	for _, topic := range im.Topics() {
		for i := range topic.Partitions {
			e := &t.part(history.TopicID(topic.ID), int32(i)).ends
			*e = logEnds{hw: -1, byNode: append(e.byNode[:0], make([]int64, len(replicas))...)}
		}
	}
	for node := range replicas {
		for i := range replicas[node] {
			r := &replicas[node][i]
			p := im.TopicByID(image.UUID(r.ID)).Partition(r.Partition)
			if p == nil {
				continue
			}
			e := &t.part(history.TopicID(r.ID), r.Partition).ends
			e.byNode[node] = r.LEO
			if r.Leading && int(p.Leader) == node && p.LeaderEpoch == r.LeaderEpoch {
				e.hw, e.leo = r.HW, r.LEO
			}
		}
	}
}

// lag returns the largest number of offsets that a replica outside the ISR is missing. A replica
// without a log is missing all of them.
func lag(p *image.Partition, e *logEnds) int64 {
	most := int64(0)
	for _, id := range p.Replicas {
		if !slices.Contains(p.ISR, id) {
			most = max(most, e.leo-e.of(id))
		}
	}
	return most
}

// mustDeliver reports whether one of the clients is a consumer that must get records. After an allowed loss a
// transaction may stay open, and read_committed consumers then get no more records.
func mustDeliver(clients []plan.Client, txnsMayHang bool) bool {
	return slices.ContainsFunc(clients, func(c plan.Client) bool {
		return c.Role == workload.Consumer && (c.Committed == 0 || !txnsMayHang)
	})
}

// diskBusy reports whether a broker with a replica outside the ISR waits for the sync of a directory.
func (t *watch) diskBusy(p *image.Partition) bool {
	for _, id := range p.Replicas {
		if slices.Contains(p.ISR, id) || id < 1 || id > t.w.Plan.Brokers {
			continue
		}
		for v := range t.w.Volumes(engine.NodeID(id)) {
			if t.w.Volume(engine.NodeID(id), engine.VolumeID(v)).SyncsDirectory() {
				return true
			}
		}
	}
	return false
}

// removing reports whether a replica outside the ISR has fewer segment files than at the last call.
func (t *watch) removing(c *partitionWatch, dir string, p *image.Partition) bool {
	if d, _ := t.checkers.Deadlines(); t.w.Now() < d.V4 {
		return false
	}
	was := c.segments
	c.segments = 0
	for _, id := range p.Replicas {
		if slices.Contains(p.ISR, id) || id < 1 || id > t.w.Plan.Brokers {
			continue
		}
		for _, f := range t.w.Disks().FilesIn(id, dir) {
			if _, _, ok := bytes.SplitPath(f.Path); ok {
				c.segments++
			}
		}
	}
	return c.segments < was
}

// noteBlocked notes the clients with an open send to a deleted topic. If the topic or the partition is not
// created again, the send waits for max.block.ms, and all later sends wait for it (KafkaProducer.waitOnMetadata).
func (t *watch) noteBlocked(now clock.Instant, exists func(history.TopicID) bool) {
	if t.blocked == nil {
		t.blocked = map[int32]clock.Instant{}
	}
	maxBlock := client.DefaultProducerConfig().MaxBlock
	for i := range t.open.list {
		if o := &t.open.list[i]; o.ID != 0 && o.What == "send" && !exists(o.topic) {
			t.blocked[o.Client] = max(t.blocked[o.Client], min(now, o.Invoked.Add(maxBlock)))
		}
	}
}

// blockedFor returns for how long a client was still blocked when all partitions had to have their leaders.
func (t *watch) blockedFor(id int32) clock.Duration {
	d, _ := t.checkers.Deadlines()
	return max(t.blocked[id].Sub(d.V3), 0)
}

// stall returns how long a client may delay batches, see liveness.Producer.
func (t *watch) stall(client int32) clock.Duration {
	c := t.planClient(client)
	if c == nil || !t.failed[client] {
		return 0
	}
	return 2 * c.Numbering()
}
