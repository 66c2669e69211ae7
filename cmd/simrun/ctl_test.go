package main

import (
	"bytes"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"trial/host/serve"
)

func TestCtlControlsARunningCluster(t *testing.T) {
	t.Parallel()
	c, err := serve.Start(t.Context(), serve.Config{Brokers: 2, Topics: []serve.Topic{{Name: "pay", Partitions: 3}}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.KillAll)
	srv := httptest.NewServer(c.Control(false))
	t.Cleanup(srv.Close)
	schedule := filepath.Join(t.TempDir(), "schedule")
	if err := os.WriteFile(schedule, []byte("# both\n0s pause n1 for 10ms\n0.01s kill n2 for 10ms\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, x := range []struct {
		line string
		code int
		want string
	}{
		{"fail Produce --topic orders --error NOT_LEADER_OR_FOLLOWER --times 2", 0, "topic orders does not exist"},
		{"fail Produce --error NOT_LEADER", 2, "did you mean NOT_LEADER_OR_FOLLOWER?"},
		{"fail Produce", 2, "needs --error"},
		{"delay Fetch --by 300ms --client app", 0, "rule 2: Fetch delay=300ms client=app, applied 0 times"},
		{"delay Fetch --by 300", 2, "as in 300ms"},
		{"throttle Produce --by 1s --probability 0.5 --seed 7", 0, "rule 3: Produce throttle=1s probability=0.5 seed=7"},
		{"slow 2 by 20ms", 0, ""},
		{"stop 2", 0, ""},
		{"list", 0, "down\nfault: slow n2 by 0.02s\nfault: stop n2\nrule 1: Produce error=NOT_LEADER_OR_FOLLOWER topic=orders times=2"},
		{"restart 2", 0, ""},
		{"clear 2", 0, ""},
		{"clear 2", 2, "no rule 2"},
		{"clear", 0, ""},
		{"run --wait " + schedule, 0, ""},
		{"fail Produce --error MESSAGE_TOO_LARGE --once", 0, "times=1"},
		{"fail Produce --error MESSAGE_TOO_LARGE --probability 0", 2, "a number above 0"},
		{"fail Produce --error MESSAGE_TOO_LARGE --partition=-1", 2, "begin with 0"},
		{"fail Produce --error MESSAGE_TOO_LARGE --topic pay --topic hr", 2, "--topic is given 2 times"},
		{"fail Produce --error MESSAGE_TOO_LARGE --partition 1 --partition 9", 0, "no topic has a partition 9"},
		{"fail Produce --error MESSAGE_TOO_LARGE --topic pay --partition 3", 0, "pay-3 does not exist; the last one is pay-2"},
		{"fail Produce --error 6 --once", 0, "error=NOT_LEADER_OR_FOLLOWER"},
		{"fail Produce --error not_leader_for_partition --once", 0, "error=NOT_LEADER_OR_FOLLOWER"},
		{"fail Produce --error 999", 2, `unknown error "999"`},
		{"fail Produce --error 6 --topic=", 2, "--topic is empty"},
		{"fail Produce --error 6 --broker n1", 2, "as in --broker 1,2"},
		{"fail Produce --error 6 --probability 50%", 2, "as in --probability 0.5"},
		{"fail ApiVersions --error 35", 2, "no rules for ApiVersions"},
		{"schedule --seed 0x10 --for 20s --actions pause", 0, "# seed 16, 20s, brokers n1 n2\n"},
		{"schedule --seed x", 2, `simrun: seed "x" is not a number`},
		{"run --seed 16 --actions slow", 0, " slow n"},
		{"list", 0, "\nscheduled: "},
		{"heal", 0, ""},
		{"run --for 1m", 2, "takes either one file"},
		{"run " + os.DevNull, 2, "has no fault"},
		{"kill n2,2", 2, "n2 is named twice"},
		{"kill", 2, "needs a broker"},
		{"kill 5", 2, "no broker 5; there are [1 2]"},
		{"power 2", 2, "power is possible only in a simulated cluster"},
		{"kil 2", 2, "did you mean kill?"},
	} {
		var out bytes.Buffer
		code := execute(append([]string{"ctl", "--at", strings.TrimPrefix(srv.URL, "http://")}, strings.Fields(x.line)...), &out, &out)
		if code != x.code || !strings.Contains(out.String(), x.want) {
			t.Errorf("%s: exit code %d, want %d; output, want %q:\n%s", x.line, code, x.code, x.want, &out)
		}
	}
	if !c.Running(2) || len(c.Faults()) > 0 {
		t.Errorf("broker 2 is down, or there are still faults: %v", c.Faults())
	}
}
