package difficult

import (
	"encoding/hex"
	"slices"
	"strings"

	"trial/internal/kafka/record"
	"trial/internal/must"
)

// ShortKeys is the number of Keys with at most 30 bytes, which come first.
const ShortKeys = 14

// Keys are keys that a broker, a cleaner or a client could confuse with others. Producers of a
// run use the same keys in all topics.
var Keys = slices.Concat([][]byte{
	{},
	{0},
	{0, 0, 0, 0}, // the control records: abort, commit, and so on (ControlRecordType)
	{0, 0, 0, 1},
	{0, 0, 0, 2},
	[]byte("k1"), // the producers without difficult keys have it, too
	[]byte("k1\x00"),
	[]byte("a0"), // an account of a transactor
	[]byte("\x00\x01\x00\x02g1\x00\x01t\x00\x00\x00\x00"), // an offset in __consumer_offsets (OffsetCommitKey)
	[]byte("\x00\x02\x00\x02g1"),                          // a group there (GroupMetadataKey)
	[]byte("\x00\x03\x00\x02g1"),                          // a consumer group there (ConsumerGroupMetadataKey)
	[]byte("\x00\x00\x00\x02x1"),                          // a transactional id in __transaction_state (TransactionLogKey)
	[]byte("\x01\x02\x00\x01t"),                           // the start of a TopicRecord of the metadata log
	[]byte("\xff\xfe\xc0\x80"),                            // not UTF-8
	[]byte(strings.Repeat("k", 127)),                      // longest record length with one byte
	[]byte(strings.Repeat("k", 1_100)),                    // longer than index.interval.bytes of some topics
}, EqualMurmur, EqualMD5)

// EqualMurmur are keys with the same murmur2 hash. The partitioner sends them to one partition.
var EqualMurmur = [][]byte{[]byte("order-00"), []byte("abrittae"), []byte("abxu3wp8")}

// EqualMD5 are two keys with the same MD5 (X. Wang and others, 2004). The cleaner identifies a key by its
// MD5 (SkimpyOffsetMap), so for it they are one key.
var EqualMD5 = func() [][]byte {
	a, err := hex.DecodeString("d131dd02c5e6eec4693d9a0698aff95c2fcab58712467eab4004583eb8fb7f8955ad340609f4b30283e488832571415a085125e8f7cdc99fd91dbdf280373c5b" +
		"d8823e3156348f5bae6dacd436c919c6dd53e2b487da03fd02396306d248cda0e99f33420f577ee8ce54b67080a80d1ec69821bcb6a8839396f9652b6ff72a70")
	must.Hold(err == nil, "workload: %v", err)
	b := slices.Clone(a)
	for _, i := range []int{19, 45, 59, 83, 109, 123} {
		b[i] ^= 0x80
	}
	return [][]byte{a, b}
}()

// Values are values that look like something else. nil is null: a tombstone if the record has a
// key.
var Values = [][]byte{
	nil,
	{},
	{0},
	{0, 0, 0, 0, 0, 0}, // EndTxnMarker, the value of a transaction's control record
	[]byte("\x00\x03\x00\x00\x00\x00\x00\x00\x00\x05\xff\xff\xff\xff\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00"), // OffsetCommitValue
	[]byte("\x01\x02\x00\x01t"), // the start of a TopicRecord
	innerBatch(),
	[]byte(strings.Repeat("\x00", 300)),
	[]byte(strings.Repeat("v", 1500)),
}

// innerBatch returns a complete record batch. A reader that has lost its position in a log would accept
// it.
func innerBatch() []byte {
	var b record.Builder
	b.Reset(nil)
	b.Add(1, []byte("k1"), []byte("inner"))
	return b.Batch()
}
