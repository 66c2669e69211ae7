package files

import (
	"os"
	"strings"
	"testing"

	"trial/sim/service/spec"
)

// twoServices returns a spec that is not complete yet, in which app depends on db.
func twoServices() *spec.Spec {
	self := os.Args[:1]
	return &spec.Spec{Dir: ".", Services: []*spec.Service{{Name: "db", Command: self, Volumes: []string{"data"}}, {Name: "app", Command: self, DependsOn: []spec.Dependency{{Name: "db"}}}}}
}

func givenFaults(text string) (*spec.Spec, error) {
	s := twoServices()
	s.Faults, s.FaultsPlace, s.Topics = text, "--faults", []spec.Topic{{Name: "orders", Partitions: 4, Replicas: 3}, {Name: "alone", Partitions: 1, Replicas: 1}}
	return s, s.Complete()
}

func TestAFaultThatCannotHappenIsRefused(t *testing.T) {
	const brokers = "it can hit only a broker"
	for text, want := range map[string]string{
		"1s fulldisk app-1 for 8s":                              "app-1 has no volume",
		"1s kill app-1 before sync for 1s":                      "app-1 has no volume",
		"1s fulldisk volume 1 of db for 1s":                     "fail together",
		"1s kill db before rename for 1s":                       "after rename",
		"1s kill db before truncate for 1s":                     "only for any sync or rename",
		"1s power db, app-1 before sync for 1s":                 "one target",
		"1s kill db after ack of db for 1s":                     "any instance",
		"1s slowdisk n1, db by 1s for 8s":                       "and not db",
		"1s failread service 1 for 1s":                          brokers,
		"1s roll app-1, app-2 for 1s":                           brokers,
		"1s refuse produce at app-1 with any for 1s":            brokers,
		"1s latetimer group-session of app-1 by 1s for 2s":      brokers,
		"1s power db after rename of quorum-state for 1s":       "only for any sync or rename",
		"1s clockahead n1 by 1s for 2s":                         "--date",
		"1s kill app-3 for 1s":                                  "app-3",
		"1s cut app-1 | schema-registry for 1s":                 "schema-registry",
		"1s cut app-1 | app-1 for 1s":                           "the two sides are the same",
		"1s kill zone a for 1s":                                 "no zones",
		"1s cut app-1 | leader of orders-4 for 1s":              "the last one of the topic is orders-3",
		"1s kill follower of alone-0 for 1s":                    "has no follower",
		"1s hold prodcue from app-1 for 1s":                     "unknown request type",
		"1s refuse produce at n1 with NO_SUCH_ERROR for 1s":     "NO_SUCH_ERROR",
		"1s failsync letters of n1 for 1s":                      "no kind of file",
		"when n4 leads orders-0: kill n1 for 1s":                "n4",
		"1s kill n1 after commit for 1s":                        "one of the machines db, app-1 or app-2",
		"7199s kill app-1 for 2s":                               "at most two hours",
		"1s clockback app-1 by 25h for 2s":                      "at most 24h",
		"1s kill app-1 for 1s / calm / 1s losedisk db for 0.5s": brokers,
	} {
		if _, err := givenFaults(text); err == nil || !strings.HasPrefix(err.Error(), "--faults: ") || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", text, err, want)
		}
	}
}

func TestAFaultThatCanHappenIsAccepted(t *testing.T) {
	for _, text := range []string{
		"1s fulldisk n1 for 8s", "1s slowdisk leader of orders-3 by 20ms for 1s", "50s kill service 7 for 1s", "1s power db before commit for 1s",
		"1s cut app-1 | endpoint for 1s", "1s hold produce-answer from n1 for 1s", "1s hold offset-commit from app-1 for 1s", "1s roll n1, n2 for 1s",
		"1s kill leader of app-changelog-0 for 1s", "after 3 acks of orders-0: kill app-1 for 1s", "1s refuse produce at rest with any for 1s",
	} {
		if s, err := givenFaults(text); err != nil || s.Schedule.Count() != 1 || s.CheckRealTime() != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestOnlyTheRefusalsOfBrokersNeedTheOwnEngine(t *testing.T) {
	for text, want := range map[string]bool{
		`1s refuse one-statement "update" at db with deadlock for 1s`: true,
		"1s refuse call-answer at app-1 with 504 for 1s":              true,
		"1s refuse one-produce from app-1 with any for 1s":            false,
		"1s refuse produce at n1 with any for 1s":                     false,
	} {
		s, err := givenFaults(text)
		if err != nil {
			t.Fatal(err)
		}
		if err := s.CheckFaultsOnKafka("kafka:4.4.0"); (err == nil) != want {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestFaultsOfVolumesNeedVirtualTime(t *testing.T) {
	for _, text := range []string{"1s fulldisk db for 5s", "1s failsync n1, db for 1s", "1s power db after sync 2 for 1s"} {
		s, err := givenFaults(text)
		if err != nil || s.CheckRealTime() == nil {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestAStallNeedsVirtualTime(t *testing.T) {
	s, err := givenFaults("calm / 1s stall app-1 for 2s")
	if err != nil {
		t.Fatal(err)
	}
	if err := s.CheckRealTime(); err == nil || !strings.Contains(err.Error(), "write pause") {
		t.Errorf("%v", err)
	}
}
