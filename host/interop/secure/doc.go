// Package secure (internal) contains the tests of TLS, SASL and ACLs from the side of clients. Each test starts two
// brokers on loopback, with all security protocols and mechanisms.
//
// TestWrongAttemptsFail generates attempts that are wrong in one respect: credential, certificate, permission, or state of the
// handshake. TestClients runs unmodified clients with right and wrong credentials. Environment variables configure them:
//
//	SECURITY_ATTEMPTS=10000      number of wrong attempts (300)
//	SECURITY_SEED=2              other attempts
//	SECURITY_CLIENTS=all         clients to test, or a list such as sarama,kafkajs (franz-go)
//	SECURITY_PACKAGES=/var/tmp/p directory into which pip and npm install the clients (in the user's cache)
//	KAFKA_LIBS=/opt/kafka/libs   jars of Apache Kafka 4.3, for the clients java and java-tools
//
// Not here: comparisons with Apache Kafka's brokers (package interop).
package secure
