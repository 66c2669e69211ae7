package stories

import (
	"slices"

	"trial/client"
)

var extend = Story{
	Name:     "more-partitions",
	Title:    "More partitions, and where keys go then",
	Question: "A topic gets six partitions instead of four. Are the records of a key still in order?",
	Lesson:   "The number of partitions decides where a key goes. After a change, the new records of some keys are in another partition than the old ones.",
	Settings: []string{"keys=cleo,dan,finn,gil"},
	Hints:    []string{"Add partitions once more."},
	length:   22,
	script: `
topic orders partitions=4 replicas=3 min.insync.replicas=2
# 1s shop sends {shop rate} records a second {shop keys - keys}.
do 1s producer shop topic=orders rate=20 keys=anna,ben,eva,mia records=380 metadata.max.age.ms=5000
# 10s The topic gets two more partitions.
do 10s extend orders partitions=6
`,
	answer: func(r *Run, a *Answer) {
		first, last := map[string]int32{}, map[string]int32{}
		var keys, moved, unmoved []string
		for _, s := range r.sent("shop") {
			if k := string(s.Key); s.OK() {
				if _, known := first[k]; !known {
					keys, first[k] = append(keys, k), s.Partition
				}
				last[k] = s.Partition
			}
		}
		slices.Sort(keys)
		a.row("key", "first record in", "last record in")
		hashed := len(keys) > 0 // as the default partitioner does with four partitions, and at last with four or six
		for _, k := range keys {
			a.row(k, first[k], last[k])
			four, six := client.KeyPartition([]byte(k), 4), client.KeyPartition([]byte(k), 6)
			hashed = hashed && k != "" && first[k] == four && (last[k] == four || last[k] == six)
			if first[k] != last[k] {
				moved = append(moved, k)
			} else if four != six {
				unmoved = append(unmoved, k)
			}
		}
		observed := "Keys whose first and last record are in different partitions: " + list(moved) + when(len(moved) == 0, "none") + "."
		a.claim(hashed && len(moved) > 0, "A key goes to partition murmur2(key) modulo the number of partitions. So the new records of "+list(moved)+" are in another partition than the old ones.", observed)
		if len(moved) == 0 && len(unmoved) > 0 {
			a.claim(hashed, "shop placed its last records as with four partitions. With six, "+list(unmoved)+" would move.", "")
		}
		a.claim(hashed && len(moved) > 0, "Old records stay where they are, and two partitions can have two consumers. So a new record of a key may be processed before an old one. If the order matters, create enough partitions at the start.", "")
	},
}
