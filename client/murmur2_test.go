package client_test

import (
	"testing"

	"trial/client"
)

func TestMurmur2EqualsJava(t *testing.T) {
	for _, c := range []struct {
		key  string
		want int32
	}{
		{"21", -973932308},
		{"foobar", -790332482},
		{"a-little-bit-long-string", -985981536},
		{"a-little-bit-longer-string", -1486304829},
		{"lkjh234lh9fiuh90y23oiuhsafujhadof229phr9h19h89h8", -58897971},
		{"abc", 479470107},
	} {
		if got := client.Murmur2([]byte(c.key)); got != c.want {
			t.Errorf("%q: %d, want %d", c.key, got, c.want)
		}
	}
}
