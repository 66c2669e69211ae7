package reports

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"trial/sim/cluster/plan"
	"trial/sim/cluster/run"
	"trial/sim/lessons/stories"
	"trial/sim/testkit/sweep"
)

// tried has values that change a run, for each setting of clients and for those of topics and brokers that stories touch.
// A + joins settings that need each other.
var tried = strings.Fields(`
	topic=other topics=other user=alice password=secret rate=0 rate=1 rate=200 rate=100000 keys=a keys=a,b,c records=1 records=5000 wait=true wait=false
	transactional.id=tx transaction.records=1+transactional.id=tx transaction.timeout.ms=100+transactional.id=tx
	partitioner.class=RoundRobinPartitioner reserved.key=ben time=0ms time=2s commit=before+enable.auto.commit=false commit=never+enable.auto.commit=false
	bootstrap.servers=n3:9092 bootstrap.servers=nowhere:9092 request.timeout.ms=600 retry.backoff.ms=1000 retry.backoff.max.ms=20000
	reconnect.backoff.ms=1000 reconnect.backoff.max.ms=30000 socket.connection.setup.timeout.ms=1 socket.connection.setup.timeout.ms=30000
	metadata.max.age.ms=300000 acks=0 acks=1 acks=-1 enable.idempotence=false allow.auto.create.topics=false linger.ms=0 linger.ms=1500 batch.size=1
	buffer.memory=20000 max.request.size=50 max.in.flight.requests.per.connection=1 retries=0 compression.type=gzip delivery.timeout.ms=31000 max.block.ms=100
	group.id=one group.instance.id=pod group.instance.id=pod+group.protocol=consumer group.protocol=consumer group.protocol=classic
	partition.assignment.strategy=cooperative-sticky enable.auto.commit=false auto.commit.interval.ms=10 auto.commit.interval.ms=600000
	auto.offset.reset=latest auto.offset.reset=none isolation.level=read_committed session.timeout.ms=4000 session.timeout.ms=10000 session.timeout.ms=90000
	heartbeat.interval.ms=9000 max.poll.interval.ms=1000 max.poll.records=1 default.api.timeout.ms=1 fetch.max.wait.ms=9000
	fetch.min.bytes=1000000+fetch.max.wait.ms=20000 fetch.max.bytes=1 max.partition.fetch.bytes=1 client.rack=rome
	fails=all on.failure=reject share.acknowledgement.mode=implicit share.acquire.mode=batch_optimized share.delivery.count.limit=2
	share.auto.offset.reset=latest errors.deadletterqueue.topic.name= errors.deadletterqueue.topic.name=other

	min.insync.replicas=1 min.insync.replicas=3 min.insync.replicas=4 unclean.leader.election.enable=true max.message.bytes=80 cleanup.policy=compact
	retention.ms=1000+log.retention.check.interval.ms=1000+log.initial.task.delay.ms=0 log.flush.interval.messages=1 broker.session.timeout.ms=60000
	controlled.shutdown.enable=false replica.lag.time.max.ms=600 replica.selector.class= group.max.size=1 group.initial.rebalance.delay.ms=30000
	offsets.topic.replication.factor=1 offsets.topic.replication.factor=5 offsets.topic.num.partitions=100000 max.connections=0 num.io.threads=1
`)

func settings(text string) (set []plan.Setting) {
	for _, s := range strings.Split(text, "+") {
		key, value, _ := strings.Cut(s, "=")
		set = append(set, plan.Setting{Key: key, Value: value})
	}
	return set
}

// told returns all sentences of a run, or the error of its settings.
func told(story, set string) (*stories.Run, string) {
	s := stories.Find(story)
	p, err := s.PlanWith(stories.DefaultSeed, settings(set))
	if err != nil {
		return nil, "refused: " + err.Error()
	}
	r := s.Run(p)
	var lines []string
	for _, c := range r.Captions() {
		lines = append(lines, c.Text)
	}
	return r, strings.Join(append(lines, r.Answer.Sentences()...), "\n")
}

func TestEverySettingOfClientsIsTried(t *testing.T) {
	for _, key := range plan.ClientSettings() {
		if !slices.ContainsFunc(tried, func(s string) bool { return strings.HasPrefix(s, key+"=") }) {
			t.Errorf("add a value of %s to tried", key)
		}
	}
}

// Each of these settings once made a story say something that its run had not shown.
func TestAStorySaysWhatASettingDid(t *testing.T) {
	for _, c := range []struct{ story, set, says, not string }{
		{"acks", "topic=other", "refused: topic", ""},
		{"offset-reset", "group.id=one", "refused: group.id", ""},
		{"send", "rate=100000", "refused: the producers would send", ""},
		{"acks", "num.io.threads=1", "refused: num.io.threads has no effect", ""},
		{"offset-reset", "auto.offset.reset=none", "refused: auto.offset.reset=none", ""},
		{"rebalance", "group.instance.id=pod", "A static member (group.instance.id) does not leave", "and leaves the group"},
		{"rebalance", "session.timeout.ms=90000", "the longest wait was over 5", "Its partitions wait until"},
		{"rebalance", "session.timeout.ms=4000", "INVALID_SESSION_TIMEOUT", "A crashed consumer"},
		{"rebalance", "group.protocol=consumer", "the others stay in the group", "must join again"},
		{"acks", "auto.offset.reset=latest", "reader skipped", "existed only there"},
		{"acks", "broker.session.timeout.ms=60000", "", "elects another one"},
		{"consumers", "group.id=one", "All 400 records were processed once", "processed once: 0"},
		{"batches", "acks=0", "A batch is sent when", "did not end"},
		{"nearest-replica", "transactional.id=tx", "in the same rack", "no result"},
		{"groups", "group.max.size=1", "GROUP_MAX_SIZE_REACHED", "share the partitions"},
		{"offset-reset", "commit=never+enable.auto.commit=false", "", "both groups have committed"},
		{"offset-reset", "rate=1", "shop sends 21 records", "150"},
		{"more-partitions", "partitioner.class=RoundRobinPartitioner", "", "murmur2"},
		{"rolling-update", "controlled.shutdown.enable=false", "", "hands its partitions over"},
		{"slow-handler", "commit=before+enable.auto.commit=false", "did not call poll", "called poll in time"},
		{"two-consumers", "time=20ms", "waited with one consumer", "fell behind"},
		{"nearest-replica", "replica.selector.class=", "all consumers read from the leader", "in the same rack"},
	} {
		if _, text := told(c.story, c.set); !strings.Contains(text, c.says) || c.not != "" && strings.Contains(text, c.not) {
			t.Errorf("%s with %s must say %q, and not %q:\n%s", c.story, c.set, c.says, c.not, text)
		}
	}
}

var (
	// brokenText matches placeholders, and gaps where a list or a value was empty.
	brokenText = regexp.MustCompile(`[{}]|\[\w+:|%!|<nil>| [ .,]($|[^.])|=[ ,]| -\d`)
	// aboutNothing matches an explanation of something that did not happen.
	aboutNothing = regexp.MustCompile(`\b0 (acknowledged )?(record|order|request|time)s\b`)
	// quotedSetting matches name=value, "name (value)" and "(name, value)".
	quotedSetting = regexp.MustCompile(`([a-z]+(?:\.[a-z]+)+)(?:=(\d+)| \((\d+(?: m?s)?)\)|, (\d+ m?s)\))`)
	inMs          = strings.NewReplacer(" ms", "", " s", "000")
)

// The checks here use the result of the run and the settings, and not the evidence of the stories.
func TestEveryStoryWithEverySetting(t *testing.T) {
	const step = 1009 // a large prime, so that a few runs have different stories and settings, and enough runs have each pair
	all := stories.All()
	pairs := len(all) * len(tried)
	for n := range min(pairs, sweep.Runs(t, 12)) {
		i := n * step % pairs
		s, set := all[i/len(tried)], tried[i%len(tried)]
		t.Run(s.Name+"/"+set, func(t *testing.T) {
			t.Parallel()
			r, text := told(s.Name, set)
			t.Log(text)
			if r == nil {
				return
			}
			if len(r.Answer.Sentences()) == 0 || brokenText.MatchString(text) {
				t.Errorf("no answer, or a broken one: %q", brokenText.FindString(text))
			}
			for _, row := range r.Answer.Table {
				if len(row) != len(r.Answer.Table[0]) || brokenText.MatchString("| "+row[len(row)-1]+"|") {
					t.Errorf("the row %q", row)
				}
			}
			for _, c := range r.Answer.Claims {
				if problem := contradiction(r, c.Text, settings(set)); c.Holds && problem != "" {
					t.Errorf("%s: %s", problem, c.Text)
				}
			}
		})
	}
}

// contradiction returns why an explanation cannot be right for a run, or "".
func contradiction(r *stories.Run, text string, set []plan.Setting) string {
	result := &r.Recording.Result
	switch {
	case result.Failed() && result.Verdict != run.Empty:
		return result.Sentence()
	case aboutNothing.MatchString(text):
		return "it explains nothing"
	case r.ConsumerErr() != nil:
		return "a consumer has failed"
	case (strings.Contains(text, "were lost") || strings.Contains(text, "are lost")) && result.Lost == 0 && !r.Plan.Compacts(&r.Plan.Topics[0]): // compaction may remove any record
		return "the checkers found no loss"
	case r.Story.Name == "rolling-update" && strings.Contains(text, "Nothing was lost") && result.Lost > 0:
		return fmt.Sprintf("the checkers found %d lost records", result.Lost)
	}
	for _, m := range quotedSetting.FindAllStringSubmatch(text, -1) {
		for _, s := range set {
			if value := inMs.Replace(m[2] + m[3] + m[4]); s.Key == m[1] && value != s.Value {
				return "the run has " + s.Key + "=" + s.Value
			}
		}
	}
	return ""
}
