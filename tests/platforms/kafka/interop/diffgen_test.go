package interop

import (
	"math/rand/v2"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/client/requests"
	"trial/internal/kafka/wire"
)

// offer is an API key with the versions that Kafka's broker listener advertises.
type offer struct{ key, min, max int16 }

// step is one request of a sequence.
type step struct {
	number  int // position in the generated sequence
	req     kmsg.Request
	version int16 // version in the request header; the body has the nearest version that kmsg supports
	client  *string
	extra   []byte      // bytes after the end of the body
	bind    func(*side) // nil: no field depends on the side
	control bool        // the request is sent to the controller listener
	sender  role

	refused bool // Kafka's response has an authorization error

	answered func(*side, kmsg.Response) // may be nil
}

// frame encodes the step for one side.
func (st *step) frame(s *side) []byte {
	if st.bind != nil {
		st.bind(s)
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
	ns     string // suffix of all names, so that sequences do not share topics or groups
	wild   float64
	side   *side        // to which the request is being bound
	plain  map[int]bool // numbers of the fields that get their default
	secure *security    // nil: the clusters have no authentication
}

// name returns a random name. Its first character is one of the letters.
func (g *gen) name(letters string) string {
	return letters[g.IntN(len(letters)):][:1] + "-" + g.ns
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

// sequence generates the requests. The fields listed in plain (by step and number) get their
// defaults.
func (p plan) sequence(ns string, plain map[int]map[int]bool) []*step {
	r := rand.New(rand.NewPCG(p.seed, p.index))
	if p.secure == nil && p.index%8 == 0 {
		return groupSequence(r, ns)
	}
	if p.secure != nil && p.secure.authorizer && p.index%8 == 0 {
		return (&gen{Rand: r, ns: ns, secure: p.secure}).withACLs(groupSequence(r, ns))
	}
	themes := requests.Themes
	if p.secure != nil {
		themes = p.secure.themes()
	}
	chosen := requests.Choose(themes, r.IntN)
	n := len(chosen.First) + 1 + r.IntN(most-len(chosen.First))
	var steps []*step
	for i := range n {
		g := &gen{Rand: rand.New(rand.NewPCG(r.Uint64(), r.Uint64())), ns: ns, plain: plain[i], secure: p.secure}
		var key int16
		switch {
		case i < len(chosen.First):
			key = chosen.First[i].Int16()
		case p.secure != nil && p.secure.authorizer && g.IntN(12) == 0:
			key = []kmsg.Key{grant, revoke}[g.IntN(2)].Int16()
		case len(p.only) > 0 && g.IntN(2) == 0:
			key = p.only[g.IntN(len(p.only))]
		case chosen.Then != nil:
			key = chosen.Then[g.IntN(len(chosen.Then))].Int16()
		case g.IntN(100) == 0:
			key = int16(g.IntN(int(kmsg.MaxKey) + 1))
		case chosen.Control && g.IntN(5) != 0:
			key = p.control[g.IntN(len(p.control))].key
		default:
			key = p.apis[g.IntN(len(p.apis))].key
		}
		apis := p.apis
		// A broker forwards requests to its controller one by one, which takes most of the
		// time. Therefore most requests for the controller are sent to it directly.
		toController := g.IntN(5) != 0
		if chosen.Control || i < len(chosen.First) {
			toController = g.IntN(10) != 0
		}
		toController = toController && slices.ContainsFunc(p.control, func(o offer) bool { return o.key == key })
		if toController {
			apis = p.control
		}
		if i >= len(chosen.First) {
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
	fields := requests.Generator{IntN: g.IntN, Name: g.name, Suffix: g.ns, Override: g.override, Plain: g.plain,
		Unusual: func(rarity int) bool { return g.Float64() < g.wild/float64(rarity) }}
	bind := fields.Fill(req)
	if g.secure != nil {
		g.confine(req)
	}
	if g.IntN(40) != 0 {
		requests.Distinct(req)
	}
	st.bind = func(s *side) {
		g.side = s
		bind(&s.known.Known)
	}
	if g.IntN(20) != 0 {
		id := "c"
		st.client = &id
	}
	if g.Float64() < g.wild/2 {
		st.extra = make([]byte, 1+g.IntN(3))
	}
	return st
}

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
