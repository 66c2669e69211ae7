package unittests_test

import (
	"os"
	"strings"
	"testing"

	"trial/sim/service/blame"
	"trial/sim/service/identity"
)

func TestEachAdviceHasACaseThatFollowsIt(t *testing.T) {
	const table = "../../../tests/platforms/advice/cases_test.go"
	cases, err := os.ReadFile(table)
	if err != nil {
		t.Fatal(err)
	}
	codes := map[string]bool{}
	for _, code := range inSource(t, "../blame/advice.go", `\{code: "(.*?)"`) {
		if codes[code] || !strings.Contains(string(cases), "\n\t{\""+code+"\", ") {
			t.Errorf("the code %q must be unique, and needs a case in %s", code, table)
		}
		codes[code] = true
	}
}

func TestAdviceNeedsEvidence(t *testing.T) {
	const confluent, own = "confluent-kafka-python", "from confluent_kafka import Consumer\nConsumer(settings)"
	early := func(s *codeScene) { s.trail.Release.Early = true }
	weakAcks := func(s *codeScene) { s.trail = identity.Trail{Setting: identity.WeakAcks, SetOn: "app-1"} }
	for _, c := range []struct {
		name, clients, source string
		play                  func(*codeScene)
		// want is the code of the finding. stored and shown are its places in a baseline and in a report.
		want, stored, shown string
	}{
		{"an early auto-commit", confluent, own + "\n'enable.auto.commit': True", early, "librdkafka-auto-commit", "setting:3", "setting:3"},
		{"the work may have been dropped", confluent, own + "\n'enable.auto.commit': True", func(*codeScene) {}, "library-commit", "setting:3", ""},
		{"a framework creates the consumer", confluent, "import kafka_framework\napp.consumer('orders')", early, "library-commit", "", ""},
		{"the sign is a comment", confluent, "# " + strings.ReplaceAll(own, "\n", "; "), early, "library-commit", "", ""},
		{"a framework without advice", confluent + " faststream-0.4.0", own + "\nack_policy=x", early, "library-commit", "setting:3", ""},
		{"auto-commit is off", "kgo", "kgo.NewClient(\nkgo.DisableAutoCommit())", early, "library-commit", "", ""},
		{"the wire shows the setting", "sarama", "RequiredAcks = WaitForLocal", weakAcks, "sarama-acks", "setting:1", "setting:1"},
		{"either library may have sent it", "sarama kgo", "RequiredAcks = LeaderAck", weakAcks, "", "setting:1", ""},
		{"an unknown library", "other", "acks = 1", weakAcks, "", "setting:1", ""},
		{"the source already follows the advice", "sarama", "RequiredAcks = WaitForAll", weakAcks, "", "", ""},
	} {
		s := newCodeScene()
		s.Machines["app-1"] = blame.Machine{Watched: true, Clients: strings.Fields(c.clients)}
		c.play(s)
		f := s.Story(s.trail)[0]
		if !f.Locate(blame.Project{Loaded: []blame.File{{Path: "app", Lines: strings.Split(c.source, "\n")}}, Others: func(func(string) bool) []blame.File { return nil }}) {
			t.Fatalf("%s: the finding is gone", c.name)
		}
		shown, isShown := f.Shown()
		if f.Code != c.want || isShown != (c.want != "") || placesOf(f) != c.stored || placesOf(shown) != c.shown {
			t.Errorf("%s: %+v is shown as %+v", c.name, f, shown)
		}
	}
}
