package serve_test

import (
	"errors"
	"net/http/httptest"
	"strings"
	"testing"

	"trial/engine/kafka"
	"trial/host/serve"
)

// The sessions last an hour, so a broker serves again only if its old one is ended.
func TestAKilledBrokerServesAfterItsFault(t *testing.T) {
	t.Parallel()
	c := start(t, serve.Config{Brokers: 3, Settings: map[string]string{"broker.session.timeout.ms": "3600000"}})
	for _, fault := range []string{"kill n2 for 10ms", "kill controller for 10ms"} {
		inject(t, c, fault)
		if err := c.AwaitFaults(t.Context()); err != nil {
			t.Fatal(err)
		}
		for _, id := range c.IDs() {
			state := kafka.NotRunning
			if err := c.Do(id, func(b *kafka.Broker) { state = b.State() }); err != nil || state != kafka.Running {
				t.Fatalf("after %s broker %d is %v: %v", fault, id, state, err)
			}
		}
	}
	inject(t, c, "kill n1, n2\nkill n3 for 10ms") // there is no quorum, and AwaitFaults must not wait for one
	if err := c.AwaitFaults(t.Context()); err != nil {
		t.Fatal(err)
	}
	got := httptest.NewRecorder()
	c.Control(true).ServeHTTP(got, httptest.NewRequest("GET", "http://localhost/ctl/brokers", nil))
	if body := got.Body.String(); strings.Count(body, `"running":true,"starting":true`) != 1 {
		t.Errorf("broker 3 must be starting: %s", body)
	}
}

func TestKilledBrokersStartWithoutWaitingForTheirSessions(t *testing.T) {
	t.Parallel()
	cfg := serve.Config{Brokers: 3, Data: t.TempDir(), Settings: map[string]string{"broker.session.timeout.ms": "3600000"}}
	start(t, cfg).KillAll()
	c := start(t, cfg)
	if err := errors.Join(c.Kill(2), c.StartNode(2), c.AwaitFaults(t.Context())); err != nil {
		t.Fatal(err)
	}
	state := kafka.NotRunning
	if err := c.Do(2, func(b *kafka.Broker) { state = b.State() }); err != nil || state != kafka.Running {
		t.Errorf("broker 2 is %v: %v", state, err)
	}
}
