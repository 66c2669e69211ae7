package linux

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
)

func TestAServiceNameStandsForAllItsMachines(t *testing.T) {
	w := newFakeWorld(t)
	w.start(&Service{Name: "db", Names: []string{"db-1", "db-2"}})
	hosts := w.hosts()
	for _, line := range [][2]any{{w.ip("db-1"), "db-1"}, {w.ip("db-1"), "db"}, {w.ip("db-2"), "db"}, {w.ip("n1"), "n1"}, {anyBroker, "kafka broker"}} {
		if want := fmt.Sprintln(line[:]...); !strings.Contains(hosts, want) {
			t.Errorf("no line %q in\n%s", want, hosts)
		}
	}
	if got := w.Host(w.ip("db-2")); got != "db-2" {
		t.Errorf("the host of db-2 is %q", got)
	}
}

func TestLocalhostReachesPublishedPortsInBothFamilies(t *testing.T) {
	for _, localhost := range []netip.Addr{netip.MustParseAddr("127.0.0.1"), netip.IPv6Loopback()} {
		w := newFakeWorld(t)
		db, _ := w.start(&Service{Name: "db", Port: 5432})
		a, service, registry := w.node("a"), recordAt(db.Node, 5432), recordAt(w.node("registry"), 8081)
		w.Publish(8081, "registry")
		w.until(5)
		clients := []*recorder{w.dial(a, localhost, 5432), w.dial(a, localhost, 8081), w.dial(a, localhost, kafkaPort)}
		w.until(6)
		for _, c := range clients {
			c.expect(t, "opened")
		}
		if !service.from.Addr().IsLoopback() || registry.from.Addr() != w.ip("a") {
			t.Errorf("the service sees %v, and the registry %v", service.from, registry.from)
		}
		if w.dial(a, localhost, 1234).conn != nil {
			t.Errorf("%v has a route to a port that nobody has published", localhost)
		}
	}
}

func TestThereIsNoRouteToTheOutside(t *testing.T) {
	w := newFakeWorld(t)
	a, outside := w.node("a"), netip.MustParseAddr("192.0.2.1")
	if w.dial(a, outside, 80).conn != nil || a.Path(outside).Known || !a.Path(anyBroker).Known {
		t.Errorf("outside: %+v, a broker: %+v", a.Path(outside), a.Path(anyBroker))
	}
}
