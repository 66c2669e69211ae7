package serve

import (
	"bytes"
	"fmt"
	"log/slog"
	"strings"
	"testing"
)

// describe lists the listeners of a node. Nothing is bound.
func describe(p *identity) string {
	var list []string
	for _, l := range p.listeners() {
		list = append(list, fmt.Sprintf("%s %s %s>%s", l.name, l.protocol, l.bind, l.advertised))
	}
	return strings.Join(list, ", ")
}

func TestListenersOfAPeerOnAnotherMachine(t *testing.T) {
	peers, err := ParsePeers("192.0.2.1:9092,192.0.2.2:9092,192.0.2.3:9092")
	if err != nil {
		t.Fatal(err)
	}
	for _, x := range []struct {
		cfg  Config
		want string
		warn bool
	}{
		{Config{}, "PLAINTEXT PLAINTEXT 192.0.2.2:9092>192.0.2.2:9092, CONTROLLER PLAINTEXT 192.0.2.2:10092>192.0.2.2:10092", true},
		{Config{Secret: "the secret of this test", Listen: "0.0.0.0:19092"},
			"PLAINTEXT PLAINTEXT 0.0.0.0:19092>192.0.2.2:9092, CONTROLLER SSL 0.0.0.0:10092>192.0.2.2:10092, NODES SSL 0.0.0.0:11092>192.0.2.2:11092", false},
		{Config{Secret: "the secret of this test", Settings: map[string]string{"listeners": "NODES://:9094,PLAINTEXT://0.0.0.0:9092"}},
			"PLAINTEXT PLAINTEXT 0.0.0.0:9092>192.0.2.2:9092, CONTROLLER SSL 192.0.2.2:10092>192.0.2.2:10092, NODES SSL :9094>192.0.2.2:9094", false},
	} {
		var log bytes.Buffer
		x.cfg.Peers, x.cfg.Node, x.cfg.Logger = peers, 2, slog.New(slog.NewTextHandler(&log, nil))
		p, err := x.cfg.asPeer(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if got := describe(p); got != x.want || strings.Contains(log.String(), "do not authenticate each other") != x.warn {
			t.Errorf("the listeners are\n%s, want\n%s; the log has %q", got, x.want, &log)
		}
	}
}

func TestListenersOfTheSecondBroker(t *testing.T) {
	file := map[string]string{"listeners": "PLAINTEXT://:9092,CONTROLLER://:9093", "controller.listener.names": "CONTROLLER", "node.id": "1"}
	for _, x := range []struct {
		cfg  Config
		want string
	}{
		{Config{}, "PLAINTEXT PLAINTEXT 127.0.0.1:0>127.0.0.1:0, CONTROLLER PLAINTEXT 127.0.0.1:0>127.0.0.1:0"},
		{Config{Listen: "0.0.0.0:9092", Advertise: "kafka", Users: []User{{"a", "b"}}},
			"SASL_PLAINTEXT SASL_PLAINTEXT 0.0.0.0:9093>kafka:9093, CONTROLLER SASL_PLAINTEXT 127.0.0.1:0>127.0.0.1:0, NODES SASL_PLAINTEXT 127.0.0.1:0>127.0.0.1:0"},
		{Config{Settings: map[string]string{"advertised.listeners": "PLAINTEXT://kafka:19092", "inter.broker.listener.name": "PLAINTEXT"}},
			"PLAINTEXT PLAINTEXT :9093>kafka:19093, CONTROLLER PLAINTEXT :0>localhost:0"},
	} {
		x.cfg.Brokers = 2
		x.cfg.UseProperties(file)
		if err := x.cfg.normalize(); err != nil {
			t.Fatal(err)
		}
		list, err := x.cfg.inProcess([]node{{id: 1}, {id: 2}})
		if err != nil {
			t.Fatal(err)
		}
		if got := describe(list[1]); got != x.want {
			t.Errorf("the listeners are\n%s, want\n%s", got, x.want)
		}
	}
}
