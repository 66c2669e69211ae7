package serve_test

import (
	"strings"
	"testing"

	"trial/host/serve"
)

func TestControlWarnsIfItBypassesLoginsOrACLs(t *testing.T) {
	t.Parallel()
	users := []serve.User{{Name: "alice", Password: "a"}}
	for _, x := range []struct {
		cfg  serve.Config
		want bool
	}{
		{serve.Config{}, false}, {serve.Config{Users: users}, true}, {serve.Config{ACLs: []string{"allow * read topic t"}}, true},
		{serve.Config{Users: users, ControlToken: "the-token-of-this-test"}, false},
	} {
		var log lines
		x.cfg.Logger = log.logger()
		c := start(t, x.cfg)
		for anywhere, who := range map[bool]string{false: "every program on this machine can stop", true: "everybody who reaches the port can read all records"} {
			if c.Control(anywhere); strings.Contains(log.String(), who) != x.want {
				t.Errorf("want a warning: %v; the log has\n%s", x.want, log.String())
			}
		}
	}
	refusesToStart(t, serve.Config{ControlToken: "hunter2\nmore"}, "one word")
}
