package runtimes

import (
	"strconv"
	"testing"

	"trial/sim/testkit/sweep"
	"trial/tests/internal/example"
)

// SIM_RUNS sets the number of rounds.
func TestKafkaStreamsCountsOnceInAStreamsGroup(t *testing.T) {
	rounds := "--rounds " + strconv.Itoa(sweep.Runs(t, 5))
	r := example.Try(t, example.Build(t, "examples/programs/streams", example.Maven), rounds+" --in orders --out totals --promise once --volume state -- java -cp 'target/*' TotalsStreamsGroup")
	if r.Verdict != "pass" || r.Runs[0].Checks["G12"] == 0 {
		t.Errorf("want a pass in which rule G12 has seen tasks, got %s %s", r.Verdict, r.Failure)
	}
}

func TestProgramsOfOthersRunUnchanged(t *testing.T) {
	const jars = "mvn -q -B dependency:copy-dependencies -DoutputDirectory=target"
	const kafka = "-- java -cp 'target/*' org.apache.kafka."
	for _, x := range []struct{ name, build, arguments string }{
		{"WordCountDemo", jars, "--in streams-plaintext-input --out streams-wordcount-output --key 'w{{n}}' --value 'w{{n}}' " + kafka + "streams.examples.wordcount.WordCountDemo"},
		{"VerifiableConsumer", jars, "--in orders --lines '.*record_data.*' " + kafka + "tools.VerifiableConsumer --bootstrap-server '{{brokers}}' --topic orders --group-id g --verbose"},
		{"Connect", jars, "connect.yaml"},
		{"Quix", example.Pip + "quixstreams", example.Copies + "--promise once -- venv/bin/python quix.py"},
		{"kcat", "", `--in orders --lines '.+' -- kcat -b '{{brokers}}' -G g -X auto.offset.reset=earliest -q -u -f '%k\n' orders`},
		{"Rust", "cargo build -q --manifest-path rust/Cargo.toml", example.Copies + "-- rust/target/debug/billing"},
	} {
		t.Run(x.name, func(t *testing.T) {
			t.Parallel()
			r := example.Try(t, example.Build(t, "examples/programs/others", x.build), "--rounds 3 "+x.arguments)
			if r.Verdict != "pass" {
				t.Error(r.Failure)
			}
		})
	}
}
