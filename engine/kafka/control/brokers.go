package control

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/control/quorum"
	"trial/engine/kafka/view"
	"trial/internal/kafka/xkerr"
)

// onRegister registers a new incarnation of a broker (ClusterControlManager.registerBroker).
// The offset of the registration record becomes the broker epoch.
func (c *controller) onRegister(to quorum.Responder, req *kmsg.BrokerRegistrationRequest) {
	resp := req.ResponseKind().(*kmsg.BrokerRegistrationResponse)
	resp.BrokerEpoch = -1
	old := c.workingImage.Broker(req.BrokerID)
	if resp.ErrorCode = c.checkRegistration(req, old); resp.ErrorCode != 0 {
		c.respond(to, req, resp)
		return
	}
	d, amends := c.decide(), old != nil && old.Incarnation == req.IncarnationID
	if !amends {
		resp.BrokerEpoch = c.registerIncarnation(d, req, old)
	} else {
		// The same incarnation registers again: it did not get the response, or it updates its
		// registration.
		resp.BrokerEpoch = old.Epoch
		rec := registrationRecord(req)
		rec.BrokerEpoch, rec.Fenced, rec.InControlledShutdown = old.Epoch, old.Fenced, old.InControlledShutdown
		d.add(rec)
	}
	if !d.commit() {
		resp.BrokerEpoch, resp.ErrorCode = -1, kerr.UnknownServerError.Code
	} else {
		if !amends {
			c.sess.open(req.BrokerID)
		}
		c.emitContact(&kmsg.BrokerHeartbeatRequest{BrokerID: req.BrokerID, BrokerEpoch: resp.BrokerEpoch, CurrentMetadataOffset: -1})
	}
	c.respond(to, req, resp)
}

// registerIncarnation registers a new incarnation, fenced. The previous one may have lost
// records that it had not synced. So the broker is removed from every ISR and, after an unclean
// shutdown, from every ELR (KIP-966), and must fetch to get back.
func (c *controller) registerIncarnation(d *decision, req *kmsg.BrokerRegistrationRequest, old *image.Broker) int64 {
	clean := old != nil && req.Version >= 3 && req.PreviousBrokerEpoch == old.Epoch
	who := removedReplica{remove: req.BrokerID, unclean: image.NoLeader}
	if !clean {
		who.unclean = req.BrokerID
	}
	c.removeFromAllISRs(d, who)
	rec := registrationRecord(req)
	rec.BrokerEpoch, rec.Fenced = d.next(), true
	d.add(rec)
	if clean {
		c.clean = append(c.clean, cleanEpoch{rec.BrokerID, rec.BrokerEpoch})
		if len(c.clean) > 64 {
			c.clean = slices.Delete(c.clean, 0, 1)
		}
	}
	c.h.Logf(engine.Info, "registered broker %d with epoch %d; clean shutdown before: %v", req.BrokerID, rec.BrokerEpoch, clean)
	if open := func(e image.Endpoint) bool { return e.Protocol == 0 }; old != nil && !slices.ContainsFunc(old.Endpoints, open) {
		if i := slices.IndexFunc(rec.Endpoints, open); i >= 0 {
			c.h.Logf(engine.Warn, "broker %d had TLS or SASL at all listeners; its listener %q now serves the same data without security", req.BrokerID, rec.Endpoints[i].Name)
		}
	}
	return rec.BrokerEpoch
}

func (c *controller) checkRegistration(req *kmsg.BrokerRegistrationRequest, old *image.Broker) int16 {
	switch {
	case req.ClusterID != c.cfg.ClusterID:
		return kerr.InconsistentClusterID.Code
	case c.cfg.Admit != nil && c.cfg.Admit(c.workingImage, registrationRecord(req).Features) != nil:
		return kerr.PolicyViolation.Code
	case old != nil && old.Incarnation != req.IncarnationID && (!old.InControlledShutdown || c.cfg.KeepsSessionAfterShutdown) &&
		c.sess.valid(req.BrokerID, c.h.Now(), c.cfg.SessionTimeout):
		return kerr.DuplicateBrokerRegistration.Code
	case req.IsMigratingZkBroker:
		return kerr.BrokerIDNotRegistered.Code
	case req.BrokerID < 0 || !c.validDirs(req):
		return xkerr.InvalidRegistration.Code
	}
	for _, f := range c.workingImage.Features() {
		if len(c.cfg.Supported) > 0 && !slices.ContainsFunc(c.cfg.Supported, func(s image.FeatureRange) bool { return s.Name == f.Name }) {
			continue
		}
		i := slices.IndexFunc(req.Features, func(s kmsg.BrokerRegistrationRequestFeature) bool { return s.Name == f.Name })
		if i < 0 || f.Level < req.Features[i].MinSupportedVersion || f.Level > req.Features[i].MaxSupportedVersion {
			return kerr.UnsupportedVersion.Code
		}
	}
	return 0
}

// validDirs reports whether the log directories of a registration are valid: at least one, no
// duplicates, no reserved id and none that belongs to another broker (KIP-858).
func (c *controller) validDirs(req *kmsg.BrokerRegistrationRequest) bool {
	if req.Version < 2 {
		return true
	}
	for i, d := range req.LogDirs {
		if image.ReservedDir(d) || slices.Contains(req.LogDirs[:i], d) {
			return false
		}
		for _, b := range c.workingImage.Brokers() {
			if b.ID != req.BrokerID && slices.Contains(b.LogDirs, d) {
				return false
			}
		}
	}
	return len(req.LogDirs) > 0
}

func registrationRecord(req *kmsg.BrokerRegistrationRequest) *image.RegisterBroker {
	rec := &image.RegisterBroker{BrokerID: req.BrokerID, IncarnationID: req.IncarnationID, Rack: req.Rack,
		LogDirs: slices.Clone(req.LogDirs)}
	for _, l := range req.Listeners {
		rec.Endpoints = append(rec.Endpoints, image.Endpoint{Name: l.Name, Host: l.Host, Port: l.Port, Protocol: l.SecurityProtocol})
	}
	for _, f := range req.Features {
		rec.Features = append(rec.Features, image.FeatureRange{Name: f.Name, Min: f.MinSupportedVersion, Max: f.MaxSupportedVersion})
	}
	return rec
}

// checkEpoch rejects requests of earlier incarnations of a broker.
func (c *controller) checkEpoch(id int32, epoch int64) int16 {
	b := c.workingImage.Broker(id)
	switch {
	case b == nil:
		return kerr.BrokerIDNotRegistered.Code
	case b.Epoch != epoch:
		return kerr.StaleBrokerEpoch.Code
	}
	return 0
}

// brokerControlState is the state of a broker in the controller (BrokerControlState).
type brokerControlState uint8

const (
	fenced brokerControlState = iota
	unfenced
	controlledShutdown // in controlled shutdown
	shutdownNow
)

// onHeartbeat processes a heartbeat and moves the broker to its next state
// (BrokerHeartbeatManager. calculateNextBrokerState).
func (c *controller) onHeartbeat(to quorum.Responder, req *kmsg.BrokerHeartbeatRequest) {
	resp := req.ResponseKind().(*kmsg.BrokerHeartbeatResponse)
	resp.IsFenced = true
	if resp.ErrorCode = c.checkEpoch(req.BrokerID, req.BrokerEpoch); resp.ErrorCode != 0 {
		c.respond(to, req, resp)
		return
	}
	c.emitContact(req)
	if c.sess.of(req.BrokerID) == nil {
		c.sess.open(req.BrokerID)
	}
	b, s := c.workingImage.Broker(req.BrokerID), c.sess.of(req.BrokerID)
	// Update the broker's own metadata offset first: nextBrokerState uses the lowest offset of all
	// brokers.
	s.lastContact, s.metadataOffset = c.h.Now(), max(s.metadataOffset, req.CurrentMetadataOffset)
	now, next := c.nextBrokerState(b, s, req)
	moved, ok := c.applyHeartbeat(b, req, now, next)
	if !ok {
		resp.ErrorCode = kerr.UnknownServerError.Code
		c.respond(to, req, resp)
		return
	}
	if next == controlledShutdown && (moved || s.controlledShutdownOffset < 0) {
		s.controlledShutdownOffset = c.workingImage.Offset() - 1
	}
	s.shutdownAllowed = next == shutdownNow && !c.cfg.KeepsSessionAfterShutdown
	resp.IsCaughtUp = req.CurrentMetadataOffset >= b.RegisteredAt
	resp.IsFenced = next == fenced || next == shutdownNow
	resp.ShouldShutdown = next == shutdownNow
	c.respond(to, req, resp)
}

// applyHeartbeat writes the records that follow from a heartbeat. ok is false if they do not fit into a batch.
func (c *controller) applyHeartbeat(b *image.Broker, req *kmsg.BrokerHeartbeatRequest, now, next brokerControlState) (wrote, ok bool) {
	if now == next && len(req.OfflineLogDirs) == 0 && req.CordonedLogDirs == nil {
		return false, true // most heartbeats need no copy of the image
	}
	d := c.decide()
	if now != next {
		switch next {
		case fenced, shutdownNow:
			c.fence(d, b)
		case unfenced:
			c.unfence(d, b)
		case controlledShutdown:
			c.startControlledShutdown(d, b)
		}
	}
	c.dirsOffline(d, req)
	c.dirsCordoned(d, req)
	return len(d.records) > 0, d.commit()
}

// emitContact emits a fact about a heartbeat, for checkers.
func (c *controller) emitContact(req *kmsg.BrokerHeartbeatRequest) {
	if c.h.Observed() {
		c.h.Emit(view.BrokerContact{
			Epoch: c.epoch, ID: req.BrokerID, BrokerEpoch: req.BrokerEpoch, RegisteredAt: c.workingImage.Broker(req.BrokerID).RegisteredAt,
			MetadataOffset: req.CurrentMetadataOffset, WantFence: req.WantFence, WantShutdown: req.WantShutdown,
		})
	}
}

func (c *controller) nextBrokerState(b *image.Broker, s *session, req *kmsg.BrokerHeartbeatRequest) (now, next brokerControlState) {
	switch {
	case b.Fenced:
		switch {
		case req.WantShutdown:
			return fenced, shutdownNow
		case !req.WantFence && req.CurrentMetadataOffset >= b.RegisteredAt:
			return fenced, unfenced
		}
		return fenced, fenced
	case b.InControlledShutdown:
		// A new controller doesn't know when the leaderships moved, and doesn't wait for the other brokers.
		if c.leadsAny(b.ID) || s.controlledShutdownOffset > c.sess.lowestActive(c.workingImage) {
			return controlledShutdown, controlledShutdown
		}
		return controlledShutdown, shutdownNow
	case req.WantFence && req.WantShutdown:
		return unfenced, shutdownNow
	case req.WantFence:
		return unfenced, fenced
	case req.WantShutdown && c.leadsAny(b.ID):
		return unfenced, controlledShutdown
	case req.WantShutdown:
		return unfenced, shutdownNow
	}
	return unfenced, unfenced
}

func (c *controller) leadsAny(id int32) bool {
	for _, t := range c.workingImage.Topics() {
		for _, p := range t.Partitions {
			if p.Leader == id {
				return true
			}
		}
	}
	return false
}

// fence removes a broker from every ISR and from leadership, and then marks it as fenced.
func (c *controller) fence(d *decision, b *image.Broker) {
	c.h.Logf(engine.Info, "broker %d is fenced", b.ID)
	c.removeFromAllISRs(d, removedReplica{remove: b.ID, unclean: image.NoLeader})
	if !b.Fenced {
		d.add(&image.BrokerRegistrationChange{BrokerID: b.ID, BrokerEpoch: b.Epoch, Fenced: 1})
	}
}

// unfence lets a broker serve clients, and elects it for partitions without a leader where
// possible.
func (c *controller) unfence(d *decision, b *image.Broker) {
	d.add(&image.BrokerRegistrationChange{BrokerID: b.ID, BrokerEpoch: b.Epoch, Fenced: -1})
	c.electLeaderless(d)
	c.h.Logf(engine.Info, "broker %d is unfenced", b.ID)
}

// startControlledShutdown starts a controlled shutdown.
func (c *controller) startControlledShutdown(d *decision, b *image.Broker) {
	d.add(&image.BrokerRegistrationChange{BrokerID: b.ID, BrokerEpoch: b.Epoch, InControlledShutdown: 1})
	c.removeFromAllISRs(d, removedReplica{remove: b.ID, unclean: image.NoLeader})
	c.h.Logf(engine.Info, "broker %d starts its controlled shutdown", b.ID)
}

// nextFencing is the time between two fencings (PeriodicTask's immediate period). After the controller was paused, the
// heartbeats that have queued up save the other brokers in this time.
const nextFencing = 10 * clock.Millisecond

// checkSessions fences one broker whose session has expired. It runs eight times per session timeout.
func (c *controller) checkSessions() { c.fenceStaleBrokers(1) }

// fenceStaleBrokers fences at most so many brokers whose session has expired.
func (c *controller) fenceStaleBrokers(most int) {
	if !c.active {
		return
	}
	c.arm(&c.staleTimer, c.cfg.SessionTimeout/8)
	d := c.decide()
	for _, b := range c.workingImage.Brokers() {
		switch s := c.sess.of(b.ID); {
		case c.sess.valid(b.ID, c.h.Now(), c.cfg.SessionTimeout):
		case !b.Fenced && most == 0:
			c.arm(&c.staleTimer, nextFencing)
		case !b.Fenced:
			c.fence(d, b)
			most--
			if s != nil {
				s.lastContact = noContact
			}
		case s != nil && s.lastContact != noContact:
			// It has shut down. Kafka fences it once more, and a cancelled reassignment may have put it into an ISR since.
			s.lastContact = noContact
			c.removeFromAllISRs(d, removedReplica{remove: b.ID, unclean: image.NoLeader})
		}
	}
	d.commit()
}

// onUnregister removes a broker permanently.
func (c *controller) onUnregister(to quorum.Responder, req *kmsg.UnregisterBrokerRequest) {
	resp := req.ResponseKind().(*kmsg.UnregisterBrokerResponse)
	resp.ErrorMessage = kmsg.StringPtr("")
	b := c.workingImage.Broker(req.BrokerID)
	if b == nil {
		resp.ErrorCode = kerr.BrokerIDNotRegistered.Code
		resp.ErrorMessage = kmsg.StringPtr(fmt.Sprintf("Broker ID %d is not currently registered", req.BrokerID))
		c.respond(to, req, resp)
		return
	}
	d := c.decide()
	c.removeFromAllISRs(d, removedReplica{remove: b.ID, unclean: b.ID}) // remove it from every ELR, too
	d.add(&image.UnregisterBroker{BrokerID: b.ID, BrokerEpoch: b.Epoch})
	if d.commit() {
		c.sess.remove(b.ID)
	} else {
		resp.ErrorCode = kerr.UnknownServerError.Code
	}
	c.respond(to, req, resp)
}

// producerIDBlock is the number of producer ids in the block that a broker gets
// (ProducerIdsBlock).
const producerIDBlock = 1000

func (c *controller) onAllocateProducerIDs(to quorum.Responder, req *kmsg.AllocateProducerIDsRequest) {
	resp := req.ResponseKind().(*kmsg.AllocateProducerIDsResponse)
	if resp.ErrorCode = c.checkEpoch(req.BrokerID, req.BrokerEpoch); resp.ErrorCode == 0 {
		start := c.workingImage.NextProducerID()
		d := c.decide()
		d.add(&image.ProducerIDs{BrokerID: req.BrokerID, BrokerEpoch: req.BrokerEpoch, NextProducerID: start + producerIDBlock})
		if d.commit() {
			resp.ProducerIDStart, resp.ProducerIDLen = start, producerIDBlock
		} else {
			resp.ErrorCode = kerr.UnknownServerError.Code
		}
	}
	c.respond(to, req, resp)
}
