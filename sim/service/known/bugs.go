package known

import (
	"regexp"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/wiretap"
)

// A mistake of a service can have the same frames as one of these bugs. So a report names them, but they excuse no failure.

// Symptom is what the story of a failure has found.
type Symptom struct {
	Stops     bool           // a replica waits, or ends again and again
	Unfenced  bool           // the transaction of an earlier owner of a partition was committed
	Dropped   *wiretap.Batch // the only attempt to send an output, whose input was committed afterwards; may be nil
	AbortedIn string         // the topic of an aborted record that has an effect, or ""
	RetriedBy string         // the machine whose retry of a send was stored twice, or ""
}

// Bug is a known bug or limitation of a library.
type Bug struct {
	Text string
	// Unavoidable says that the usual advice for the symptom does not work with this library.
	Unavoidable bool

	library *regexp.Regexp
	fits    func(suspect, Symptom) bool
}

// matching returns a bug whose text begins with the name of the library.
func matching(library *regexp.Regexp, fits func(suspect, Symptom) bool, text string) Bug {
	return Bug{Text: "This matches a known bug in " + text, library: library, fits: fits}
}

var aiokafka, platformatic = regexp.MustCompile(`^(aiokafka|faststream|faust)`), regexp.MustCompile(`platformatic`)

var bugs = []Bug{
	matching(aiokafka, suspect.isUnfenced, "aiokafka, which does not implement KIP-447 (aiokafka issue 844)"),
	matching(kafkaJS, suspect.isUnfenced, "KafkaJS, which does not implement KIP-447"),
	matching(aiokafka, keepsGetting(kmsg.Produce, 3, kerr.OutOfOrderSequenceNumber),
		"aiokafka, which does not reset its sequence numbers after a failed batch (aiokafka issue 1017)"),
	matching(kafkaJS, suspect.dropsPartOfSend, "KafkaJS: a retried send skips brokers that already responded, even if a partition moved to one of them"),
	matching(kafkaJS, keepsGetting(kmsg.TxnOffsetCommit, 1, kerr.CoordinatorLoadInProgress, kerr.CoordinatorNotAvailable, kerr.NotCoordinator),
		"KafkaJS 2.2.4: sendOffsets throws on a retriable coordinator error instead of retrying"),
	matching(regexp.MustCompile(`^kafka-python`), suspect.dropsTxnRequest, "kafka-python, which drops a transactional request if it cannot connect to the coordinator"),
	matching(platformatic, keepsGetting(kmsg.InitProducerID, 1, kerr.ProducerFenced), "@platformatic/kafka, whose new producer sends 0 instead of -1 as its ID and epoch"),
	matching(platformatic, suspect.owesOffsets, "@platformatic/kafka, which sends TxnOffsetCommit to the old coordinator after the coordinator moves"),
	{library: kafkaGo, fits: suspect.readsAborted, Unavoidable: true,
		Text: "No kafka-go setting prevents this: kafka-go returns aborted records even with ReadCommitted (kafka-go issue 1332)"},
	{library: kafkaGo, fits: suspect.repeatsSend, Unavoidable: true, Text: "No kafka-go setting makes retries safe: it has no idempotent producer"},
}

// Bug returns the known bug of a library that has the frames of a failure, or nil.
func (s *Standstill) Bug(symptom Symptom) *Bug {
	for _, replica := range s.Replicas {
		x := suspect{s, replica, s.Tap.UseOf(replica.Name)}
		for _, b := range bugs {
			if (row{library: b.library}).concerns(x.use) && b.fits(x, symptom) {
				return &b
			}
		}
	}
	return nil
}

// usesOnlyKafkaGo requires that no client has a software name, which kafka-go never sends, or the id of another library. Sarama sends its
// name only if Config.Version is at least 2.4. kafka-go's Writer has no id by default.
func usesOnlyKafkaGo(u wiretap.Use) bool {
	isOther := func(id string) bool { return id != "" && !kafkaGo.MatchString(id) && !slices.Contains(u.Assignors, id) }
	return row{library: kafkaGo}.concerns(u) && u.Library == "" && !slices.ContainsFunc(u.Clients, isOther)
}

// readsAborted requires that no other library may have read the record.
func (s suspect) readsAborted(x Symptom) bool {
	return x.AbortedIn != "" && slices.Contains(s.use.Reads, x.AbortedIn) && !slices.ContainsFunc(s.Replicas, func(r Replica) bool {
		u := s.Tap.UseOf(r.Name)
		return slices.Contains(u.Reads, x.AbortedIn) && !usesOnlyKafkaGo(u)
	})
}

func (s suspect) repeatsSend(x Symptom) bool { return x.RetriedBy == s.Name && usesOnlyKafkaGo(s.use) }

// isUnfenced needs the version of TxnOffsetCommit that has no field for the member.
func (s suspect) isUnfenced(x Symptom) bool {
	return x.Unfenced && s.use.Oldest[kmsg.TxnOffsetCommit] < 3
}

// keepsGetting returns the symptom of a replica whose last request of an API has got one of some errors, which has come at least so often.
func keepsGetting(api kmsg.Key, fewest int, errs ...*kerr.Error) func(suspect, Symptom) bool {
	return func(s suspect, x Symptom) bool {
		return x.Stops && slices.ContainsFunc(s.Tap.Errors(), func(e wiretap.ErrorSeries) bool {
			isListed := slices.ContainsFunc(errs, func(err *kerr.Error) bool { return err.Code == e.Code })
			return e.Machine == s.Name && e.API == api.Name() && isListed && len(e.Times) >= fewest && e.Within(s.use.Latest[api]-time.Second, s.Now)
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
