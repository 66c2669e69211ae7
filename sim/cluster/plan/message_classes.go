package plan

import (
	"fmt"
	"slices"
	"strings"

	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
)

// AnswerSuffix turns the name of a class of requests into that of their responses.
const AnswerSuffix = "-answer"

// Classes of messages in other protocols than Kafka's.
const (
	ZooKeeperWriteClass = "zookeeper-write" // a request that changes data in ZooKeeper
	PeerClass           = "peer"            // any other write of one server to another, as in ZooKeeper's quorum
)

// zooKeeperClasses are the requests that only brokers with ZooKeeper send to each other.
var zooKeeperClasses = []HoldClass{
	{"leader-and-isr", 4, FromBrokers, true}, {"stop-replica", 5, FromBrokers, true}, {"update-metadata", 6, FromBrokers, true},
	{"controlled-shutdown", 7, FromBrokers, true},
}

// RequestClasses are the classes that have an API key, on any engine.
var RequestClasses = slices.Concat(HoldClasses, zooKeeperClasses)

// LateProbe returns the probe for a message of a class that has arrived after a change.
func LateProbe(class string, after faults.ChangeKind) string {
	return "late." + class + "." + string(after)
}

// validateClasses refuses an unknown class of messages, because its fault would have no effect.
func (p *Plan) validateClasses() error {
	for _, f := range p.Faults {
		if err := CheckClasses(f); err != nil {
			return fmt.Errorf("fault %q: %w", f.When()+" "+f.String(), err)
		}
	}
	return nil
}

// CheckClasses returns an error if a fault delays or awaits messages of an unknown class.
func CheckClasses(f faults.Fault) error {
	var named []string
	if catalog.Of(f.Action).Target == catalog.Messages {
		named = append(named, f.Class)
	}
	for _, s := range f.Steps {
		if s.Event.What == faults.Message {
			named = append(named, s.Event.Class)
		}
	}
	for _, class := range named {
		known := xslices.Map(RequestClasses, func(c HoldClass) string { return c.Name })
		known = append(known, ReplicationClass, QuorumFetchClass, ZooKeeperWriteClass, PeerClass, CallClass, StoreWriteClass)
		if !slices.Contains(known, strings.TrimSuffix(class, AnswerSuffix)) {
			return fmt.Errorf("unknown class %q; known are %s, each also with %s", class, strings.Join(known, ", "), AnswerSuffix)
		}
	}
	return nil
}

// SendersOf returns the nodes that can send the messages of a known class.
func SendersOf(class string) Senders {
	c := xslices.Find(RequestClasses, func(c *HoldClass) bool { return c.Name == class })
	switch {
	case class == HeartbeatClass:
		return FromAll
	case c == nil: // a response, or a class without an API key
		return FromBrokers
	}
	return c.From
}

// NamesBrokers reports whether a target stands for brokers or controllers, and not for clients.
func NamesBrokers(p *Plan, t faults.Target) bool {
	roles := []string{faults.Leader, faults.Follower, faults.Controller, faults.Rest, faults.Zone}
	return slices.Contains(roles, t.Node) || slices.Contains(p.BrokerNames(), t.Node)
}

// NeedsOtherEngine reports whether only ZooKeeper, services, or brokers that use them, send the messages of a class.
func NeedsOtherEngine(class string) bool {
	class = strings.TrimSuffix(class, AnswerSuffix)
	return class == ZooKeeperWriteClass || class == PeerClass || IsCallClass(class) ||
		slices.ContainsFunc(zooKeeperClasses, func(c HoldClass) bool { return c.Name == class })
}
