package oracle

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/clock"
	"trial/internal/data/xslices"
	"trial/internal/kafka/wire"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/world"
)

// otherPlan is one node on a fast network, as in the recordings. Its topic shows when the node is ready.
const otherPlan = `plan 2
for 300s
brokers 1
net latency=0.00002s bytes.per.ms=1000000 tcp.timeout=15s
disk latency=0.000002s sync=0.000002s bytes.per.ms=1000000
topic ` + readyTopic + ` partitions=1 replicas=1
client c1 producer partitions=1 rate=1
`

const (
	readyTopic  = "ready"
	readyWithin = 2 * clock.Minute
	// createdWithin is the time after which the engine must know a new topic. The next request of its sequence comes later.
	createdWithin = 400 * clock.Millisecond
)

// otherReplay sends the requests of a recording to another engine. That engine chooses its own ids, and may lack APIs and versions.
type otherReplay struct {
	replay
	*Converter
	client Client
	node   *world.ManualClient
	asked  int // the number of its own requests

	offers   map[kmsg.Key]kmsg.ApiVersionsResponseApiKey
	sent     []*Exchange  // by the index of the exchange, as the engine has got it; nil if it has not
	skipped  []string     // why not
	repaired map[int]bool // exchanges whose topics were created by a second request
	missing  []Topic      // that the engine has not created

	topicIDs         map[[16]byte][16]byte // by those of Kafka
	members, ofKafka map[string]string     // member ids by those of Kafka, and the reverse
}

func newOtherReplay(rec *Recording) *otherReplay {
	n := len(rec.Exchanges)
	return &otherReplay{
		replay: replay{Recording: rec, ids: newIDs(), outcomes: make([]Outcome, n)}, offers: map[kmsg.Key]kmsg.ApiVersionsResponseApiKey{},
		sent: make([]*Exchange, n), skipped: slices.Repeat([]string{afterEnd}, n), repaired: map[int]bool{},
		Converter: NewConverter(rec.Topics), topicIDs: map[[16]byte][16]byte{}, members: map[string]string{}, ofKafka: map[string]string{},
	}
}

// planFor returns the plan for an engine, with the configs that Kafka had.
func (r *otherReplay) planFor(e *plan.Engine) (plan.Plan, error) {
	p, err := plan.ParsePlan(otherPlan)
	if err != nil {
		return p, err
	}
	p.Seed, p.Clients, p.Txn = r.Seed, nil, 2
	for _, name := range slices.Sorted(maps.Keys(r.Settings)) {
		with := p.Clone()
		with.Set(name, r.Settings[name])
		if with.Validate() == nil { // the others follow from the lines of a plan
			p = with
		}
	}
	p.SetEngine(e)
	if e != nil {
		p.FitEngine()
	} else {
		p.ELR = true
	}
	return p, p.Validate()
}

// run sends all requests. It returns why the engine has ended early, or "", and an error if it has not even begun.
func (r *otherReplay) run(e *plan.Engine) (ended string, err error) {
	p, err := r.planFor(e)
	if err != nil {
		return "", err
	}
	r.client.to = e
	s := run.Open(p, run.RunOptions{BlackBox: true})
	defer s.Abandon()
	err = r.prepare(s)
	if err != nil {
		return "", err
	}
	shift, created, hasPeers := max(s.Now().Sub(r.Exchanges[0].At), 0), r.Topics, false
	for i, x := range r.Exchanges {
		hasPeers = hasPeers || x.Request != nil && x.Key() == kmsg.BrokerRegistration && x.Controller && succeeded(x.Decode(x.Outcome))
		if hasPeers {
			r.skipped[i] = betweenNodes
			continue
		}
		err = s.RunTo(x.At.Add(shift))
		if err != nil {
			return err.Error(), nil
		}
		for ; len(created) > 0 && created[0].At.Add(createdWithin) <= x.At; created = created[1:] {
			r.learnTopic(created[0])
		}
		r.send(i)
	}
	err = s.RunTo(s.Now().Add(r.longestWait()))
	if err != nil {
		return err.Error(), nil
	}
	return "", nil
}

func (r *otherReplay) longestWait() (most clock.Duration) {
	for i, x := range r.Exchanges {
		if r.sent[i] != nil {
			most = max(most, x.Took)
		}
	}
	return most + clock.Second
}

// prepare waits for the engine, and asks for its versions.
func (r *otherReplay) prepare(s *run.Stage) error {
	err := s.AwaitReady(readyWithin)
	if err != nil {
		return fmt.Errorf("the recordings need a cluster of one node, which does not get ready: %w", err)
	}
	r.node = run.AddRawClient(s, "oracle", &r.client)
	r.ask(&kmsg.ApiVersionsRequest{}, func(resp kmsg.Response) {
		for _, api := range resp.(*kmsg.ApiVersionsResponse).ApiKeys {
			if api.MaxVersion >= 0 {
				r.offers[kmsg.Key(api.ApiKey)] = api
			}
		}
		if api, has := r.offers[kmsg.InitProducerID]; has { // this takes the id 0, which cannot be paired
			r.ask(&kmsg.InitProducerIDRequest{Version: api.MinVersion, ProducerID: -1, ProducerEpoch: -1}, func(kmsg.Response) {})
		}
	})
	err = s.RunTo(s.Now().Add(clock.Second))
	if err == nil && len(r.offers) == 0 {
		return errors.New("the broker has not answered ApiVersions of version 0")
	}
	return err
}

// ask sends a request that is not in the recording. It calls done if there is a response.
func (r *otherReplay) ask(req kmsg.Request, done func(kmsg.Response)) {
	r.asked++
	x := &Exchange{Conn: Conn{Sequence: -r.asked}, Request: wire.AppendRequest(nil, req, 0, new("c"))}
	r.node.Call(func() {
		r.client.Send(x.Conn, x.Request, func(o Outcome) {
			r.node.Call(func() { r.client.Send(x.Conn, nil, nil) })
			if resp := x.Decode(o); resp != nil {
				done(resp)
			}
		})
	})
}

// learnTopic asks for the id of a topic. It asks for all, because some brokers create each topic that a request names.
func (r *otherReplay) learnTopic(t Topic) {
	req := kmsg.NewPtrMetadataRequest()
	req.Version = min(r.offers[kmsg.Metadata].MaxVersion, req.MaxVersion())
	r.ask(req, func(resp kmsg.Response) {
		own := xslices.Find(resp.(*kmsg.MetadataResponse).Topics, func(o *kmsg.MetadataResponseTopic) bool { return o.Topic != nil && *o.Topic == t.Name })
		if own == nil {
			r.missing = append(r.missing, t)
		} else if own.TopicID != [16]byte{} {
			r.topicIDs[t.ID], r.topicNames[own.TopicID] = own.TopicID, t.Name
		}
	})
}

// lacksTopic reports whether only Kafka has created a topic of a sequence before a request, for example automatically.
func (r *otherReplay) lacksTopic(x *Exchange) bool {
	suffix := Suffix(x.Sequence)
	return slices.ContainsFunc(r.missing, func(t Topic) bool { return t.At < x.At && strings.Contains(t.Name, suffix) })
}

func (r *otherReplay) send(i int) {
	x := r.Exchanges[i]
	if x.Request == nil {
		r.node.Call(func() { r.client.Send(x.Conn, nil, nil) })
		return
	}
	h, req := x.request()
	r.skipped[i] = r.adapt(x, req)
	if r.skipped[i] != "" {
		return
	}
	own := &Exchange{Conn: x.Conn, At: x.At, Request: wire.AppendRequest(nil, req, h.CorrelationID, h.ClientID)}
	r.sent[i] = own
	r.node.Call(func() {
		r.client.Send(x.Conn, own.Request, func(o Outcome) {
			own.Outcome, r.outcomes[i] = o, o
			r.ids.pair(x.Key(), x.Decode(x.Outcome), own.Decode(o))
			if kafka, id := x.memberID(), own.memberID(); kafka != "" && id != "" && r.members[kafka] == "" {
				r.members[kafka], r.ofKafka[id] = id, kafka
			}
			if create, is := req.(*kmsg.CreateTopicsRequest); is && succeeded(x.Decode(x.Outcome)) && !succeeded(own.Decode(o)) {
				r.createPlain(i, create)
			}
		})
	})
}

// createPlain creates refused topics without their configs, so that the rest of their sequence can be compared.
func (r *otherReplay) createPlain(i int, req *kmsg.CreateTopicsRequest) {
	for k := range req.Topics {
		req.Topics[k].Configs = nil
	}
	r.ask(req, func(resp kmsg.Response) { r.repaired[i] = succeeded(resp) })
}
