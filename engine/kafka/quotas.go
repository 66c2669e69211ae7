package kafka

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/internal/quota"
	"trial/engine/timers"
)

// quotas are the client quotas of a node (QuotaFactory.QuotaManagers). The broker and the controller of a
// node measure clients together, as in Kafka.
type quotas struct {
	on                                bool // there is a quota for a user or a client id
	produce, fetch, requests, changes *quota.Clients
	addresses                         *quota.Addresses
}

func newQuotas(s brokerSettings) quotas {
	w := quotaWindows(s)
	changes := quota.Windows{Num: int(s.long("controller.quota.window.num")), Seconds: s.long("controller.quota.window.size.seconds")}
	return quotas{
		produce: quota.NewClients(w, false), fetch: quota.NewClients(w, false), requests: quota.NewClients(w, true),
		changes: quota.NewClients(changes, false), addresses: quota.NewAddresses(w),
	}
}

func quotaWindows(s brokerSettings) quota.Windows {
	return quota.Windows{Num: int(s.long("quota.window.num")), Seconds: s.long("quota.window.size.seconds")}
}

// set applies the quotas in the metadata (ClientQuotaMetadataManager).
func (q *quotas) set(list []*image.ClientQuota) {
	clients, addresses := map[string]map[quota.Entity]quota.Limit{}, map[string]quota.Limit{}
	for _, r := range list {
		limit := quota.LimitOf(r.Value)
		if r.Quota == "connection_creation_rate" {
			host := "" // the default
			if r.Entity[0].Name != nil {
				host = *r.Entity[0].Name
			}
			addresses[host] = limit
			continue
		}
		if clients[r.Quota] == nil {
			clients[r.Quota] = map[quota.Entity]quota.Limit{}
		}
		clients[r.Quota][quotaEntity(r.Entity)] = limit
	}
	q.produce.Set(clients["producer_byte_rate"])
	q.fetch.Set(clients["consumer_byte_rate"])
	q.requests.Set(clients["request_percentage"])
	q.changes.Set(clients["controller_mutation_rate"])
	q.addresses.Set(addresses)
	q.on = q.produce.Enabled() || q.fetch.Enabled() || q.requests.Enabled() || q.changes.Enabled()
}

func quotaEntity(parts []image.QuotaEntity) (e quota.Entity) {
	for _, p := range parts {
		part := quota.Default
		if p.Name != nil {
			part = quota.Named(*p.Name)
		}
		if p.Type == "user" {
			e.User = part
		} else {
			e.ClientID = part
		}
	}
	return e
}

// quotaClient identifies the client of a request for its quotas.
func (r *request) quotaClient() quota.Client {
	_, user := splitPrincipal(r.subject.Principal)
	c := quota.Client{User: user}
	if r.hdr.ClientID != nil {
		c.ID = *r.hdr.ClientID
	}
	return c
}

// Kafka measures for how long its threads work on a request (request_percentage). This engine has one
// event loop, and a result must not depend on the speed of a machine. So a request has a price, which is
// about the time that Kafka needs.
const (
	requestNanos = 100_000
	byteNanos    = 1
)

// useThreads records the processing time of a request, in percent of one thread, and returns the throttle
// time in ms (ClientRequestQuotaManager).
func (r *request) useThreads() int32 {
	if !r.b.quotas.requests.Enabled() || r.exempt() {
		return 0
	}
	nanos := requestNanos
	if r.frame != nil {
		nanos += byteNanos * len(r.frame.B)
	}
	return r.b.quotas.requests.UseThread(r.quotaClient(), nanos, r.b.h.Now().Ms())
}

// exempt reports whether request_percentage does not apply to a request (sendResponseExemptThrottle). Only permitted
// requests are exempt (RequestHandlerHelper.handleError).
func (r *request) exempt() bool {
	if r.deniedCluster {
		return false
	}
	switch kmsg.Key(r.hdr.Key) {
	case kmsg.Envelope, kmsg.WriteTxnMarkers, kmsg.AlterPartition:
		return true
	case kmsg.Fetch, kmsg.FetchSnapshot, kmsg.Vote, kmsg.BeginQuorumEpoch, kmsg.EndQuorumEpoch, kmsg.DescribeQuorum,
		kmsg.AddRaftVoter, kmsg.RemoveRaftVoter, kmsg.UpdateRaftVoter:
		return r.conn.listener == controllerListener
	}
	return false
}

// throttle sets the throttle time of a response, and mutes the connection for that time. The client of a
// forwarded request is muted by the broker to which it is connected (RequestHandlerHelper).
func (r *request) throttle(resp kmsg.Response) {
	ms := max(r.throttleMs, r.useThreads())
	if r.changes != nil {
		ms = max(ms, r.changes.ThrottleTime(r.b.h.Now().Ms()))
	}
	if ms <= 0 {
		return
	}
	if t, ok := resp.(kmsg.SetThrottleResponse); ok {
		t.SetThrottle(ms)
	}
	if r.envelope == nil {
		r.conn.mute(ms)
	}
}

// throttleTimeOf returns the throttle time in a response of the controller.
func throttleTimeOf(resp kmsg.Response) int32 {
	if t, ok := resp.(kmsg.ThrottleResponse); ok {
		ms, _ := t.Throttle()
		return ms
	}
	return 0
}

// throttleProducer counts the bytes of a produce request (producer_byte_rate).
func (r *request) throttleProducer() {
	r.throttleMs = max(r.throttleMs, r.b.quotas.produce.Use(r.quotaClient(), len(r.frame.B), r.b.h.Now().Ms()))
}

// strictSince are the first versions whose clients know THROTTLING_QUOTA_EXCEEDED (ControllerApis).
func strictSince(key int16) int16 {
	switch kmsg.Key(key) {
	case kmsg.CreateTopics:
		return 6
	case kmsg.DeleteTopics:
		return 5
	}
	return 3 // CreatePartitions
}

// ChangePartitions implements control.PartitionQuota.
func (r *request) ChangePartitions(n int) bool {
	now := r.b.h.Now().Ms()
	if r.changes == nil {
		if !r.b.quotas.changes.Enabled() {
			return true
		}
		r.changes = r.b.quotas.changes.Changes(r.quotaClient(), r.hdr.Version >= strictSince(r.hdr.Key), now)
	}
	return r.changes.Use(n, now)
}

// pause is the time in which the broker does not read from a throttled connection (ThrottledChannel).
type pause struct {
	c     *conn
	until clock.Instant
	next  *engine.Buf // a request that has arrived meanwhile
	timer engine.Timer
}

// mute stops the processing of further requests for a time. The response was or is sent at once (KIP-219).
func (c *conn) mute(ms int32) {
	if ms <= 0 || c.closed {
		return
	}
	c.b.h.Probe("broker.client.throttled")
	if c.pause == nil {
		c.pause = &pause{c: c}
	}
	c.pause.until = c.b.h.Now().Add(clock.Ms(int64(ms)))
}

// holds keeps a request until the pause is over. It returns false if there is no pause.
func (p *pause) holds(buf *engine.Buf) bool {
	if p.c.b.h.Now() >= p.until {
		return false
	}
	p.next = buf
	p.timer.Class, p.timer.Fire = timers.ThrottledConnection, p.resume
	p.c.b.h.SetTimer(&p.timer, p.until)
	return true
}

func (p *pause) resume() {
	buf := p.next
	p.next = nil
	p.c.Frame(p.c.id, buf)
}

// end drops the request of a connection that has ended.
func (p *pause) end() {
	if p.next != nil {
		p.c.b.h.StopTimer(&p.timer)
		p.c.b.h.Release(p.next)
		p.next = nil
	}
}
