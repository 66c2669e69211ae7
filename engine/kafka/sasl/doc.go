// Package sasl (internal) has the mechanisms with which clients authenticate: the server's side of PLAIN,
// SCRAM-SHA-256, SCRAM-SHA-512 and OAUTHBEARER, and the client's side for connections between nodes. It also reads
// the JAAS configs that contain their passwords and options.
//
// # Invariants
//
//   - an exchange succeeds only if the client has proved that it knows the credential
//   - a wrong password and an unknown user get the same error. As in Kafka, SCRAM rejects the unknown user one message earlier
//   - no exchange blocks or panics, whatever the client sends
//
// Not here: Kafka's requests that carry the messages (package kafka), the storage of credentials, the content of a token
// of OAUTHBEARER (host/internal/oauth).
package sasl
