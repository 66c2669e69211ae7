package quota

import (
	"bufio"
	"fmt"
	"math"
	"os"
	"testing"
)

// testdata/throttle.txt has what Kafka's classes compute for random requests, quotas and windows
// (testdata/Throttle.java).
func TestThrottleTimesAreKafkas(t *testing.T) {
	f, err := os.Open("testdata/throttle.txt")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	var r replay
	throttled := 0
	for in, n := bufio.NewScanner(f), 1; in.Scan(); n++ {
		want, got := r.line(t, in.Text())
		if got != want {
			t.Fatalf("line %d: %s: got %d", n, in.Text(), got)
		}
		if want > 0 {
			throttled++
		}
	}
	if throttled < 500 {
		t.Errorf("only %d requests were throttled", throttled)
	}
}

// replay repeats the requests of the file.
type replay struct {
	clients   *Clients
	addresses *Addresses
	quotas    map[Entity]Limit
}

func (r *replay) line(t *testing.T, line string) (want, got int64) {
	var verb, user, id string
	var now int64
	var value Limit
	if n, _ := fmt.Sscan(line, &verb); n == 1 && verb == "new" {
		var kind string
		var w Windows
		fmt.Sscan(line, &verb, &kind, &w.Num, &w.Seconds)
		*r = replay{clients: NewClients(w, kind == "requests"), addresses: NewAddresses(w), quotas: map[Entity]Limit{}}
		return 0, 0
	}
	if verb == "quota" {
		fmt.Sscan(line, &verb, &user, &id, &value)
		if r.quotas[Entity{part(user), part(id)}] = value; value == 0 {
			delete(r.quotas, Entity{part(user), part(id)})
		}
		r.clients.Set(r.quotas)
		r.addresses.Set(map[string]Limit{"": value})
		return 0, 0
	}
	if n, err := fmt.Sscan(line, &verb, &now, &user, &id, &value, &want); n != 6 {
		t.Fatalf("%q: %v", line, err)
	}
	switch who := (Client{user, id}); verb {
	case "connect":
		return want, r.addresses.Connect(user, now)
	case "use":
		return want, int64(r.clients.use(who, float64(value), now))
	default:
		if !r.clients.Enabled() {
			return want, 0
		}
		q := r.clients.Changes(who, verb != "permissive", now)
		if allowed := q.Use(int(value), now); allowed != (verb != "refused") {
			t.Fatalf("%s: allowed: %v", line, allowed)
		}
		return want, int64(q.ThrottleTime(now))
	}
}

func part(name string) Part {
	switch name {
	case "-":
		return Part{}
	case "*":
		return Default
	}
	return Named(name)
}

func TestUnusedSensorsAreForgotten(t *testing.T) {
	c := NewClients(Windows{11, 1}, false)
	c.Set(map[Entity]Limit{{ClientID: Default}: 1})
	for i := range 10_000 {
		c.Use(Client{ID: fmt.Sprint(i)}, 1, int64(i)*10_000)
	}
	if n := len(c.sensors.all); n > 1000 {
		t.Errorf("%d sensors for clients that are gone", n)
	}
}

func TestTheMostThatAClientMayUseAtOnce(t *testing.T) {
	c := NewClients(Windows{11, 1}, false)
	who := Client{"alice", "app"}
	if got := c.Most(who); got != math.MaxInt32 {
		t.Errorf("without quotas: %d", got)
	}
	c.Set(map[Entity]Limit{{User: Named("alice")}: 1000})
	if got := c.Most(who); got != 10_000 {
		t.Errorf("1000 a second: %d", got)
	}
}

func TestAddressesHaveOneSpelling(t *testing.T) {
	a := NewAddresses(Windows{11, 1})
	a.Set(map[string]Limit{"localhost": 1, "::1": 1})
	for host, limited := range map[string]bool{"127.0.0.1": true, "::ffff:127.0.0.1": true, "0:0::1": true, "10.0.0.1": false} {
		last := int64(0)
		for range 30 {
			last = a.Connect(host, 1000)
		}
		if limited != (last > 0) {
			t.Errorf("%s waits %d ms", host, last)
		}
	}
}
