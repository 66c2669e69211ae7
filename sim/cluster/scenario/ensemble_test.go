package scenario

import (
	"slices"
	"strings"
	"testing"

	"trial/engine"
	"trial/sim/cluster/plan"
	"trial/sim/cluster/situation"
	"trial/sim/testkit/sweep"
)

var zooKeeperAlone = &plan.Engine{Name: "zookeeper:3.9.2", Release: [2]int{3, 9}, Metadata: plan.FromZooKeeper, Driver: true}

func TestPlansOfAnEnsembleAreValidAndParse(t *testing.T) {
	for _, name := range ensembleScenarios {
		for seed := range uint64(sweep.Runs(t, 5)) {
			servers := int32(1 + seed%5)
			p, err := Draw(seed, Options{Scenario: name, Engine: zooKeeperAlone, Brokers: servers})
			if err != nil || len(p.Faults) == 0 || len(p.Hosts()) > 0 || len(p.Voters()) != int(servers) || p.FileSystem != plan.Ext4 {
				t.Fatalf("%v\n%v", err, p)
			}
			again, err := plan.ParsePlan(p.String())
			if err != nil || again.String() != p.String() {
				t.Fatalf("%s, seed %d, changes when it is parsed: %v", name, seed, err)
			}
		}
	}
}

func TestASearchOfAnEnsembleReachesEachKindOfFile(t *testing.T) {
	p, err := Draw(1, Options{Scenario: Situations, Engine: zooKeeperAlone})
	if err != nil {
		t.Fatal(err)
	}
	s, choices := situation.NewSearchFor(p.Engine), engine.NewStream(1, "test")
	var kinds []string
	for range 6 {
		p.Faults = situation.Schedule(s.Next(&p, choices))
		if err := p.Validate(); err != nil {
			t.Fatal(err)
		}
		for _, f := range p.Faults {
			kinds = append(kinds, f.File.Kind)
		}
	}
	for _, path := range []string{"acceptedEpoch.tmp", "currentEpoch", "log.100000001", "snapshot.0"} {
		if kind := plan.FileKindOf("version-2/" + path); kind == "" || !slices.Contains(kinds, kind) {
			t.Errorf("no fault waits for %s, whose kind is %q", path, kind)
		}
	}
}

func TestAnEnsembleRefusesWhatIsKafkas(t *testing.T) {
	const start = "plan 1\nengine zookeeper:3.9.2\nfor 9s\nbrokers 3\nnet bytes.per.ms=1000 tcp.timeout=9s\ndisk bytes.per.ms=1000\nclient c1 znodes\n"
	for lines, want := range map[string]string{
		"topic t":                                "has no brokers",
		"client c2 producer":                     "has no brokers",
		"engine kafka:4.4.0":                     "need ZooKeeper alone",
		"set dataDir=/":                          "known are tickTime",
		"set tickTime=0":                         "a number from 1",
		"set forceSync=false":                    "yes or no",
		"faults\n1s losedisk n1 for 1s":          "guarantees nothing",
		"faults\n1s hold fetch from n1 for 1s":   "Kafka's requests",
		"faults\n1s failsync index of n1 for 1s": "zookeeper-log",
		"faults\nafter 1 vote: kill n1 for 1s":   "an event of Kafka",
	} {
		p, err := plan.ParsePlan(start + lines)
		if err == nil {
			err = Override(&p, Options{Engine: zooKeeperAlone})
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", lines, err, want)
		}
	}
}
