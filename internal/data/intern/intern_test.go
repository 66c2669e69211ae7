package intern

import (
	"bytes"
	"testing"
)

func TestEqualValuesShareACopyThatTheCallerCannotChange(t *testing.T) {
	var table Table
	for _, size := range []int{1, leastShared} {
		buffer := bytes.Repeat([]byte("a"), size)
		first, second := table.Bytes(buffer), table.FromString(string(buffer))
		buffer[0] = 'b'
		if other := table.Bytes(buffer); first[0] != 'a' || String(other) != string(buffer) {
			t.Errorf("%d bytes: got %q and %q", size, first, other)
		}
		if shared := &first[0] == &second[0]; shared != (size == leastShared) {
			t.Errorf("%d bytes: shared is %t", size, shared)
		}
	}
	if table.Bytes(nil) != nil || table.Bytes([]byte{}) == nil || table.FromString("") == nil {
		t.Error("a null value and an empty one are mixed up")
	}
}
