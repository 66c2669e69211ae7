// Package secure tests TLS, SASL and ACLs from the side of clients. Each test starts two brokers on loopback, with all
// security protocols and mechanisms.
//
// [WrongAttempts] generates attempts that are wrong in one respect: credential, certificate, permission, or state of the
// handshake. [CheckClient] runs an unmodified client with right and wrong credentials.
//
// Not here: other clients than franz-go, and comparisons with Apache Kafka's brokers (tests/platforms/kafka).
package secure
