package interop

import (
	"fmt"
	"reflect"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/requests"
	"trial/internal/kafka/wire"
)

// lane runs sequences on both clusters, one after the other.
type lane struct {
	kafka, trial *side
	secure       *security // with the user of this lane; nil: no authentication
	patient      bool      // wait until all parts of a broker have the new metadata, because a difference in a first run may be caused by timing
	terms        [2]int32  // epochs of the controller quorums at the start of the last patient sequence
	pairs        pairs
	spent        time.Duration        // duration of the last sequence since a member joined a group, without the waiting time of JoinGroup
	topics       []string             // topics that sequences may have created
	log          func(string, ...any) // prints requests and responses; nil: no output
}

func (l *lane) sides() [2]*side { return [2]*side{l.kafka, l.trial} }

// run sends the requests of a sequence that keep selects. It stops at the first difference
// without a known reason and returns it. count is called for every request with its
// differences.
func (l *lane) run(steps []*step, ns string, keep func(int) bool, count func(*step, []difference)) *difference {
	l.pairs = pairs{byKafka: map[string]string{}, byTrial: map[string]string{}}
	for _, s := range l.sides() {
		s.begin()
	}
	defer l.cleanUp(ns)
	if l.patient {
		l.terms = l.awaitControllers()
	}
	l.spent = 0
	joined := false
	for _, st := range steps {
		if !keep(st.number) {
			continue
		}
		began := time.Now()
		found := l.step(st, ns)
		join := st.req.Key() == kmsg.JoinGroup.Int16()
		if joined = joined || join || st.req.Key() == kmsg.ConsumerGroupHeartbeat.Int16(); joined && !join {
			l.spent += time.Since(began)
		}
		if count != nil {
			count(st, found)
		}
		for _, d := range found {
			if why := explained(d); why == nil {
				return &d
			} else if why.ends != nil && why.ends(d) {
				return nil
			}
		}
	}
	return nil
}

// late reports whether timing may have caused a difference in the last patient sequence. Either
// it was so slow that a member may have expired on one side only, or a controller was elected
// meanwhile. Kafka's controller resigns after each exception that its code does not expect.
func (l *lane) late() bool {
	return l.spent > requests.RebalanceMs/3*time.Millisecond || l.terms != l.awaitControllers()
}

// awaitControllers waits until both sides have an active controller, and returns the epochs of
// their quorums.
func (l *lane) awaitControllers() (terms [2]int32) {
	for i, s := range l.sides() {
		terms[i] = s.awaitController()
	}
	return terms
}

// outcome is the reaction of a side to a request: a response, or a description of what
// happened instead.
type outcome struct {
	resp    kmsg.Response
	instead string
}

// step sends one request to both sides and compares the responses.
func (l *lane) step(st *step, ns string) (found []difference) {
	var out [2]outcome
	silent := isSilent(st)
	for i, s := range l.sides() {
		if err := s.at(st).send(st.frame(s)); err != nil {
			s.at(st).hangUp()
			out[i].instead = closedConn
		}
	}
	for i, s := range l.sides() {
		if out[i].instead == "" {
			out[i] = s.outcome(st, silent)
		}
	}
	api := st.api()
	report := func(path, kafka, trial string) {
		found = append(found, difference{api, st.version, path, kafka, trial, st, l.kafka.known.anyOrder()})
	}
	for name, id := range l.kafka.topics { // unordered: each is a separate pair
		l.pairs.same(fmt.Sprintf("%x", id), fmt.Sprintf("%x", l.trial.topics[name]))
	}
	kafka, trial := reader{api, ns, l.pairs.byKafka, true, l.kafka.user.account}.outcome(out[0]), reader{api, ns, l.pairs.byTrial, false, l.kafka.user.account}.outcome(out[1])
	st.refused = kafka.refuses()
	if l.log != nil {
		l.log("%s\n  Kafka %s\n  Trial %s", st, kafka, trial)
	}
	if out[0].resp != nil && out[1].resp != nil {
		l.pairs.compare(kafka, trial, "", report)
	} else if out[0].instead != out[1].instead {
		report("", kafka.String(), trial.String())
	}
	l.await(st, out)
	return found
}

// await waits until both sides have applied the changes of a step.
func (l *lane) await(st *step, out [2]outcome) {
	for i, s := range l.sides() {
		if st.answered != nil && out[i].resp != nil {
			st.answered(s, out[i].resp)
		}
		if l.patient && goesOn(st.req) {
			s.awaitNextMetadata() // as a pause
			s.awaitNextMetadata()
		}
	}
	if mutates(st.req) || l.secure != nil && changesAccess(st.req) {
		for i, s := range l.sides() {
			switch req := st.req.(type) {
			case *kmsg.EndTxnRequest:
				s.awaitMarkers(req.TransactionalID)
			case *kmsg.InitProducerIDRequest:
				if req.TransactionalID != nil {
					s.awaitMarkers(*req.TransactionalID)
				}
			default:
				s.settle(st.req, out[i].resp)
			}
		}
		if l.patient {
			for _, s := range l.sides() {
				s.awaitNextMetadata()
			}
		}
	}
	if join, ok := st.req.(*kmsg.JoinGroupRequest); ok && l.patient {
		began := time.Now()
		for i, s := range l.sides() {
			if r, ok := out[i].resp.(*kmsg.JoinGroupResponse); ok && r.ErrorCode == 0 {
				s.awaitGroup(join.Group)
			}
		}
		l.spent += time.Since(began)
	}
}

// outcome converts a response to a tree. If there is none, the tree has the description
// instead.
func (r reader) outcome(o outcome) node {
	if o.resp == nil {
		return node{value: o.instead}
	}
	return r.tree(reflect.ValueOf(o.resp), "")
}

// outcome reads the response to a step.
func (s *side) outcome(st *step, silent bool) outcome {
	if silent { // the next request shows whether the connection is still open
		if s.at(st).ask(kmsg.NewPtrApiVersionsRequest()) == nil {
			return outcome{instead: closedConn}
		}
		return outcome{instead: "is silent"}
	}
	frame, instead := s.at(st).receiveWithin(limitOf(st.req))
	if frame == nil {
		return outcome{instead: instead}
	}
	resp := st.req.ResponseKind()
	_, err := wire.ParseResponse(frame, resp)
	if v, ok := resp.(*kmsg.ApiVersionsResponse); ok && err != nil {
		*v = kmsg.NewApiVersionsResponse()
		_, err = wire.ParseResponse(frame, resp)
	}
	if err != nil {
		return outcome{instead: fmt.Sprintf("%s%v: %.100x", badAnswer, err, frame)}
	}
	s.learn(resp)
	return outcome{resp: resp}
}

// isSilent reports whether the request has no response.
func isSilent(st *step) bool {
	r, ok := st.req.(*kmsg.ProduceRequest)
	return ok && r.Acks == 0 && st.version >= 3 && st.version <= 13
}

// cleanUpAfter is the number of sequences after which a lane deletes their topics.
const cleanUpAfter = 8

// cleanUp deletes the topics of the last sequences.
func (l *lane) cleanUp(ns string) {
	if l.secure != nil {
		l.removeAccess(ns)
	}
	for _, letter := range "abz" {
		l.topics = append(l.topics, string(letter)+"-"+ns)
	}
	if len(l.topics) < 3*cleanUpAfter {
		return
	}
	for _, s := range l.sides() {
		req := kmsg.NewPtrDeleteTopicsRequest()
		req.Version, req.TimeoutMillis, req.TopicNames = 5, 1000, l.topics
		s.control.ask(req)
	}
	l.topics = l.topics[:0]
}
