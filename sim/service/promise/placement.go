package promise

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"hash/fnv"
	"maps"
	"slices"
	"strings"
	"time"

	"trial/client"
	"trial/internal/data/xslices"
	"trial/sim/service"
	"trial/sim/service/ledger"
)

// partitioners are the defaults of the clients: those of Java, of librdkafka and of Sarama.
var partitioners = []func(key []byte, n int) int{
	func(key []byte, n int) int { return int(client.KeyPartition(key, int32(n))) },
	func(key []byte, n int) int { return int(crc32.ChecksumIEEE(key) % uint32(n)) },
	func(key []byte, n int) int {
		h := fnv.New32a()
		h.Write(key)
		p := int32(h.Sum32()) % int32(n)
		return int(max(p, -p))
	},
}

// fewestKeys is so many that records hardly follow a partitioner by chance.
const fewestKeys = 8

// Misplaced describes the first record that guests have written to a wrong topic since a time, and the first one in a wrong
// partition. The records before that time say what is right. It leaves out topics that had none, such as those for dead letters.
func (w *Witness) Misplaced(since time.Duration) []string {
	var before, after Records
	for _, b := range w.Tap.AckedBatches() {
		if b.Txn.Uncommitted() {
			continue
		} else if b.Sent < since {
			before = append(before, ledger.OfBatch(b)...)
		} else {
			after = append(after, ledger.OfBatch(b)...)
		}
	}
	return MisplacedAmong(before, after, func(topic string) int { return int(w.Stage.Partitions(topic)) })
}

// MisplacedAmong is Witness.Misplaced for given records. partitions returns the number that a topic has.
func MisplacedAmong(before, after Records, partitions func(topic string) int) []string {
	return xslices.Filter([]string{inWrongTopic(before, after), inWrongPartition(before, after, partitions)}, func(text string) bool { return text != "" })
}

// formOf returns the fields of a JSON object, or the id of a schema of the registry. It is "" for other values.
func formOf(value string) string {
	if len(value) > registryPrefix && value[0] == 0 {
		return value[:registryPrefix]
	}
	var fields map[string]json.RawMessage
	_ = json.Unmarshal([]byte(value), &fields) // other values have no fields
	return strings.Join(slices.Sorted(maps.Keys(fields)), " ")
}

// inWrongTopic finds a record whose form was only in another topic, if its own topic had one form.
func inWrongTopic(before, after Records) string {
	forms := map[string][]string{}
	for _, x := range before {
		forms[x.Topic] = xslices.AppendNew(forms[x.Topic], formOf(x.Value))
	}
	if len(forms) < 2 {
		return ""
	}
	topics := slices.Sorted(maps.Keys(forms))
	for _, x := range after {
		form, own := formOf(x.Value), forms[x.Topic]
		if form == "" || len(own) != 1 || own[0] == form {
			continue
		}
		if other := xslices.Find(topics, func(topic *string) bool { return slices.Contains(forms[*topic], form) }); other != nil {
			return fmt.Sprintf("a record may be in a wrong topic: %s. Before the faults only the records of %s had this form", describeWrite(x), *other)
		}
	}
	return ""
}

// inWrongPartition finds a record whose key belongs to another partition, in a topic whose keys all followed a partitioner.
func inWrongPartition(before, after Records, partitions func(topic string) int) string {
	keyed := map[string]Records{}
	for _, x := range before {
		if x.Key != "" && !service.IsChangelog(x.Topic) { // the task chooses the partition of a changelog
			keyed[x.Topic] = append(keyed[x.Topic], x)
		}
	}
	for _, topic := range slices.Sorted(maps.Keys(keyed)) {
		own, n := keyed[topic], partitions(topic)
		i := slices.IndexFunc(partitioners, func(of func([]byte, int) int) bool {
			return n > 1 && !slices.ContainsFunc(own, func(x Record) bool { return of([]byte(x.Key), n) != x.Partition })
		})
		if i < 0 || len(xslices.Union(xslices.Map(own, Key))) < fewestKeys {
			continue
		}
		for _, x := range xslices.Filter(after, func(x Record) bool { return x.Topic == topic && x.Key != "" }) {
			if want := partitioners[i]([]byte(x.Key), n); want != x.Partition {
				return fmt.Sprintf("a record is in a wrong partition: %s. By the partitioner that was used before the faults, its key belongs to partition %d", describeWrite(x), want)
			}
		}
	}
	return ""
}

func describeWrite(r Record) string {
	return fmt.Sprintf("at %s %s wrote %s-%d@%d%s", When(r.At), r.Send().Producer, r.Topic, r.Partition, r.Offset, ledger.Content(r.Key, r.Value))
}
