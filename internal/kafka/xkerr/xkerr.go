// Package xkerr has the errors of Kafka that package kerr lacks in franz-go 1.18. kerr is in the module of the client, which a
// user may pin to the version of production. Trial must compile with that version, and must know the same codes.
//
// # Invariants
//
//   - an error that the linked kerr has is kerr's own value, so that == and errors.Is work with both names
//
// Not here: Kafka's own names and texts (wire).
package xkerr

import "github.com/twmb/franz-go/pkg/kerr"

// The errors, with the names that later versions of kerr give them.
var (
	UnknownSubscriptionID                  = define("UNKNOWN_SUBSCRIPTION_ID", 117, false, "Client sent a push telemetry request with an invalid or outdated subscription ID.")
	TelemetryTooLarge                      = define("TELEMETRY_TOO_LARGE", 118, false, "Client sent a push telemetry request larger than the maximum size the broker will accept.")
	InvalidRegistration                    = define("INVALID_REGISTRATION", 119, false, "The controller has considered the broker registration to be invalid.")
	InvalidRecordState                     = define("INVALID_RECORD_STATE", 121, false, "The record state is invalid. The acknowledgement of delivery could not be completed.")
	ShareSessionNotFound                   = define("SHARE_SESSION_NOT_FOUND", 122, false, "The share session was not found.")
	InvalidShareSessionEpoch               = define("INVALID_SHARE_SESSION_EPOCH", 123, false, "The share session epoch is invalid.")
	FencedStateEpoch                       = define("FENCED_STATE_EPOCH", 124, false, "The coordinator rejected the request because the state epoch did not match.")
	InvalidVoterKey                        = define("INVALID_VOTER_KEY", 125, false, "The voter key doesn't match the receiving replica's key.")
	DuplicateVoter                         = define("DUPLICATE_VOTER", 126, false, "The voter is already part of the set of voters.")
	VoterNotFound                          = define("VOTER_NOT_FOUND", 127, false, "The voter is not part of the set of voters.")
	InvalidRegularExpression               = define("INVALID_REGULAR_EXPRESSION", 128, false, "The regular expression is not valid.")
	RebootstrapRequired                    = define("REBOOTSTRAP_REQUIRED", 129, false, "Client metadata is stale. The client should rebootstrap to obtain new metadata.")
	StreamsInvalidTopology                 = define("STREAMS_INVALID_TOPOLOGY", 130, false, "The supplied topology is invalid.")
	StreamsInvalidTopologyEpoch            = define("STREAMS_INVALID_TOPOLOGY_EPOCH", 131, false, "The supplied topology epoch is invalid.")
	StreamsTopologyFenced                  = define("STREAMS_TOPOLOGY_FENCED", 132, false, "The supplied topology epoch is outdated.")
	ShareSessionLimitReached               = define("SHARE_SESSION_LIMIT_REACHED", 133, true, "The limit of share sessions has been reached.")
	GroupDeletionFailed                    = define("GROUP_DELETION_FAILED", 134, false, "DeleteGroups could not complete; see the error message on the per-group result for details.")
	StreamsTopologyDescriptionUpdateFailed = define("STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED", 135, false, "The broker could not process the topology description update; see the error message for details.")
	ControllerIDNotRegistered              = define("CONTROLLER_ID_NOT_REGISTERED", 136, false, "The given controller ID was not registered.")
)

// missing has the errors that the linked kerr lacks, by their codes.
var missing = map[int16]*kerr.Error{}

func define(name string, code int16, retriable bool, description string) *kerr.Error {
	if e := kerr.TypedErrorForCode(code); e.Code == code {
		return e
	}
	missing[code] = &kerr.Error{Message: name, Code: code, Retriable: retriable, Description: description}
	return missing[code]
}

// TypedErrorForCode returns the error of a code: nil for 0, and kerr.UnknownServerError for an unknown one.
func TypedErrorForCode(code int16) *kerr.Error {
	if e := missing[code]; e != nil {
		return e
	}
	return kerr.TypedErrorForCode(code)
}

// ErrorForCode is TypedErrorForCode with a result that is a nil error for 0.
func ErrorForCode(code int16) error {
	if code == 0 {
		return nil
	}
	return TypedErrorForCode(code)
}
