package kafka

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/configs"
	"trial/engine/kafka/control/image"
	"trial/engine/timers"
	"trial/internal/kafka/xkerr"
)

// State is the state of a broker between boot and end (BrokerState in Kafka).
type State uint8

// The states, in their order.
const (
	NotRunning State = iota
	Starting
	Recovery
	Running
	PendingControlledShutdown
	ShuttingDown
)

func (s State) String() string {
	return [...]string{"NOT_RUNNING", "STARTING", "RECOVERY", "RUNNING", "PENDING_CONTROLLED_SHUTDOWN", "SHUTTING_DOWN"}[s]
}

// State returns the current state of the broker.
func (b *Broker) State() State { return b.lifecycle.state }

// lifecycle keeps the broker registered with the active controller
// (BrokerLifecycleManager in Kafka): registration, heartbeats, controlled shutdown.
// One request is in flight at a time.
type lifecycle struct {
	b           *Broker
	state       State
	incarnation [16]byte
	previous    int64 // broker epoch of the last clean shutdown, -1 for none
	epoch       int64 // broker epoch of the registration, -1 before it

	timer      engine.Timer
	inFlight   bool
	immediate  bool // the next request must follow the response immediately
	failures   int
	registered bool
	duplicate  bool  // the id was in use at registration, and this was logged
	denied     bool  // the registration was not authorized, and this was logged
	lastError  error // of the registration
	caughtUp   bool  // the metadata contain this registration
	startedAt  clock.Instant

	readyToUnfence bool
	fenced         bool
	offline        []offlineDir
	cordoned       []image.UUID  // cordoned directories that the controller has
	dirTimer       engine.Timer  // checks whether failed directories were reported in time
	shutdownAcked  bool          // a heartbeat that requested shutdown got a response
	stopUntil      clock.Instant // then the broker stops without permission of the controller
	successorTimer engine.Timer  // in controlled shutdown: checks whether other brokers are left
	lastAnswer     clock.Instant
}

// offlineDir is a failed volume. reported says whether the controller knows of it.
type offlineDir struct {
	id       [16]byte
	failedAt clock.Instant
	reported bool
}

const (
	catchUpInterval    = 10 * clock.Millisecond // heartbeats while starting
	firstStopInterval  = 50 * clock.Millisecond // until the heartbeat after the first response in shutdown
	successorInterval  = 500 * clock.Millisecond
	resendBackoff      = 100 * clock.Millisecond
	epochWait          = 2 * clock.Second // how long a shutdown waits for the response to the registration
	misplacedTime      = 2 * clock.Second // how long misplaced replicas delay the report of a failed directory
	controlledStopTime = 5 * clock.Minute // BrokerServer.shutdown waits as long
)

func (l *lifecycle) start(previous int64) {
	l.state, l.previous, l.epoch, l.fenced = Starting, previous, -1, true
	l.startedAt = l.b.h.Now()
	l.incarnation = l.b.h.Stream("incarnation").UUID()
	l.timer.Class, l.timer.Fire, l.timer.Parks = timers.BrokerHeartbeat, l.communicate, true
	l.successorTimer.Class, l.successorTimer.Fire = timers.ControlledShutdown, l.checkSuccessors
	l.dirTimer.Class, l.dirTimer.Fire = timers.LogDirFailure, l.checkOfflineDirs
	l.communicate()
}

// communicate sends the next request: a registration, then heartbeats.
func (l *lifecycle) communicate() {
	switch {
	case l.state == ShuttingDown:
	case l.b.stopping && !l.registered:
		l.b.onMayStop("the broker was not registered yet")
	case l.inFlight:
		l.immediate = true
	case !l.registered:
		l.register()
	default:
		l.heartbeat()
	}
}

func (l *lifecycle) sendSoon() {
	if l.inFlight {
		l.immediate = true
		return
	}
	l.after(0)
}

func (l *lifecycle) after(d clock.Duration) {
	if l.immediate {
		d, l.immediate = 0, false
	}
	l.b.h.SetTimer(&l.timer, l.b.h.Now().Add(d))
}

func (l *lifecycle) interval() clock.Duration { return l.b.settings.ms("broker.heartbeat.interval.ms") }

func (l *lifecycle) sessionTimeout() clock.Duration {
	return l.b.settings.ms("broker.session.timeout.ms")
}

func (l *lifecycle) register() {
	if l.b.h.Now().Sub(l.startedAt) > l.b.settings.ms("initial.broker.registration.timeout.ms") {
		l.b.halt(l.withCause(fmt.Errorf("broker %d could not register with the controller quorum for %s",
			l.b.cfg.NodeID, l.b.settings.ms("initial.broker.registration.timeout.ms"))))
		return
	}
	l.inFlight = true
	l.b.heartbeats.Send(l.registration(), l.sessionTimeout(), func(resp kmsg.Response, err error) {
		l.inFlight = false
		code, ok := registrationCode(resp, err)
		if ok && code == 0 {
			l.epoch, l.registered, l.failures = resp.(*kmsg.BrokerRegistrationResponse).BrokerEpoch, true, 0
			l.lastAnswer = l.b.peers.Now()
		}
		if l.b.stopping {
			l.b.onMayStop("the broker was not registered yet")
			return
		}
		if code == kerr.PolicyViolation.Code && l.b.haltUnlessAdmitted() { // if its metadata lag, it finds the reason at a retry
			return
		}
		if !l.registered {
			l.lastError = cmp.Or(err, xkerr.ErrorForCode(code))
			l.logDuplicateID(code)
			l.logDenied(code)
			l.failed("registration", code, err)
			return
		}
		l.b.h.Logf(engine.Info, "registered with broker epoch %d", l.epoch)
		l.b.assignments.send() // those that waited for a broker epoch
		l.after(0)
	})
}

// haltUnlessAdmitted ends the node if Config.Admit refuses it, and reports whether it did.
func (b *Broker) haltUnlessAdmitted() bool {
	if b.cfg.Admit == nil {
		return false
	}
	err := b.cfg.Admit(b.image, b.cfg.Marks)
	if err != nil {
		b.halt(err)
	}
	return err != nil
}

// awaitEpoch delays a shutdown until the response to the registration arrives, and returns
// false if there is none to wait for. The controller may have registered this broker with a
// new epoch already, and the clean-shutdown marker needs this epoch. Otherwise the next
// registration counts as one after a crash, and the broker leaves the ELR. After a crash
// there is no marker, so this is not necessary.
func (l *lifecycle) awaitEpoch() bool {
	if l.previous < 0 || l.registered || !l.inFlight || !l.b.heartbeats.Sent() {
		return false
	}
	l.b.h.SetTimer(&l.timer, l.b.h.Now().Add(epochWait))
	return true
}

// logDuplicateID logs once why the registration waits after a crash. Until the session
// of the previous incarnation has expired, the controller treats this broker as a
// second one with the same id.
func (l *lifecycle) logDuplicateID(code int16) {
	if code != kerr.DuplicateBrokerRegistration.Code || l.duplicate {
		return
	}
	l.duplicate = true
	l.b.h.Probe("broker.registration.duplicate")
	l.b.h.Logf(engine.Warn, "broker %d is still registered: after a restart its old session expires within %s, and this broker registers then; otherwise another process uses the same id",
		l.b.cfg.NodeID, l.sessionTimeout())
}

// logDenied logs once that the controller does not authorize the registration.
func (l *lifecycle) logDenied(code int16) {
	if code == kerr.ClusterAuthorizationFailed.Code && !l.denied {
		l.denied = true
		l.b.h.Logf(engine.Error, "the controller refuses the registration with CLUSTER_AUTHORIZATION_FAILED: %s", l.permissionHint())
	}
}

// permissionHint says how a node gets the permission to register. The engine does not know the
// principal of the node's certificate.
func (l *lifecycle) permissionHint() string {
	principal := "the principal of this node"
	if user := l.b.cfg.ControllerLogin.User; user != "" {
		principal = "User:" + user
	}
	return "add " + principal + " to super.users of the controllers, with semicolons between the entries"
}

// withCause adds to an error why the registration has timed out.
func (l *lifecycle) withCause(timeout error) error {
	switch {
	case l.lastError == nil:
		return timeout
	case errors.Is(l.lastError, kerr.ClusterAuthorizationFailed):
		return fmt.Errorf("%w; the last error was CLUSTER_AUTHORIZATION_FAILED: %s", timeout, l.permissionHint())
	}
	return fmt.Errorf("%w; the last error was: %w", timeout, l.lastError)
}

func registrationCode(resp kmsg.Response, err error) (code int16, ok bool) {
	r, is := resp.(*kmsg.BrokerRegistrationResponse)
	if err != nil || !is {
		return 0, false
	}
	return r.ErrorCode, true
}

func (l *lifecycle) registration() *kmsg.BrokerRegistrationRequest {
	req := kmsg.NewPtrBrokerRegistrationRequest()
	req.Version = 4
	req.BrokerID, req.ClusterID, req.IncarnationID = l.b.cfg.NodeID, l.b.cfg.ClusterID, l.incarnation
	req.PreviousBrokerEpoch = l.previous
	if l.b.cfg.Rack != "" {
		req.Rack = kmsg.StringPtr(l.b.cfg.Rack)
	}
	for i := range l.b.listeners {
		if i == controllerListener {
			continue
		}
		at := &l.b.listeners[i]
		host, port, _ := splitAddr(at.Addr)
		listener := kmsg.NewBrokerRegistrationRequestListener()
		listener.Name, listener.Host, listener.Port, listener.SecurityProtocol = at.Name, host, uint16(port), at.protocolID()
		req.Listeners = append(req.Listeners, listener)
	}
	for _, f := range slices.Concat(l.b.features, l.b.cfg.Marks) {
		feature := kmsg.NewBrokerRegistrationRequestFeature()
		feature.Name, feature.MinSupportedVersion, feature.MaxSupportedVersion = f.Name, f.Min, f.Max
		req.Features = append(req.Features, feature)
	}
	for i := range l.b.volumes {
		if v := &l.b.volumes[i]; !v.offline && !v.metadataOnly {
			req.LogDirs = append(req.LogDirs, v.dir)
		}
	}
	sortUUIDs(req.LogDirs)
	return req
}

func (l *lifecycle) heartbeat() {
	req := kmsg.NewPtrBrokerHeartbeatRequest()
	req.Version = 1
	req.BrokerID, req.BrokerEpoch = l.b.cfg.NodeID, l.epoch
	req.CurrentMetadataOffset = l.b.metadataOffset()
	req.WantFence = !l.readyToUnfence
	req.WantShutdown = l.state == PendingControlledShutdown
	for _, d := range l.offline {
		if d.reported || l.b.h.Now().Sub(d.failedAt) > misplacedTime || !l.b.assignments.misplaced(d.id) {
			req.OfflineLogDirs = append(req.OfflineLogDirs, d.id)
		}
	}
	cordoned := l.cordoned
	if l.b.caughtUp && l.b.supportsCordonedDirs() { // before that, the configs may be outdated
		if cordoned = l.b.cordonedIDs(); len(cordoned)+len(l.cordoned) > 0 {
			req.Version, req.CordonedLogDirs = 2, cordoned
		}
	}
	l.b.assignments.emit()
	l.b.handling.emit(l.b)
	l.inFlight = true
	l.b.heartbeats.Send(req, l.sessionTimeout(), func(resp kmsg.Response, err error) {
		l.inFlight = false
		r, ok := resp.(*kmsg.BrokerHeartbeatResponse)
		if err != nil || !ok || r.ErrorCode != 0 {
			var code int16
			if ok {
				code = r.ErrorCode
			}
			l.failed("heartbeat", code, err)
			return
		}
		l.failures, l.lastAnswer, l.cordoned = 0, l.b.peers.Now(), cordoned
		for i := range l.offline {
			d := &l.offline[i]
			d.reported = d.reported || slices.Contains(req.OfflineLogDirs, d.id)
		}
		l.onHeartbeat(r)
	})
}

func (l *lifecycle) onHeartbeat(r *kmsg.BrokerHeartbeatResponse) {
	l.fenced = r.IsFenced
	switch l.state {
	case Starting:
		if r.IsCaughtUp {
			if l.b.haltUnlessAdmitted() { // the controller may be Kafka's, which admits any marks
				return
			}
			l.state = Recovery
			l.b.onCaughtUp()
		}
		// The interval is short, so that a start without recovery is quick.
		l.after(catchUpInterval)
	case Recovery:
		if !r.IsFenced {
			l.state = Running
			l.b.onUnfenced()
		}
		l.after(l.interval())
	case PendingControlledShutdown:
		switch {
		case r.ShouldShutdown:
			l.b.onMayStop("the controller has moved the leadership of all partitions")
		case l.b.h.Now() > l.stopUntil:
			l.b.onMayStop("controlled shutdown took too long")
		case !l.shutdownAcked:
			l.after(firstStopInterval)
		default:
			l.after(l.interval())
		}
		l.shutdownAcked = true
	default:
		l.after(l.interval())
	}
}

// onImage sends a heartbeat as soon as the metadata contain this registration. So the
// broker learns that it has caught up before the next regular heartbeat.
func (l *lifecycle) onImage() {
	if l.state == Starting && l.registered && !l.caughtUp && l.b.metadataOffset() >= l.epoch {
		l.caughtUp = true
		l.sendSoon()
	}
	if l.registered && slices.ContainsFunc(l.offline, func(d offlineDir) bool { return !d.reported }) {
		l.sendSoon() // the reason for the delay may be gone
	}
}

// failed retries after one heartbeat interval (scheduleNextCommunicationAfterFailure).
func (l *lifecycle) failed(what string, code int16, err error) {
	if err == nil {
		err = xkerr.ErrorForCode(code)
	}
	l.b.h.Probe("broker.lifecycle.failed")
	l.b.h.Logf(engine.Info, "%s failed: %v", what, err)
	l.immediate = false
	if l.state == PendingControlledShutdown && l.b.peers.Now().Sub(l.lastAnswer) > l.sessionTimeout() {
		// The controller has fenced this broker by now, or there is none: further
		// waiting is useless.
		l.b.onMayStop("no controller responded within the session timeout")
		return
	}
	d := l.interval()
	if l.b.cfg.Release == Release43 && l.b.settings.bool(configs.ShutdownEndsSession) {
		// Migrated plans of version 1 have both that release and that setting, and back off as they did when they were saved.
		d = min(resendBackoff<<min(l.failures, 16), l.sessionTimeout())
	}
	l.failures++
	l.after(d)
}

// ready is called when all logs are recovered. The broker then requests to be
// unfenced.
func (l *lifecycle) ready() {
	if !l.readyToUnfence {
		l.readyToUnfence = true
		if l.state == Recovery { // not if it is shutting down already
			l.b.onLogsOpen()
		}
		l.sendSoon()
	}
}

// stop starts controlled shutdown. It returns false if the broker cannot have any
// leadership to hand over.
func (l *lifecycle) stop() bool {
	if l.state != Running && l.state != Recovery {
		return false
	}
	l.state = PendingControlledShutdown
	l.lastAnswer = l.b.h.Now()
	l.stopUntil = l.b.h.Now().Add(controlledStopTime)
	l.b.h.SetTimer(&l.successorTimer, l.b.h.Now().Add(successorInterval))
	l.sendSoon()
	return true
}

// checkSuccessors ends controlled shutdown when no other broker can take over the
// leaderships: all are fenced, or stopping, too. When a whole cluster stops, the last
// nodes have no quorum that could permit them to stop.
func (l *lifecycle) checkSuccessors() {
	if l.state != PendingControlledShutdown {
		return
	}
	for _, br := range l.b.image.Brokers() {
		if br.ID != l.b.cfg.NodeID && br.Active() {
			l.b.h.SetTimer(&l.successorTimer, l.b.h.Now().Add(successorInterval))
			return
		}
	}
	l.b.onMayStop("no other broker can take over the partitions")
}

// dirOffline sends a heartbeat now that reports a failed volume. A volume that failed
// before the registration is not registered at all.
func (l *lifecycle) dirOffline(id [16]byte) {
	if l.state == NotRunning {
		return
	}
	l.offline = append(l.offline, offlineDir{id: id, failedAt: l.b.h.Now()})
	l.checkOfflineDirs()
	if l.registered {
		l.sendSoon()
	}
}

// checkOfflineDirs ends the broker if it could not report a failed log directory for
// log.dir.failure.timeout.ms. The controller could still elect leaders in that
// directory (KIP-858).
func (l *lifecycle) checkOfflineDirs() {
	limit := l.b.settings.ms("log.dir.failure.timeout.ms")
	for _, d := range l.offline {
		if d.reported {
			continue
		}
		if due := d.failedAt.Add(limit); l.b.h.Now() < due {
			l.b.h.SetTimer(&l.dirTimer, due)
		} else {
			l.b.halt(fmt.Errorf("the controller did not respond to the report of a failed log directory for %s", limit))
		}
		return // the others failed later
	}
}

// end stops the lifecycle permanently.
func (l *lifecycle) end() {
	l.state = ShuttingDown
	l.b.h.StopTimer(&l.timer)
	l.b.h.StopTimer(&l.successorTimer)
	l.b.h.StopTimer(&l.dirTimer)
}
