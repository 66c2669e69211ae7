package wire

import (
	"bytes"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// An idle cluster repeats the same fetches. Readers of frames recognize them with these functions, and need not decode them again.

// SameRequest reports whether two request frames differ only in what their sender counts up: the correlation id, and the epoch of an
// incremental fetch (KIP-227).
func SameRequest(a, b []byte) bool {
	if len(a) != len(b) || len(a) < 8 || [4]byte(a) != [4]byte(b) {
		return false
	}
	if at := sessionEpochAt(a); at > 0 && get32(a[at:]) > 0 && get32(b[at:]) > 0 {
		return bytes.Equal(a[8:at], b[8:at]) && bytes.Equal(a[at+4:], b[at+4:])
	}
	return bytes.Equal(a[8:], b[8:])
}

// sessionEpochAt returns the position of the session epoch in a request frame, or 0 if it has none.
func sessionEpochAt(frame []byte) int {
	h, _, body, err := SplitRequest(frame)
	before := 17 // max wait, min bytes, max bytes, isolation level and session id
	if h.Version < 15 {
		before += 4 // replica id
	}
	if err != nil || h.Key != int16(kmsg.Fetch) || h.Version < 7 || len(body) < before+4 {
		return 0
	}
	return len(frame) - len(body) + before
}
