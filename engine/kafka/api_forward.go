package kafka

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine"
	"trial/engine/kafka/acl"
	"trial/engine/kafka/control"
)

// forward sends an administrative request unchanged to the active controller and returns its
// response (ForwardingManager). If no controller responds within request.timeout.ms, all
// parts of the request fail with REQUEST_TIMED_OUT.
//
// With trial.await.topic.changes the client gets the response after the live brokers have
// applied the change.
func forward(r *request) {
	forwardAs(r, r.body, func(resp kmsg.Response) kmsg.Response { return resp })
}

// forwardAs forwards req in place of the client's request. answer converts the controller's
// response to the one for the client.
func forwardAs(r *request, req kmsg.Request, answer func(kmsg.Response) kmsg.Response) {
	before, sent := r.b.image, req
	// The controller must know the client. It may have an authorizer, although this broker has none.
	enveloped := r.b.authorizer != nil || r.b.quotas.on || needsPrincipal(req) || r.subject.Principal != acl.Anonymous || r.b.cfg.knownToControllers()
	if enveloped {
		sent = r.envelop(req)
	}
	r.b.forwards.Send(sent, r.b.settings.ms("request.timeout.ms"), func(resp kmsg.Response, err error) {
		if r.dropped() {
			return
		}
		if err == nil && enveloped {
			resp = openEnvelope(req, resp)
		}
		if err != nil {
			r.b.h.Probe("broker.forward.failed")
			r.b.h.Logf(engine.Info, "forwarding %s to the controller failed: %v", kmsg.NameForKey(r.hdr.Key), err)
			resp = control.Refusal(req, kerr.RequestTimedOut.Code)
		}
		if resp == nil {
			r.closeConnection("no response from the controller")
			return
		}
		resp = answer(resp)
		r.throttleMs = max(r.throttleMs, throttleTimeOf(resp))
		r.b.whenApplied(topicChanges(before, r.body, resp), func() { r.Respond(resp) })
	})
}

// knownToControllers reports whether this node may have another principal at the controllers than anonymous clients.
func (c *Config) knownToControllers() bool {
	return c.ControllerLogin.Mechanism != "" || c.ControllerEncrypted
}
