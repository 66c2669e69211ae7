package audit

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/checks/access"
	"trial/engine/kafka/ondemand"
	"trial/sim/cluster/plan"
)

const authenticationFailed = 58

// denials are the authorization errors by resource type.
var denials = [...]int16{
	access.Topic: kerr.TopicAuthorizationFailed.Code, access.Group: kerr.GroupAuthorizationFailed.Code,
	access.Cluster: kerr.ClusterAuthorizationFailed.Code, access.TransactionalID: kerr.TransactionalIDAuthorizationFailed.Code,
}

// early are the errors that a node may return before it checks permissions.
var early = []int16{
	kerr.UnknownServerError.Code, kerr.UnsupportedVersion.Code, kerr.InvalidRequest.Code, kerr.RequestTimedOut.Code, kerr.NotController.Code,
	kerr.UnknownTopicID.Code, kerr.InconsistentTopicID.Code, kerr.FetchSessionIDNotFound.Code, kerr.InvalidFetchSessionEpoch.Code,
	kerr.FetchSessionTopicIDError.Code, kerr.OperationNotAttempted.Code, kerr.InvalidConfig.Code,
}

// refusals are the errors of refuse faults, which come before the check, too.
var refusals = func() (codes []int16) {
	for _, c := range plan.RefusedClasses() {
		for _, name := range plan.RetriableErrors(c.Name) {
			codes = append(codes, ondemand.ErrorCode(name))
		}
	}
	return codes
}()

// result checks one error code of a response. needs are all that the part of the request with this code has. The first
// permission of a need determines its error.
func (x *exchange) result(code int16, needs ...access.Need) {
	needs = slices.DeleteFunc(slices.Clone(needs), func(n access.Need) bool { return n == nil })
	switch {
	case code != 0 && slices.Contains(denials[:], code):
		x.deny(code)
		if needs = slices.DeleteFunc(needs, func(n access.Need) bool { return denials[n[0].Resource] != code }); len(needs) > 0 {
			x.a.checker.Denied(&x.Request, x.now, needs...)
		}
	case slices.Contains(early, code), x.a.w.Refusing && slices.Contains(refusals, code):
	default:
		for _, n := range needs {
			x.a.checker.Allowed(&x.Request, x.now, n)
		}
	}
}

// topic returns the need for a topic that a message identifies by its name or its id; nil if the id is unknown.
func (x *exchange) topic(op int8, name string, id [16]byte) access.Need {
	if name == "" {
		if name = x.a.topics[id]; name == "" {
			return nil
		}
	}
	return topic(op, name)
}

func topic(op int8, name string) access.Need {
	return access.Need{{Operation: op, Resource: access.Topic, Name: name}}
}

func group(op int8, id string) access.Need {
	return access.Need{{Operation: op, Resource: access.Group, Name: id}}
}

func transaction(op int8, id string) access.Need {
	return access.Need{{Operation: op, Resource: access.TransactionalID, Name: id}}
}

func cluster(op int8) access.Need {
	return access.Need{{Operation: op, Resource: access.Cluster, Name: "kafka-cluster"}}
}

// either returns a need that both arguments satisfy.
func either(a, b access.Need) access.Need {
	if a == nil {
		return nil
	}
	return slices.Concat(a, b)
}
