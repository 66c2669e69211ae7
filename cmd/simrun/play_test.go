package main

import (
	"net"
	"strings"
	"testing"

	"trial/internal/cli"
)

func TestPlayTellsWhatWouldBeRight(t *testing.T) {
	for _, c := range []struct {
		args []string
		want string
	}{
		{[]string{"none"}, "neither a story nor a readable plan file (open none: "},
		{[]string{"a", "b"}, "takes one argument"},
		{[]string{"--listen", ":8080"}, "such as 127.0.0.1:8080"},
		{[]string{"--listen", "localhost"}, "such as 127.0.0.1:8080"},
		{[]string{"--seed", "x"}, "--seed"},
		{[]string{"--save", "none/a.plan"}, "the folder none does not exist"},
		{[]string{"--save", "."}, "is a folder"},
	} {
		var out strings.Builder
		code := execute(append([]string{"play", "--no-open"}, c.args...), &out, &out)
		if text := strings.Join(strings.Fields(out.String()), " "); code != cli.ExitUsage || !strings.Contains(text, c.want) {
			t.Errorf("%v: exit status %d, %s", c.args, code, text)
		}
	}
}

func TestPlayWarnsBeyondLoopback(t *testing.T) {
	for ip, want := range map[string]bool{"127.0.0.1": false, "::1": false, "0.0.0.0": true, "::": true, "192.0.2.1": true} {
		var out strings.Builder
		if warnBeyondLoopback(&out, &net.TCPAddr{IP: net.ParseIP(ip), Port: 8080}); strings.Contains(out.String(), "no login") != want {
			t.Errorf("%s: %q", ip, &out)
		}
	}
}

func TestPlayTakesTheSeed(t *testing.T) {
	s, err := newSession(nil, "7")
	if err != nil || s.Plan().Seed != 7 {
		t.Errorf("the session does not have the seed 7: %v", err)
	}
}
