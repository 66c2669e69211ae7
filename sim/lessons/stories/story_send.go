package stories

import "fmt"

var send = Story{
	Name:     "send",
	Title:    "Fire and forget, with a callback, synchronous",
	Question: "One application ignores the results of send, one has a callback, and one waits for each result. How fast are they, and which errors do they see?",
	Lesson:   "Waiting for each result costs a round trip for every record. Without a callback an application does not see which records failed.",
	Settings: []string{"linger.ms=0", "delivery.timeout.ms=120000"},
	Hints:    []string{"Cut a producer off from all brokers, and see what becomes of its records."},
	expects:  []string{sendTimeouts},
	length:   22,
	script: `
net latency=5ms jitter=1ms bytes.per.ms=100000 tcp.timeout=10s
topic orders partitions=1 replicas=3 min.insync.replicas=2
# 1s Each application has {forget rate} records a second to send. delivery.timeout.ms is {forget delivery.timeout.ms 120000 s}.
do 1s producer forget topic=orders rate=100 request.timeout.ms=2000 delivery.timeout.ms=4000
do 1s producer callback topic=orders rate=100 request.timeout.ms=2000 delivery.timeout.ms=4000
do 1s producer sync topic=orders rate=100 request.timeout.ms=2000 delivery.timeout.ms=4000 wait=true
# 5s The network between the applications and the brokers fails for 8 s.
do 5s cut forget, callback, sync | n1, n2, n3 for 8s
do 16s set forget rate=0
do 16s set callback rate=0
do 16s set sync rate=0
`,
	answer: func(r *Run, a *Answer) {
		a.row("application", "records a second", "sent", "failed", "errors seen")
		failed, rate := map[string]int{}, map[string]int{}
		for _, name := range []string{"forget", "callback", "sync"} {
			sent := r.sent(name)
			for _, s := range sent {
				if s.Err != nil {
					failed[name]++
				}
				if at := r.sentAt(s); at >= 3*second && at < 5*second {
					rate[name]++
				}
			}
			rate[name] /= 2
			seen := failed[name]
			if name == "forget" {
				seen = 0
			}
			a.row(name, rate[name], len(sent), failed[name], seen)
		}
		a.claim(rate["sync"] > 0 && rate["sync"] < rate["callback"] && r.setting("sync", "wait", "") == "true" && r.setting("callback", "wait", "") != "true",
			fmt.Sprintf("Waiting for each result (send().get() in Java) costs linger.ms%s for every record: %d records a second instead of %d.", when(r.acks("sync") != "0", " and a round trip"), rate["sync"], rate["callback"]),
			fmt.Sprintf("sync sent %s, and callback %d.", count(len(r.sent("sync")), "record"), len(r.sent("callback"))))
		a.claim(failed["forget"] > 0, "Fire and forget sends the same requests as a callback. But this application does not see that "+count(failed["forget"], "record")+" failed.",
			count(failed["forget"], "record")+" of forget failed.")
		a.claim(failed["callback"] > 0, "The callback gets an error for each record that was not "+map[bool]string{true: "sent", false: "acknowledged"}[r.acks("callback") == "0"]+" within delivery.timeout.ms. The application can store these records or send them again.",
			"The callback got "+count(failed["callback"], "error")+".")
	},
}
