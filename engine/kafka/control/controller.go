package control

import (
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/control/quorum"
	"trial/engine/kafka/view"
	"trial/engine/timers"
	"trial/internal/must"
)

// elrFeature is the feature that enables eligible leader replicas (KIP-966).
const elrFeature = "eligible.leader.replicas.version"

// trialSettingEnabled reports whether a setting of this engine is enabled that Kafka does not
// have, see configs.Own.
func (c *controller) trialSettingEnabled(setting string) bool {
	return strings.EqualFold(c.cfg.Settings[setting], "true")
}

// imitates reports whether the controller has one of Kafka's weaknesses, and then tells the checkers that it takes effect.
func (c *controller) imitates(w view.Weakness) bool {
	if c.trialSettingEnabled(configs.WeaknessesRepaired) {
		return false
	}
	if c.h.Observed() {
		c.h.Emit(w)
	}
	return true
}

// controller is the active controller of this node. It does nothing while another node leads.
type controller struct {
	n   *Node
	h   engine.Host
	cfg *Config

	active           bool
	epoch            int32             // epoch of the quorum, while active
	aborted          int32             // epoch in which this controller aborted an unfinished transaction of an earlier one
	workingImage     *image.Image      // committed image with all records applied that were appended in this epoch
	pendingResponses []pendingResponse // waiting responses, ordered by end
	sess             sessions
	clean            []cleanEpoch     // for facts: registrations after a clean shutdown
	minISRIncreases  []minISRIncrease // by topic: increases of min.insync.replicas that a leader may not have applied yet
	placementStream  *engine.Stream
	topicIDStream    *engine.Stream

	staleTimer, idleTimer, balanceTimer, uncleanTimer, tokenTimer engine.Timer
}

// pendingResponse is a response that waits until all records below end are committed.
type pendingResponse struct {
	end  int64
	c    quorum.Responder
	req  kmsg.Request
	resp kmsg.Response
}

type cleanEpoch struct {
	id    int32
	epoch int64
}

func newController(n *Node) *controller {
	c := &controller{n: n, h: n.h, cfg: &n.cfg, placementStream: n.h.Stream("placement"), topicIDStream: n.h.Stream("topic-ids")}
	c.staleTimer.Class, c.staleTimer.Fire = timers.BrokerSession, c.checkSessions
	c.idleTimer.Class, c.idleTimer.Fire = timers.NoOpRecord, c.writeNoOp
	c.staleTimer.Parks, c.idleTimer.Parks = true, true
	c.balanceTimer.Class, c.balanceTimer.Fire = timers.LeaderBalance, c.onBalance
	c.uncleanTimer.Class, c.uncleanTimer.Fire = timers.UncleanElection, c.onUncleanCheck
	c.tokenTimer.Class, c.tokenTimer.Fire = timers.TokenExpiration, c.removeExpiredTokens
	n.OnImage(c.onConfigChange)
	return c
}

// check makes this node the active controller, or ends that, according to the state of the
// quorum.
func (c *controller) check() {
	leading := c.n.q.Leading()
	if c.active && (!leading || c.n.q.Epoch() != c.epoch) {
		c.resign()
	}
	switch {
	case !leading || c.active:
	case c.n.Image().Offset() > c.n.q.EpochStart():
		c.activate()
	case c.n.apply.transaction && c.n.apply.next > c.n.q.EpochStart():
		c.abortTransaction()
	}
}

// abortTransaction aborts a transaction that an earlier controller has not ended. No other node
// does that, and no new image is published until it is done (ActivationRecordsGenerator).
func (c *controller) abortTransaction() {
	if c.aborted == c.n.q.Epoch() {
		return
	}
	c.aborted = c.n.q.Epoch()
	c.h.Probe("control.transaction.aborted")
	c.h.Logf(engine.Info, "aborting an unfinished transaction in the metadata log")
	why := "Controller failover"
	if _, err := c.n.q.Append([][]byte{image.Append(nil, &image.AbortTransaction{Reason: &why})}); err != nil {
		c.h.Logf(engine.Warn, "controller could not abort a transaction: %v", err)
	}
}

// activate starts the active controller. The first record of its epoch is committed and all
// records before it are applied, so the committed image is complete.
func (c *controller) activate() {
	c.active, c.epoch, c.workingImage = true, c.n.q.Epoch(), c.n.Image()
	must.Hold(c.workingImage.Offset() >= c.n.q.Written(), "the image of the new active controller ends at offset %d, but the log has metadata records up to %d", c.workingImage.Offset(), c.n.q.Written())
	c.h.Logf(engine.Info, "active controller in epoch %d", c.epoch)
	c.sess.reset(c.workingImage.Brokers(), c.h.Now())
	if len(c.workingImage.Features()) == 0 {
		c.bootstrap()
	}
	c.arm(&c.staleTimer, c.cfg.SessionTimeout/8)
	c.arm(&c.idleTimer, c.cfg.MaxIdleInterval)
	c.arm(&c.balanceTimer, c.cfg.LeaderImbalance)
	c.arm(&c.uncleanTimer, c.cfg.UncleanCheck)
	c.armTokenCheck()
}

// resign drops the working image and responds to all waiting requests with NOT_CONTROLLER.
func (c *controller) resign() {
	c.h.Logf(engine.Info, "no longer the active controller of epoch %d", c.epoch)
	c.active, c.workingImage = false, nil
	for _, t := range [...]*engine.Timer{&c.staleTimer, &c.idleTimer, &c.balanceTimer, &c.uncleanTimer, &c.tokenTimer} {
		c.h.StopTimer(t)
	}
	held := c.pendingResponses
	c.pendingResponses = nil
	for _, a := range held {
		a.c.Respond(Refusal(a.req, kerr.NotController.Code))
	}
}

func (c *controller) stop() {
	if c.active {
		c.resign()
	}
}

func (c *controller) arm(t *engine.Timer, d clock.Duration) {
	if d > 0 {
		c.h.SetTimer(t, c.h.Now().Add(d))
	}
}

// bootstrap writes the first records of a new cluster.
func (c *controller) bootstrap() {
	d := c.decide()
	for _, value := range c.cfg.Bootstrap {
		rec, err := image.Decode(value)
		must.Hold(err == nil, "invalid bootstrap record: %v", err)
		d.addEncoded(rec, value)
	}
	if len(c.cfg.Bootstrap) == 0 {
		c.initialFeatures(d)
	}
	if d.image().Feature(elrFeature) > 0 {
		c.addELRSafetyRecords(d)
	}
	if c.cfg.Setup != nil {
		for _, rec := range c.cfg.Setup() {
			d.add(rec)
		}
	}
	d.commit()
}

func (c *controller) initialFeatures(d *decision) {
	elr := c.cfg.ELR
	for _, f := range c.cfg.Features {
		if f.Level > 0 {
			d.add(&image.FeatureLevel{Name: f.Name, Level: f.Level})
		}
		if f.Name == elrFeature {
			elr = false // set explicitly in Features
		}
	}
	if elr {
		d.add(&image.FeatureLevel{Name: elrFeature, Level: 1})
	}
}

// lookup finds the effective configs, as the controller computes them.
func (c *controller) lookup(im *image.Image) configs.Lookup {
	return configs.Lookup{Image: im, Node: -1, Static: c.cfg.Settings}
}

// decision is one operation of the controller: its records, and the working image with these
// records applied. It takes effect with commit; otherwise it is dropped.
type decision struct {
	c       *controller
	ed      *image.Editor
	base    int64
	records [][]byte
	quota   PartitionQuota // of the client; nil: none
}

// decide starts a decision on the working image.
func (c *controller) decide() *decision {
	return &decision{c: c, ed: c.workingImage.Edit(), base: c.n.q.Next()}
}

// image is the working image with the records of this decision so far.
func (d *decision) image() *image.Image { return d.ed.Image() }

// next is the offset of the next record of this decision.
func (d *decision) next() int64 { return d.base + int64(len(d.records)) }

func (d *decision) add(r image.Record) { d.addEncoded(r, image.Append(nil, r)) }

// addEncoded adds a record in its original encoding, which may have fields that this engine
// does not write.
func (d *decision) addEncoded(r image.Record, value []byte) {
	err := d.ed.Apply(r, d.next())
	must.Hold(err == nil, "the controller has written an invalid record: %v", err)
	d.records = append(d.records, value)
}

// maxRecords is the maximum number of records of one operation
// (QuorumController.MAX_RECORDS_PER_USER_OP).
const maxRecords = 10000

// maxBatchBytes limits the records for one request of a client (KafkaRaftClient.MAX_BATCH_SIZE_BYTES).
const maxBatchBytes = 8 << 20

// size returns the bytes of the records.
func (d *decision) size() (n int) {
	for _, r := range d.records {
		n += len(r)
	}
	return n
}

// commit appends the records in one batch. It returns false if they do not fit; then nothing
// has changed.
func (d *decision) commit() bool {
	if len(d.records) == 0 {
		return true
	}
	base, err := d.c.n.q.Append(d.records)
	if err != nil {
		d.c.h.Probe("control.append.failed")
		d.c.h.Logf(engine.Warn, "controller could not append %d records: %v", len(d.records), err)
		return false
	}
	must.Hold(base == d.base, "the controller computed records for offset %d, but they were appended at %d", d.base, base)
	d.c.workingImage, _ = d.ed.Done(d.next(), d.c.epoch)
	if d.c.h.Observed() {
		d.c.h.Emit(view.ControllerImage{Epoch: d.c.epoch, Offset: d.next(), Hash: d.c.workingImage.Hash()})
	}
	d.c.arm(&d.c.idleTimer, d.c.cfg.MaxIdleInterval)
	return true
}

// commitAndRespond commits the decision on an administrator's request, unless the request only
// validates, and responds. If the records do not fit into one batch, the response is an error.
func (c *controller) commitAndRespond(d *decision, to quorum.Responder, req kmsg.Request, resp kmsg.Response, validateOnly bool) {
	if !validateOnly && (d.size() > maxBatchBytes || !d.commit()) {
		resp = Refusal(req, kerr.PolicyViolation.Code)
	}
	c.respond(to, req, resp)
}

// respond sends resp once all records that were appended so far are committed. This also applies
// to a response without own records: it may depend on state that is not committed yet.
func (c *controller) respond(to quorum.Responder, req kmsg.Request, resp kmsg.Response) {
	if c.h.Observed() {
		assertEffects(c.workingImage, req, resp)
	}
	end := c.workingImage.Offset()
	if end <= c.committedEnd() {
		to.Respond(resp)
		return
	}
	c.pendingResponses = append(c.pendingResponses, pendingResponse{end, to, req, resp})
}

// committedEnd is the offset below which all records are committed and applied to the image of this
// node. So a client that has received a response finds its effect in the metadata of this node.
func (c *controller) committedEnd() int64 { return min(c.n.q.HW(), c.n.Image().Offset()) }

// sendPendingResponses sends the responses whose records are settled.
func (c *controller) sendPendingResponses() {
	end, n := c.committedEnd(), 0
	for n < len(c.pendingResponses) && c.pendingResponses[n].end <= end {
		n++
	}
	if n == 0 {
		return
	}
	ready := c.pendingResponses[:n:n]
	c.pendingResponses = c.pendingResponses[n:]
	for _, a := range ready {
		a.c.Respond(a.resp)
	}
}

// writeNoOp writes a NoOp record, so that the committed offset also advances on an idle cluster
// (KIP-835).
func (c *controller) writeNoOp() {
	if !c.active {
		return
	}
	d := c.decide()
	d.add(&image.NoOp{})
	if !d.commit() {
		c.arm(&c.idleTimer, c.cfg.MaxIdleInterval)
	}
}

func (c *controller) wasClean(id int32, epoch int64) bool {
	return slices.ContainsFunc(c.clean, func(e cleanEpoch) bool { return e.id == id && e.epoch == epoch })
}

// handle processes a request for the active controller. It returns false for any other request.
func (c *controller) handle(to quorum.Responder, req kmsg.Request) bool {
	f := c.handler(req)
	if f == nil {
		return false
	}
	if !c.active {
		to.Respond(Refusal(req, kerr.NotController.Code))
		return true
	}
	f(to)
	return true
}

func (c *controller) handler(req kmsg.Request) func(quorum.Responder) {
	switch r := req.(type) {
	case *kmsg.BrokerRegistrationRequest:
		return func(to quorum.Responder) { c.onRegister(to, r) }
	case *kmsg.BrokerHeartbeatRequest:
		return func(to quorum.Responder) { c.onHeartbeat(to, r) }
	case *kmsg.ControllerRegistrationRequest:
		return func(to quorum.Responder) { c.onRegisterController(to, r) }
	case *kmsg.UnregisterControllerRequest:
		return func(to quorum.Responder) { c.onUnregisterController(to, r) }
	case *kmsg.UnregisterBrokerRequest:
		return func(to quorum.Responder) { c.onUnregister(to, r) }
	case *kmsg.AlterPartitionRequest:
		return func(to quorum.Responder) { c.onAlterPartition(to, r) }
	case *kmsg.AssignReplicasToDirsRequest:
		return func(to quorum.Responder) { c.onAssignDirs(to, r) }
	case *kmsg.AllocateProducerIDsRequest:
		return func(to quorum.Responder) { c.onAllocateProducerIDs(to, r) }
	case *kmsg.CreateTopicsRequest:
		return func(to quorum.Responder) { c.onCreateTopics(to, r) }
	case *kmsg.DeleteTopicsRequest:
		return func(to quorum.Responder) { c.onDeleteTopics(to, r) }
	case *kmsg.CreatePartitionsRequest:
		return func(to quorum.Responder) { c.onCreatePartitions(to, r) }
	case *kmsg.IncrementalAlterConfigsRequest:
		return func(to quorum.Responder) { c.onIncrementalAlterConfigs(to, r) }
	case *kmsg.AlterConfigsRequest:
		return func(to quorum.Responder) { c.onAlterConfigs(to, r) }
	case *kmsg.UpdateFeaturesRequest:
		return func(to quorum.Responder) { c.onUpdateFeatures(to, r) }
	case *kmsg.CreateACLsRequest:
		return func(to quorum.Responder) { c.onCreateACLs(to, r) }
	case *kmsg.DeleteACLsRequest:
		return func(to quorum.Responder) { c.onDeleteACLs(to, r) }
	case *kmsg.AlterClientQuotasRequest:
		return func(to quorum.Responder) { c.onAlterClientQuotas(to, r) }
	case *kmsg.AlterUserSCRAMCredentialsRequest:
		return func(to quorum.Responder) { c.onAlterCredentials(to, r) }
	case *kmsg.CreateDelegationTokenRequest:
		return func(to quorum.Responder) { c.onCreateToken(to, r) }
	case *kmsg.RenewDelegationTokenRequest:
		return func(to quorum.Responder) { c.onRenewToken(to, r) }
	case *kmsg.ExpireDelegationTokenRequest:
		return func(to quorum.Responder) { c.onExpireToken(to, r) }
	case *kmsg.ElectLeadersRequest:
		return func(to quorum.Responder) { c.onElectLeaders(to, r) }
	case *kmsg.AlterPartitionAssignmentsRequest:
		return func(to quorum.Responder) { c.onReassign(to, r) }
	case *kmsg.ListPartitionReassignmentsRequest:
		return func(to quorum.Responder) { c.onListReassignments(to, r) }
	}
	return nil
}
