// Package oracle (internal) compares the responses of Trial's engine with those that Apache Kafka has given. A recording has the
// requests of many independent sequences, each with its virtual time and with Kafka's response. Replay sends them to
// Trial's engine at the same times, and compares the responses and their delays. It needs no Java. Table.Add does the
// same with any other engine, for simrun compare.
//
// # Invariants
//
//   - a replay depends only on the recording and on the engine
//   - the engine gets Kafka's topic ids and member ids, so results that depend on their hashes are compared, too
//   - a difference is a failure unless the table of deviations has its reason
//
// Not here: the choice of requests (tests/internal/sequences), and running Kafka (tests/platforms/kafka/interop).
package oracle

import (
	"bytes"
	"embed"
	"encoding/gob"
	"fmt"

	"github.com/klauspost/compress/zstd"

	"trial/clock"
)

// Recording is one run of a single node of Apache Kafka.
type Recording struct {
	Seed      uint64
	ClusterID string
	Settings  map[string]string
	Exchanges []*Exchange // in the order of their requests; the index is the correlation id
	Topics    []Topic     // in the order of their creation
	// Deviating has the indexes of the only exchanges that may have a known deviation; nil: any. The recordings of the sample
	// set it, so that no reason can hide a change of the engine.
	Deviating []int
	End       clock.Instant
}

// Topic is a topic that Kafka has created shortly before an instant.
type Topic struct {
	Name string
	ID   [16]byte
	At   clock.Instant
}

// Conn identifies a connection. It is opened again when a request follows its end.
type Conn struct {
	Sequence   int
	Name       string
	Controller bool // it leads to the listener of the controller
}

// Exchange is a request with its outcome.
type Exchange struct {
	Conn
	At      clock.Instant
	Request []byte // nil: the client closes the connection
	Outcome
}

// Outcome is the reaction of a broker to a request. The zero value is none.
type Outcome struct {
	Response []byte
	Closed   bool // the broker has closed the connection instead
	Took     clock.Duration
}

// LogDir is the log directory of the node.
const LogDir = "/var/lib/trial/0"

// preparation is the sequence that creates the internal topics. Its responses are not compared.
const preparation = 0

// Suffix returns the end of all names of a sequence. Its responses are compared without what belongs to other sequences.
func Suffix(sequence int) string { return fmt.Sprintf("%s%03d", suffixMark, sequence) }

const suffixMark = "-seq"

// Encode returns the content of a file with the recording.
func (r *Recording) Encode() ([]byte, error) {
	var plain bytes.Buffer
	err := gob.NewEncoder(&plain).Encode(r)
	if err != nil {
		return nil, err
	}
	z, err := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedBestCompression), zstd.WithEncoderConcurrency(1))
	if err != nil {
		return nil, err
	}
	return z.EncodeAll(plain.Bytes(), nil), nil
}

// Decode is the inverse of Encode.
func Decode(file []byte) (*Recording, error) {
	z, err := zstd.NewReader(bytes.NewReader(file), zstd.WithDecoderConcurrency(1))
	if err != nil {
		return nil, err
	}
	defer z.Close()
	r := new(Recording)
	err = gob.NewDecoder(z).Decode(r)
	if err != nil {
		return nil, fmt.Errorf("not a recording of TestKafkaAnswersAlike: %w", err)
	}
	return r, nil
}

//go:embed testdata/*.recording
var sample embed.FS

// Sample returns the files of the recordings that are part of the repository.
func Sample() (files [][]byte) {
	entries, _ := sample.ReadDir("testdata") // embedded files can always be read
	for _, e := range entries {
		file, _ := sample.ReadFile("testdata/" + e.Name())
		files = append(files, file)
	}
	return files
}
