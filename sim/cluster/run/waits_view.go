package run

import (
	"cmp"
	"slices"

	"trial/checks"
	"trial/checks/history"
	"trial/checks/liveness"
	"trial/client"
	"trial/client/workload"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/world"
)

// planClient returns the plan's client with a node id, or nil for any other node.
func (t *watch) planClient(id int32) *plan.Client {
	if i := int(id) - int(world.FirstClientID); 0 <= i && i < len(t.w.Plan.Clients) {
		return &t.w.Clients[i]
	}
	return nil
}

func timeoutOr(ms int, standard clock.Duration) clock.Duration {
	return cmp.Or(clock.Ms(int64(ms)), standard)
}

// lastAck is the latest send of a client that a partition has acknowledged.
type lastAck struct {
	client      int32
	invoked, at clock.Instant
}

// noteSendResult adds the wait of a send that has failed. While the partition acknowledged earlier sends of the client, this one
// waited in the producer's own backlog, which is no stall.
func (t *watch) noteSendResult(e *history.Event, invoked clock.Instant, p *partitionWatch) {
	last := xslices.FindOrAdd(&p.acks, lastAck{client: e.Client}, func(a *lastAck) bool { return a.client == e.Client })
	if e.Outcome == history.OK {
		last.invoked, last.at = invoked, e.At
		return
	}
	c := t.planClient(e.Client)
	if c == nil || t.gaveUp[e.Client] { // after a failed batch, Java's producer may stall by itself; see liveness.Producer
		return
	}
	t.gaveUp[e.Client] = true
	if p.shortened { // the leader may have lost the producer's state
		return
	}
	timeout := timeoutOr(c.DeliveryMs, client.DefaultProducerConfig().DeliveryTimeout)
	w := liveness.Wait{Kind: liveness.Delivery, Client: e.Client, From: invoked, To: e.At, Timeout: timeout}
	if last.invoked <= invoked {
		w.Unanswered = last.at
	}
	t.waits = append(t.waits, w)
}

// noteWait follows the transactions and group memberships of the plan's clients.
func (t *watch) noteWait(e *history.Event) {
	c := t.planClient(e.Client)
	if c == nil {
		return
	}
	w := liveness.Wait{Client: e.Client, From: e.At}
	switch e.Kind {
	case history.TxnBegun:
		t.endTransaction(e)
		w.Kind, w.Timeout = liveness.Transaction, timeoutOr(c.TxnTimeoutMs, client.DefaultProducerConfig().TransactionTimeout)
		w.Unanswered, t.inFlight[e.Client] = clock.Never, 0
	case history.Assigned:
		p := t.part(e.Topic, e.Partition)
		p.consumers = xslices.AppendNew(p.consumers, e.Client)
		w.Kind, w.From, w.To = liveness.Rebalance, clock.Instant(e.Timestamp), e.At
		w.Timeout, w.Excused = t.groupTimeouts(c.Group)
		if e.Timestamp == 0 || c.Protocol == client.ConsumerProtocol { // only a classic member waits for the others in one request
			return
		}
	case history.Lost:
		rebalance, session := t.groupTimeouts(c.Group)
		// Either timeout may have expired. The longest one that lies after the faults decides.
		w.Timeout = min(max(e.At.Sub(t.healedAt), min(rebalance, session)), max(rebalance, session))
		w.Kind, w.From, w.To = liveness.Membership, e.At.Add(-w.Timeout), e.At
		if t.w.Draining || e.Why == history.WhyClosed || t.mayLosePlace(&w, c) { // no timeout has taken its partitions
			return
		}
	default:
		t.endTransaction(e)
		return
	}
	t.waits = append(t.waits, w)
}

// noteRequest follows the requests of a transaction until its timeout. change is 1 for a request, and -1 for its result.
func (t *watch) noteRequest(e *history.Event, change int) {
	w := xslices.Find(t.waits, func(w *liveness.Wait) bool { return w.Client == e.Client && w.To == 0 })
	if w == nil || e.At >= w.From.Add(w.Timeout) {
		return
	}
	n := max(t.inFlight[e.Client]+change, 0)
	switch t.inFlight[e.Client] = n; {
	case n == 0:
		w.Unanswered = clock.Never
	case w.Unanswered == clock.Never, change < 0 && e.Outcome == history.OK:
		w.Unanswered = e.At
	}
}

func (t *watch) endTransaction(e *history.Event) {
	for i := range t.waits {
		if w := &t.waits[i]; w.Client == e.Client && w.To == 0 {
			w.To = e.At
		}
	}
	t.waits = slices.DeleteFunc(t.waits, func(w liveness.Wait) bool { return w.To != 0 && w.To.Sub(w.From) < w.Timeout })
}

// groupTimeouts returns the longest timeouts of a group's members.
func (t *watch) groupTimeouts(group int) (rebalance, session clock.Duration) {
	const defaultSession, defaultRebalance = 45 * clock.Second, 5 * clock.Minute
	for _, c := range t.w.Plan.ClientVersions() {
		if c.Role != workload.Worker || c.Group != group {
			continue
		}
		own := timeoutOr(c.GroupSessionMs, defaultSession)
		if c.Protocol == client.ConsumerProtocol {
			own = clock.Ms(t.w.Plan.SettingOr("group.consumer.session.timeout.ms", defaultSession.Ms()))
		}
		rebalance, session = max(rebalance, timeoutOr(c.MaxPollMs, defaultRebalance)), max(session, own)
	}
	return rebalance, session
}

// takeWaits returns the waits for a view, and forgets those that have ended. It leaves out clients that have a cause of their own.
func (t *watch) takeWaits(blocked blockedClients) (list []liveness.Wait) {
	for _, w := range t.waits {
		c := t.planClient(w.Client)
		excused := blocked.has(w.Client) || c.Role == workload.Worker && blocked.hasGroup(c)
		if t.w.Running(engine.NodeID(w.Client)) && !excused && !t.mayTimeOut(&w) {
			list = append(list, w)
		}
	}
	t.waits = slices.DeleteFunc(t.waits, func(w liveness.Wait) bool { return w.To != 0 || t.w.Draining })
	return list
}

// mayTimeOut reports whether the plan or an allowed loss explains a timeout of this wait, even without a fault.
func (t *watch) mayTimeOut(w *liveness.Wait) bool {
	id, c := w.Client, t.planClient(w.Client)
	if t.isHindered(id, w.From) || c.ThinkMs > 0 || c.Huge+c.EdgeBytes > 0 {
		return true
	}
	if w.Kind == liveness.Delivery && queueOutlastsRequests(t.w.Plan, c) {
		return true
	}
	if w.Kind == liveness.Delivery && c.TxnID == 0 && !c.FirstAlone() && t.stall(id) > 0 {
		return true // its second batch may have overtaken the first (KAFKA-14359)
	}
	if c.Role != workload.Worker {
		return false
	}
	for i, o := range t.w.Plan.Clients { // the members wait for each other
		if o.Group == c.Group && t.isHindered(int32(world.FirstClientID)+int32(i), w.From) {
			return true
		}
	}
	return t.losses.noGroups || t.joinTimesOut(c) || slices.ContainsFunc(t.w.Plan.Clients, func(o plan.Client) bool {
		return o.Group == c.Group && (o.SlowMs > 0 || o.Role == workload.Keeper && o.Members != 0) // a keeper removes members
	})
}

// isHindered reports whether a partition could block a client at any time since an instant.
func (t *watch) isHindered(id int32, since clock.Instant) bool {
	at, ever := t.hindered[id]
	return ever && at >= since
}

// hinder notes that a partition can block these clients now. That covers their other partitions too, which share their
// connections, buffers and transactions.
func (t *watch) hinder(clients ...int32) {
	for _, id := range clients {
		t.hindered[id] = t.w.Now()
	}
}

// noteHindered notes the clients that wait for a partition which may stay offline, or in which a transaction may stay open.
func (t *watch) noteHindered(p *liveness.Partition, topic string, users *partitionWatch) {
	if p.MayBeOffline {
		t.hinder(users.writers...)
	}
	withheld := t.checkers.Excuse(p.Withheld, "V18")
	if p.AfterLoss || withheld {
		t.hinder(users.transactors...)
	}
	if !p.MayBeOffline && !withheld {
		return
	}
	for i, c := range t.w.Plan.Clients {
		if topic == checks.TxnTopic && c.TxnID != 0 || topic == checks.GroupTopic && c.Group != 0 {
			t.hinder(int32(world.FirstClientID) + int32(i))
		}
	}
}

// noteDeleted notes the clients that wait for a deleted partition. A plain producer does so only until its sends to it have ended.
// A transaction or an offset commit that names it may be retried for good, even if the topic is created again.
func (t *watch) noteDeleted(im *image.Image) {
	gone := func(id history.TopicID, partition int32) bool {
		return im.TopicByID(image.UUID(id)).Partition(partition) == nil
	}
	for i := range t.open.list {
		if o := &t.open.list[i]; o.ID != 0 && o.What == "send" && gone(o.topic, o.partition) {
			t.hinder(o.Client)
		}
	}
	for i := range t.parts {
		if p := &t.parts[i]; gone(p.topic, p.partition) {
			t.hinder(p.transactors...)
			t.hinder(p.consumers...)
		}
	}
}

// queueOutlastsRequests reports whether a producer's pipelined requests can time out in a healthy cluster. With replica.fetch.min.bytes
// each small acks=all request waits for the followers' fetches to expire, and a broker handles one request of a connection at a time.
func queueOutlastsRequests(p *plan.Plan, c *plan.Client) bool {
	usual := client.DefaultProducerConfig()
	queue := clock.Ms(p.SettingOr("replica.fetch.wait.max.ms", 500) * int64(cmp.Or(c.MaxInFlight, usual.MaxInFlight)))
	return p.SettingOr("replica.fetch.min.bytes", 1) > 1 && queue >= timeoutOr(c.RequestMs, usual.RequestTimeout)
}

// mayLosePlace reports whether a member can lose its partitions long after the faults, through no timeout of its own. A downgrade,
// such as when the session of a killed member expires, fences classic members with an older epoch. A member of the consumer protocol
// never learns of a revocation in the response to a late heartbeat.
func (t *watch) mayLosePlace(w *liveness.Wait, c *plan.Client) bool {
	if c.Protocol == client.ConsumerProtocol {
		return t.checkers.MissedAssignmentSince(engine.NodeID(w.Client), w.From)
	}
	return slices.ContainsFunc(t.w.Plan.ClientVersions(), func(o plan.Client) bool { return o.Group == c.Group && o.Protocol == client.ConsumerProtocol })
}
