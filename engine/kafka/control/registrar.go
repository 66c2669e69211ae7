package control

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/control/image"
	"trial/engine/kafka/control/quorum"
	"trial/engine/timers"
	"trial/internal/kafka/xkerr"
)

// registrar registers this node as a controller, if it is one. Before it raises a feature
// level, the active controller must know what all controllers support, and clients find the
// controllers through these registrations (KIP-919, ControllerRegistrationManager).
type registrar struct {
	n           *Node
	ch          *Channel
	incarnation [16]byte
	registered  bool // the active controller has accepted the registration, or it is in the metadata
	inFlight    bool
	failures    int
	retry       engine.Timer
}

// Kafka's timeout and pauses: the pause before a retry doubles from the first to the last
// value.
const (
	registrationTimeout    = 5 * clock.Second
	firstRegistrationPause = 100 * clock.Millisecond
	lastRegistrationPause  = 120 * clock.Second
)

func (r *registrar) start(n *Node) {
	r.n, r.ch = n, n.Channel("controller-"+image.BrokerResource(n.cfg.NodeID)+"-registration")
	r.incarnation = n.h.Stream("controller-incarnation").UUID()
	r.retry.Class, r.retry.Fire = timers.ControllerRegistration, r.registerIfNeeded
	n.OnImage(func(old, im *image.Image, _ image.Delta) {
		// Another process may have registered with this node id, or an administrator may have removed the registration.
		if im.Controller(n.cfg.NodeID) != old.Controller(n.cfg.NodeID) {
			r.registered = n.IsRegisteredIn(im)
		}
		r.registerIfNeeded()
	})
}

// IsRegisteredIn reports whether the metadata include this process's registration as a controller.
func (n *Node) IsRegisteredIn(im *image.Image) bool {
	own := im.Controller(n.cfg.NodeID)
	return own != nil && own.IncarnationID == n.reg.incarnation
}

// registerIfNeeded sends the registration if it is needed and possible.
func (r *registrar) registerIfNeeded() {
	n := r.n
	if r.registered || r.inFlight || r.retry.Armed() || n.stopped || !n.cfg.Controller && !n.Votes() || n.Image().Feature(metadataVersion) == 0 {
		return
	}
	r.inFlight = true
	r.ch.Send(r.request(), registrationTimeout, func(resp kmsg.Response, err error) {
		r.inFlight = false
		if err == nil {
			err = xkerr.ErrorForCode(codeOf(resp))
		}
		if err == nil {
			r.registered, r.failures = true, 0
			return
		}
		n.h.Probe("control.registration.failed")
		n.h.Logf(engine.Info, "registration as a controller failed: %v", err)
		n.h.SetTimer(&r.retry, n.h.Now().Add(min(firstRegistrationPause<<min(r.failures, 16), lastRegistrationPause)))
		r.failures++
	})
}

func (r *registrar) request() *kmsg.ControllerRegistrationRequest {
	req := kmsg.NewPtrControllerRegistrationRequest()
	req.ControllerID, req.IncarnationID = r.n.cfg.NodeID, r.incarnation
	l := kmsg.NewControllerRegistrationRequestListener()
	l.Name, l.Host, l.Port = r.n.q.Listener()
	req.Listeners = append(req.Listeners, l)
	for _, s := range r.n.cfg.Supported {
		f := kmsg.NewControllerRegistrationRequestFeature()
		f.Name, f.MinSupportedVersion, f.MaxSupportedVersion = s.Name, s.Min, s.Max
		req.Features = append(req.Features, f)
	}
	return req
}

// onRegisterController stores a registration unchanged
// (ClusterControlManager.registerController).
func (c *controller) onRegisterController(to quorum.Responder, req *kmsg.ControllerRegistrationRequest) {
	resp := req.ResponseKind().(*kmsg.ControllerRegistrationResponse)
	rec := &image.RegisterController{ControllerID: req.ControllerID, IncarnationID: req.IncarnationID}
	for _, l := range req.Listeners {
		rec.Endpoints = append(rec.Endpoints, image.Endpoint{Name: l.Name, Host: l.Host, Port: l.Port, Protocol: l.SecurityProtocol})
	}
	for _, f := range req.Features {
		rec.Features = append(rec.Features, image.FeatureRange{Name: f.Name, Min: f.MinSupportedVersion, Max: f.MaxSupportedVersion})
	}
	d := c.decide()
	d.add(rec)
	if !d.commit() {
		resp.ErrorCode = kerr.UnknownServerError.Code
	}
	c.respond(to, req, resp)
}

// onUnregisterController removes the registration of a controller that has left for good. It would otherwise prevent
// upgrades of features (KIP-1312).
func (c *controller) onUnregisterController(to quorum.Responder, req *kmsg.UnregisterControllerRequest) {
	resp := req.ResponseKind().(*kmsg.UnregisterControllerResponse)
	var bad *apiError
	switch {
	case req.ControllerID == c.cfg.NodeID:
		bad = apiErrorf(kerr.InvalidRequest, "Controller cannot unregister itself while it is active.")
	case c.workingImage.Feature(metadataVersion) < image.UnregisterControllerVersion:
		bad = apiErrorf(kerr.UnsupportedVersion, "The current MetadataVersion is too old to support controller unregistration.")
	case c.workingImage.Controller(req.ControllerID) == nil:
		bad = apiErrorf(xkerr.ControllerIDNotRegistered, "Controller ID %d is not currently registered.", req.ControllerID)
	default:
		d := c.decide()
		d.add(&image.UnregisterController{ControllerID: req.ControllerID})
		resp.ErrorMessage = new("")
		c.commitAndRespond(d, to, req, resp, false)
		return
	}
	resp.ErrorCode, resp.ErrorMessage = bad.code, &bad.why
	c.respond(to, req, resp)
}
