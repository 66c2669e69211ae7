package interop

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"testing"

	"trial/sim/brokers"
	"trial/sim/brokers/oracle"
	"trial/tests/internal/sequences"
)

// Apache Kafka and Trial must send equal responses to generated requests, after equal delays.
func TestKafkaAnswersAlike(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	kafka, err := brokers.Load("kafka:4.4.0", io.Discard)
	check(err)
	dir := cmp.Or(os.Getenv("INTEROP_RECORDINGS"), t.ArtifactDir())
	check(os.MkdirAll(dir, 0o755))
	for i := range number(t, "INTEROP_SEEDS", 1) {
		seed := number(t, diffSeed, 202) + i
		path := filepath.Join(dir, fmt.Sprint(seed))
		rec, output, err := sequences.Record(uint64(seed), kafka)
		check(os.WriteFile(path+".log", []byte(output), 0o644))
		check(err)
		file, err := rec.Encode()
		check(err)
		check(os.WriteFile(path+".recording", file, 0o644))
		res, err := oracle.Replay(rec)
		check(err)
		t.Logf("seed %d: %v", seed, res)
		for _, d := range res.Differences {
			t.Errorf("%v\n%s", d, d.History())
		}
	}
}
