package known

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks/history"
	"trial/checks/wiretap"
	"trial/sim/service"
)

// Problem is a known reason for a standstill.
type Problem struct {
	// ID identifies the problem in the files of users, so it must not change. Without an ID, those files have the name.
	ID   string
	Name string // such as "a known bug of librdkafka"
	// Evidence says what the run shows, and what helps.
	Evidence string
}

// row is a problem of the libraries whose names match.
type row struct {
	id, name string
	library  *regexp.Regexp
	summary  string // for a note; only a problem that a situation or a cluster size provokes needs one
	// symptom returns the evidence, or "" if the replica does not show the problem.
	symptom func(suspect) string
	// logs is what the library prints for a problem that no frame shows. Such a row has no symptom.
	logs string
	// atFirstLoad says that the first load of a coordinator can cause it, without any fault.
	atFirstLoad bool
}

var librdkafka, anyLibrary = service.Librdkafka, regexp.MustCompile(``)

// RoundRobinAssigner is the own spelling of KafkaJS, and identifies a client with another id.
var kafkaGo, kafkaJS = regexp.MustCompile(`segmentio/kafka-go`), regexp.MustCompile(`^(kafkajs|RoundRobinAssigner)$`)

var table = []row{
	{id: service.OffsetFetchStall, name: "a known bug of librdkafka", library: librdkafka, symptom: suspect.gaveUpOffsetFetch, atFirstLoad: true,
		summary: "the consumer stalled because librdkafka does not retry a failed OffsetFetch (librdkafka issue 5586). As a workaround, exit when poll returns that error"},
	{id: "librdkafka-5456", name: "a known bug of librdkafka", library: librdkafka, symptom: suspect.hangsInTransaction},
	{id: "kafka-static-leader", name: "a known weakness of Kafka", library: anyLibrary, symptom: suspect.missesNewPartition},
	{id: "librdkafka-static-fenced", name: "a known bug of librdkafka", library: librdkafka, symptom: suspect.fencedItself},
	{id: "kafka-go-frozen-broker", name: "a known bug of kafka-go", library: kafkaGo, symptom: suspect.seeksCoordinator},
	{id: "kafkajs-frozen-broker", name: "a known bug of KafkaJS", library: kafkaJS, symptom: suspect.seeksMetadata},
	// librdkafka allows four times the size of a Metadata response for its parsed form. A broker with a short host name needs more.
	{id: "librdkafka-metadata-buffer", name: "a known bug of librdkafka", library: librdkafka, logs: "Not enough room in tmpabuf",
		summary: "librdkafka cannot parse the metadata of many brokers with short host names (a known bug)"},
}

// IDs returns those of all problems.
func IDs() (list []string) {
	for _, r := range table {
		list = append(list, r.id)
	}
	return list
}

// NameOf returns the name of the problem with an id, or "". Earlier releases have written these names to the files of users.
func NameOf(id string) string {
	if i := slices.Index(IDs(), id); i >= 0 {
		return table[i].name
	}
	return ""
}

// SummaryOf describes a problem that a situation (see service.Situation.Provokes) or a cluster size provokes. It is "" for other ids.
func SummaryOf(id string) string {
	if i := slices.Index(IDs(), id); i >= 0 {
		return table[i].summary
	}
	return ""
}

// InLog returns the problem that a line in the output of a service shows, or nil.
func InLog(line string) *Problem {
	for _, r := range table {
		if r.logs != "" && strings.Contains(line, r.logs) {
			return &Problem{r.id, r.name, r.summary + ", and logs: " + r.logs}
		}
	}
	return nil
}

func (r row) concerns(u wiretap.Use) bool {
	return r.library.MatchString(u.Library) || slices.ContainsFunc(u.Clients, r.library.MatchString)
}

// StopsAtFirstLoad reports whether a client does not recover if it asks a coordinator before that has been loaded.
func StopsAtFirstLoad(u wiretap.Use) bool {
	return slices.ContainsFunc(table, func(r row) bool { return r.atFirstLoad && r.concerns(u) })
}

// KafkaJSRetries is how long KafkaJS repeats a request without a response by default: five retries, each with a requestTimeout of 30s.
const KafkaJSRetries = 5 * 30 * time.Second

// UsesKafkaJS reports whether a machine has a client of that library.
func UsesKafkaJS(u wiretap.Use) bool { return row{library: kafkaJS}.concerns(u) }

// fetchInFlight is how long a fetch of the previous assignment may still return records.
const fetchInFlight = 5 * time.Second

// endsOffsetFetch reports whether librdkafka gives up an OffsetFetch after an error. It retries the other retriable ones, such as
// COORDINATOR_LOAD_IN_PROGRESS (rd_kafka_handle_OffsetFetch).
func endsOffsetFetch(code int16) bool {
	return code == kerr.NotCoordinator.Code || code == kerr.CoordinatorNotAvailable.Code
}

func (s suspect) gaveUpOffsetFetch() string {
	at, err := s.lastError(kmsg.OffsetFetch)
	hasRecovered := s.lastEvent(history.GroupOffset) > at || s.lastEvent(history.Positioned, history.Delivered) > at+fetchInFlight
	if at <= s.Started || !endsOffsetFetch(err.Code) || hasRecovered {
		return ""
	}
	return fmt.Sprintf("%s got %s for an OffsetFetch at %.3fs. librdkafka does not retry that request, so the consumer stalls "+
		"(librdkafka issue 5586). As a workaround, exit when poll returns this error", s.Name, err.Message, at.Seconds())
}

// longSilence is longer than the pauses between the retries of a client.
const longSilence = 15 * time.Second

func (s suspect) hangsInTransaction() string {
	added, sent := s.use.Latest[kmsg.AddOffsetsToTxn], s.use.Latest[kmsg.TxnOffsetCommit]
	isOpen := added > max(s.Started, s.use.Latest[kmsg.EndTxn], s.use.Latest[kmsg.InitProducerID])
	owesOffsets := sent < added
	if at, err := s.lastError(kmsg.AddOffsetsToTxn, kmsg.TxnOffsetCommit); at > max(added, sent) {
		owesOffsets = err.Retriable // the library returns other errors to the service
	}
	if !isOpen || !owesOffsets || s.Now < max(added, sent)+longSilence {
		return ""
	}
	return fmt.Sprintf("%s sent AddOffsetsToTxn at %.3fs, but never committed the offsets. librdkafka's send_offsets_to_transaction "+
		"can block forever after a coordinator fails (librdkafka issue 5456). As a workaround, use a liveness probe",
		s.Name, added.Seconds())
}

func (s suspect) missesNewPartition() string {
	if !s.use.Static || !s.readsRecord() {
		return ""
	}
	hadOthers := false
	for e := range s.groupEvents(history.Assigned) {
		p := s.Tap.Partition(e)
		if p.Topic == s.Partition.Topic && p.Number >= s.Partition.Number {
			return ""
		}
		hadOthers = hadOthers || p.Topic == s.Partition.Topic && time.Duration(e.At) < s.Started
	}
	if !hadOthers {
		return ""
	}
	return fmt.Sprintf("the new partition %s-%d has no owner. %s is a static member (group.instance.id), so its restart triggered no rebalance, "+
		"and a restarted group leader cannot tell that a partition is new. The next rebalance assigns it", s.Partition.Topic, s.Partition.Number, s.Name)
}

// fencedItself needs the empty member id, because two replicas with one group.instance.id get the same error by their own mistake.
func (s suspect) fencedItself() string {
	at, err := s.lastError(kmsg.Heartbeat)
	if sent := s.use.EmptyHeartbeat; sent <= s.Started || at < sent || err != kerr.FencedInstanceID || s.use.Latest[kmsg.Heartbeat] > at {
		return ""
	}
	return fmt.Sprintf("%s is a static member, and sent a heartbeat without its member id at %.3fs, as librdkafka does after a local session timeout. "+
		"The response, %s, is fatal for the consumer. As a workaround, exit when poll returns a fatal error", s.Name, s.use.EmptyHeartbeat.Seconds(), err.Message)
}

// asksInVain describes how the replica keeps sending a request to a broker that responds to nothing, and adds a cause. It returns ""
// if the replica does not do that.
func (s suspect) asksInVain(api kmsg.Key, cause string) string {
	const leastRequests, longestPause = 3, 2 * time.Minute
	for _, x := range s.use.Silences {
		lasts := (x.Ended == 0 || x.Ended >= s.Now) && x.Last > max(s.Started, s.Now-longestPause)
		if x.API == api && lasts && x.Requests >= leastRequests && x.First < s.Now-longestPause {
			return fmt.Sprintf("%s sent %d %s requests to %s from %.3fs on, and got no response. %s", s.Name, x.Requests, api.Name(), x.Broker, x.First.Seconds(), cause)
		}
	}
	return ""
}

func (s suspect) seeksCoordinator() string {
	return s.asksInVain(kmsg.FindCoordinator, "kafka-go always asks the first address that accepts a connection, and a frozen broker still accepts them")
}

func (s suspect) seeksMetadata() string {
	return s.asksInVain(kmsg.Metadata, "KafkaJS prefers a connected broker, and keeps the connection after a timeout. As a workaround, use a liveness probe")
}

// ForcesExit reports whether a machine has got an error within a span after which its library reads no more. An exit is the remedy that
// the evidence of gaveUpOffsetFetch advises.
func ForcesExit(tap *wiretap.Tap, machine string, from, to time.Duration) bool {
	return row{library: librdkafka}.concerns(tap.UseOf(machine)) && slices.ContainsFunc(tap.Errors(), func(e wiretap.ErrorSeries) bool {
		return e.Machine == machine && e.API == kmsg.OffsetFetch.Name() && endsOffsetFetch(e.Code) && e.Within(from, to)
	})
}
