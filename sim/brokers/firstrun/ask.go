package firstrun

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/checks"
	"trial/client"
	"trial/client/ask"
	"trial/clock"
	"trial/internal/text/escape"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/cluster/world"
)

// Ask returns a described engine with its Offer, and any other one as it is. An error says why no plan could work on it.
func Ask(e *plan.Engine) (*plan.Engine, error) { return AskWithLogs(e, "") }

// AskWithLogs is Ask. If the run fails or finds a broken feature, it saves the output of all machines below a folder.
func AskWithLogs(e *plan.Engine, folder string) (*plan.Engine, error) {
	if e == nil || !e.Described {
		return e, nil
	}
	brokers := min(cmp.Or(e.MaxBrokers, plan.DefaultBrokers), plan.DefaultBrokers)
	offer, err := askCluster(*e, brokers, folder)
	if err != nil && brokers > 1 { // plans with one node may still work
		offer, _ = askCluster(*e, 1, folder) // the error of the larger cluster is reported
		if offer != nil {
			offer.NoCluster = fmt.Sprintf("one node works, but %d do not. Tell each node its peers, which are in {{.Nodes}}, or write max_brokers: 1. The first run has failed: %v", brokers, err)
		}
	}
	if offer == nil {
		return nil, fmt.Errorf("%s fails a first run without faults: %w", e.Name, err)
	}
	asked := *e
	asked.Offer = offer
	return &asked, nil
}

// calmPlan has the configs that generated plans have, too, for a description that passes them on.
const calmPlan = `plan 2
seed 1
for 10m
brokers %d
net latency=1ms bytes.per.ms=1000000 tcp.timeout=15s
disk latency=0.00005s sync=1ms bytes.per.ms=1000000
set broker.heartbeat.interval.ms=400
set broker.session.timeout.ms=1500
set group.consumer.heartbeat.interval.ms=500
set group.consumer.min.heartbeat.interval.ms=500
set group.consumer.min.session.timeout.ms=500
set group.consumer.session.timeout.ms=%[2]d
set group.initial.rebalance.delay.ms=0
set group.min.session.timeout.ms=500
set offsets.topic.num.partitions=1
set offsets.topic.replication.factor=%[1]d
set transaction.state.log.min.isr=1
set transaction.state.log.num.partitions=1
set transaction.state.log.replication.factor=%[1]d
topic t partitions=1 replicas=1
faults
`

// session is the first run of one cluster.
type session struct {
	plan.Offer
	w     *world.Cluster
	links []*link                    // to each broker
	via   *link                      // gets the requests for any broker
	byID  map[int32]*link            // by the ids that the brokers give themselves
	topic kmsg.MetadataResponseTopic // the one with the records
	sent  kmsg.Key                   // of the latest request
	fatal error                      // ends all retries

	coordinator int32 // in the latest response to FindCoordinator
	attempt     int   // of confirm, from 1; 0 outside it
	corrupts    bool  // a batch with a wrong checksum was sent
}

// askCluster returns the offer of a cluster, and saves the logs in a folder if something has failed.
func askCluster(e plan.Engine, brokers int32, folder string) (*plan.Offer, error) {
	s := &session{}
	logs, err := s.run(e, brokers)
	if err != nil && s.corrupts { // no ordinary client sends such a batch
		s = &session{}
		s.lack(plan.Checksums, "the broker ends when it gets a batch with a wrong checksum")
		logs, err = s.run(e, brokers)
	}
	saved := ""
	if folder != "" && logs != nil && (err != nil || s.Broken != nil) {
		saved = SaveLogs(folder, s.w.Plan, logs)
	}
	if err != nil {
		return nil, errors.New(escape.Text(strings.TrimSpace(err.Error() + s.lastLines(logs) + "\n" + saved)))
	}
	if saved != "" {
		s.note("%s", saved)
	}
	return new(s.Offer), nil
}

// run fills in the Offer. It returns the output of the machines in plan.LogNames.
func (s *session) run(e plan.Engine, brokers int32) (logs []world.Log, err error) {
	p, err := plan.ParsePlan(fmt.Sprintf(calmPlan, brokers, shortConsumerSession.Ms()))
	if err != nil {
		return nil, err
	}
	e.Offer = &plan.Offer{PollEvery: clock.Hour}
	p.SetEngine(&e)
	if e.Since(4, 0) {
		p.ELR, p.Txn = true, 2
	}
	s.w, s.byID = world.New(&p, world.Hooks{OnFault: func(checks.FaultEvent) {}}), map[int32]*link{}
	run.StartEngine(s.w)
	err = s.ended() // the engine or a service may not work
	if s.w.Other == nil {
		return nil, err
	}
	if err == nil {
		s.ServicesStart = clock.Duration(s.w.Now())
		s.Start = -s.ServicesStart
		err = s.askAll()
	}
	return s.w.Other.Close().Logs, err
}

func (s *session) askAll() error {
	s.start()
	for _, step := range []func() error{s.askVersions, s.askBrokers, s.awaitMembers, s.askTopics, s.askRecords, s.askOneCluster, s.askFeatures, s.askConsumerSession, s.askConfigs, s.askBatches} {
		err := step()
		err = cmp.Or(s.ended(), err)
		if err != nil {
			return err
		}
	}
	s.measureFailover()
	return nil
}

// ended returns why the run cannot go on, or nil.
func (s *session) ended() error {
	switch v := s.w.Violation(); {
	case v == nil:
		return s.fatal
	case v.Rule == world.EngineRule:
		return errors.New(v.Reason)
	default:
		return fmt.Errorf("%s, after a request %s: %s", s.w.NodeName(v.Node), s.sent.Name(), strings.TrimSpace(v.Reason+"\n"+v.Stack))
	}
}

// lastLines returns the end of the output of the node that has failed.
func (s *session) lastLines(logs []world.Log) string {
	const most = 6
	if s.via == nil { // no node has started
		return ""
	}
	id := s.via.node
	if v := s.w.Violation(); v != nil && v.Node < world.FirstClientID {
		id = int32(v.Node)
	}
	if id < 1 || int(id) > len(logs) {
		return ""
	}
	lines := strings.Split(strings.TrimRight(logs[id-1].String(), "\n"), "\n")
	return fmt.Sprintf("\nThe output of %s ends with:\n%s", plan.NodeName(id), strings.Join(lines[max(len(lines)-most, 0):], "\n"))
}

// The limits of retries, in virtual time.
const (
	startsWithin = clock.Minute
	worksWithin  = 15 * clock.Second
)

// retry repeats an attempt until its result is final, or the time has passed.
func (s *session) retry(limit clock.Duration, attempt func() error) error {
	var attempts ask.Attempts
	for begun := s.w.Now(); ; {
		err := attempt()
		passed := s.w.Now().Sub(begun)
		final := attempts.Final(err)
		if final || passed >= limit || s.ended() != nil {
			return err
		}
		s.w.RunUntil(s.w.Now().Add(100*clock.Millisecond + passed/10))
	}
}

// insist is retry for any error. A broker that is starting may have any.
func (s *session) insist(limit clock.Duration, attempt func() error) (err error) {
	_ = s.retry(limit, func() error {
		err = attempt()
		if err != nil && !errors.Is(err, client.ErrNoVersion) {
			return ask.ErrEmpty
		}
		return nil
	})
	return err
}

// lack notes that plans must leave out a feature, unless the reason is empty.
func (s *session) lack(feature, why string) {
	if why != "" {
		s.Lacking = append(s.Lacking, plan.Lack{What: feature, Why: why})
	}
}

func (s *session) lacks(feature string) bool {
	return (&plan.Engine{Offer: &s.Offer}).Lacks(feature) != ""
}

// reason returns one short line for the error of the latest request, or "" without one.
func (s *session) reason(err error) string {
	if err == nil {
		return ""
	}
	return fmt.Sprintf("%s fails: %.300s", s.sent.Name(), escape.Text(strings.Join(strings.Fields(err.Error()), " ")))
}

func (s *session) note(format string, args ...any) {
	s.Notes = append(s.Notes, fmt.Sprintf(format, args...))
}
