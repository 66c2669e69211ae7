package interop

import (
	"maps"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/host/serve"
)

// twins compares two clusters of Trial. The second one has additional settings.
func twins(t *testing.T, requests int, more map[string]string) *hunt {
	settings := maps.Clone(alike)
	maps.Copy(settings, more)
	a := ours(t, serve.Config{Data: t.TempDir(), Settings: alike})
	b := ours(t, serve.Config{Data: t.TempDir(), Settings: settings})
	h := newHunt(t, 1, a.Addrs()[0], b.Addrs()[0], nil)
	h.search(requests, time.Minute)
	return h
}

// Two equal clusters must have no differences. This shows that values that vary between
// runs are not compared.
func TestNoDifferenceBetweenEqualClusters(t *testing.T) {
	t.Parallel()
	h := twins(t, 500, nil)
	h.report()
	if h.sent.Load() < 500 {
		t.Errorf("only %d requests were compared", h.sent.Load())
	}
}

// A different setting must be found. The sequences in the report must be short: a Metadata
// request, which creates a topic on one side only, and at most one request that uses it.
func TestADifferenceIsFoundAndShrunk(t *testing.T) {
	t.Parallel()
	h := twins(t, 500, map[string]string{"auto.create.topics.enable": "false"})
	if len(h.found) == 0 {
		t.Fatal("nothing was found")
	}
	for _, f := range h.found {
		requests := strings.Split(f.lines, "\n")
		if len(requests) > 3 || !strings.HasPrefix(strings.TrimSpace(requests[0]), "Metadata") {
			t.Errorf("want a request for Metadata, and at most another one:\n%s", f)
		}
	}
}

// A seed must always generate the same requests.
func TestOneSeedGeneratesTheSameRequests(t *testing.T) {
	var apis []offer
	for key := range kmsg.MaxKey + 1 {
		if req := kmsg.RequestForKey(int16(key)); req != nil {
			apis = append(apis, offer{int16(key), 0, req.MaxVersion()})
		}
	}
	different := false
	for index := range uint64(300) {
		print := func(seed uint64) (all []string) {
			for _, st := range (plan{seed, index, apis, apis, nil, nil}).sequence("ns", nil) {
				all = append(all, st.String())
			}
			return all
		}
		if a, b := print(1), print(1); !reflect.DeepEqual(a, b) {
			t.Fatalf("sequence %d:\n%s\nand then\n%s", index, a, b)
		}
		different = different || !reflect.DeepEqual(print(1), print(2))
	}
	if !different {
		t.Error("another seed gives the same requests, too")
	}
}
