package known

import (
	"regexp"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/wiretap"
)

// A mistake of a service can have the same frames as one of these bugs. So a report names them, but they excuse no failure.

// Symptom is what the story of a failure has found.
type Symptom struct {
	Stops    bool           // a replica waits, or ends again and again
	Unfenced bool           // the transaction of an earlier owner of a partition was committed
	Dropped  *wiretap.Batch // the only attempt to send an output, whose input was committed afterwards; may be nil
}

type bug struct {
	library *regexp.Regexp
	fits    func(suspect, Symptom) bool
	text    string // begins with the name of the library
}

var aiokafka, platformatic = regexp.MustCompile(`^(aiokafka|faststream|faust)`), regexp.MustCompile(`platformatic`)

var bugs = []bug{
	{aiokafka, suspect.isUnfenced, "aiokafka, which lacks KIP-447 (its issue 844)"},
	{kafkaJS, suspect.isUnfenced, "KafkaJS, which lacks KIP-447"},
	{aiokafka, keepsGetting(kmsg.Produce, kerr.OutOfOrderSequenceNumber, 3), "aiokafka, which does not take back the sequence numbers of a failed batch (its issue 1017)"},
	{kafkaJS, suspect.dropsPartOfSend, "KafkaJS, whose retry of a send skips each broker that has responded, even if a partition has moved there"},
	{regexp.MustCompile(`^kafka-python`), suspect.dropsTxnRequest, "kafka-python, which drops a transactional request if it cannot connect to the coordinator"},
	{platformatic, keepsGetting(kmsg.InitProducerID, kerr.ProducerFenced, 1), "@platformatic/kafka, whose new producer sends 0 in place of -1 as its id and epoch"},
	{platformatic, suspect.owesOffsets, "@platformatic/kafka, which sends TxnOffsetCommit only to the coordinator that it knew at the fetch"},
}

// Bug returns a sentence about the known bug of a library that has the frames of a failure, or "".
func (s *Standstill) Bug(symptom Symptom) string {
	for _, replica := range s.Replicas {
		x := suspect{s, replica, s.Tap.UseOf(replica.Name)}
		for _, b := range bugs {
			if (row{library: b.library}).concerns(x.use) && b.fits(x, symptom) {
				return "These requests match a known bug of " + b.text
			}
		}
	}
	return ""
}

// isUnfenced needs the version of TxnOffsetCommit that has no field for the member.
func (s suspect) isUnfenced(x Symptom) bool {
	return x.Unfenced && s.use.Oldest[kmsg.TxnOffsetCommit] < 3
}

// keepsGetting returns the symptom of a replica whose last request of an API has got an error, which has come at least so often.
func keepsGetting(api kmsg.Key, err *kerr.Error, fewest int) func(suspect, Symptom) bool {
	return func(s suspect, x Symptom) bool {
		return x.Stops && slices.ContainsFunc(s.Tap.Errors(), func(e wiretap.ErrorSeries) bool {
			return e.Machine == s.Name && e.API == api.Name() && e.Code == err.Code && len(e.Times) >= fewest && e.Within(s.use.Latest[api]-time.Second, s.Now)
		})
	}
}

// dropsPartOfSend requires that the next leader of the partition has acknowledged another batch of the same send.
func (s suspect) dropsPartOfSend(x Symptom) bool {
	const oneSend = 20 * time.Millisecond
	b, all := x.Dropped, s.Tap.SentBatches()
	if b == nil || b.Code != 0 && b.Code != kerr.NotLeaderForPartition.Code {
		return false
	}
	next := slices.IndexFunc(all, func(y *wiretap.Batch) bool { return y.Partition == b.Partition && y.Sent > b.Sent && y.Written() })
	return next >= 0 && all[next].Broker != b.Broker && slices.ContainsFunc(all, func(y *wiretap.Batch) bool {
		return y.Machine == b.Machine && y.Broker == all[next].Broker && y.Written() && (y.Sent-b.Sent).Abs() < oneSend
	})
}

// dropsTxnRequest requires that a replica has looked for a coordinator within a transaction, and has never gone on with it.
func (s suspect) dropsTxnRequest(x Symptom) bool {
	at := s.use.Latest
	last := max(at[kmsg.AddPartitionsToTxn], at[kmsg.AddOffsetsToTxn], at[kmsg.TxnOffsetCommit], at[kmsg.EndTxn])
	failed, _ := s.lastError(kmsg.Produce, kmsg.AddOffsetsToTxn, kmsg.TxnOffsetCommit, kmsg.EndTxn)
	hasLooked := at[kmsg.EndTxn] > s.Started && at[kmsg.EndTxn] < at[kmsg.FindCoordinator] && at[kmsg.FindCoordinator] < last+time.Minute
	return x.Stops && last > s.Started && failed < last && hasLooked && s.Now > last+2*longSilence
}

func (s suspect) owesOffsets(x Symptom) bool { return x.Stops && s.hangsInTransaction() != "" }
