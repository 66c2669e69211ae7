// Package tlsconf encrypts the connections of a listener with the ssl.* configs of Kafka: key stores and trust
// stores in PEM, PKCS12 and JKS, client certificates with the principals that Kafka derives from them, renewed files, and
// changes of the configs at run time.
//
// # Invariants
//
//   - an error and a log line never contain a password or a key
//   - if a renewed file or a changed config is invalid, the last valid stores stay in use
//
// Not here: sockets and deadlines (package host), SASL (engine/kafka/sasl).
package tlsconf
