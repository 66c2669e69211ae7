package ondemand_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/ondemand"
)

func TestAnErrorNeedsTheFieldsThatItIsAbout(t *testing.T) {
	topics := func(epoch int32) []kmsg.FetchRequestTopic {
		return []kmsg.FetchRequestTopic{{Partitions: []kmsg.FetchRequestTopicPartition{{CurrentLeaderEpoch: epoch}}}}
	}
	old, recent := &kmsg.FetchRequest{Version: 5, Topics: topics(-1)}, &kmsg.FetchRequest{Version: 13, SessionID: 7, SessionEpoch: 1, Topics: topics(0)}
	for _, e := range []*kerr.Error{kerr.FetchSessionIDNotFound, kerr.UnknownTopicID, kerr.KafkaStorageError, kerr.UnknownLeaderEpoch} {
		if ondemand.CanGet(old, e.Code) || !ondemand.CanGet(recent, e.Code) {
			t.Errorf("only the recent request can get %s", e.Message)
		}
	}
}

func TestAnErrorAfterTheEffectHidesNoOtherError(t *testing.T) {
	for before, want := range map[int16]int16{0: kerr.NotCoordinator.Code, kerr.ProducerFenced.Code: kerr.ProducerFenced.Code} {
		resp := &kmsg.EndTxnResponse{Version: 3, ErrorCode: before}
		ondemand.ReplaceSuccess(resp, &kmsg.EndTxnResponse{ErrorCode: kerr.NotCoordinator.Code})
		if resp.ErrorCode != want || resp.Version != 3 {
			t.Errorf("after %d: %+v", before, resp)
		}
	}
}

func TestErrorsOfReplicasAndCoordinatorsNeedARequestThatUsesThem(t *testing.T) {
	for _, e := range []*kerr.Error{kerr.NotEnoughReplicas, kerr.NotEnoughReplicasAfterAppend, kerr.RequestTimedOut} {
		for acks := int16(-1); acks <= 1; acks++ {
			if got := ondemand.CanGet(&kmsg.ProduceRequest{Acks: acks}, e.Code); got != (acks == -1) {
				t.Errorf("acks=%d can get %s: %v", acks, e.Message, got)
			}
		}
	}
	idempotent, transactional := &kmsg.InitProducerIDRequest{}, &kmsg.InitProducerIDRequest{TransactionalID: kmsg.StringPtr("x")}
	for _, e := range []*kerr.Error{kerr.NotCoordinator, kerr.CoordinatorNotAvailable, kerr.CoordinatorLoadInProgress} {
		if got := ondemand.CanGet(idempotent, e.Code); got != (e == kerr.CoordinatorLoadInProgress) || !ondemand.CanGet(transactional, e.Code) {
			t.Errorf("a producer without a transactional id can get %s: %v", e.Message, got)
		}
	}
}

func TestAnOldVersionCannotGetAnErrorThatKafkaReplaces(t *testing.T) {
	for version := range int16(4) {
		commit, end := &kmsg.TxnOffsetCommitRequest{Version: version}, &kmsg.EndTxnRequest{Version: version}
		if ondemand.CanGet(commit, kerr.CoordinatorLoadInProgress.Code) != (version >= 2) || !ondemand.CanGet(commit, kerr.CoordinatorNotAvailable.Code) {
			t.Errorf("TxnOffsetCommit v%d", version)
		}
		if ondemand.CanGet(end, kerr.ProducerFenced.Code) != (version >= 2) || !ondemand.CanGet(end, kerr.CoordinatorLoadInProgress.Code) {
			t.Errorf("EndTxn v%d", version)
		}
	}
}
