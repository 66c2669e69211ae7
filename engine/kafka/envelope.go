package kafka

import (
	"encoding/binary"
	"net/netip"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/acl"
	"trial/engine/kafka/control"
	"trial/internal/kafka/wire"
)

// An envelope contains a request that a broker forwards, with the principal and the address of its
// client, so that the controller can check the client's permissions (KIP-590).

// envelop returns the envelope for a request of r's client.
func (r *request) envelop(req kmsg.Request) *kmsg.EnvelopeRequest {
	env := kmsg.NewPtrEnvelopeRequest()
	env.RequestData = wire.AppendRequest(nil, req, r.hdr.CorrelationID, r.hdr.ClientID)
	env.RequestPrincipal = appendPrincipal(nil, r.subject, r.byToken)
	if addr, err := netip.ParseAddr(r.subject.Host); err == nil {
		env.ClientHostAddress = addr.AsSlice()
	} else {
		env.ClientHostAddress = []byte{0, 0, 0, 0} // hosts of simulated networks have names
	}
	return env
}

// openEnvelope returns the response in an envelope, and nil if the controller does not have the version of
// the request.
func openEnvelope(req kmsg.Request, resp kmsg.Response) kmsg.Response {
	env := resp.(*kmsg.EnvelopeResponse)
	if env.ErrorCode == kerr.UnsupportedVersion.Code {
		return nil
	}
	inner := req.ResponseKind()
	if env.ErrorCode == 0 {
		if _, err := wire.ParseResponse(env.ResponseData, inner); err == nil {
			return inner
		}
	}
	return control.Refusal(req, kerr.UnknownServerError.Code)
}

// handleEnvelope handles the request in an envelope like one of its client (EnvelopeUtils).
func handleEnvelope(r *request) {
	env := r.body.(*kmsg.EnvelopeRequest)
	refuse := func(err *kerr.Error) { r.Respond(errorResponse(env, err.Code)) }
	client, byToken, ok := parsePrincipal(env.RequestPrincipal)
	if !ok {
		refuse(kerr.PrincipalDeserializationFailure)
		return
	}
	host, ok := netip.AddrFromSlice(env.ClientHostAddress)
	if !ok {
		refuse(kerr.InvalidRequest)
		return
	}
	hdr, data, err := new(wire.Parser).Request(env.RequestData)
	if err != nil {
		refuse(kerr.UnsupportedVersion)
		return
	}
	a := r.b.lookupAPI(hdr.Key, r.conn.listener)
	if a == nil || !forwardable(hdr.Key) {
		refuse(kerr.InvalidRequest)
		return
	}
	body, err := wire.DecodeRequest(hdr, data)
	if err != nil || hdr.Version < a.min || hdr.Version > a.max {
		refuse(kerr.UnsupportedVersion)
		return
	}
	client.Host = acl.Host(host.String())
	// ClusterAction is enough to send an envelope, but not to claim the rights of a node.
	client.Node = client.Node && r.b.authorizer != nil && r.b.authorizer.SuperUser(r.subject)
	inner := &request{b: r.b, conn: r.conn, hdr: hdr, api: a, body: body, arrived: r.arrived, envelope: r, subject: client, byToken: byToken}
	r.conn.current = r
	inner.start()
}

// forwardable reports whether brokers may forward an API (ApiKeys).
func forwardable(key int16) bool {
	switch kmsg.Key(key) {
	case kmsg.CreateTopics, kmsg.DeleteTopics, kmsg.CreateACLs, kmsg.DeleteACLs, kmsg.AlterConfigs, kmsg.CreatePartitions,
		kmsg.CreateDelegationToken, kmsg.RenewDelegationToken, kmsg.ExpireDelegationToken, kmsg.ElectLeaders, kmsg.IncrementalAlterConfigs,
		kmsg.AlterPartitionAssignments, kmsg.ListPartitionReassignments, kmsg.AlterClientQuotas, kmsg.AlterUserSCRAMCredentials,
		kmsg.DescribeQuorum, kmsg.UpdateFeatures, kmsg.UnregisterBroker, kmsg.UnregisterController, kmsg.AddRaftVoter, kmsg.RemoveRaftVoter:
		return true
	}
	return false
}

// replyInEnvelope sends the response to the request of an envelope. The broker looks for another
// controller if this one is not active.
func (r *request) replyInEnvelope(resp kmsg.Response) {
	r.answered = true
	if r.envelope.dropped() {
		return
	}
	env := r.envelope.body.ResponseKind().(*kmsg.EnvelopeResponse)
	if control.Moved(resp) {
		env.ErrorCode = kerr.NotController.Code
	} else {
		env.ResponseData = wire.AppendResponse(nil, r.hdr.CorrelationID, resp)
	}
	r.envelope.Respond(env)
}

// nodeTag is the tag of an empty field of DefaultPrincipalData: the client has the credential of the nodes. Kafka
// skips unknown tags.
const nodeTag = 10000

// appendPrincipal encodes a principal as Kafka's DefaultKafkaPrincipalBuilder does: the version and
// DefaultPrincipalData.
func appendPrincipal(dst []byte, client acl.Client, byToken bool) []byte {
	typ, name := splitPrincipal(client.Principal)
	dst = binary.BigEndian.AppendUint16(dst, 0)
	dst = kbin.AppendCompactString(kbin.AppendCompactString(dst, typ), name)
	var tags kmsg.Tags
	if client.Node {
		tags.Set(nodeTag, nil)
	}
	return tags.AppendEach(kbin.AppendUvarint(kbin.AppendBool(dst, byToken), uint32(tags.Len())))
}

func parsePrincipal(b []byte) (client acl.Client, byToken, ok bool) {
	r := kbin.Reader{Src: b}
	if version := r.Int16(); version != 0 {
		return client, false, false
	}
	typ, name := r.CompactString(), r.CompactString()
	byToken = r.Bool()
	ok = r.Ok() && typ != ""
	return acl.Client{Principal: typ + ":" + name, Node: r.Uvarint() == 1 && r.Uvarint() == nodeTag}, byToken, ok
}
