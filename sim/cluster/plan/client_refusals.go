package plan

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"trial/faults"
	"trial/internal/data/xslices"
)

// OnePrefix, before the class of a refuse fault, limits it to the first request.
const OnePrefix = "one-"

// Errors returns the errors of a kind that a client can get for a class of requests.
func Errors(class string, kind ErrorKind) []string {
	row := refusals[class]
	notRetried := strings.Fields(row[Unknown] + " " + row[Unexpected] + " " + FollowersOnly)
	return xslices.Filter(strings.Fields(row[kind]), func(name string) bool { return kind != Retriable || !slices.Contains(notRetried, name) })
}

// OfPartition reports whether one partition of a request can have an error while the others succeed.
func OfPartition(class, errorName string) bool {
	switch class {
	case "produce", "fetch", "list-offsets", "offset-for-leader-epoch", "share-fetch", "share-acknowledge":
		return !slices.Contains(strings.Fields(fetchSessions+" INVALID_SHARE_SESSION_EPOCH"), errorName)
	case "metadata":
		return slices.Contains(RetriableErrors(class), errorName)
	case "offset-commit", "txn-offsets":
		return errorName == unknownTopic || errorName == deniedTopic
	}
	return false
}

// Refusal is the meaning of a fault that refuses the requests of a client.
type Refusal struct {
	HoldClass
	Once   bool
	Kind   ErrorKind
	Errors []string // each refused request gets one of them
}

// RefusalOf returns the meaning of such a fault, or an error if Kafka does not behave so.
func RefusalOf(f faults.Fault) (Refusal, error) {
	name, once := strings.CutPrefix(f.Class, OnePrefix)
	name, after := strings.CutSuffix(name, AnswerSuffix)
	classes := xslices.Filter(RefusedClasses(), func(c HoldClass) bool { return c.From&FromClients != 0 })
	class := xslices.Find(classes, func(c *HoldClass) bool { return c.Name == name })
	if class == nil {
		names := xslices.Map(classes, func(c HoldClass) string { return c.Name })
		return Refusal{}, fmt.Errorf("brokers refuse no %s from a client; possible are %s", name, strings.Join(names, ", "))
	}
	var possible []string
	for kind := range ErrorKinds {
		list := xslices.Filter(Errors(name, kind), func(e string) bool { return f.Topic == "" || OfPartition(name, e) })
		switch {
		case after != (kind == AfterEffect) || len(list) == 0:
		case f.Error == faults.AnyError && kind <= AfterEffect:
			return Refusal{*class, once, kind, list}, nil
		case slices.Contains(list, f.Error):
			return Refusal{*class, once, kind, []string{f.Error}}, nil
		default:
			possible = append(possible, list...)
		}
	}
	switch {
	case len(possible) > 0:
		return Refusal{}, fmt.Errorf("these requests cannot be refused with %s; possible are %s", f.Error, strings.Join(possible, ", "))
	case f.Topic != "":
		return Refusal{}, errors.New("these requests fail only as a whole; leave out: of " + f.Topic)
	}
	return Refusal{}, fmt.Errorf("%s gets no error after its effect; leave out %s", name, AnswerSuffix)
}

// AfterItsEffect reports whether a request that gets one of the errors has had its effect.
func (r Refusal) AfterItsEffect(errorName string) bool {
	return r.Kind == AfterEffect || r.Name == "produce" && slices.Contains(strings.Fields(afterAppend), errorName)
}
