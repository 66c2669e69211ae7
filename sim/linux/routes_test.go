package linux

import "testing"

func TestPublishedPortsHidePortsInContainers(t *testing.T) {
	w := &World{routes: map[Endpoint]Endpoint{}, services: []*Service{
		{Name: "a", Port: 8080, OwnLocalhost: true}, {Name: "b", Port: 80, OwnLocalhost: true}, {Name: "host", Port: 8081},
	}}
	w.Route(Endpoint{Localhost, 8080}, Endpoint{"b", 80})
	w.Publish(8081, "registry")
	for asked, want := range map[Endpoint]Endpoint{
		{Localhost, 8080}: {"b", 80}, {"a", 8080}: {"a", 8080}, {Localhost, 8081}: {"host", 8081}, {Localhost, kafkaPort}: {Host: Cluster},
	} {
		if got := w.route(asked); got != want {
			t.Errorf("%v leads to %v, want %v", asked, got, want)
		}
	}
}
