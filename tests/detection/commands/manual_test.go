// Package commands shows that the commands of simrun find planted bugs, and pass correct services and brokers: on described
// engines, on killed processes, in many surroundings of a trial, and as the manual quotes it.
//
// # Methods and further figures for docs/inside/evidence.md
//
// Times are CPU seconds on two shared AMD EPYC cores, unless a figure names the Xeon.
//
// Table killed-processes: kill -9 hits the active controller, leaders, restarting brokers, and finally all brokers at
// once. SIM_KILLS sets the number of kills. With acks=1, the test found lost records after 8 kills (efc8813e).
//
// simrun run --engine FILE --jobs 1 with the descriptions in examples/engines, which a model wrote:
//
//	broker             failing seeds  CPU seconds
//	kfake              10 of 10       181          Xeon, 337c086a
//	klite              10 of 10       214          Xeon, 337c086a
//	kafka-wire         6 of 10        112          Xeon, 337c086a
//	Camu               1 of 1         165          Xeon, 337c086a
//	KafScale           2 of 4         217          Xeon, 337c086a
//	mq                 1 of 1         191          Xeon, 337c086a
//	Tektite 567904f    2 of 2         263          3ed940ad
//	SeaweedFS 4.18     2 of 2         192          3ed940ad
//
// Apache Kafka as the engine:
//
//   - Starting a broker takes about 7 s, and one run of a hunt 13 to 48 s (e0483dd6). A ZooKeeper 3.9.1 run takes 6 s
//     (68f6ea93).
//   - simrun run --scenario mixed passes 20 rounds in 380 s on kafka:4.4.0, and in 521 s on kafka:3.9.0,zookeeper=3. An
//     upgrade from 3.9.0 to 4.4.0 passes two rounds (434e2f39).
//   - simrun hunt --engine kafka:RELEASE --jobs 1 finds KIP-890 on 3.5.2 in 307 s, KAFKA-17754 on 3.8.0 in 71 s,
//     KIP-903 on 3.4.1 in 103 s and KIP-966 on 3.9.0 in 91 s, and misses KIP-207 on 2.1.1 (e0483dd6). The plans for the
//     last three finds pass on the fixed releases. The plan for KIP-890 no longer shows that bug on 3.6.1, but violates
//     G3 and V7 there.
//   - In simrun compare PLAN --engine kafka:4.4.0, Kafka showed the duplicates of loss case H only in the plan for case
//     I, and case F needed a special build. The one matrix plan that disagrees does so because Trial's disks write back
//     every five minutes instead of every 35 s (c8841b60).
//   - go test -C tests -v -run TestShare ./platforms/kafka/interop accepts all 31,620 records across 20 kills, and
//     10,000 random requests get the same results from both brokers (14364ed4). The flaky confluent-kafka-python test
//     races with topic auto-creation, and fails in 2 of 6 runs on Trial and 0 of 4 on Kafka (efc8813e).
package commands

import (
	"testing"

	"trial/tests/internal/reader"
	"trial/tests/internal/suite"
)

func TestDocumentedCommandsPrintTheQuotedOutput(t *testing.T) {
	t.Parallel() // it does not resume, because a stored result would not notice a change of the manual
	reader.RunCommands(t, reader.Detection, suite.Build(t, "cmd/simrun", "mutants"))
}
