package interop

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/internal/wire"
)

// offer is an API key with the versions that Kafka's broker listener advertises.
type offer struct{ key, min, max int16 }

// step is one request of a sequence.
type step struct {
	number  int // position in the generated sequence
	req     kmsg.Request
	version int16 // version in the request header; the body has the nearest version that kmsg supports
	client  *string
	extra   []byte // bytes after the end of the body
	late    []func(*side)
	control bool // the request is sent to the controller listener
	sender  role
	refused bool // Kafka's response has an authorization error
}

// frame encodes the step for one side.
func (st *step) frame(s *side) []byte {
	s.request = st.req
	for _, set := range st.late {
		set(s)
	}
	at := s.at(st)
	at.corr++
	b := wire.AppendRequest(nil, st.req, at.corr, st.client)
	b[2], b[3] = byte(uint16(st.version)>>8), byte(st.version)
	return append(b, st.extra...)
}

// gen generates the requests of one sequence.
type gen struct {
	*rand.Rand
	ns      string // suffix of all names, so that sequences do not share topics or groups
	wild    float64
	late    []func(*side)
	ordinal int          // number of the field within its request
	plain   map[int]bool // numbers of the fields that get their default
	api     string
	secure  *security // nil: the clusters have no authentication
}

// name returns a random name. Its first character is one of the letters.
func (g *gen) name(letters string) string {
	return letters[g.IntN(len(letters)):][:1] + "-" + g.ns
}

// theme is a set of related requests, which use the same state. Themes are chosen by weight.
type theme struct {
	weight  int
	first   []kmsg.Key // requests at the start, with usual values
	then    []kmsg.Key // following requests; empty means all APIs that Kafka advertises
	control bool       // most requests go to the controller listener, if it advertises them
	logsIn  bool       // the requests from the first SaslHandshake on use a new connection
}

var themes = []theme{
	{weight: 8},
	{weight: 4, first: []kmsg.Key{kmsg.CreateTopics}},
	{weight: 5, first: []kmsg.Key{kmsg.CreateTopics}, control: true},
	{weight: 6, first: []kmsg.Key{kmsg.CreateTopics}, then: []kmsg.Key{kmsg.Produce, kmsg.Produce, kmsg.Fetch, kmsg.Fetch, kmsg.ListOffsets, kmsg.DeleteRecords,
		kmsg.OffsetForLeaderEpoch, kmsg.DescribeProducers, kmsg.InitProducerID, kmsg.DescribeLogDirs, kmsg.Metadata}},
	{weight: 6, first: []kmsg.Key{kmsg.CreateTopics, kmsg.InitProducerID}, then: []kmsg.Key{kmsg.InitProducerID, kmsg.AddPartitionsToTxn, kmsg.AddPartitionsToTxn, kmsg.AddOffsetsToTxn,
		kmsg.TxnOffsetCommit, kmsg.EndTxn, kmsg.EndTxn, kmsg.Produce, kmsg.Fetch, kmsg.DescribeTransactions, kmsg.ListTransactions,
		kmsg.WriteTxnMarkers, kmsg.DescribeProducers, kmsg.OffsetFetch}},
	{weight: 6, first: []kmsg.Key{kmsg.CreateTopics, kmsg.JoinGroup}, then: []kmsg.Key{kmsg.JoinGroup, kmsg.JoinGroup, kmsg.SyncGroup, kmsg.SyncGroup, kmsg.Heartbeat, kmsg.LeaveGroup,
		kmsg.OffsetCommit, kmsg.OffsetFetch, kmsg.DescribeGroups, kmsg.ListGroups, kmsg.DeleteGroups, kmsg.OffsetDelete, kmsg.ConsumerGroupDescribe}},
	{weight: 5, first: []kmsg.Key{kmsg.CreateTopics, kmsg.ConsumerGroupHeartbeat}, then: []kmsg.Key{kmsg.ConsumerGroupHeartbeat, kmsg.ConsumerGroupHeartbeat, kmsg.ConsumerGroupDescribe,
		kmsg.DescribeGroups, kmsg.ListGroups, kmsg.OffsetCommit, kmsg.OffsetFetch, kmsg.DeleteGroups, kmsg.JoinGroup, kmsg.OffsetDelete}},
	{weight: 6, first: []kmsg.Key{kmsg.CreateTopics}, then: []kmsg.Key{kmsg.CreateTopics, kmsg.DeleteTopics, kmsg.CreatePartitions, kmsg.Metadata, kmsg.Metadata, kmsg.DescribeTopicPartitions,
		kmsg.DescribeConfigs, kmsg.AlterConfigs, kmsg.IncrementalAlterConfigs, kmsg.ElectLeaders, kmsg.AlterPartitionAssignments,
		kmsg.ListPartitionReassignments, kmsg.AlterReplicaLogDirs, kmsg.DescribeLogDirs}},
}

// most is the maximum length of a sequence.
const most = 12

// plan describes a sequence. The requests depend only on seed and index, except for the suffix
// of the names.
type plan struct {
	seed, index uint64
	apis        []offer
	control     []offer // APIs of the controller listener
	only        []int16 // only sequences with these API keys; empty means all
	secure      *security
}

// theme chooses the theme of a sequence.
func (p plan) theme(r *rand.Rand) (chosen theme) {
	all, total := themes, 0
	if p.secure != nil {
		all = p.secure.themes()
	}
	for _, t := range all {
		total += t.weight
	}
	at := r.IntN(total)
	for _, chosen = range all {
		if at -= chosen.weight; at < 0 {
			break
		}
	}
	return chosen
}

// sequence generates the requests. The fields listed in plain (by step and number) get their
// defaults.
func (p plan) sequence(ns string, plain map[int]map[int]bool) []*step {
	r := rand.New(rand.NewPCG(p.seed, p.index))
	chosen := p.theme(r)
	n := len(chosen.first) + 1 + r.IntN(most-len(chosen.first))
	var steps []*step
	for i := range n {
		g := &gen{Rand: rand.New(rand.NewPCG(r.Uint64(), r.Uint64())), ns: ns, plain: plain[i], secure: p.secure}
		var key int16
		switch {
		case i < len(chosen.first):
			key = chosen.first[i].Int16()
		case p.secure != nil && p.secure.authorizer && g.IntN(12) == 0:
			key = []kmsg.Key{grant, revoke}[g.IntN(2)].Int16()
		case len(p.only) > 0 && g.IntN(2) == 0:
			key = p.only[g.IntN(len(p.only))]
		case chosen.then != nil:
			key = chosen.then[g.IntN(len(chosen.then))].Int16()
		case g.IntN(100) == 0:
			key = int16(g.IntN(int(kmsg.MaxKey) + 1))
		case chosen.control && g.IntN(5) != 0:
			key = p.control[g.IntN(len(p.control))].key
		default:
			key = p.apis[g.IntN(len(p.apis))].key
		}
		apis := p.apis
		// A broker forwards requests to its controller one by one, which takes most of the
		// time. Therefore most requests for the controller are sent to it directly.
		toController := g.IntN(5) != 0
		if chosen.control || i < len(chosen.first) {
			toController = g.IntN(10) != 0
		}
		toController = toController && slices.ContainsFunc(p.control, func(o offer) bool { return o.key == key })
		if toController {
			apis = p.control
		}
		if i >= len(chosen.first) {
			g.wild = []float64{0, 0, 0.05, 0.1, 0.3}[g.IntN(5)]
		}
		if st := g.step(key, apis); st != nil {
			st.number, st.control = i, st.control || toController
			if p.secure != nil {
				g.chooseSender(st, kmsg.Key(key), chosen)
			}
			steps = append(steps, st)
		}
	}
	return steps
}

// step generates a request, or nil if there is none for the key.
func (g *gen) step(key int16, apis []offer) *step {
	if k := kmsg.Key(key); k == grant || k == revoke {
		return g.changeACLs(k)
	}
	req := kmsg.RequestForKey(key)
	if req == nil {
		return nil
	}
	st := &step{req: req, version: g.version(key, apis)}
	req.SetVersion(min(max(st.version, 0), req.MaxVersion()))
	g.api = kmsg.NameForKey(key)
	g.fill(reflect.ValueOf(req).Elem())
	tame(req)
	if g.secure != nil {
		g.confine(req)
	}
	if g.IntN(40) != 0 {
		distinct(reflect.ValueOf(req).Elem())
	}
	st.late = g.late
	if g.IntN(20) != 0 {
		id := "c"
		st.client = &id
	}
	if g.Float64() < g.wild/2 {
		st.extra = make([]byte, 1+g.IntN(3))
	}
	return st
}

// distinct truncates each list before the first element that repeats the name of an earlier
// one. Clients do not send such requests, and Kafka's response often depends on the order of a
// hash map.
func distinct(v reflect.Value) {
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Type().Field(i).Name != "UnknownTags" {
				distinct(v.Field(i))
			}
		}
	case reflect.Slice:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			return
		}
		var seen []string
		for i := range v.Len() {
			distinct(v.Index(i))
			name := identity(v.Index(i), "")
			if slices.Contains(seen, name) {
				v.SetLen(i)
				return
			}
			seen = append(seen, name)
		}
	}
}

// names are the fields that identify an element of a list.
var names = []string{"Topic", "Partition", "Name", "Type", "Group", "GroupID", "ResourceName", "ResourceType", "TransactionalID", "EntityType", "MemberID", "Dir",
	"TopicID", "ProducerID"}

// version chooses a version that Kafka supports or, rarely, one just outside the range.
func (g *gen) version(key int16, apis []offer) int16 {
	i := slices.IndexFunc(apis, func(o offer) bool { return o.key == key })
	if i < 0 {
		return 0
	}
	o := apis[i]
	v := o.min + int16(g.IntN(int(o.max-o.min)+1))
	if g.Float64() < g.wild/2 {
		v = []int16{o.min - 1, o.max + 1, -1, 99}[g.IntN(4)]
	}
	return v
}

// fill sets the fields of a struct.
func (g *gen) fill(v reflect.Value) {
	if d, ok := v.Addr().Interface().(interface{ Default() }); ok {
		d.Default()
	}
	for i := range v.NumField() {
		if f := v.Type().Field(i); f.Name != "Version" && f.Name != "UnknownTags" {
			g.ordinal++
			was, late := reflect.New(f.Type).Elem(), len(g.late)
			was.Set(v.Field(i))
			plain := g.plain[g.ordinal]
			g.field(v, v.Field(i), f.Name)
			if plain {
				v.Field(i).Set(was)
				g.late = g.late[:late]
			}
		}
	}
}

func (g *gen) field(in, f reflect.Value, name string) {
	vals, listed := fields[g.api+"."+name]
	if !listed {
		vals, listed = fields[name]
	}
	if own, ok := g.secureValues(name); ok {
		vals, listed = own, true
	}
	switch {
	case f.Kind() == reflect.Struct:
		g.fill(f)
	case f.Kind() == reflect.Pointer && f.Type().Elem().Kind() == reflect.Struct:
		if g.IntN(5) == 0 {
			f.Set(reflect.New(f.Type().Elem()))
			g.fill(f.Elem())
		}
	case f.Kind() == reflect.Slice && f.Type().Elem().Kind() != reflect.Uint8:
		n := g.length(name)
		f.Set(reflect.MakeSlice(f.Type(), n, n))
		if n == 0 && g.IntN(2) == 0 {
			f.SetZero()
		}
		for i := range n {
			if e := f.Index(i); e.Kind() == reflect.Struct {
				g.fill(e)
			} else {
				g.value(in, e, vals, listed)
			}
		}
	default:
		g.value(in, f, vals, listed)
	}
}

func (g *gen) length(name string) int {
	lengths, ok := many[g.api+"."+name]
	if !ok {
		lengths, ok = many[name]
	}
	if !ok {
		lengths = []int{1, 1, 1, 1, 1, 2}
	}
	if g.Float64() < g.wild/2 {
		return g.IntN(3)
	}
	return lengths[g.IntN(len(lengths))]
}

// value sets a field that is neither a struct nor a list.
func (g *gen) value(in, f reflect.Value, vals values, listed bool) {
	edge := g.Float64() < g.wild
	if !listed {
		if edge && f.CanInt() {
			vals.usual = int32Edges
		} else if f.Kind() == reflect.Bool {
			vals = flags
		} else {
			return
		}
	}
	from := vals.usual
	if edge && len(vals.edge) > 0 {
		from = vals.edge
	}
	x := from[g.IntN(len(from))]
	if f, ok := x.(made); ok {
		x = f(g)
	}
	if l, ok := x.(late); ok {
		g.late = append(g.late, func(s *side) { assignTo(f, l(s, in)) })
		return
	}
	assignTo(f, x)
}

// assignTo converts a value to the type of a field and sets it. nil means null, or no change if
// the field cannot be null.
func assignTo(f reflect.Value, x any) {
	switch {
	case x == nil:
		f.SetZero()
	case f.Kind() == reflect.Pointer:
		p := reflect.New(f.Type().Elem())
		assignTo(p.Elem(), x)
		f.Set(p)
	default:
		v := reflect.ValueOf(x)
		if !v.CanConvert(f.Type()) || v.Kind() == reflect.String != (f.Kind() == reflect.String) {
			panic(fmt.Sprintf("a field of type %s cannot be %v", f.Type(), x))
		}
		f.Set(v.Convert(f.Type()))
	}
}
