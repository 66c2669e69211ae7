package gotest

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"trial/client"
	"trial/engine/kafka/weakness"
	"trial/internal/text/escape"
	"trial/sim/service/promise"
	"trial/sim/simtest"
	"trial/sim/simtest/gen"
	"trial/sim/testkit/trytest"
	"trial/tests/internal/usertest"
)

// payments plays a test in which a missing marker publishes an aborted payment. Its words select the variant.
type payments struct {
	words []string
	// unlucky says whether the random faults of a seed reach the weakness.
	unlucky func(seed uint64) bool
}

func (p payments) is(word string) bool { return slices.Contains(p.words, word) }

func (p payments) config() simtest.Config {
	cfg := simtest.Config{
		Brokers: 5, Topics: []simtest.Topic{{Name: "cleared", Partitions: 5, Replicas: 2}}, Faults: simtest.Everywhere, FaultsFor: 10 * time.Second,
		Set:   map[string]string{"min.insync.replicas": "1", "transaction.state.log.replication.factor": "5"},
		Seeds: 4, Strict: p.is("strict"), ShrinkRuns: 1,
	}
	if p.is("wants") {
		cfg.WantCode = string(weakness.MissingMarker)
	}
	return cfg
}

// run stops both replicas of a partition. Few seeds would do that at the right time, so unless the variant is "own", it does so only
// in runs with random faults, which makes these necessary for the weakness.
func (p payments) run(c *simtest.Cluster) {
	c.RunFor(10 * time.Second)
	c.Calm()
	partition := 0
	for n := range c.Partitions("cleared") {
		if slices.Max(c.Replicas("cleared", n)) > "n3" { // the quorum stays up
			partition = n
		}
	}
	gateway := c.TransactionalProducer("gateway", "gateway", func(cfg *client.ProducerConfig) {
		cfg.Partitioner = client.PartitionerFunc(func(string, []byte, []byte, int32) int32 { return int32(partition) })
	})
	c.RunFor(5 * time.Second)
	gateway.Begin()
	c.Await(simtest.That("sent", gateway.Send("cleared", "ann", "declined").Done))
	reaches := p.is("own") || len(c.Stage().Plan().Faults) > 0 && (p.is("always") || p.unlucky(c.Seed()))
	if reaches {
		for _, n := range c.Replicas("cleared", partition) {
			c.Stop(n)
			c.RunFor(5 * time.Second)
		}
		c.RunFor(10 * time.Second)
	}
	c.Await(gateway.Abort().Settled())
	c.RunFor(2 * time.Second)
	c.Calm()
	gateway.Begin()
	gateway.Send("cleared", "ann", "approved")
	c.Await(gateway.Commit().Settled())
	c.Topic("cleared", simtest.Value).Once(c.Acked("cleared"))
	if p.is("bug") && reaches {
		receipts := c.Effects("receipts")
		receipts.Add("approved")
		receipts.Add("approved")
		receipts.Once(c.Acked("cleared"))
	}
}

// The patterns for a report that names the weakness, and for a warning about it.
const (
	namesMarker  = `missing-marker took effect in cleared-\d at offsets 0 to 1.*fix: never stop all in-sync replicas`
	kafkaFinding = `a finding about Kafka.*`
)

func TestAWeaknessOfKafkaIsBlamedOnTheRightParty(t *testing.T) {
	if words := strings.Fields(os.Getenv(envCase)); len(words) > 0 {
		p := payments{words, func(seed uint64) bool { return seed == simtest.Seeds(t, 1)[0] }}
		switch {
		case p.is("live"):
			simtest.Live(t, p.config(), func(c *simtest.LiveCluster) { p.run(c.Cluster) })
		case p.is("rapid"):
			rapid.Check(t, func(t *rapid.T) { gen.Run(t, p.config(), p.run) })
		default:
			simtest.Run(t, p.config(), p.run)
		}
		return
	}
	kafkas := usertest.Failure(promise.Uncommitted).Because(string(weakness.MissingMarker)).Saying(namesMarker)
	warning := usertest.Warning(promise.Uncommitted).Because(string(weakness.MissingMarker)).Saying(namesMarker + `.*replay: .*` + kafkaFinding)
	for variant, want := range map[string]usertest.Want{
		"own":                 kafkas,
		"own wants":           usertest.Pass,
		"random":              warning.Saying(kafkaFinding + `3 runs passed`),
		"random strict":       warning.Red(),
		"random wants":        usertest.Pass.Saying(`the wanted failure`),
		"random bug":          usertest.Repeated.Saying(`receipts.Once.*also: .*` + namesMarker),
		"always":              usertest.Gap("weaknesses of Kafka"),
		"live own":            kafkas,
		"live random":         warning,
		"rapid own":           usertest.Fail.Saying(namesMarker),
		"rapid always strict": usertest.Fail.Saying(`Config.Strict: .*` + kafkaFinding),
	} {
		r := usertest.Temp(t).AgainWithArtifacts(t, envCase+"="+variant, "RAPID_SEED=1", "RAPID_CHECKS=5", "RAPID_SHRINKTIME=0")
		t.Run(variant, func(t *testing.T) { r.Expect(t, want) })
	}

	replay := usertest.Temp(t).Again(t, envCase+"=random").Match(t, `replay: SIM_SEED=(\S+) SIM_SHRUNK='(.*?)' go test`)
	usertest.Temp(t).Again(t, envCase+"=random", "SIM_SEED="+replay[1], "SIM_SHRUNK="+replay[2]).Expect(t, usertest.Fail.Saying(namesMarker))

	dir := usertest.Folder{Dir: t.TempDir(), Env: []string{envCase + "=rapid always", "RAPID_CHECKS=5"}}
	run := escape.ShellWord(trytest.Must(os.Executable())) + " -test.run ^" + t.Name()
	seed := dir.Passes(t, run+" -rapid.seed=1").Match(t, kafkaFinding+namesMarker+`.*(-rapid.seed=\d+)`)[1]
	dir.Passes(t, run+" "+seed).Match(t, kafkaFinding+seed)
}

func FuzzPayments(f *testing.F) {
	p := payments{words: strings.Fields(os.Getenv(envCase))}
	if !p.is("fuzz") {
		f.Skip("TestTheFuzzerGoesOnAfterAFindingAboutKafka runs it")
	}
	cfg := p.config()
	cfg.Faults, cfg.Seeds = simtest.Brokers, 8
	simtest.Fuzz(f, cfg, p.run)
}

func TestTheFuzzerGoesOnAfterAFindingAboutKafka(t *testing.T) {
	run := escape.ShellWord(trytest.Must(os.Executable())) + " -test.run ^FuzzPayments"
	for _, line := range []string{run, run + " -test.fuzz ^FuzzPayments -test.fuzztime 20x -test.parallel 1 -test.fuzzcachedir cache"} {
		for variant, want := range map[string]usertest.Want{"always": usertest.Pass.Saying(kafkaFinding + namesMarker), "own": usertest.Fail.Saying(namesMarker)} {
			usertest.Folder{Dir: t.TempDir(), Env: []string{envCase + "=fuzz " + variant}}.Run(t, line).Expect(t, want)
		}
	}
}
