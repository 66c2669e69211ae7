package plan

import (
	"fmt"
	"slices"

	"trial/client/ask"
	"trial/clock"
	"trial/faults"
	"trial/internal/data/xslices"
	"trial/internal/text/phrase"
)

// Offer is what a described Engine has shown in its first run (sim/brokers/firstrun).
type Offer struct {
	// Versions and Oldest are the ends of the range of versions of each request. A version that has failed is not in it.
	Versions, Oldest ask.Versions
	// Lacking has the features that plans must leave out, and Configs the topic configs.
	Lacking, Configs []Lack
	// Broken has the features that the engine announces, and that do not work. Plans leave them out, too.
	Broken []BrokenFeature
	// NoCluster says why only one node works; "" if several do.
	NoCluster string
	// Partitions and Replicas are those of every topic; 0 if a plan can choose.
	Partitions, Replicas int32
	// ByMetadata means that only Metadata requests create topics. Unasked means that they do so even if they forbid it.
	ByMetadata, Unasked bool
	// Unlisted means that a node may be missing in its own list of brokers.
	Unlisted bool
	// NoWait means that consumers cannot use the wait of a fetch: the broker ignores it, or spends it on each partition.
	NoWait bool
	// ELR and TxnV2 are the features of KIP-966 and KIP-890. Epochs means that a new leader had a higher leader epoch.
	ELR, TxnV2, Epochs bool
	// LeastSession is the shortest session timeout of a group member that was accepted.
	LeastSession clock.Duration
	// ConsumerSession is a time in which a silent member of a group of KIP-848 expires; 0 if the configs of a plan decide that.
	ConsumerSession clock.Duration
	// ServicesStart is the time that the services have taken before the brokers could start.
	ServicesStart clock.Duration
	// Formed is the time after which nodes that meet through a service know each other; 0 for other nodes.
	Formed clock.Duration
	// Start is the time until the first acknowledgement, and Ack the time that a later one takes.
	Start, Ack clock.Duration
	// Failover is the time until another node has replaced a silent leader; 0 if none has.
	Failover clock.Duration
	// PollEvery, if not 0, is the time between the Metadata requests of a run, because they are expensive.
	PollEvery clock.Duration
	Notes     []string
}

// Lack is a feature or a topic config that an engine does not have. The reason has the broker's own message, if there is one.
type Lack struct{ What, Why string }

// BrokenFeature is a feature that an engine announces in ApiVersions, and that fails without faults.
type BrokenFeature struct {
	Lack
	// Code identifies the feature in files of mistakes, so it must never change.
	Code string
}

// The features that an engine may lack, as a verdict names them.
const (
	TopicIDs         = "topic ids"
	AcksZero         = "acks=0"
	CreateTimes      = "the timestamps of producers"
	Checksums        = "corrupt batches"
	Idempotence      = "idempotence"
	Groups           = "consumer groups"
	StaticMembers    = "static members"
	ConsumerProtocol = "groups of KIP-848"
	Transactions     = "transactions"
	ExactlyOnce      = "exactly-once processing"
	GroupDeletion    = "deleted groups"
	TopicDeletion    = "deleted topics"
	RecordDeletion   = "deleted records"
	AddedPartitions  = "added partitions"
	ConfigChanges    = "changed configs"
	Reassignments    = "reassignments"
	DirectoryMoves   = "moves between log directories"
)

// OwnDesign reports whether the engine is a described one without Kafka's controllers. Only its protocol is that of Kafka.
func (e *Engine) OwnDesign() bool { return e != nil && e.Described && e.Metadata == FromRequests }

// Offered returns the Offer of any engine. It is empty if there was no first run.
func (e *Engine) Offered() Offer {
	if e == nil || e.Offer == nil {
		return Offer{}
	}
	return *e.Offer
}

// Lacks returns why plans must leave out a feature or a codec; "" if they need not.
func (e *Engine) Lacks(feature string) string { return whyLacking(e.Offered().Lacking, feature) }

// LacksConfig is Lacks for a topic config.
func (e *Engine) LacksConfig(key string) string { return whyLacking(e.Offered().Configs, key) }

func whyLacking(list []Lack, what string) string {
	if l := xslices.Find(list, func(l *Lack) bool { return l.What == what }); l != nil {
		return l.Why
	}
	return ""
}

func (e *Engine) hasELR() bool   { return e.Since(4, 0) && (!e.OwnDesign() || e.Offered().ELR) }
func (e *Engine) hasTxnV2() bool { return e.Since(4, 0) && (!e.OwnDesign() || e.Offered().TxnV2) }

// Delay returns how much later than Kafka the engine is ready for its first fault, in whole seconds.
func (e *Engine) Delay() clock.Duration {
	const usual = 2 * clock.Second
	return max(e.Offered().Start-usual, 0) / clock.Second * clock.Second
}

// Outage returns how long a broker must be silent until others take over. A described engine may ignore the configs of the plan.
func Outage(p *Plan) clock.Duration { return max(p.SessionTimeout(), p.Engine.Offered().Failover) }

// offerNotes returns what the plans for a described engine leave out.
func (p *Plan) offerNotes() (notes []string) {
	o := p.Engine.Offered()
	lacking := slices.Clone(o.Lacking)
	if why := BeyondPromise(p, faults.Kill); why != "" {
		lacking = append(lacking, Lack{"restarts", why}, Lack{"disk errors", why})
	}
	if why := BeyondPromise(p, faults.Power); why != "" && p.Mode != Unbounded {
		lacking = append(lacking, Lack{"power failures", why})
	}
	if why := BeyondPromise(p, faults.LoseDisk); why != "" && !slices.ContainsFunc(p.Faults, func(f faults.Fault) bool { return f.Action == faults.LoseDisk }) {
		lacking = append(lacking, Lack{"lost disks", why})
	}
	return slices.Concat(leftOut("", lacking), leftOut("topics with ", o.Configs), o.Notes)
}

// leftOut returns one line for each reason.
func leftOut(prefix string, list []Lack) (lines []string) {
	for _, l := range list {
		same := xslices.Filter(list, func(x Lack) bool { return x.Why == l.Why })
		names := xslices.Map(same, func(x Lack) string { return x.What })
		lines = xslices.AppendNew(lines, fmt.Sprintf("left out: %s%s: %s", prefix, phrase.List(names, "and"), l.Why))
	}
	return lines
}
