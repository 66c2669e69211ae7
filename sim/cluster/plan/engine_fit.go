package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client"
	"trial/client/workload"
	"trial/engine/kafka/control/configs"
	"trial/faults"
	"trial/faults/catalog"
	"trial/internal/data/xslices"
)

// offerGaps returns the lines that cannot work with what the first run has found.
func (p *Plan) offerGaps() (list []gap) {
	o := p.Engine.Offered()
	if o.NoCluster != "" && p.Brokers > 1 {
		list = append(list, gap{fmt.Sprint("brokers ", p.Brokers), o.NoCluster, nil})
	}
	for i := range p.Topics {
		if t := &p.Topics[i]; o.Partitions > 0 && t.Partitions != o.Partitions {
			list = append(list, gap{"topic " + t.Name, fmt.Sprint("each topic of the engine has partitions=", o.Partitions), func() { t.Partitions = o.Partitions }})
		}
	}
	for i := range p.Clients {
		c := &p.Clients[i]
		for _, u := range c.uses(func() { p.Clients = slices.Delete(p.Clients, i, i+1) }) {
			if why := p.Engine.Lacks(u.feature); u.applies && why != "" {
				list = append(list, gap{"client " + c.Name, "it needs " + u.feature + ", but " + why, u.drop})
			}
		}
	}
	return list
}

// use is a feature that a client may need, with the way to do without it.
type use struct {
	applies bool
	feature string
	drop    func()
}

func (c *Client) uses(remove func()) []use {
	is := func(roles ...workload.Role) bool { return slices.Contains(roles, c.Role) }
	return []use{
		{is(workload.Producer) && c.Acks == 0, AcksZero, func() { c.Acks = 1 }},
		{is(workload.Producer) && c.Numbers(), Idempotence, func() { c.Idempotent, c.FirstSequence, c.Careful, c.FirstTogether = 0, 0, 0, 0 }},
		{c.Codec != 0, c.Codec.String(), func() { c.Codec = 0 }},
		{is(workload.Worker, workload.Keeper, workload.Zombie), Groups, remove},
		{is(workload.Worker) && c.Static != 0, StaticMembers, func() { c.Static = 0 }},
		{c.Protocol == client.ConsumerProtocol, ConsumerProtocol, func() { c.Protocol, c.Pattern = client.ClassicProtocol, 0 }},
		{is(workload.Zombie) && c.Members != 0, ConsumerProtocol, func() { c.Members = 0 }},
		{is(workload.Transactor, workload.Zombie), Transactions, remove},
		{is(workload.Keeper) && c.Transacts(), ExactlyOnce, func() { c.TxnID, c.Release = 0, 0 }},
		{is(workload.Worker) && c.Transacts(), ExactlyOnce, func() { c.Promise, c.TxnID = workload.AtLeastOnce, 0 }},
		{is(workload.Keeper), GroupDeletion, remove},
		{is(workload.Admin), TopicDeletion, remove},
		{is(workload.Deleter), RecordDeletion, remove},
		{is(workload.Deleter) && c.Anew != 0, Reassignments, func() { c.Anew = 0 }},
		{is(workload.Operator) && c.Upkeep|c.Configs == 0, Reassignments, remove},
		{is(workload.Compacter) || is(workload.Operator) && c.Upkeep|c.Configs != 0, ConfigChanges, remove},
		{is(workload.Mover), DirectoryMoves, remove},
	}
}

// fitOffer adapts the choices of a seed to a described engine. A written plan may keep such lines.
func (p *Plan) fitOffer() {
	e, o := p.Engine, p.Engine.Offered()
	for i := range p.Topics {
		t := &p.Topics[i]
		t.Replicas = min(t.Replicas, cmp.Or(o.Replicas, t.Replicas))
		if least := p.Config(t, MinISR); least != "" && e.OwnDesign() { // the configs of brokers may not reach it
			t.Configs = SetConfig(t.Configs, MinISR, fmt.Sprint(min(configs.Whole(least), int64(t.Replicas))))
		}
		t.Configs = slices.DeleteFunc(t.Configs, func(s Setting) bool { return e.LacksConfig(s.Key) != "" })
	}
	for i := range p.Clients {
		p.Clients[i].fitOffer(e)
	}
	if key := "group.consumer.session.timeout.ms"; o.ConsumerSession > 0 && p.Setting(key) != "" { // faults and deadlines follow from it
		p.Set(key, fmt.Sprint(o.ConsumerSession.Ms()))
	}
	p.Faults = slices.DeleteFunc(p.Faults, func(f faults.Fault) bool { return !Suits(p, &f) })
}

func (c *Client) fitOffer(e *Engine) {
	o := e.Offered()
	c.Partitions, c.Replicas = cmp.Or(int(o.Partitions), c.Partitions), min(c.Replicas, cmp.Or(int(o.Replicas), c.Replicas))
	if slices.ContainsFunc(workload.VersionsOf(c.Release), func(v client.VersionCap) bool { return v.Max < o.Oldest[kmsg.Key(v.Key)] }) {
		c.Release = 0
	}
	if e.Lacks(Transactions) != "" {
		c.Committed = 0
	}
	if e.LacksConfig("max.message.bytes") != "" {
		c.Huge = 0
	}
	if !e.OwnDesign() {
		return
	}
	if c.Transacts() && !o.TxnV2 && e.Since(2, 5) { // a late request could count for the next transaction, as in Kafka before KIP-890
		c.Renewal = int(client.RenewAlways)
		if e.MaxBrokers == 1 { // no marker can be late
			c.Renewal = int(client.RenewAfterSilence)
		}
	}
	if c.Numbers() { // the bugs of Java's producer would excuse duplicates
		c.Careful = 1
	}
	if c.Role == workload.Zombie && !o.TxnV2 {
		c.Old = 1
	}
	// A broker that collects records for a store needs longer timeouts and larger batches. 0 is a default, which is enough.
	raise := func(value *int, least int) {
		if *value > 0 {
			*value = max(*value, least)
		}
	}
	ack := int(o.Ack.Ms())
	raise(&c.RequestMs, max(1500, 8*ack))
	raise(&c.DeliveryMs, 2*c.RequestMs+max(c.LingerMs, 0))
	raise(&c.TxnTimeoutMs, 20*ack)
	raise(&c.GroupSessionMs, max(int(o.LeastSession.Ms()), 8*ack))
	raise(&c.MetadataAgeMs, 5*int(o.PollEvery.Ms()))
	raise(&c.MaxPollMs, c.GroupSessionMs)
	raise(&c.BatchBytes, min(16384, 50*ack))
}

// Suits reports whether a generated fault can have an effect on another engine, and one that the rules can judge.
func Suits(p *Plan, f *faults.Fault) bool {
	e, all := p.Engine, slices.Concat(f.Left, f.Right)
	broker := func(t faults.Target) bool { return NamesBrokers(p, t) }
	follower := func(t faults.Target) bool { return t.Node == faults.Follower }
	switch {
	case e == nil || e.IsEnsemble():
		return true
	case p.Brokers == 1 && (f.Right != nil && xslices.Count(all, broker) == len(all) || slices.ContainsFunc(all, follower)):
		return false
	case !e.Described:
		return true
	case len(f.Left) == 1 && slices.Contains(f.Right, f.Left[0]) && (len(f.Right) == 1 || e.OwnDesign()), catalog.Of(f.Action).Harm.Has(catalog.Garbles) && e.Lacks(Checksums) != "":
		return false
	case f.After.Kind == faults.PartitionsAdded && e.Lacks(AddedPartitions) != "":
		return false
	case (p.Mode != Unbounded || catalog.Of(f.Action).Harm.Has(catalog.Wipes)) && slices.ContainsFunc(all, broker) && BeyondPromise(p, f.Action) != "":
		return false
	}
	class := xslices.Find(HoldClasses, func(c *HoldClass) bool { return c.Name == strings.TrimSuffix(f.Class, AnswerSuffix) })
	if class == nil || !e.OwnDesign() {
		return true
	}
	ofKafkasBrokers := class.Name == f.Class && slices.ContainsFunc(f.Left, broker) // other brokers have protocols of their own
	return !ofKafkasBrokers && e.Offered().Versions.Has(kmsg.Key(class.Key), 0)
}
