// Package interop contains the tests with Apache Kafka itself. Kafka's tools
// read files that simrun serve has written. Kafka's brokers start on data directories of
// Trial, and Trial's brokers on those of Kafka. Kafka Streams must count exactly once while
// Trial's brokers are killed.
//
// Run ".ci/full kafka" after a change of the broker's responses, configs or files. The tests need Java.
// Maven downloads Kafka's jars the first time, unless the environment variable KAFKA_LIBS names their directory
// (libs of a release of Kafka 4.4).
//
// TestKafkaAnswersAlike records the responses of Kafka to sequences of requests in virtual time, and compares those of
// Trial's engine with them (sim/brokers/oracle). Environment variables configure it:
//
//	INTEROP_SEED=2               the first seed
//	INTEROP_SEEDS=10             the number of seeds (1)
//	INTEROP_RECORDINGS=/tmp/rec  keeps the recordings and Kafka's logs in this directory
//
// TestSecureKafkaAnswersAlike compares responses in real time, on listeners that need SASL: without an authorizer,
// with one, and with allow.everyone.if.no.acl.found. Most requests come from a user whose access
// control lists are generated, too. Its variables are:
//
//	INTEROP_REQUESTS=5000        number of requests to compare (1000)
//	INTEROP_LIMIT=200            after this many seconds the test ends with fewer (1500)
//	INTEROP_APIS=Fetch,Produce   about half of the requests belong to these APIs
//	INTEROP_SEED=2               other requests
//	INTEROP_DOCS=1               the result is written to testdata/answers.md
//	INTEROP_REPLAY='...'         short sequences of differences, with both responses
//
// The value for INTEROP_REPLAY is printed with each difference. Several values are separated by
// spaces. Without the steps, as in '2:17::', the whole sequence runs. The test is faster with
// TMPDIR=/dev/shm. For example:
//
//	TMPDIR=/dev/shm INTEROP_REQUESTS=2000 INTEROP_APIS=DescribeConfigs \
//		go test -C tests ./platforms/kafka/interop -run TestSecureKafkaAnswersAlike -v
//
// The test fails if a difference has no reason in the table of diffknown_test.go.
//
// TestAssignorsAsKafka compares the assignors with Kafka's own on generated groups. The test flags
// -assignors.cases and -assignors.seed choose more and other groups.
//
// Not here: other client libraries (package clients), and samples of Kafka's files, which plog/format reads.
package interop
