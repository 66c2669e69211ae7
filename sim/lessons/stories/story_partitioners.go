package stories

import (
	"fmt"
	"slices"

	"trial/client"
	"trial/internal/data/xslices"
	"trial/sim/cluster/scripted"
)

var partitioners = Story{
	Name:     "partitions",
	Title:    "One producer and four partitions",
	Question: "Where do records go without a key, with keys, with one key that most records have, and with an own partitioner?",
	Lesson:   "Without a key a producer stays with one partition for a while. With keys, each key has its partition. A hot key makes a hot partition.",
	Settings: []string{"batch.size=500"},
	Hints:    []string{"Send records with keys of your own."},
	length:   8,
	script: `
topic orders partitions=4 replicas=3 min.insync.replicas=2
# 2s Four producers send {plain records} records each: plain {plain keys - keys}, keyed {keyed keys - keys}, hot {hot keys - keys}, and own with partitioner.class={own partitioner.class}.
do 2s producer plain topic=orders rate=50 records=200
do 2s producer keyed topic=orders rate=50 records=200 keys=anna,ben,eva,mia
do 2s producer hot topic=orders rate=50 records=200 keys=anna,anna,anna,anna,anna,anna,anna,ben,eva,mia
do 2s producer own topic=orders rate=50 records=200 keys=anna,ben,vip,eva,mia partitioner.class=ReservedPartitioner reserved.key=vip
`,
	answer: func(r *Run, a *Answer) {
		a.row("producer", "partition 0", "1", "2", "3")
		at := map[string][]int{}
		for _, name := range []string{"plain", "keyed", "hot", "own"} {
			n := r.byPartition(name)
			at[name] = n
			a.row(name, n[0], n[1], n[2], n[3])
		}
		plain, hot, own := r.sent("plain"), r.sent("hot"), r.sent("own")
		went := count(len(plain), "record") + " went to " + count(xslices.Count(at["plain"], func(n int) bool { return n > 0 }), "partition") + "."
		a.claim(r.setting("plain", "keys", "") == "" && r.setting("plain", "partitioner.class", "") == "" && (1+changes(plain))*4 <= len(plain),
			"Without a key a producer chooses a partition at random and stays with it for batch.size bytes ("+r.setting("plain", "batch.size", "16384")+"). These "+went, "plain: "+went)
		hashed := !slices.ContainsFunc(r.sent("keyed", "hot"), func(s *scripted.Sent) bool { return s.Key == nil || s.Partition != client.KeyPartition(s.Key, 4) })
		a.claim(hashed, "With a key its hash (murmur2) chooses the partition. All records of a key are in one partition.", "")
		busiest := slices.Max(at["hot"])
		a.claim(hashed && mostOfOneKey(hot)*2 > len(hot), fmt.Sprintf("A hot key makes a hot partition: %d of %d records. More partitions do not help, more keys do.", busiest, len(hot)),
			fmt.Sprintf("hot: the busiest partition got %d of %s.", busiest, count(len(hot), "record")))
		key := r.setting("own", "reserved.key", "")
		a.claim(at["own"][3] > 0 && !slices.ContainsFunc(own, func(s *scripted.Sent) bool { return (string(s.Key) == key) != (s.Partition == 3) }),
			"partitioner.class can name a class of your own. This one keeps partition 3 for the key "+key+".", "own: partition 3 got "+count(at["own"][3], "record")+".")
	},
}

// byPartition returns how many records of a producer went to each of four partitions.
func (r *Run) byPartition(producer string) []int {
	n := make([]int, 4)
	for _, s := range r.sent(producer) {
		if s.OK() {
			n[s.Partition]++
		}
	}
	return n
}

// changes returns how often a record went to another partition than the one before.
func changes(sent []*scripted.Sent) (n int) {
	for i := 1; i < len(sent); i++ {
		if sent[i].Partition != sent[i-1].Partition {
			n++
		}
	}
	return n
}

// mostOfOneKey returns the number of records with the most frequent key.
func mostOfOneKey(sent []*scripted.Sent) (most int) {
	n := map[string]int{}
	for _, s := range sent {
		n[string(s.Key)]++
		most = max(most, n[string(s.Key)])
	}
	return most
}
