package cluster_test

import (
	"slices"
	"strings"
	"testing"

	"trial/client"
	"trial/client/workload"
	"trial/faults"
	"trial/sim/cluster"
	"trial/sim/cluster/plan"
)

// Clients use every codec, and topics recompress batches, without a violation under faults. Probes
// show that each codec was used.
func TestEveryCodecPasses(t *testing.T) {
	t.Parallel()
	for i, name := range client.CodecNames() {
		t.Run(name, func(t *testing.T) {
			for n, typ := range []string{"", "uncompressed", "zstd"} {
				seed := uint64(100*i + n)
				p, err := cluster.Draw(seed, cluster.Options{Mode: [...]cluster.Mode{cluster.Budget, cluster.Unbounded}[n%2], For: 6_000_000_000})
				if err != nil {
					t.Fatal(err)
				}
				p.Clients = slices.DeleteFunc(p.Clients, func(c cluster.Client) bool { return c.Role == workload.Operator }) // it changes compression.type
				p.Faults = slices.DeleteFunc(p.Faults, func(f faults.Fault) bool {
					return faults.Check(faults.Schedule{f}, p.BrokerNames(), p.ClientNames()) != nil
				})
				for j := range p.Clients {
					if c := &p.Clients[j]; c.Role == workload.Producer {
						c.Codec, _ = client.ParseCodec(name)
					}
				}
				if typ == "" {
					typ = "producer"
				}
				p.Topics[0].Configs = plan.SetConfig(p.Topics[0].Configs, "compression.type", typ)
				if p, err = cluster.ParsePlan(p.String()); err != nil {
					t.Fatal(err)
				}
				r := cluster.Verify(p, cluster.RunOptions{})
				if r.Failed() {
					t.Errorf("%s to %s: %s\n%s", name, typ, r.Sentence(), p)
				}
				target := typ
				switch typ {
				case "producer":
					target = name
				case "uncompressed":
					target = "none"
				}
				if probeHits(&r, "client.compressed") > 0 != (name != "none") || probeHits(&r, "broker.recompressed") > 0 != (name != target) {
					t.Errorf("%s to %s: %d batches compressed by clients, %d encoded again by brokers", name, typ,
						probeHits(&r, "client.compressed"), probeHits(&r, "broker.recompressed"))
				}
				if r.Acked+r.SentZero == 0 || r.Delivered == 0 {
					t.Errorf("%s to %s: nothing happened", name, typ)
				}
			}
		})
	}
}

func probeHits(r *cluster.Result, probe string) int64 {
	for _, p := range r.Probes {
		if p.Name == probe {
			return p.Hits
		}
	}
	return 0
}

// Plans contain codecs, and their text reads back. An unknown codec is an error with its line
// number.
func TestPlansNameCodecs(t *testing.T) {
	producers, topics := map[string]int{}, map[string]int{}
	for seed := range uint64(300) {
		p, err := cluster.Draw(seed, cluster.Options{})
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range p.Clients {
			if c.Role == workload.Producer {
				producers[c.Codec.String()]++
			}
			if c.Codec != 0 && !strings.Contains(p.String(), " codec="+c.Codec.String()) {
				t.Fatalf("the plan does not name %s:\n%s", c.Codec, p)
			}
		}
		topics[plan.ConfigValue(p.Topics[0].Configs, "compression.type")]++
	}
	for _, name := range client.CodecNames() {
		if producers[name] < 20 {
			t.Errorf("%d of 900 producers have codec %s", producers[name], name)
		}
		if name != "none" && topics[name] < 2 || topics["uncompressed"] < 2 {
			t.Errorf("topics have %v", topics)
		}
	}
	p, _ := cluster.Draw(1, cluster.Options{})
	text := strings.Replace(p.String(), "client   c1 producer", "client   c1 producer codec=brotli", 1)
	if _, err := cluster.ParsePlan(text); err == nil || !strings.Contains(err.Error(), `codec=brotli: unknown codec; known are none, gzip, snappy, lz4, zstd`) ||
		!strings.Contains(err.Error(), "line ") {
		t.Errorf("error %v", err)
	}
}
