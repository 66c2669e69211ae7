package linux

import (
	"iter"
	"slices"
	"strings"
	"testing"

	"trial/engine/kafka/sasl"
)

// logInAs passes the messages of a client to a link of a machine whose settings have the passwords "a" and "found".
func logInAs(t *testing.T, n *Node, as sasl.Login) error {
	t.Helper()
	client, err := sasl.NewClient(as, func() string { return "nonce" })
	if err != nil {
		t.Fatal(err)
	}
	n.machine = &Machine{Service: &Service{Passwords: func(*Machine) iter.Seq[string] { return slices.Values([]string{"a", "found"}) }}}
	l := &link{n: n, kafka: &kafkaLink{login: &login{mechanism: as.Mechanism}}}
	for answer := []byte(nil); ; {
		message, err := client.Step(answer)
		if err != nil || l.kafka.login == nil { // the client has checked the proof of the server
			return err
		}
		answer, err = l.authenticate(message)
		if err != nil {
			return err
		}
	}
}

func TestLogins(t *testing.T) {
	w := newFakeWorld(t)
	w.users = []User{{Name: "alice", Password: "secret", Plain: true}, {Name: "b=b", Password: "hidden", Scram: true}}
	for _, c := range []struct{ mechanism, user, password, fails string }{
		{sasl.Plain, "alice", "secret", ""},
		{sasl.Plain, "alice", "found", `not that of the user "alice"`},
		{sasl.Plain, "carol", "any", ""},
		{sasl.ScramSHA256, "b=b", "hidden", ""},
		{sasl.ScramSHA512, "b=b", "found", `not that of the user "b=b"`},
		{sasl.ScramSHA512, "alice", "secret", ""},
		{sasl.ScramSHA512, "carol", "found", ""},
		{sasl.ScramSHA256, "carol", "unknown", "has not found it"},
	} {
		n := &Node{w: w.World}
		err := logInAs(t, n, sasl.Login{Mechanism: c.mechanism, User: c.user, Password: c.password})
		if (err == nil) != (c.fails == "") || n.LoggedIn != (err == nil) || !strings.Contains(n.LoginError, c.fails) {
			t.Errorf("%v: %v, %q", c, err, n.LoginError)
		}
	}
}

func TestADeniedLoginFailsUntilTheFaultEnds(t *testing.T) {
	n, as := &Node{w: newFakeWorld(t).World}, sasl.Login{Mechanism: sasl.Plain, User: "alice", Password: "secret"}
	end := process{n}.DenyLogins()
	if err := logInAs(t, n, as); err == nil || n.LoginError != "" {
		t.Errorf("during the fault: %v, %q", err, n.LoginError)
	}
	end()
	if err := logInAs(t, n, as); err != nil {
		t.Errorf("after the fault: %v", err)
	}
}
