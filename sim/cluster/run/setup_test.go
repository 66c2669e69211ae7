package run

import (
	"fmt"
	"strings"
	"testing"

	"trial/sim/cluster/plan"
	"trial/sim/testkit/sweep"
)

func setupPlan(seed uint64, lines string) string {
	return strings.Replace(fmt.Sprintf(sessionPlan, seed, lines), "for 12s", "for 5s", 1)
}

func TestClientsGetTheDeclaredTopic(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, topic, lines string
		partitions         int
	}{
		{"of the plan", "orders", "do 0s producer shop topic=orders rate=10\ndo 1s consumer c group.id=g topics=orders\n", 4},
		{"after the end of all faults", "orders", "do 0s producer shop topic=orders rate=10\ndo 0.1s heal\n", 4},
		{"changed at once", "orders", "do 0s extend orders partitions=6\ndo 0s producer shop topic=orders rate=10\n", 6},
		{"of an action", "more", "do 3s create more partitions=2 replicas=3\ndo 3s producer shop topic=more rate=10\n", 2},
	} {
		for _, seed := range sweep.Seeds(t, 0, 3) {
			p := parsed(t, setupPlan(seed, c.lines))
			s := Open(p, RunOptions{})
			ok(t, s.RunTo(5e9))
			got := s.run.NewestImage().Topic(c.topic)
			if got == nil || len(got.Partitions) != c.partitions || len(got.Partitions[0].Replicas) != 3 {
				t.Fatalf("topic %s, seed %d: %+v; want %d partitions with 3 replicas", c.name, seed, got, c.partitions)
			}
			if r := s.Finish(); r.Verdict != Pass || len(r.Missed) > 0 {
				t.Errorf("topic %s, seed %d: %s; without effect: %q", c.name, seed, r.Sentence(), r.Missed)
			}
		}
	}
}

func TestAFailedSetupEndsTheRun(t *testing.T) {
	t.Parallel()
	for lines, want := range map[string]string{
		"set cordoned.log.dirs=*\n": "topic orders cannot be created as the plan declares it",
		"topic late partitions=2 replicas=3 from=4s\ndo 1s producer shop topic=late rate=10\n": "a client created topic late before its time",
	} {
		r := Run(parsed(t, setupPlan(1, lines)), RunOptions{})
		if r.First() != "SETUP" || !strings.Contains(r.Sentence(), want) {
			t.Errorf("%s: %s; want SETUP with %q", lines, r.Sentence(), want)
		}
	}
}

func TestARefusedTopicEndsTheRunAtOnce(t *testing.T) {
	t.Parallel()
	s := Open(parsed(t, setupPlan(1, "")), RunOptions{})
	s.run.Plan.Topics[0].Configs = []plan.Setting{{Key: "retention.ms", Value: "long"}} // as if the check of plans had missed it
	err := s.RunTo(5e9)
	if r := s.Finish(); err == nil || r.First() != "SETUP" || !strings.Contains(err.Error(), "INVALID_CONFIG") {
		t.Errorf("the run went on until %v: %v", s.Now(), err)
	}
}

func TestWrongTopicLinesAreRefused(t *testing.T) {
	t.Parallel()
	for words, want := range map[string]string{
		"a min.insync.replica=2":                             "did you mean min.insync.replicas?",
		"a min.insync.replicas=two":                          "min.insync.replicas",
		"a replication.factor=3":                             "did you mean replicas?",
		"a partition=4":                                      "did you mean partitions?",
		"a log.retention.ms=4":                               "did you mean retention.ms?",
		"a retention.ms=":                                    "retention.ms",
		"a min.compaction.lag.ms=10 max.compaction.lag.ms=5": "max.compaction.lag.ms",
		"a remote.storage.enable=true":                       "Tiered Storage",
		"a.b partitions=1\ntopic a_b":                        "collides with a.b",
	} {
		p, err := plan.ParsePlan(setupPlan(1, "topic "+words+"\n"))
		if err == nil {
			err = p.Validate()
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("topic %s: %v; want an error with %q", words, err, want)
		}
	}
}

func TestActionsWithoutEffectAreInTheResult(t *testing.T) {
	t.Parallel()
	r := Run(parsed(t, setupPlan(1, "do 1s producer shop topic=orders rate=10\ndo 2s start n1\n")), RunOptions{})
	if len(r.Missed) != 1 || !strings.Contains(r.Missed[0], "do 2s start n1") {
		t.Errorf("Missed is %q", r.Missed)
	}
}
