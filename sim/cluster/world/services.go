package world

import (
	"slices"

	"trial/clock"
	"trial/engine"
	"trial/net/simnet"
	"trial/sim"
	"trial/sim/cluster/plan"
)

// The services of an engine are nodes beside the brokers and the clients. Faults can name them, but no checker sees their frames.

const firstServiceID engine.NodeID = plan.FirstService

// IsService reports whether a node is a machine of a service of the engine.
func IsService(id engine.NodeID) bool {
	return id >= firstServiceID && id < firstServiceID+plan.MaxServices
}

// The first bytes of the frames with data on a connection to a service.
const (
	DataMark = 0
	// WriteMark is on the frame that completes a request which changes data, and on the next frame of the service.
	WriteMark = 4
)

// ServiceLatency is that of the links between services. It is tiny, so that their set-up takes no time from the plan.
const ServiceLatency = clock.Microsecond

// addServices adds the nodes of the services after so many others. They do not run yet.
func (w *Cluster) addServices(others int) {
	for i, name := range plan.ServiceNames(w.Plan) {
		w.services = append(w.services, Guest{Name: name})
		w.AddNode(sim.NodeSpec{ID: firstServiceID + engine.NodeID(i), Factory: func() engine.Program { return w.services[i].Program }})
	}
	for from := range w.services {
		for to := range w.services {
			w.Net().SetClimate(others+from, others+to, simnet.Climate{Base: ServiceLatency})
		}
	}
}

// serviceID returns the machine of a service with a name, or 0.
func (w *Cluster) serviceID(name string) engine.NodeID {
	if i := slices.IndexFunc(w.services, func(g Guest) bool { return g.Name == name }); i >= 0 {
		return firstServiceID + engine.NodeID(i)
	}
	return 0
}

// StartService gives a machine of a service the program for all its incarnations, and starts it.
func (w *Cluster) StartService(name string, p GuestProcess) engine.NodeID {
	id := w.serviceID(name)
	w.services[id-firstServiceID].Program = p
	w.World.Start(id)
	return id
}

// hideServices keeps the frames of services from the hooks so far, which would read them as Kafka's.
func (w *Cluster) hideServices(opt *sim.Options) {
	if !plan.HasServices(w.Plan) {
		return
	}
	onFrame, onSend, onLate := opt.OnFrame, opt.OnSend, opt.OnLate
	opt.OnFrame = func(f sim.Frame) {
		if onFrame != nil && !ofService(f.From, f.To) {
			onFrame(f)
		}
	}
	opt.OnSend = func(f sim.Frame, arrives clock.Instant) {
		if onSend != nil && !ofService(f.From, f.To) {
			onSend(f, arrives)
		}
	}
	opt.OnLate = func(at clock.Instant, node, from engine.NodeID, frame []byte) {
		if onLate != nil && !ofService(from, node) {
			onLate(at, node, from, frame)
		}
	}
}

func ofService(from, to engine.NodeID) bool { return IsService(from) || IsService(to) }

// hasCall is has for the frames of services.
func (c *messageClass) hasCall(from, to engine.NodeID, frame []byte) bool {
	if c.answer {
		from, to = to, from
	}
	if !plan.IsCallClass(c.foreign) || from >= FirstClientID || !IsService(to) || len(frame) == 0 {
		return false
	}
	return frame[0] == WriteMark || frame[0] == DataMark && c.foreign == plan.CallClass
}
