package client

import (
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// forwards reports whether any broker accepts the requests for the controller, as with KRaft (KIP-590). Brokers with
// ZooKeeper do not, and they have no metadata quorum to describe.
func (c *Cluster) forwards() bool { return !c.lacks(kmsg.DescribeQuorum, 0) }

// responsible returns the only broker that accepts a request in a cluster that does not forward it; -1 if that is the
// controller and the metadata has none. ok is false if any broker accepts the request.
func (c *Cluster) responsible(req kmsg.Request) (id int32, ok bool) {
	if c.forwards() {
		return -1, false
	}
	switch req := req.(type) {
	case *kmsg.CreateTopicsRequest, *kmsg.DeleteTopicsRequest, *kmsg.CreatePartitionsRequest, *kmsg.ElectLeadersRequest,
		*kmsg.AlterPartitionAssignmentsRequest, *kmsg.AlterUserSCRAMCredentialsRequest, *kmsg.UpdateFeaturesRequest:
		hasNone := c.onlyCompatible() && !c.bootstrapping && c.broker(c.controller) == nil
		return c.controller, !hasNone
	case *kmsg.IncrementalAlterConfigsRequest:
		return namedBroker(req.Resources[0].ResourceType, req.Resources[0].ResourceName)
	}
	return -1, false
}

func namedBroker(kind kmsg.ConfigResourceType, name string) (id int32, ok bool) {
	n, err := strconv.ParseInt(name, 10, 32)
	return int32(n), kind == ResourceBroker && err == nil
}

// sendUnbound sends an attempt of a call without a node of its own.
func (call *adminCall) sendUnbound() {
	c, req := call.a.c, call.build()
	id, bound := c.responsible(req)
	switch {
	case !bound:
		call.reply.Attempts++
		call.toAny = req
		c.DoAny(req, call.onReply)
	case c.broker(id) == nil:
		c.meta.request()
		call.retry(ErrUnknownNode, codeOf(ErrUnknownNode))
	default:
		call.reply.Attempts++
		call.toAny = nil
		c.Do(id, req, call.onReply)
	}
}

// misdirected reports whether an error means that another broker must get the request. The first attempt of a client
// goes to any broker, because only its first connection shows whether the brokers forward requests.
func (call *adminCall) misdirected(code int16) bool {
	c := call.a.c
	_, bound := c.responsible(call.toAny)
	return code == codeNotController && !c.forwards() || code == codeInvalidRequest && bound
}
