package ondemand

import (
	"regexp"
	"slices"

	"trial/clock"
	"trial/engine"
)

// AnyAPI is the API of a rule for all requests.
const AnyAPI = -1

// Rule disturbs the requests that match all its conditions.
type Rule struct {
	API        int16 // key, or AnyAPI
	Topic      string
	Partitions []int32 // empty: all
	Client     string  // client id; it may be that of a broker
	Group      string
	Host       string // of the client. Such a rule skips the requests that cannot get its error; see CanGet
	Replicas   bool   // affects requests of other brokers, too
	NoClients  bool   // with Replicas: affects only requests of other brokers
	Listeners  Listeners

	Error       int16          // code; 0: none
	AfterEffect bool           // the request is handled, and the error replaces its success
	Delay       clock.Duration // of the response
	Throttle    clock.Duration // the throttle time in the response

	// Isolate makes the rule close the connections on which other nodes send requests. It has no other effect.
	Isolate bool

	Turns Chooser // nil: the rule affects all requests that match it
}

// Listeners are the listeners of a node on which a rule applies.
type Listeners uint8

// The sets of listeners.
const (
	BrokerListeners Listeners = iota
	ControllerListener
	AllListeners
)

// Has reports whether the set contains the listener of the controller, or else those of the broker.
func (l Listeners) Has(controller bool) bool {
	return l == AllListeners || controller == (l == ControllerListener)
}

// Chooser chooses some of the requests that match a rule.
type Chooser interface {
	// Next reports whether the rule affects the next request.
	Next() bool
	// Over reports whether the rule affects no further request.
	Over() bool
}

// brokerClient matches the client ids of brokers.
var brokerClient = regexp.MustCompile(`^broker-\d+-`)

// Matches reports whether a request can match, by its header.
func (x *Rule) Matches(api int16, client *string) bool {
	id := ""
	if client != nil {
		id = *client
	}
	switch {
	case x.API != api && x.API != AnyAPI:
		return false
	case x.Client != "":
		return x.Client == id
	case FromBroker(id):
		return x.Replicas
	}
	return !x.NoClients
}

// FromBroker reports whether a client id is that of a broker.
func FromBroker(client string) bool { return brokerClient.MatchString(client) }

// Covers reports whether a rule matches a partition.
func (x *Rule) Covers(topic string, partition int32) bool {
	return (x.Topic == "" || x.Topic == topic) && (len(x.Partitions) == 0 || slices.Contains(x.Partitions, partition))
}

// Affects reports whether the rule affects the next request that matches it.
func (x *Rule) Affects() bool { return x.Turns == nil || x.Turns.Next() }

// Over reports whether the rule affects no further request.
func (x *Rule) Over() bool { return x.Turns != nil && x.Turns.Over() }

// Turns is the Chooser with a limit and a probability.
type Turns struct {
	times      int
	perMillion int64
	random     *engine.Stream
	count      int
}

// NewTurns chooses as many requests as times says (0: no limit), each with a probability in millionths (0: always). The
// seed determines which ones.
func NewTurns(times int, perMillion int64, seed uint64) *Turns {
	return &Turns{times: times, perMillion: perMillion, random: engine.NewStream(seed, "on demand")}
}

// Next reports whether the next request is chosen.
func (t *Turns) Next() bool {
	if t.Over() || t.perMillion > 0 && !t.random.Chance(t.perMillion, 1_000_000) {
		return false
	}
	t.count++
	return true
}

// Count returns the number of chosen requests.
func (t *Turns) Count() int { return t.count }

// Over reports whether no more requests will be chosen.
func (t *Turns) Over() bool { return t.times > 0 && t.count >= t.times }
