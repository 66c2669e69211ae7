// Package oauth has the tokens of SASL/OAUTHBEARER, with the configs of Kafka (KIP-255, KIP-768, KIP-1139): validators for
// the tokens of clients, and the tokens with which a node authenticates at other nodes.
//
// # Invariants
//
//   - a listener accepts either signed tokens or unsecured ones, never both
//   - only keys from sasl.oauthbearer.jwks.endpoint.url verify a token; a token cannot name a key of its own or a URL
//   - a validator never waits for the network
//   - errors and log lines contain no token, client secret or private key
//
// Not here: the messages that carry a token (engine/kafka/sasl), TLS (host/internal/tlsconf).
package oauth
