package serve

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"trial/engine/kafka"
	"trial/engine/kafka/ondemand"
)

// Rule injects an error, a delay or throttling into client requests that match all its conditions. Empty conditions
// match everything.
type Rule struct {
	API        string  `json:"api"` // Kafka's name, as in Produce
	Topic      string  `json:"topic,omitempty"`
	Partitions []int32 `json:"partitions,omitempty"`
	Client     string  `json:"client,omitempty"` // client id
	Group      string  `json:"group,omitempty"`
	Brokers    []int32 `json:"brokers,omitempty"`

	Error    string        `json:"error,omitempty"`    // Kafka's name, as in NOT_LEADER_OR_FOLLOWER
	Delay    time.Duration `json:"delay,omitempty"`    // of the response
	Throttle time.Duration `json:"throttle,omitempty"` // the throttle time in the response

	// Times is the number of requests that the rule affects, in the whole cluster; 0: all.
	Times int `json:"times,omitempty"`
	// Probability is the probability with which the rule affects a request, from 0 to 1; 0: always. Seed
	// determines which requests these are; 0: a random seed.
	Probability float64 `json:"probability,omitempty"`
	Seed        uint64  `json:"seed,omitempty"`
}

// RuleState is an installed rule, with the number of requests that it has affected.
type RuleState struct {
	ID int `json:"id"`
	Rule
	Applied int    `json:"applied"`           // number of affected requests
	Warning string `json:"warning,omitempty"` // why the rule may have no effect
}

// control has the rules and faults of a cluster.
type control struct {
	mu     sync.Mutex
	lastID int
	rules  []*activeRule
	faults []*activeFault
	timers []*timer // of faults that begin or end later
	heals  int      // number of calls of Heal
	closed bool

	watcher *timer // see watchStarts
}

type activeRule struct {
	state   RuleState
	turns   *sharedTurns
	compile *ondemand.Rule
}

// sharedTurns counts the requests of all brokers.
type sharedTurns struct {
	mu    sync.Mutex
	turns *ondemand.Turns
}

// Next implements ondemand.Chooser.
func (s *sharedTurns) Next() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.turns.Next()
}

// Over implements ondemand.Chooser.
func (s *sharedTurns) Over() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.turns.Over()
}

func (s *sharedTurns) count() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.turns.Count()
}

// Fail makes requests fail with Rule.Error. Parts of a request that the rule does not match succeed.
func (c *Cluster) Fail(r Rule) (RuleState, error) {
	if r.Error == "" {
		return RuleState{}, errors.New("the error is missing, as in NOT_LEADER_OR_FOLLOWER")
	}
	return c.addRule(r)
}

// Delay delays responses by Rule.Delay. The broker handles the request at once.
func (c *Cluster) Delay(r Rule) (RuleState, error) {
	if r.Delay <= 0 {
		return RuleState{}, errors.New("the delay is missing, as in 300ms")
	}
	return c.addRule(r)
}

// Throttle adds Rule.Throttle to responses and pauses the connections for this time, as a quota does.
func (c *Cluster) Throttle(r Rule) (RuleState, error) {
	if r.Throttle <= 0 {
		return RuleState{}, errors.New("the throttle time is missing, as in 300ms")
	}
	return c.addRule(r)
}

func (c *Cluster) addRule(r Rule) (RuleState, error) {
	r.Partitions, r.Brokers = slices.Clone(r.Partitions), slices.Clone(r.Brokers)
	x, warning, err := c.compile(&r)
	if err != nil {
		return RuleState{}, err
	}
	if r.Probability > 0 && r.Seed == 0 {
		r.Seed = rand.Uint64()>>12 + 1 // JSON numbers have 53 bits
	}
	perMillion := int64(math.Ceil(r.Probability * 1e6))
	turns := &sharedTurns{turns: ondemand.NewTurns(r.Times, perMillion, r.Seed)}
	x.Turns = turns
	c.control.mu.Lock()
	defer c.control.mu.Unlock()
	c.control.lastID++
	a := &activeRule{state: RuleState{ID: c.control.lastID, Rule: r, Warning: warning}, turns: turns, compile: x}
	c.control.rules = append(c.control.rules, a)
	c.installRules(c.IDs()...)
	return a.state, nil
}

// Rules returns all rules, including those that are used up.
func (c *Cluster) Rules() []RuleState {
	c.control.mu.Lock()
	defer c.control.mu.Unlock()
	list := make([]RuleState, len(c.control.rules))
	for i, a := range c.control.rules {
		list[i] = a.state
		list[i].Applied = a.turns.count()
	}
	return list
}

// ClearRules removes the rules with these ids, or all rules.
func (c *Cluster) ClearRules(ids ...int) error {
	c.control.mu.Lock()
	defer c.control.mu.Unlock()
	for _, id := range ids {
		if !slices.ContainsFunc(c.control.rules, func(a *activeRule) bool { return a.state.ID == id }) {
			return fmt.Errorf("no rule %d", id)
		}
	}
	c.control.rules = slices.DeleteFunc(c.control.rules, func(a *activeRule) bool { return len(ids) == 0 || slices.Contains(ids, a.state.ID) })
	c.installRules(c.IDs()...)
	return nil
}

// installRules gives brokers their rules. Those that are down get them later. The caller
// has locked c.control.
func (c *Cluster) installRules(ids ...int32) {
	for _, id := range ids {
		var list []*ondemand.Rule
		for _, a := range c.control.rules {
			if len(a.state.Brokers) == 0 || slices.Contains(a.state.Brokers, id) {
				list = append(list, a.compile)
			}
		}
		list = append(list, c.faultRules(id)...)
		_ = c.visit(id, func(b *kafka.Broker) { b.Disturb(list) })
	}
}
