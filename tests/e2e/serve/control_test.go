package serve_test

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"trial/host/serve"
)

// A producer whose leader is lost twice retries and succeeds. Without retries the application sees the error.
func TestClientsSeeErrorsAndDelaysOnDemand(t *testing.T) {
	t.Parallel()
	c := start(t, serve.Config{Brokers: 1})
	cl := client(t, c, kgo.DefaultProduceTopic("orders"), kgo.RetryBackoffFn(func(int) time.Duration { return time.Millisecond }))
	create(t, cl, "orders", 1, 1)
	rule, err := c.Fail(serve.Rule{API: "produce", Topic: "orders", Error: "not_leader_or_follower", Times: 2})
	if err != nil || rule.Warning != "" || rule.API != "Produce" || rule.Error != "NOT_LEADER_OR_FOLLOWER" {
		t.Fatal(rule, err)
	}
	if err := cl.ProduceSync(t.Context(), kgo.StringRecord("a")).FirstErr(); err != nil {
		t.Error(err)
	}
	if got := c.Rules(); len(got) != 1 || got[0].Applied != 2 {
		t.Errorf("rules: %+v", got)
	}
	if _, err := c.Fail(serve.Rule{API: "Produce", Error: "MESSAGE_TOO_LARGE", Times: 1}); err != nil {
		t.Fatal(err)
	}
	if err := cl.ProduceSync(t.Context(), kgo.StringRecord("b")).FirstErr(); !errors.Is(err, kerr.MessageTooLarge) {
		t.Errorf("the application gets %v", err)
	}
	if _, err := c.Delay(serve.Rule{API: "Produce", Delay: 50 * time.Millisecond}); err != nil {
		t.Fatal(err)
	}
	begin := time.Now()
	if err := cl.ProduceSync(t.Context(), kgo.StringRecord("c")).FirstErr(); err != nil || time.Since(begin) < 50*time.Millisecond {
		t.Errorf("%v after %v", err, time.Since(begin))
	}
	if err := c.ClearRules(); err != nil || len(c.Rules()) != 0 {
		t.Errorf("%v; rules: %v", err, c.Rules())
	}
	for _, x := range []struct {
		rule serve.Rule
		want string
	}{
		{serve.Rule{API: "Prodduce", Error: "MESSAGE_TOO_LARGE"}, `unknown API "Prodduce"; did you mean Produce?`},
		{serve.Rule{API: "Produce", Error: "MESSAGE_TO_LARGE"}, "did you mean MESSAGE_TOO_LARGE?"},
		{serve.Rule{API: "Produce", Error: "REBALANCE_IN_PROGRESS"}, "possible are CLUSTER_AUTHORIZATION_FAILED, "},
		{serve.Rule{API: "Heartbeat", Topic: "orders", Error: "REBALANCE_IN_PROGRESS"}, "Heartbeat requests contain no topic"},
		{serve.Rule{API: "Fetch", Group: "g", Error: "CORRUPT_MESSAGE"}, "client id"},
		{serve.Rule{API: "Fetch", Brokers: []int32{7}, Error: "CORRUPT_MESSAGE"}, "no broker 7; there are [1]"},
		{serve.Rule{API: "Fetch"}, "error is missing"},
	} {
		if _, err := c.Fail(x.rule); err == nil || !strings.Contains(err.Error(), x.want) {
			t.Errorf("%+v: %v, want %q", x.rule, err, x.want)
		}
	}
	if rule, err := c.Fail(serve.Rule{API: "Produce", Topic: "order", Error: "MESSAGE_TOO_LARGE"}); err != nil || rule.Warning != "topic order does not exist; did you mean orders?" {
		t.Errorf("a topic that does not exist yet: %+v, %v", rule, err)
	}
}

// The leader of a partition fails, another broker takes over, and the old leader returns.
func TestFaultsOnDemand(t *testing.T) {
	t.Parallel()
	c := start(t, serve.Config{Brokers: 3, Settings: map[string]string{"broker.session.timeout.ms": "1000", "broker.heartbeat.interval.ms": "100"}})
	cl := client(t, c, kgo.DefaultProduceTopic("orders"))
	create(t, cl, "orders", 1, 3)
	for _, fault := range []string{"pause leader of orders-0 for 300ms", "kill leader of orders-0", "cut follower of orders-0 for 300ms", "slow 1 by 5ms"} {
		if err := c.Inject(fault); err != nil {
			t.Fatalf("%s: %v", fault, err)
		}
		if got := c.Faults(); !strings.Contains(fault, "for") && len(got) == 0 {
			t.Errorf("%s is not in the list", fault)
		}
		if err := cl.ProduceSync(t.Context(), kgo.StringRecord(fault)).FirstErr(); err != nil {
			t.Errorf("%s: %v", fault, err)
		}
		if err := c.Inject("resume n1, n2, n3"); err != nil {
			t.Errorf("after %s: %v", fault, err)
		}
		if !c.Running(1) || !c.Running(2) || !c.Running(3) || len(c.Faults()) > 0 {
			t.Errorf("after %s: a broker is down, or there are still faults: %v", fault, c.Faults())
		}
	}
	for fault, want := range map[string]string{
		"power n1 for 3s": "only in a simulated cluster", "kill n9": "no broker 9", "kill leader of order-0": "did you mean orders?", "kil n1": "unknown action",
		"cut n1 > n2": "both directions", "after 3 acks of t-0: kill n1 for 1s": "triggers", "kill clients": "is no broker", "5": "",
	} {
		if err := c.Inject(fault); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", fault, err, want)
		}
	}
}

func TestTheControlAPIAcceptsOnlyLocalRequests(t *testing.T) {
	t.Parallel()
	c := start(t, serve.Config{})
	srv := httptest.NewServer(c.Control(false))
	defer srv.Close()
	for _, x := range []struct {
		method, path, body, host, want string
		status                         int
	}{
		{"POST", "/ctl/rules", `{"api": "Fetch", "delay": "300ms"}`, "", `"id":1,"api":"Fetch","applied":0,"delay":"300ms"`, 200},
		{"POST", "/ctl/rules", `{"api": "Fetch", "delay": "300"}`, "", "as in 300ms", 400},
		{"POST", "/ctl/rules", `{"api": "Fetch", "eror": "x"}`, "", `unknown field \"eror\"`, 400},
		{"POST", "/ctl/rules", `{"api": "Fetch", "delay": 300}`, "", `"delay: write a string`, 400},
		{"POST", "/ctl/faults", "\ufeff" + `{"schedule": "kill n9 # the last"}`, "", "no broker 9", 400},
		{"GET", "/ctl/rules", "", "", `"delay":"300ms"`, 200},
		{"DELETE", "/ctl/rules/2", "", "", "no rule 2", 400},
		{"DELETE", "/ctl/rules", "", "", "{}", 200},
		{"GET", "/ctl/rules", "", "", "[]", 200},
		{"GET", "/ctl/brokers", "", "", c.Addrs()[0], 200},
		{"GET", "/ctl/brokers", "", "example.com", "same machine", 403},
	} {
		req, _ := http.NewRequestWithContext(t.Context(), x.method, srv.URL+x.path, strings.NewReader(x.body))
		req.Host = x.host
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		body, _ := io.ReadAll(resp.Body)
		resp.Body.Close()
		if resp.StatusCode != x.status || !strings.Contains(string(body), x.want) {
			t.Errorf("%s %s %s: %d %s, want %d %s", x.method, x.path, x.body, resp.StatusCode, body, x.status, x.want)
		}
	}
}
