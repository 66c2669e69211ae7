package stories

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"trial/clock"
	"trial/sim/cluster/plan"
)

// Story is a question about Kafka with a run that answers it.
type Story struct {
	Name     string   // as in simrun story NAME
	Title    string   // a few words
	Question string   // a sentence or two
	Lesson   string   // the answer without numbers, for a run that a person controls
	Settings []string // settings that change the answer, as in "acks=1"
	Hints    []string // what to try when a person controls the run
	Engine   string   // the release on which a story of OnZooKeeper runs by default; "" for the others

	loaded       *plan.Engine // see On
	znodes       string       // the tree of ZooKeeper that the answer reads
	oldConsumers []scalaConsumer

	expects []string // events that are no surprise in this story; see surprises.go
	length  int64    // s
	script  string   // lines of a plan. A comment such as "# 4s A consumer joins." is a caption; see fill
	answer  func(*Run, *Answer)
}

// Caption says what happens at an instant of a story.
type Caption struct {
	At   clock.Instant
	Text string
}

// All returns the stories of Trial's own engine, in the order in which they can be read.
func All() []*Story { return slices.Clone(all) }

var all = []*Story{
	&bootstrap, &partitioners, &send, &acks, &replicas, &batches,
	&twoConsumers, &consumers, &groups, &offsetReset, &rebalance, &protocols, &paused, &slowHandler, &delivery,
	&shareConsumers, &poison,
	&nearest, &extend, &rolling,
}

// Find returns the story with a name, or nil.
func Find(name string) *Story {
	all := slices.Concat(all, OnZooKeeper())
	if i := slices.IndexFunc(all, func(s *Story) bool { return s.Name == name }); i >= 0 {
		return all[i]
	}
	return nil
}

// header begins each plan. Brokers and clients are in one data centre, and everything has Kafka's defaults.
const header = `plan 2
seed %#x
mode unbounded
for %v
brokers 3
elr true
net latency=1ms jitter=0.5ms bytes.per.ms=100000 tcp.timeout=10s
disk latency=0.1ms sync=2ms bytes.per.ms=500000
`

// Text returns the plan of the story, with the question and the captions as comments.
func (s *Story) Text() string {
	p := s.Plan()
	return fill(s.text(), &p, nil)
}

// text returns the plan with the placeholders of its captions.
func (s *Story) text() string {
	return "# " + s.Question + "\n" + fmt.Sprintf(header, DefaultSeed, clock.Duration(s.length)*clock.Second) + s.engineLines() + strings.TrimPrefix(s.script, "\n") + "faults\n"
}

// DefaultSeed is the seed of a story if the caller chooses none.
const DefaultSeed = 1

// Plan returns the plan of the story.
func (s *Story) Plan() plan.Plan {
	p, err := plan.ParsePlan(s.text())
	if err != nil {
		panic("story " + s.Name + ": " + err.Error()) // a test parses all stories
	}
	if s.loaded != nil {
		p.SetEngine(s.loaded)
	}
	return p
}

var caption = regexp.MustCompile(`(?m)^# ([0-9.]+m?s) +(.*)$`)

// Captions returns what happens in the story.
func (s *Story) Captions() []Caption { return s.captions(s.Plan(), nil) }

// captions returns what happens in the story with the settings of a plan. r is its run, or nil before the run.
func (s *Story) captions(p plan.Plan, r *Run) (list []Caption) {
	for _, m := range caption.FindAllStringSubmatch(s.script, -1) {
		at, err := clock.Parse(m[1])
		if err != nil {
			panic("story " + s.Name + ": " + err.Error())
		}
		list = append(list, Caption{clock.Instant(at), fill(m[2], &p, r)})
	}
	return list
}
