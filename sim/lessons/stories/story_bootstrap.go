package stories

import (
	"slices"
	"strings"
)

var bootstrap = Story{
	Name:     "bootstrap",
	Title:    "Several bootstrap.servers, one of them dead",
	Question: "n1 is down. Can a client start whose bootstrap.servers has n1 and n2? And one that has only n1?",
	Lesson:   "bootstrap.servers is for the first request only: it needs one broker that runs. The response names all the others.",
	Settings: []string{"bootstrap.servers=n2:9092,n3:9092"},
	Hints:    []string{"Start n1. The client with one address begins to send."},
	length:   45,
	script: `
topic orders partitions=3 replicas=3 min.insync.replicas=2
# 2s The host of n1 loses power.
do 2s power n1
# 13s Two producers start. two has bootstrap.servers={two bootstrap.servers}, and one has {one bootstrap.servers}.
do 13s producer two bootstrap.servers=n1:9092,n2:9092 topic=orders rate=3 keys=ben,cleo,eva
do 13s producer one bootstrap.servers=n1:9092 topic=orders rate=3 keys=ben,cleo,eva
# 35s n1 starts again.
do 35s start n1
`,
	answer: func(r *Run, a *Answer) {
		a.row("producer", "bootstrap.servers", "first acknowledgement", "sent to")
		servers := func(name string) string { return r.setting(name, "bootstrap.servers", "") }
		early, late, observed := map[string]bool{}, map[string]bool{}, map[string]string{}
		n3 := false
		for _, name := range []string{"two", "one"} {
			after := "none"
			observed[name] = name + " got no acknowledgement."
			if at, ok := r.firstAck(name); ok {
				after = "after " + seconds(at.Sub(13*second))
				early[name], late[name] = at <= r.before(2).at, at > r.before(2).at
				observed[name] = name + " got its first acknowledgement " + after + when(early[name], ", while n1 was down") + "."
			}
			to := r.leadersOf(name)
			n3 = n3 || slices.Contains(to, "n3") && !strings.Contains(servers(name), "n3:")
			a.row(name, servers(name), after, list(to))
		}
		a.claim(early["two"] && strings.Contains(servers("two"), "n1:"), "two started while n1 was down. A client tries its addresses in a random order, and waits up to socket.connection.setup.timeout.ms ("+shortTime(r.setting("two", "socket.connection.setup.timeout.ms", "10000"))+") for one that does not respond.",
			observed["two"])
		a.claim(late["one"] && servers("one") == "n1:9092", "one had to wait for n1. A call of send fails after max.block.ms ("+shortTime(r.setting("one", "max.block.ms", "60000"))+").", observed["one"])
		a.claim(n3, "Only the first request needs bootstrap.servers. Its response names all brokers, so the clients also send to n3.", "")
	},
}
