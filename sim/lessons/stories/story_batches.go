package stories

import (
	"fmt"
	"strconv"

	"trial/clock"
)

var batches = Story{
	Name:     "batches",
	Title:    "linger.ms and batch.size",
	Question: "A producer sends 500 records a second. How many requests does it need, and how long does a record take?",
	Lesson:   "A batch is sent when it is full (batch.size) or after linger.ms. Longer waiting makes fewer requests.",
	Settings: []string{"acks=1"},
	Hints:    []string{"Send 100 records at once."},
	length:   5,
	script: `
topic orders partitions=1 replicas=3 min.insync.replicas=2
# 1s Four producers send {p1 records} records each, {p1 rate} a second.
do 1s producer p1 topic=orders rate=500 records=500 linger.ms=0
do 1s producer p2 topic=orders rate=500 records=500
do 1s producer p3 topic=orders rate=500 records=500 linger.ms=100
do 1s producer p4 topic=orders rate=500 records=500 linger.ms=100 batch.size=300
`,
	answer: func(r *Run, a *Answer) {
		a.row("producer", "linger.ms", "batch.size", "requests", "records in each", "response after")
		n, wait := map[string]int{}, map[string]clock.Duration{}
		linger := func(p string) string { return r.setting(p, "linger.ms", "5") }
		size := func(p string) string { return r.setting(p, "batch.size", "16384") }
		for _, p := range []string{"p1", "p2", "p3", "p4"} {
			n[p], wait[p] = r.produceRequests(p), r.latency(r.acknowledged(p))
			response := "-"
			if wait[p] > 0 {
				response = seconds(wait[p])
			}
			a.row(p, linger(p), size(p), n[p], len(r.sent(p))/max(n[p], 1), response)
		}
		needed := func(p string) string {
			return fmt.Sprintf("%s needed %s with linger.ms=%s and batch.size=%s.", p, count(n[p], "request"), linger(p), size(p))
		}
		a.claim(n["p3"]*2 < n["p2"] && linger("p2") != linger("p3"), "A batch is sent when it is full (batch.size), or after linger.ms. With linger.ms="+linger("p3")+" the records needed "+count(n["p3"], "request")+", and with linger.ms="+linger("p2")+" "+fmt.Sprint(n["p2"])+".",
			needed("p2")+" "+needed("p3"))
		switch {
		case linger("p1") == linger("p2") || wait["p1"] == 0 || wait["p2"] == 0:
		case wait["p1"] > wait["p2"]:
			queued := n["p1"] > n["p2"] && r.setting("p1", "max.in.flight.requests.per.connection", "5") != "1"
			a.claim(true, "linger.ms=0 was not faster."+when(queued, " A broker handles the requests of a connection one after the other, so many small ones wait for each other.")+" The default is 5 since Kafka 4.0.", "")
		default:
			a.claim(wait["p1"] < wait["p2"], "linger.ms=0 was faster than the default"+when(n["p1"] > n["p2"], ", and needed more requests")+".", "")
		}
		// On a slow network the many small requests wait for each other, so only their intervals show the early batches.
		lingerMs, _ := strconv.ParseInt(linger("p4"), 10, 64)
		early := wait["p4"]*2 <= wait["p3"] || r.produceInterval("p4")*2 <= clock.Ms(lingerMs)
		a.claim(n["p4"] > n["p3"] && size("p3") != size("p4") && wait["p4"] > 0 && early, "With a small batch.size the batches are full long before linger.ms is over.", needed("p4"))
	},
}
