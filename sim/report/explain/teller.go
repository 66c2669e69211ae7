package explain

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/clock"
	"trial/engine"
	"trial/engine/kafka/view"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
	"trial/sim/cluster/plan"
	"trial/sim/report/recording"
)

// teller collects what an explanation consists of.
type teller struct {
	r        *recording.Recording
	index    *recording.Index
	v        checks.Violation
	at       clock.Instant   // when the wrong act happened
	past     recording.Facts // the facts until then
	upto     recording.Facts // past, with the trigger
	trigger  *recording.Fact // the fact that violated the rule; nil if no fact did
	part     part            // the partition of the violation
	memberID string          // the group member of the wrong act
	faults   []int           // told faults, as indices of Changes
	found    []Step          // possible steps
	did      string
	should   string
	promise  string
	name     string // of the violation, if the rule has a name for several kinds
	only     bool   // found has all steps that matter
}

// part is a partition name in its parts.
type part struct {
	name, topic string
	number      int32
}

func partOf(name string) part {
	topic, number := plan.SplitPartition(name)
	return part{name, topic, number}
}

func (p part) is(tp *view.TP) bool { return tp.Partition == p.number && tp.Topic == p.topic }

func nameOf(tp *view.TP) string { return fmt.Sprintf("%s-%d", tp.Topic, tp.Partition) }

func newTeller(r *recording.Recording, v checks.Violation) *teller {
	if v.Seq >= 0 && v.Seq < int64(len(r.History)) && r.History[v.Seq].Group > 0 {
		v.Group = r.GroupName(r.History[v.Seq].Group)
	}
	index := r.Index()
	if x := index.Record(v.Record); v.Partition == "" && x != nil {
		v.Partition = x.Partition.Name
	}
	t := &teller{r: r, index: index, v: v, at: v.At, part: partOf(v.Partition)}
	t.move(v.At)
	for i := len(t.past) - 1; i >= 0 && r.Facts[i].At == v.At && v.Fact != ""; i-- {
		if f := &r.Facts[i]; f.Fact.FactName() == v.Fact && (v.Node == 0 || f.Node == v.Node || committedMetadata(f.Fact)) && t.about(f) {
			t.trigger, t.past, t.upto = f, r.Facts[:i], r.Facts[:i+1]
			break
		}
	}
	return t
}

// narrator returns a teller for a story without a violation, which has the whole run as its past.
func narrator(r *recording.Recording, partition, group string) *teller {
	return newTeller(r, checks.Violation{At: math.MaxInt64 - 1, Offset: -1, Partition: partition, Group: group})
}

// partition returns the past of the story's partition.
func (t *teller) partition() recording.Facts { return t.past.Of(t.part.name) }

// replica returns the past of that partition on the node of the violation.
func (t *teller) replica() recording.Facts { return t.partition().On(t.v.Node) }

// committedMetadata reports whether every node emits a fact: it is not about the node that does.
func committedMetadata(f engine.Fact) bool {
	switch f.(type) {
	case view.PartitionRegistered, view.BrokerRegistered:
		return true
	}
	return false
}

// move sets the time of the wrong act, if the violation has that of an earlier event.
func (t *teller) move(at clock.Instant) {
	t.at, t.past = at, t.r.Facts.Until(at)
	t.upto = t.past
}

// about reports whether a fact names the partition of the violation, if it names one at all.
func (t *teller) about(f *recording.Fact) bool {
	p, names := f.Fact.(view.PartitionFact)
	return !names || t.part.name == "" || t.part.is(new(p.About()))
}

// tell adds a possible step.
func (t *teller) tell(weight int, at clock.Instant, node int32, format string, args ...any) {
	text := t.sentence(fmt.Sprintf(format, args...))
	if slices.ContainsFunc(t.found, func(c Step) bool {
		return c.Text == text && at.Sub(c.At) < 100*clock.Millisecond && c.At.Sub(at) < 100*clock.Millisecond
	}) {
		return
	}
	t.found = append(t.found, Step{At: at, Node: t.node(node), Text: text, Partition: t.v.Partition, Group: t.v.Group, weight: weight})
}

// sentence is the function sentence, which leaves the names of clients as they are.
func (t *teller) sentence(s string) string {
	first, _, _ := strings.Cut(s, " ")
	first = strings.TrimSuffix(first, "'s")
	own := slices.ContainsFunc(t.r.Plan.Clients, func(c plan.Client) bool { return c.Name == first })
	for _, name := range t.r.Nodes { // unordered: any of them
		own = own || name == first
	}
	if own {
		return strings.TrimSuffix(s, ".") + "."
	}
	return sentence(s)
}

// chosen returns the n most important steps, in the order in which they happened.
func (t *teller) chosen(n int) []Step {
	return strongest(t.found, n)
}

// lastRequests returns the last n requests since a time that match, the latest one first.
func (t *teller) lastRequests(n int, from clock.Instant, match func(recording.Request) bool, apis ...kmsg.Key) []recording.Request {
	list := xslices.Filter(t.r.Requests(from, t.at, apis...), match)
	slices.Reverse(list)
	return list[:min(n, len(list))]
}

// seesLogs reports whether the run knows the content of the partition logs. That needs Kafka's log format.
func (t *teller) seesLogs() bool { return t.r.Plan.Engine == nil || t.r.Plan.Engine.KafkaLogs }

// isClient reports whether a node is a client, and none that belongs to the run itself.
func (t *teller) isClient(id int32) bool { return id > t.r.Plan.Brokers && t.r.Name(id) != "" }

// culprit is the node of the wrong act.
func (t *teller) culprit() string { return t.node(cmp.Or(t.v.Node, t.v.Client)) }

// node returns the name of a node as the plan writes it.
func (t *teller) node(id int32) string { return t.r.Name(id) }

// client names a client in a sentence.
func (t *teller) client(id int32) string { return cmp.Or(t.r.Name(id), "a client") }

// member names a group member by its client.
func (t *teller) member(id string) string {
	if name := t.r.Name(t.r.Member(id)); name != "" {
		return name
	}
	if id == "" {
		return "an admin client"
	}
	return "member " + short(id)
}

// producer names a producer by its client.
func (t *teller) producer(id int64, epoch int16) string {
	return cmp.Or(t.r.Name(t.r.Producer(id, epoch)), fmt.Sprintf("producer id %d", id))
}

var uuid = regexp.MustCompile(`-[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f-]{20,}$`)

// short removes the random part of a member id.
func short(id string) string { return uuid.ReplaceAllString(id, "") }

// reason returns the sentence of the violation with the names of the plan.
func (t *teller) reason() string { return t.sentence(t.v.Sentence().With(t.nameOf)) }

// nameOf implements checks.Names.
func (t *teller) nameOf(value any, text string) string {
	switch x := value.(type) {
	case string:
		return t.quoted(x)
	case []string:
		return chosen(len(x) == 0, text, enumerate(xslices.Map(x, t.quoted)))
	case []int32:
		return chosen(len(x) == 0, text, brokers(x))
	case checks.Member:
		return t.member(string(x))
	case checks.Client:
		return cmp.Or(t.r.Name(int32(x)), text)
	case checks.Session:
		return cmp.Or(t.r.Name(t.v.Client), text)
	case checks.Producer:
		return cmp.Or(t.r.Name(t.r.Producer(x.ID, x.Epoch)), text)
	case checks.ProducerID:
		return cmp.Or(t.r.Name(t.r.Producer(int64(x), math.MaxInt16)), text)
	case checks.Sequences:
		return chosen(x.First == x.Last, fmt.Sprint("sequence number ", x.First), text)
	case checks.PartitionByID:
		if topic := t.r.Topic(x.Topic); topic != "" {
			return plan.PartitionName(topic, x.Partition)
		}
	case checks.Citation:
		return ""
	}
	return text
}

// quoted returns a name without quotes, or the client that has used it as its member id.
func (t *teller) quoted(name string) string {
	if uuid.MatchString(name) || t.r.Member(name) != 0 {
		return t.member(name)
	}
	return name
}

var name = regexp.MustCompile(`^[a-z]*[0-9-]`) // n2, c9, t-0

// sentence begins with a capital letter, unless the first word is a name, and ends with a full stop.
func sentence(s string) string {
	if s == "" {
		return s
	}
	if first, _, _ := strings.Cut(s, " "); !name.MatchString(first) {
		s = strings.ToUpper(s[:1]) + s[1:]
	}
	return strings.TrimSuffix(s, ".") + "."
}

// brokers lists brokers: n1, n2 and n3.
func brokers(ids []int32) string {
	return enumerate(xslices.Map(ids, func(id int32) string { return fmt.Sprintf("n%d", id) }))
}

func enumerate(list []string) string { return cmp.Or(phrase.List(list, "and"), "nobody") }
