package check

import (
	"bufio"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"trial/checks"
	"trial/checks/history"
	"trial/clock"
	"trial/internal/file/atomicfile"
	"trial/internal/file/textfile"
	"trial/sim/report/timeline"
)

// format is the version of saved histories. A change that an older reader would misunderstand needs the next number.
const format = 1

// Saved is all that a verdict follows from. Its file has lines of JSON, compressed by gzip: this value, and then the events.
// Times are nanoseconds since Started.
type Saved struct {
	Format    int       `json:"format"`
	ID        string    `json:"id"`
	Started   time.Time `json:"started"`
	Bootstrap []string  `json:"bootstrap"`
	Cluster   string    `json:"cluster"`
	Brokers   int       `json:"brokers"`
	NoEpochs  bool      `json:"noEpochs,omitempty"` // the brokers are from before KIP-320
	Prefix    string    `json:"prefix"`
	Acks      string    `json:"acks"`
	Workloads []string  `json:"workloads"`
	LeftOut   []LeftOut `json:"leftOut,omitempty"`

	Topics   []Topic           `json:"topics"`             // without the prefix
	Internal []Topic           `json:"internal,omitempty"` // those of the coordinators, as far as they can be read
	Clients  []timeline.Client `json:"clients"`
	Observed

	Began       clock.Instant `json:"began"`   // each workload had had a success
	Stopped     clock.Instant `json:"stopped"` // the workloads were told to end
	Ended       clock.Instant `json:"ended"`   // they had ended
	Unreachable string        `json:"unreachable,omitempty"`
	Events      int64         `json:"events"`

	History *history.History `json:"-"`
}

// Observed is what the metadata has shown.
type Observed struct {
	Listed  []timeline.Brokers `json:"listed"`
	Leaders []timeline.Leader  `json:"leaders"`
	Outages []timeline.Outage  `json:"outages,omitempty"`
}

// LeftOut is a part of the check that has not run.
type LeftOut struct {
	What  string `json:"what"`
	Rules string `json:"rules"`
	Why   string `json:"why"`
}

func (l LeftOut) String() string { return fmt.Sprintf("%s (%s): %s.", l.What, l.Rules, l.Why) }

// Topic is a topic as the cluster has described it.
type Topic struct {
	Name       string  `json:"name"`
	ID         topicID `json:"id"`
	Partitions int32   `json:"partitions"`
	Replicas   int32   `json:"replicas"`
	MinISR     int32   `json:"minISR"` // 0: the broker has no such config
	Unclean    bool    `json:"unclean"`
	AppendTime bool    `json:"appendTime,omitempty"` // brokers may set the timestamps
}

func (t *Topic) part(n int32) checks.Part {
	return checks.Part{Topic: history.TopicID(t.ID), Partition: n}
}

func (s *Saved) has(workload string) bool { return slices.Contains(s.Workloads, workload) }

// topicID is written as Kafka's tools print it.
type topicID [16]byte

func (id topicID) MarshalText() ([]byte, error) {
	return base64.RawURLEncoding.AppendEncode(nil, id[:]), nil
}

func (id *topicID) UnmarshalText(text []byte) error {
	b, err := base64.RawURLEncoding.AppendDecode(nil, text)
	if err != nil || len(b) != len(id) {
		return errors.New("wrong topic id")
	}
	*id = topicID(b)
	return nil
}

// create writes a file in the folder of the check, and returns its path; "" without a folder.
func (s *Saved) create(artifacts, name string, write func(io.Writer) error) (string, error) {
	if artifacts == "" {
		return "", nil
	}
	path := filepath.Join(artifacts, s.ID, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		return "", err
	}
	if err := atomicfile.SaveFrom(path, write); err != nil {
		return "", err
	}
	return path, nil
}

func (s *Saved) write(artifacts string) (path string, err error) {
	s.Events = s.History.Len()
	return s.create(artifacts, "history.jsonl.gz", func(w io.Writer) error {
		packed, _ := gzip.NewWriterLevel(w, gzip.BestSpeed) // the level is valid
		out := json.NewEncoder(packed)
		if err := out.Encode(s); err != nil {
			return err
		}
		for e := range s.History.All() {
			if err := out.Encode(&savedEvent{kindNames[e.Kind], topicID(e.Topic), eventFields(*e)}); err != nil {
				return err
			}
		}
		return packed.Close()
	})
}

// Read reads a saved history, compressed or not.
func Read(path string) (*Saved, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	s, err := read(bufio.NewReader(f))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return s, nil
}

// These limits are far above what a check writes. A small compressed file could otherwise take all memory.
const (
	longestLine = 16 * textfile.MiB
	mostEvents  = 200 * mostRecords
)

var errLongLine = textfile.TooLarge("a line of a history", longestLine)

func read(file *bufio.Reader) (s *Saved, err error) {
	var text io.Reader = file
	if magic, _ := file.Peek(2); string(magic) == "\x1f\x8b" {
		if text, err = gzip.NewReader(file); err != nil {
			return nil, err
		}
	}
	limited := &io.LimitedReader{R: textfile.NewUTF8Reader(text)}
	in := json.NewDecoder(limited)
	decode := func(line any) error {
		limited.N = longestLine
		err := in.Decode(line)
		if err != nil && limited.N == 0 {
			return errLongLine
		}
		return err
	}
	s = &Saved{History: &history.History{}}
	if err = decode(s); errors.Is(err, errLongLine) {
		return nil, err
	} else if s.Format > format {
		return nil, fmt.Errorf("it has format %d, and this version of simrun reads format %d: use a newer one", s.Format, format)
	} else if err != nil || s.Format != format || !s.plausible() {
		return nil, errors.New("it is not a history saved by simrun check, such as simrun-check/ID/history.jsonl.gz, " +
			"or it is neither UTF-8 nor UTF-16 with a byte order mark")
	}
	history.Pack(s.History, 1<<14)
	for last := clock.Instant(0); ; {
		var line savedEvent
		if err := decode(&line); err == io.EOF && s.History.Len() == s.Events {
			return s, nil
		} else if err != nil {
			return nil, fmt.Errorf("it is damaged after %d of %d events: %w", s.History.Len(), s.Events, err)
		}
		e := history.Event(line.eventFields)
		e.Topic = history.TopicID(line.Topic)
		kind := slices.Index(kindNames[:], line.Kind)
		if e.Kind = history.Kind(kind); kind < 1 || line.Kind == "" || e.At < last || !plausibleEvent(&e, s.History.Len()) {
			return nil, fmt.Errorf("event %d is damaged", s.History.Len())
		}
		last = e.At
		s.History.Add(e)
	}
}

var idForm = regexp.MustCompile(`^[0-9a-f]{8}$`) // it becomes part of a path

func (s *Saved) plausible() bool {
	wrong := func(t Topic) bool { return t.Partitions < 1 || t.Partitions > 1<<16 }
	return idForm.MatchString(s.ID) && 0 < s.Events && s.Events <= mostEvents && len(s.Topics) > 0 && !slices.ContainsFunc(slices.Concat(s.Topics, s.Internal), wrong) &&
		0 <= s.Began && s.Began <= s.Stopped && s.Stopped <= s.Ended
}

// plausibleEvent limits the numbers by which the checkers index their tables. They are dense, so they grow with seq.
func plausibleEvent(e *history.Event, seq int64) bool {
	most := 2*seq + 1<<16
	if e.Kind == history.Fetched && e.Op > seq || e.Kind == history.SendInvoked && int64(e.Record.Counter()) > most ||
		(e.Kind == history.SendInvoked || e.Kind == history.TxnReady || e.Kind == history.TxnBegun) && int64(e.Record.Instance()) > most {
		return false
	}
	return e.Outcome <= history.Info && !slices.ContainsFunc([]int64{e.Op, e.Txn, int64(e.Session), int64(e.Partition), int64(e.Group)}, func(n int64) bool { return n < 0 || n > most })
}
