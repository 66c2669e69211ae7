package main

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"trial/internal/machine/freeport"
	"trial/sim/testkit/fleet"
)

// BenchmarkElections kills one of three brokers, each in its own process, and waits until
// every partition has a leader again. It reports the time since the kill, which includes the
// rest of the broker's session, and the time since the controller fenced the broker. It also
// reports the memory that a broker needs per replica. A broker keeps a file open for each
// replica, so ulimit -n must be larger than their number.
func BenchmarkElections(b *testing.B) {
	for _, n := range []int{10, 1000, 10_000} {
		b.Run(fmt.Sprintf("partitions=%d", n), func(b *testing.B) { benchElections(b, n) })
	}
}

func benchElections(b *testing.B, partitions int) {
	e := newElectionBench(b, partitions)
	before := e.memory()
	e.create()
	e.await("whole", e.allInSync)
	perReplica := (e.memory() - before) / float64(3*partitions)
	var killed, fenced, back time.Duration
	for range b.N {
		victim, controller := e.victim()
		began := time.Now()
		e.f.Kill(victim)
		e.await("led", func() bool { return e.sum(leaders) == partitions })
		led := time.Now()
		killed += led.Sub(began)
		fenced += led.Sub(e.fencedAt(controller, victim))
		e.f.Start(victim)
		e.await("whole", e.allInSync)
		back += time.Since(led)
	}
	per := func(d time.Duration) float64 { return float64(d.Milliseconds()) / float64(b.N) }
	b.ReportMetric(per(fenced), "ms-from-fencing")
	b.ReportMetric(per(killed), "ms-from-kill")
	b.ReportMetric(per(back), "ms-until-in-sync")
	if partitions >= 1000 { // too inaccurate with fewer partitions
		b.ReportMetric(perReplica, "B/replica")
	}
}

// electionBench is a cluster of three processes in which each broker has n partitions.
type electionBench struct {
	b     *testing.B
	f     *fleet.Fleet
	n     int
	addrs []string // addresses of the metrics, by node, from 1
}

func newElectionBench(b *testing.B, n int) *electionBench {
	b.Setenv(asCommand, "1")
	e := &electionBench{b: b, f: fleet.New(b, os.Args[0], 3, fleet.FastFailureDetection...), n: n, addrs: append([]string{""}, freeport.Addrs(b, 3)...)}
	for _, addr := range e.addrs {
		e.f.Own = append(e.f.Own, "--metrics="+addr)
	}
	for node := 1; node <= 3; node++ {
		e.f.Start(node)
	}
	e.f.Await(b.Context(), 1, 2, 3)
	return e
}

func (e *electionBench) create() {
	adm := kadm.NewClient(e.f.Client())
	for left, k := e.n, 0; left > 0; k++ { // at most 1,000 partitions per request
		size := min(left, 1000)
		r, err := adm.CreateTopic(e.b.Context(), int32(size), 3, nil, fmt.Sprint("t", k))
		if err != nil || r.Err != nil {
			e.b.Fatal(err, r.Err)
		}
		left -= size
	}
}

// The metrics that the benchmark reads, without the prefix of their names.
const (
	leaders    = "LeaderCount"
	lacking    = "UnderReplicatedPartitions"
	controls   = "ActiveControllerCount"
	heapInUse  = "heap_inuse_bytes"
	stackInUse = "stack_inuse_bytes"
)

// metrics returns the metrics of a broker by the last part of their names, or nil if the
// broker is not running.
func (e *electionBench) metrics(node int) map[string]float64 {
	body := e.get(node, "/metrics")
	if body == nil {
		return nil
	}
	defer body.Close()
	found := map[string]float64{}
	for lines := bufio.NewScanner(body); lines.Scan(); {
		name, value, _ := strings.Cut(lines.Text(), " ")
		name, _, _ = strings.Cut(name, "{")
		for _, want := range []string{leaders, lacking, controls, heapInUse, stackInUse} {
			if strings.HasSuffix(name, "_"+want) {
				found[want], _ = strconv.ParseFloat(value, 64)
			}
		}
	}
	return found
}

func (e *electionBench) get(node int, path string) io.ReadCloser {
	resp, err := patient.Get("http://" + e.addrs[node] + path)
	if err != nil {
		return nil // the broker is dead or still starting
	}
	return resp.Body
}

var patient = http.Client{Timeout: fleet.WaitLimit}

func (e *electionBench) sum(name string) (n int) {
	for node := 1; node <= 3; node++ {
		n += int(e.metrics(node)[name])
	}
	return n
}

// memory returns the memory of all brokers after a garbage collection.
func (e *electionBench) memory() (bytes float64) {
	for node := 1; node <= 3; node++ {
		if body := e.get(node, "/debug/pprof/heap?gc=1"); body != nil {
			_, _ = io.Copy(io.Discard, body)
			_ = body.Close()
		}
		m := e.metrics(node)
		bytes += m[heapInUse] + m[stackInUse]
	}
	return bytes
}

// allInSync reports whether all brokers are running and all replicas are in sync.
func (e *electionBench) allInSync() bool {
	led := 0
	for node := 1; node <= 3; node++ {
		m := e.metrics(node)
		if m == nil || m[lacking] > 0 {
			return false
		}
		led += int(m[leaders])
	}
	return led == e.n
}

// victim returns the broker that leads the most partitions, except the active controller.
func (e *electionBench) victim() (node, controller int) {
	most := -1.0
	for k := 1; k <= 3; k++ {
		m := e.metrics(k)
		if m[controls] > 0 {
			controller = k
		} else if m[leaders] > most {
			node, most = k, m[leaders]
		}
	}
	return node, controller
}

// fencedAt returns the time of the controller's last log entry that says that the broker was
// fenced.
func (e *electionBench) fencedAt(controller, node int) (at time.Time) {
	log, err := os.ReadFile(e.f.Log(controller))
	if err != nil {
		e.b.Fatal(err)
	}
	for line := range strings.Lines(string(log)) {
		if word, rest, _ := strings.Cut(line, " "); strings.Contains(rest, fmt.Sprintf("broker %d is fenced", node)) {
			if at, err = time.Parse(time.RFC3339, strings.TrimPrefix(word, "time=")); err != nil {
				e.b.Fatal(err)
			}
		}
	}
	return at
}

func (e *electionBench) await(what string, ok func() bool) {
	for end := time.Now().Add(5 * time.Minute); !ok(); time.Sleep(2 * time.Millisecond) {
		if time.Now().After(end) {
			e.b.Fatalf("not %s after 5 minutes", what)
		}
	}
}
