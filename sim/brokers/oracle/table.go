package oracle

import (
	"cmp"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/internal/kafka/wire"
	"trial/sim"
	"trial/sim/cluster/plan"
)

// Table has the responses of an engine that differ from those of Kafka. Its JSON keys must not change.
type Table struct {
	Requests    int       `json:"requests"`
	Compared    int       `json:"compared"`
	Differing   int       `json:"differing"`
	Rows        []Row     `json:"differences"`
	NotCompared []Skipped `json:"notCompared"`
	Ended       []string  `json:"ended,omitempty"` // why the engine has ended during a recording
}

// Row is one kind of difference: a field of an API, and for an error code both values.
type Row struct {
	API     string `json:"api"`
	Field   string `json:"field"`
	Times   int    `json:"times"`
	Kafka   string `json:"kafka"`   // in the example
	Engine  string `json:"engine"`  // in the example
	Request string `json:"request"` // the shortest example
}

// Skipped counts the requests that were not compared for one reason.
type Skipped struct {
	Why      string   `json:"why"`
	Requests int      `json:"requests"`
	APIs     []string `json:"apis,omitempty"` // if the engine lacks them or their versions
}

// Add sends the requests of a recording to an engine, and adds the results. nil is Trial's own.
func (t *Table) Add(rec *Recording, e *plan.Engine) error {
	r := newOtherReplay(rec)
	ended, err := r.run(e)
	if err != nil {
		return err
	}
	if ended != "" {
		t.Ended = xslices.AppendNew(t.Ended, ended)
	}
	diverged := map[int]state{} // by sequence
	for _, i := range r.order() {
		x := r.Exchanges[i]
		u, kafka, why := useOf(x.Key()), x.Decode(x.Outcome), r.skipped[i]
		var own kmsg.Response
		if why == "" {
			own = r.sent[i].Decode(r.outcomes[i])
		}
		diverges := mayHaveChanged(kafka) && !x.Closed || why == "" && mayHaveChanged(own)
		switch {
		case why != "":
		case ended != "" && own == nil:
			why = afterEnd
		case diverged[x.Sequence]&u.reads != 0, u.reads&topics != 0 && r.lacksTopic(x):
			why = otherState
		case slices.Contains(r.Deviating, i), slices.Contains(codesOf(kafka), kerr.UnknownServerError.Code), x.Took == 0 && r.outcomes[i].Took > otherDelay:
			why = incidental // in the last case, the recording has ended while both were waiting
		case slices.ContainsFunc(append(codesOf(kafka), codesOf(own)...), isLimit):
			why, diverges = byConfig, diverges && !slices.Equal(codesOf(kafka), codesOf(own))
		default:
			rows, changes := r.rows(i, kafka, own)
			diverges = changes && !r.repaired[i]
			t.addRows(rows)
		}
		t.count(x.Key(), why)
		if diverges {
			diverged[x.Sequence] |= u.writes
		}
	}
	slices.SortStableFunc(t.Rows, func(a, b Row) int { return cmp.Or(cmp.Compare(a.API, b.API), b.Times-a.Times) })
	slices.SortStableFunc(t.NotCompared, func(a, b Skipped) int { return b.Requests - a.Requests })
	return nil
}

func isLimit(code int16) bool {
	return code == kerr.GroupMaxSizeReached.Code || code == kerr.InvalidSessionTimeout.Code
}

func (t *Table) count(key kmsg.Key, why string) {
	t.Requests++
	if why == "" {
		t.Compared++
		return
	}
	s := xslices.FindOrAdd(&t.NotCompared, Skipped{Why: why}, func(s *Skipped) bool { return s.Why == why })
	s.Requests++
	if why == lacksAPI || why == lacksVersion {
		s.APIs = xslices.Union(s.APIs, []string{key.Name()})
	}
}

// whole is the field of a response that one side has not given.
const whole = "(response)"

func (r Row) isCode() bool { return strings.HasSuffix(r.Field, "ErrorCode") || r.Field == whole }

func (r Row) like(o Row) bool {
	return r.API == o.API && r.Field == o.Field && (!r.isCode() || r.Kafka == o.Kafka && r.Engine == o.Engine)
}

// addRows adds the differences of one response.
func (t *Table) addRows(rows []Row) {
	t.Differing += min(len(rows), 1)
	for _, row := range rows {
		kept := xslices.FindOrAdd(&t.Rows, row, func(o *Row) bool { return o.like(row) })
		kept.Times++
		if len(row.Request) < len(kept.Request) {
			kept.Kafka, kept.Engine, kept.Request = row.Kafka, row.Engine, row.Request
		}
	}
}

// element matches the identity of an element in a path, up to the next field.
var element = regexp.MustCompile(`\[.*?\](\.[A-Z]|$)`)

// otherDelay is by how much the delays of two responses must differ to count. A sync or a flush takes less.
const otherDelay = 500 * clock.Millisecond

// rows returns the differences of one response, and whether they show different states. If the error codes differ, it
// compares no other field.
func (r *otherReplay) rows(i int, kafka, own kmsg.Response) (rows []Row, diverges bool) {
	x, sent := r.Exchanges[i], r.sent[i]
	plain := strings.NewReplacer(Suffix(x.Sequence), "")
	add := func(field, kafka, own string) {
		row := Row{API: x.Key().Name(), Field: field, Kafka: plain.Replace(kafka), Engine: plain.Replace(own)}
		if !slices.ContainsFunc(rows, row.like) {
			_, req := sent.request()
			row.Request = plain.Replace(show(reflect.ValueOf(req)))
			rows = append(rows, row)
		}
	}
	if kafka == nil || own == nil {
		if a, b := reaction(x, kafka), reaction(sent, own); a != b {
			add(whole, a, b)
		}
		return rows, rows != nil
	}
	diverges = succeeded(kafka) != succeeded(own)
	if a, b := reaction(x, kafka), reaction(sent, own); a != b {
		add("ErrorCode", a, b)
		return rows, diverges || mayHaveChanged(kafka) || mayHaveChanged(own)
	}
	replaceNumbers(reflect.ValueOf(own), "", r.ids.toKafka)
	version := min(kafka.GetVersion(), own.GetVersion())
	r.compareFields(r.fieldsIn(kafka, version, x), r.fieldsIn(own, version, x), func(path, a, b string) {
		field := strings.TrimPrefix(element.ReplaceAllString(path, "$1"), ".")
		switch {
		case strings.HasSuffix(field, "ErrorCode"):
			add(field, codeNames(a), codeNames(b))
		case isChoice(x.Key(), field):
			diverges = true
		case !succeeded(kafka), isClock(a) && isClock(b): // no client reads the fields beside an error
		default:
			add(field, a, b)
			diverges = diverges || slices.ContainsFunc(strings.Split(field, "."), func(f string) bool { return slices.Contains(stateFields, f) })
		}
	})
	if max(x.Took-sent.Took, sent.Took-x.Took) > otherDelay {
		add(delay[1:], fmt.Sprint(x.Took.Ms(), " ms"), fmt.Sprint(sent.Took.Ms(), " ms"))
		diverges = true
	}
	return rows, diverges
}

// fieldsIn returns the fields that a response has in a version.
func (r *otherReplay) fieldsIn(resp kmsg.Response, version int16, x *Exchange) *fields {
	if resp.GetVersion() != version {
		r.completeTopics(resp)
		resp.SetVersion(version)
		older := x.Key().Response()
		older.SetVersion(version)
		_ = older.ReadFrom(resp.AppendTo(nil)) // kmsg reads what it has written
		resp = older
	}
	r.normalize(resp)
	return fieldsOf(resp, x.Sequence)
}

// reaction names the errors of a response, or says why there is none.
func reaction(x *Exchange, resp kmsg.Response) string {
	switch {
	case x.Closed:
		return closed
	case x.Response == nil:
		return noResponse
	case resp == nil:
		return "a malformed response"
	}
	errs := xslices.Filter(xslices.Union(codesOf(resp)), func(code int16) bool { return code != 0 })
	return cmp.Or(strings.Join(xslices.Map(errs, wire.ErrorName), " and "), noError)
}

const noError = "no error"

var code = regexp.MustCompile(`-?\d+`)

func codeNames(value string) string {
	return code.ReplaceAllStringFunc(value, func(number string) string {
		n, _ := strconv.ParseInt(number, 10, 16) // it was formatted from an int16
		if n == 0 {
			return noError
		}
		return wire.ErrorName(int16(n))
	})
}

// isClock reports whether a value is a reading of the wall clock during a run. The two runs begin at different times.
func isClock(value string) bool {
	ms, _ := strconv.ParseInt(value, 10, 64) // no number is no time
	return ms > sim.DefaultEpochMs+clock.Second.Ms() && ms < sim.DefaultEpochMs+clock.Hour.Ms()
}
