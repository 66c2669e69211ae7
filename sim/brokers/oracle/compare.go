package oracle

import (
	"bytes"
	"cmp"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/sim"
)

// tolerance is by how much the delays of two responses, and the times in them, may differ.
const tolerance = 110 * clock.Millisecond

// Result is the result of a replay.
type Result struct {
	Requests    int
	Compared    map[kmsg.Key]int // the others come after a difference that has ended their sequence
	Waited      int              // compared requests whose response Kafka has delayed by more than tolerance
	Deviations  map[string]int   // responses by the reason for their difference
	Deviating   []int            // the indexes of their exchanges
	Differences []*Difference    // without a reason; at most one of each sequence
}

func (r *Result) String() string {
	compared := 0
	for _, n := range r.Compared {
		compared += n
	}
	return fmt.Sprintf("%d of %d requests compared, %d with a wait; %d known deviations, %d other differences", compared, r.Requests, r.Waited, len(r.Deviating), len(r.Differences))
}

// Difference is a field in which two responses differ.
type Difference struct {
	*Exchange
	Path         string // empty if an engine has not responded
	Kafka, Trial string

	replay *replay
	index  int
}

// The path of the delay, and the values for what is missing.
const (
	delay      = ".(delay)"
	absent     = "absent"
	closed     = "closes the connection"
	noResponse = "no response"
)

func (d *Difference) String() string {
	return fmt.Sprintf("seed %d, sequence %d, at %v: %s v%d %s: Kafka: %.300s, Trial: %.300s", d.replay.Seed, d.Sequence, d.At, d.Key().Name(), d.version(), d.Path, d.Kafka, d.Trial)
}

// History lists the requests of the sequence up to the response that differs, with Kafka's responses.
func (d *Difference) History() string {
	var b strings.Builder
	own := d.own()
	for _, x := range d.earlier() {
		if x.Request == nil {
			fmt.Fprintf(&b, "  %v %s disconnects\n", x.At, x.Name)
			continue
		}
		_, req := x.request()
		fmt.Fprintf(&b, "  %v %s %s %.900s -> %.900s after %d ms\n", x.At, x.Name, x.Key().Name(), show(reflect.ValueOf(req)), x.describe(x.Outcome), x.Took.Ms())
	}
	fmt.Fprintf(&b, "  Trial at %v: %.900s after %d ms", d.At, d.describe(own), own.Took.Ms())
	return strings.ReplaceAll(b.String(), Suffix(d.Sequence), "")
}

func (x *Exchange) describe(o Outcome) string {
	switch resp := x.Decode(o); {
	case resp != nil:
		return show(reflect.ValueOf(resp))
	case o.Closed:
		return closed
	case o.Response == nil:
		return noResponse
	}
	return fmt.Sprintf("malformed: %x", o.Response)
}

// compare compares the outcomes in the order in which they have come. A response that waits may depend on later requests.
func (r *replay) compare() *Result {
	res := &Result{Compared: map[kmsg.Key]int{}, Deviations: map[string]int{}}
	order := r.order()
	res.Requests = len(order)
	ended := map[int]bool{}
	for _, i := range order {
		x := r.Exchanges[i]
		if ended[x.Sequence] {
			continue
		}
		res.Compared[x.Key()]++
		if x.Took > tolerance {
			res.Waited++
		}
		ended[x.Sequence] = res.add(r.differences(i))
	}
	return res
}

// order returns the indexes of the requests that count, by the times of their outcomes.
func (r *replay) order() []int {
	var order []int
	for i, x := range r.Exchanges {
		if x.Request != nil && x.Sequence != preparation {
			order = append(order, i)
		}
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(r.firstOutcome(a), r.firstOutcome(b)) })
	return order
}

// firstOutcome returns when the first of the two engines has reacted to a request.
func (r *replay) firstOutcome(i int) clock.Instant {
	kafka, trial := r.Exchanges[i].Took, r.outcomes[i].Took
	return r.Exchanges[i].At.Add(cmp.Or(min(kafka, trial), kafka, trial))
}

// add adds the differences of one response, and reports whether the engines may have different states now.
func (r *Result) add(list []*Difference) (ends bool) {
	var unknown *Difference
	var known *deviation
	for _, d := range list {
		switch v := deviationOf(d); {
		case v == nil:
			unknown = cmp.Or(unknown, d)
		case v.ends:
			r.Deviations[v.why]++
			r.Deviating = append(r.Deviating, d.index)
			return true
		default:
			known = v
		}
	}
	if unknown != nil {
		r.Differences = append(r.Differences, unknown)
	} else if known != nil {
		r.Deviations[known.why]++
		r.Deviating = append(r.Deviating, list[0].index)
	}
	return unknown != nil
}

func (r *replay) differences(i int) (list []*Difference) {
	x, own := r.Exchanges[i], r.outcomes[i]
	report := func(path, kafka, trial string) { list = append(list, &Difference{x, path, kafka, trial, r, i}) }
	if x.Closed != own.Closed || !bytes.Equal(x.Response, own.Response) {
		kafka, trial := x.Decode(x.Outcome), x.Decode(own)
		if kafka == nil || trial == nil {
			report("", x.describe(x.Outcome), x.describe(own))
			return list
		}
		replaceNumbers(reflect.ValueOf(trial), "", r.ids.toKafka)
		maskUnusedIDs(kafka, trial)
		r.compareFields(fieldsOf(kafka, x.Sequence), fieldsOf(trial, x.Sequence), report)
	}
	if max(x.Took-own.Took, own.Took-x.Took) > tolerance {
		report(delay, x.Took.String(), own.Took.String())
	}
	return list
}

// maskUnusedIDs replaces the random ids in a response that only validates topics. Those of created topics are equal anyway.
func maskUnusedIDs(both ...kmsg.Response) {
	for _, resp := range both {
		if created, ok := resp.(*kmsg.CreateTopicsResponse); ok {
			for i := range created.Topics {
				if t := &created.Topics[i]; t.TopicID != [16]byte{} {
					t.TopicID = [16]byte{1}
				}
			}
		}
	}
}

func (r *replay) compareFields(kafka, trial *fields, report func(path, kafka, trial string)) {
	var missing []string // structs and lists that one response lacks; their parts are no further differences
	for i, path := range slices.Concat(kafka.paths, trial.paths) {
		k, t := cmp.Or(kafka.values[path], absent), cmp.Or(trial.values[path], absent)
		inside := func(outer string) bool {
			return strings.HasPrefix(path, outer+".") || strings.HasPrefix(path, outer+"[")
		}
		if k == t || i >= len(kafka.paths) && k != absent || slices.ContainsFunc(missing, inside) || r.equivalent(path, k, t) {
			continue
		}
		if k == present || t == present {
			missing = append(missing, path)
		}
		report(path, k, t)
	}
}

var (
	digits = regexp.MustCompile(`\d+`)
	// randomID matches the id that an engine has drawn for a member before it refused it.
	randomID = regexp.MustCompile(`[ "][\w-]{22}[ ."]`)
)

// equivalent reports whether two values differ only in times of the run, or in the ids of a message.
func (r *replay) equivalent(path, kafka, trial string) bool {
	message := strings.HasSuffix(path, "Message")
	if message {
		kafka, trial = randomID.ReplaceAllString(kafka, " ID "), randomID.ReplaceAllString(trial, " ID ")
	}
	same := func(a, b string) bool {
		k, _ := strconv.ParseInt(a, 10, 64) // a number that is too long is no time and no id
		t, _ := strconv.ParseInt(b, 10, 64)
		ofRun := k > sim.DefaultEpochMs && k <= sim.DefaultEpochMs+clock.Duration(r.End).Ms()
		return a == b || ofRun && max(k-t, t-k) <= 2*tolerance.Ms() || message && t > 0 && r.ids.toTrial[number{producerID, k}] == t
	}
	return slices.Equal(digits.Split(kafka, -1), digits.Split(trial, -1)) && slices.EqualFunc(digits.FindAllString(kafka, -1), digits.FindAllString(trial, -1), same)
}
