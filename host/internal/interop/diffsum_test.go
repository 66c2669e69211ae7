package interop

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"slices"
)

// sum contains the counters of several runs with different seeds, all without unexplained
// differences.
type sum struct {
	Seeds    []uint64
	Requests int64
	APIs     map[string]counters
}

// counters are those of one API. Explained has the text of a reason as key.
type counters struct {
	Sent      int
	Succeeded int
	Explained map[string]int `json:",omitempty"`
}

// addTo adds the counters of this run to a file, and continues with the sums, so that the page
// shows these.
func (h *hunt) addTo(file string) {
	s := sum{APIs: map[string]counters{}}
	b, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(b, &s)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		h.t.Fatalf("%s: %v", file, err)
	}
	if slices.Contains(s.Seeds, h.seed) {
		h.t.Fatalf("%s already has a run with seed %d", file, h.seed)
	}
	if h.sent.Load() > 0 { // INTEROP_REQUESTS=0 only writes the page again
		s.Seeds, s.Requests = append(s.Seeds, h.seed), s.Requests+h.sent.Load()
	}
	h.sent.Store(s.Requests)
	h.runs = len(s.Seeds)
	for name, c := range s.APIs { // unordered: sums
		t := h.tally[name]
		if t == nil {
			t = &tally{explained: map[*reason]int{}}
			h.tally[name] = t
		}
		t.sent += c.Sent
		t.succeeded += c.Succeeded
		for i := range reasons {
			if n := c.Explained[reasons[i].why]; n > 0 {
				t.explained[&reasons[i]] += n
			}
		}
	}
	for name, t := range h.tally { // unordered: each is a separate entry
		c := counters{Sent: t.sent, Succeeded: t.succeeded, Explained: map[string]int{}}
		for why, n := range t.explained { // unordered: each is a separate entry
			c.Explained[why.why] = n
		}
		s.APIs[name] = c
	}
	if b, err = json.MarshalIndent(s, "", " "); err == nil {
		err = os.WriteFile(file, b, 0o644)
	}
	if err != nil {
		h.t.Fatal(err)
	}
}
