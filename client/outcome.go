package client

import "trial/checks/history"

// produceOutcome returns the outcome of one produce attempt, given its error code. Error 6 is
// unknown: it is also the response to a produce with acks=all that was appended and waited for
// replicas when the leadership was lost.
func produceOutcome(code int16, firstAttempt bool) history.Outcome {
	switch code {
	case codeNone, codeDuplicateSequence:
		return history.OK
	case codeNotEnoughReplicas, codeMessageTooLarge, codeRecordListTooLarge, codeCorruptMessage, codeInvalidRecord,
		codeInvalidTimestamp, codeInvalidRequiredAcks, codeTopicAuthorization, codeClusterAuthorization, codeTxnAuthorization,
		codeUnsupportedVersion, codeUnsupportedFormat, codeInvalidProducerEpoch, codeOutOfOrderSequence,
		codeInvalidTxnState, codeUnknownProducerID, codeTransactionAbortable, codeInvalidTopic,
		codeConcurrentTransactions, codeProducerFenced, codeInvalidProducerIDMapping:
		return history.Fail
	case codeUnknownTopic, codeUnknownTopicID:
		if firstAttempt {
			return history.Fail
		}
	}
	return history.Info
}
