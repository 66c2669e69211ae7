package kafka

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"trial/engine/kafka/internal/share"
	"trial/engine/kafka/ondemand"
	"trial/internal/kafka/xkerr"
)

// ofShareRequests are the errors that ShareFetch and ShareAcknowledge have only for the whole request.
var ofShareRequests = []int16{
	xkerr.ShareSessionNotFound.Code, xkerr.InvalidShareSessionEpoch.Code, xkerr.ShareSessionLimitReached.Code,
	kerr.GroupAuthorizationFailed.Code, kerr.UnsupportedVersion.Code,
}

// disturbShares applies the rules to the acknowledgements of a request, and to the partitions that it fetches. The request has
// used its session epoch by then. disturbShares returns false if it has sent the response.
func (r *shareRequest) disturbShares(group string, fetched []share.TP) bool {
	var acknowledged []share.TP
	for _, p := range r.parts {
		if len(p.acks) > 0 {
			acknowledged = append(acknowledged, p.TP)
		}
	}
	for _, x := range r.rules() {
		covers := func(tp share.TP) bool { return r.covers(x, tp) && r.errorOnDemand(tp) == 0 }
		matches := slices.ContainsFunc(acknowledged, covers) || x.Error != xkerr.InvalidRecordState.Code && slices.ContainsFunc(fetched, covers)
		if !matches || x.Group != "" && x.Group != group || !x.Affects() {
			continue
		}
		r.slowDown(x)
		if slices.Contains(ofShareRequests, x.Error) {
			return r.refuse(xkerr.TypedErrorForCode(x.Error))
		}
		if x.Error != 0 {
			r.disturbance.errors = append(r.disturbance.errors, x)
		}
	}
	return true
}

func (r *shareRequest) covers(x *ondemand.Rule, tp share.TP) bool {
	return x.Covers(r.b.topicName("", tp.Topic, true), tp.Partition)
}

// errorOnDemand returns the error that a rule gives to the acknowledgements of a partition, or 0.
func (r *shareRequest) errorOnDemand(tp share.TP) int16 {
	for _, x := range r.disturbance.errors {
		if r.covers(x, tp) {
			return x.Error
		}
	}
	return 0
}

// fetchErrorOnDemand is errorOnDemand for the records of the partition.
func (r *shareRequest) fetchErrorOnDemand(tp share.TP) int16 {
	if code := r.errorOnDemand(tp); code != xkerr.InvalidRecordState.Code {
		return code
	}
	return 0
}
