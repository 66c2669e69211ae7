package stories

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"trial/checks/history"
	"trial/clock"
	"trial/internal/data/xslices"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/scripted"
	"trial/sim/report/recording"
)

// Run is a finished run of a story.
type Run struct {
	Story     *Story
	Plan      plan.Plan
	Recording *recording.Recording
	Answer    Answer
	final     *recording.Index // after the final read

	// The state at the end of the story. The recording continues until the cluster has recovered and was read.
	phases    []phase
	producers []producer
	history   []history.Event
	facts     recording.Facts
	index     *recording.Index
	calls     []recording.Request // see clientAPIs
	useless   []run.Acted         // actions without an effect
	printed   []string            // the records that old consumers have printed
}

// phase is the state before a caption, or at the end of the story.
type phase struct {
	at         clock.Instant
	members    []member
	topics     []run.TopicState
	controller string
	tree       tree // see Story.znodes
}

// member is a consumer with its partitions.
type member struct {
	name, group  string
	owns         []string
	worked       []scripted.Record // the records that it has processed so far
	working      int               // records that it has received and not processed
	skipped      []string          // see scripted.GroupConsumer.Skipped
	pollTimedOut bool              // see scripted.GroupConsumer.PollTimedOut
	err          error
	up           bool
	received     []scripted.ShareRecord // of a share consumer
	shares       bool                   // it is a member of a share group
}

// producer is a producer with its records.
type producer struct {
	name string
	sent []scripted.Sent
}

// Run runs a plan of the story and answers its question.
func (s *Story) Run(p plan.Plan) *Run {
	r := &Run{Story: s, Plan: p, Recording: &recording.Recording{Plan: p}}
	o := r.Recording.Options()
	o.OnAction = func(a run.Acted) {
		if a.Err != nil && a.At <= clock.Instant(p.For) {
			r.useless = append(r.useless, a)
		}
	}
	stage := run.Open(p, o)
	for _, c := range s.oldConsumers {
		c.schedule(r, stage)
	}
	for _, c := range append(s.Captions(), Caption{At: clock.Instant(p.For) + 1}) {
		if t := r.readTree(stage, c.At-1); stage.RunTo(c.At-1) == nil {
			r.phases = append(r.phases, phaseOf(stage, t))
		}
	}
	whole := stage.Err() == nil
	r.keepState(stage)
	r.Recording.Result = stage.Finish()
	r.Recording.Checked, r.final = r.Recording.Result, r.Recording.Index()
	if v := r.Recording.Result.Verdict; v != run.Pass && v != run.Empty { // a run with acks=0 and no consumer is empty
		r.Answer.surprise("The run did not end as it should: " + r.Recording.Result.Sentence())
	}
	if whole {
		for _, text := range r.surprises() {
			r.Answer.surprise(text)
		}
		s.answer(r, &r.Answer)
		r.Answer.show("usual", !r.Answer.surprised)
	}
	return r
}

// keepState copies what the rest of the run would change.
func (r *Run) keepState(stage *run.Stage) {
	r.history, r.facts, r.calls = r.Recording.History, r.Recording.Facts, r.Recording.Requests(0, forever, clientAPIs...)
	r.index = r.Recording.Index()
	for _, p := range stage.Producers() {
		own := producer{name: p.Name()}
		for _, s := range p.Sent() {
			own.sent = append(own.sent, *s)
		}
		r.producers = append(r.producers, own)
	}
}

// Captions returns what happened in the run, with its settings.
func (r *Run) Captions() []Caption { return r.Story.captions(r.Plan, r) }

func phaseOf(stage *run.Stage, t tree) phase {
	p := phase{at: stage.Now(), topics: stage.Topics(), tree: t}
	p.controller, _ = stage.Controller()
	for _, g := range stage.Members() {
		owns, _ := g.Assignment()
		p.members = append(p.members, member{g.Name(), g.Group(), owns, g.Worked(), g.Working(), g.Skipped(), g.PollTimedOut(), g.Err(), stage.Up(g.Name()), nil, false})
	}
	for _, s := range stage.ShareMembers() {
		reads, epoch := s.Assignment()
		p.members = append(p.members, member{name: s.Name(), group: s.Group(), owns: reads, worked: s.Worked(), working: s.Working(), err: s.Err(), up: stage.Up(s.Name()), received: s.Records(), shares: epoch > 0})
	}
	return p
}

// setting returns a setting of a client that the plan starts.
func (r *Run) setting(client, key, def string) string {
	return settingOf(&r.Plan, client, key, def)
}

// acks returns the acks of a producer: 0, 1 or all.
func (r *Run) acks(producer string) string {
	return strings.Replace(r.setting(producer, "acks", "all"), "-1", "all", 1)
}

// classic reports whether a consumer uses the classic group protocol.
func (r *Run) classic(consumer string) bool {
	return r.setting(consumer, "group.protocol", "classic") == "classic"
}

// rackOf returns broker.rack of a broker.
func (r *Run) rackOf(broker string) string {
	return r.Plan.Node(int32(slices.Index(r.Plan.BrokerNames(), broker)) + 1).Rack
}

// ConsumerErr returns the error with which a consumer has left its group for good, or nil.
func (r *Run) ConsumerErr() error {
	return cmp.Or(xslices.Map(r.end().members, func(m member) error { return m.err })...)
}

// end returns the state at the end of the story.
func (r *Run) end() phase { return r.phases[len(r.phases)-1] }

// before returns the state before the caption with an index, or after the last one at the end.
func (r *Run) before(caption int) phase { return r.phases[caption] }

// when returns the time of the state, without a fraction.
func (p phase) when() string { return fmt.Sprintf("%ds", (p.at+1)/second) }

// member returns a consumer. One that has not started yet has nothing.
func (p phase) member(name string) member {
	if i := slices.IndexFunc(p.members, func(m member) bool { return m.name == name }); i >= 0 {
		return p.members[i]
	}
	return member{name: name}
}

// group returns the members of the group of a consumer.
func (p phase) group(consumer string) []member {
	group := p.member(consumer).group
	return slices.DeleteFunc(slices.Clone(p.members), func(m member) bool { return m.group != group })
}

// partitions returns the partitions of a topic.
func (p phase) partitions(topic string) []run.PartitionState {
	if i := slices.IndexFunc(p.topics, func(t run.TopicState) bool { return t.Name == topic }); i >= 0 {
		return p.topics[i].Partitions
	}
	return nil
}

// shared reports whether each partition of a topic has exactly one of the consumers as its owner.
func (p phase) shared(topic string, consumers ...string) bool {
	var owned []string
	for _, name := range consumers {
		owned = append(owned, p.member(name).owns...)
	}
	slices.Sort(owned)
	n := len(p.partitions(topic))
	return n > 0 && len(owned) == n && len(slices.Compact(owned)) == n
}

// owners returns the partitions of all members that run, as in "c1: 0 1, c2: 2 3".
func (p phase) owners() string {
	var all []string
	for _, m := range p.members {
		if m.up {
			all = append(all, m.name+": "+m.partitions())
		}
	}
	return strings.Join(all, ", ")
}

// partitions returns the numbers of the partitions that a member owns, as in "0 1 2".
func (m member) partitions() string {
	list := xslices.Map(m.owns, func(p string) string { return p[strings.LastIndexByte(p, '-')+1:] })
	return cmp.Or(strings.Join(list, " "), "-")
}
